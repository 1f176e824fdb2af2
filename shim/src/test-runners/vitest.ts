import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { JsonValue } from '../json.ts';
import { mainRealm } from '../nodejs/globals.ts';
import { callerOf, filesAbove } from './caller.ts';
import { planServers, type Configuration, type TestServers } from './configuration.ts';
import { guardedOf } from './guard/guard.ts';
import { callingFiles, originOf } from './migrate-function.ts';
import { mayHave } from './own-options.ts';
import { CONFIGURATION_KEY } from './test-file.ts';

/** The member of a project's `env` that tells the guard its servers. */
export const GUARDED_KEY = 'BACKTAB_TEST_GUARDED';

const SHELL = Symbol.for('backtab.shell');

/** The variables as they were at the first call, which precedes every `globalSetup`. */
export function shellOfRun(): NodeJS.ProcessEnv {
  // cast: only this function sets it.
  return ((mainRealm as { [SHELL]?: NodeJS.ProcessEnv })[SHELL] ??= { ...process.env });
}

/** A plugin for Vitest 3.1 or newer. Outside of Vitest, it does nothing. */
export interface VitestPlugin {
  /** The plugin's name. */
  readonly name: string;
}

/** What is used of Vite's configuration. */
interface ViteConfig {
  readonly configFile?: string;
  /** The files that it has bundled with that one. */
  readonly configFileDependencies: readonly string[];
  readonly mode: string;
  readonly server: { readonly fs: { allow: string[] } };
}

/** What {@link addSetupFile} uses of a project. */
export interface WithSetupFiles {
  readonly config: { setupFiles: string[] };
  readonly vite?: { readonly config: ViteConfig };
}

/** What is used of the argument of the hook `config`. */
interface UserConfig {
  readonly test?: { readonly projects?: readonly unknown[] };
}

/** What is used of the argument of the hook `configureVitest`. */
interface Context {
  readonly vitest: {
    readonly distPath: string;
    readonly config: {
      readonly root: string;
      readonly watch: boolean;
      readonly workspace?: unknown;
      readonly sequence: { setupFiles: string };
      globalSetup: string[];
      forceRerunTriggers: string[];
    };
    readonly vite: {
      readonly config: ViteConfig;
      readonly watcher: { add(paths: readonly string[]): unknown };
    };
  };
  readonly project: WithSetupFiles & {
    readonly name: string;
    readonly config: {
      readonly root: string;
      sequence: { setupFiles: string };
    };
    provide(key: string, value: string): void;
  };
}

/**
 * Makes the entry for `plugins` in the configuration of Vitest.
 *
 * @param servers - Their paths are relative to the project's root.
 */
export function forVitest(servers: TestServers): VitestPlugin {
  new JsonValue(servers, ['servers']).entries();
  const calling = callingFiles();
  const guard = ownFile('vitest-guard.mjs');
  // Every version calls this hook, also for a root whose projects do not inherit plugins.
  const config = (user: UserConfig): object => {
    refuseProjectFiles(user);
    shellOfRun();
    return {
      test: { globalSetup: [guard], env: { [GUARDED_KEY]: JSON.stringify(guardedOf(servers)) } },
    };
  };
  const configureVitest = ({ vitest, project }: Context): void => {
    const { config } = project;
    const root = resolve(config.root);
    // The root may lack this plugin, and have other projects.
    if (!vitest.config.globalSetup.includes(guard)) vitest.config.globalSetup.push(guard);
    const { configFile, mode } = vitest.vite.config;
    const origin = originOf(servers, project.name, {
      runner: 'vitest',
      module: resolve(vitest.distPath, 'node.js'),
      options: { root: vitest.config.root, config: configFile, mode },
    });
    const plans = planServers(servers, root, origin);
    const isWatching = vitest.config.watch;
    const caller = callerOf(plans, JSON.stringify([project.name, mode]), () => [
      ...calling,
      ...configurationFiles({ vitest, project }),
    ]);
    const owner = process.pid;
    const configuration: Configuration = { owner, root, isWatching, servers: plans, caller };
    const json = JSON.stringify(configuration);
    project.provide(CONFIGURATION_KEY, json);
    // The user's own set-up files may import the application, which reads the variables.
    addSetupFile(project, 'vitest-setup.mts');
    if (mayHave(plans, 'strict')) addSetupFile(project, 'strict-setup.mts', 'last');
    // Older versions take this from the root.
    for (const { sequence } of [config, vitest.config]) sequence.setupFiles = 'list';
    if (!isWatching) return;
    const watched = plans.flatMap(({ inputs, watch = [] }) => [...inputs, ...watch]);
    vitest.vite.watcher.add(watched);
    const literal = (path: string): string => slashed(path).replaceAll(/[!()*+?@[\]{|}]/g, '\\$&');
    vitest.config.forceRerunTriggers.push(...watched.map((path) => `${literal(path)}{,/**}`));
  };
  const plugin = { name: 'backtab', config, configureVitest };
  return plugin;
}

/** Those of the root and of the project, with their imports, and the workspace file of Vitest 3. */
function configurationFiles({ vitest, project }: Context): (string | undefined)[] {
  const { root, workspace } = vitest.config;
  return [
    ...[vitest.vite, project.vite].flatMap((vite) => [
      vite?.config.configFile,
      ...(vite?.config.configFileDependencies ?? []),
    ]),
    ...(typeof workspace === 'string'
      ? [resolve(root, workspace)]
      : filesAbove(root, /^vitest\.(workspace|projects)\.\w+$/)),
  ];
}

/** Makes a file of this package the first or last set-up file of a project. */
export function addSetupFile(
  { config, vite }: WithSetupFiles,
  name: string,
  place: 'first' | 'last' = 'first',
): void {
  const [own, others] = [ownFile(name), config.setupFiles];
  config.setupFiles = place === 'first' ? [own, ...others] : [...others, own];
  // With jsdom, Vite serves no file outside the root unless it is told to.
  vite?.config.server.fs.allow.push(own);
}

const ownFile = (name: string): string => slashed(fileURLToPath(new URL(name, import.meta.url)));

/** Their tests would get no servers, and might use the user's own database. */
function refuseProjectFiles({ test }: UserConfig): void {
  if (!test?.projects?.some((project) => typeof project === 'string')) return;
  throw new TypeError(
    'a project with a configuration of its own does not inherit plugins; call forVitest in each project',
  );
}

const slashed = (path: string): string =>
  process.platform === 'win32' ? path.replaceAll('\\', '/') : path;
