import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { planServers, type Configuration, type TestServers } from './configuration.ts';
import { CONFIGURATION_KEY } from './test-file.ts';

/** A plugin for Vitest 3.1 or newer. Outside of Vitest, it does nothing. */
export interface VitestPlugin {
  /** The plugin's name. */
  readonly name: string;
}

/** What is used of the argument of the hook `configureVitest`. */
interface Context {
  readonly vitest: {
    readonly config: { readonly watch: boolean; forceRerunTriggers: string[] };
    readonly vite: { readonly watcher: { add(paths: readonly string[]): unknown } };
  };
  readonly project: {
    readonly config: {
      readonly root: string;
      setupFiles: string[];
      sequence: { setupFiles: string };
    };
    readonly vite: { readonly config: { readonly server: { readonly fs: { allow: string[] } } } };
    provide(key: string, value: string): void;
  };
}

/**
 * Makes the entry for `plugins` in the configuration of Vitest.
 *
 * @param servers - Their paths are relative to the project's root.
 */
export function forVitest(servers: TestServers): VitestPlugin {
  const configureVitest = ({ vitest, project }: Context): void => {
    const { config } = project;
    const root = resolve(config.root);
    const plans = planServers(servers, root);
    const isWatching = vitest.config.watch;
    const configuration: Configuration = { owner: process.pid, root, isWatching, servers: plans };
    const json = JSON.stringify(configuration);
    project.provide(CONFIGURATION_KEY, json);
    // The user's own set-up files may import the application, which reads the variables.
    const setup = fileURLToPath(new URL('./vitest-setup.mts', import.meta.url));
    config.setupFiles = [slashed(setup), ...config.setupFiles];
    // With jsdom, Vite serves no file outside the root unless it is told to.
    project.vite.config.server.fs.allow.push(slashed(setup));
    config.sequence.setupFiles = 'list';
    if (!isWatching) return;
    const watched = plans.flatMap(({ inputs, watch = [] }) => [...inputs, ...watch]);
    vitest.vite.watcher.add(watched);
    const literal = (path: string): string => slashed(path).replaceAll(/[!()*+?@[\]{|}]/g, '\\$&');
    vitest.config.forceRerunTriggers.push(...watched.map((path) => `${literal(path)}{,/**}`));
  };
  const plugin = { name: 'backtab', config: refuseProjectFiles, configureVitest };
  return plugin;
}

/** Their tests would get no servers, and might use the user's own database. */
function refuseProjectFiles({ test }: { test?: { projects?: readonly unknown[] } }): void {
  if (!test?.projects?.some((project) => typeof project === 'string')) return;
  throw new TypeError(
    'a project with a configuration of its own does not inherit plugins; call forVitest in each project',
  );
}

const slashed = (path: string): string =>
  process.platform === 'win32' ? path.replaceAll('\\', '/') : path;
