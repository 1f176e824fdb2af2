import { dirname, resolve } from 'node:path';
import { callerOf, filesAbove } from './caller.ts';
import { planServers, type Configuration, type TestServers } from './configuration.ts';
import { guardJest, jestConfigModule, setupFile } from './guard/jest-guard.ts';
import { callingFiles, originOf } from './migrate-function.ts';
import { mayHave } from './own-options.ts';
import { CONFIGURATION_KEY, OWNER_VARIABLE } from './test-file.ts';

/** What is used of Jest's configuration. */
interface JestConfig {
  readonly rootDir?: string;
  readonly displayName?: unknown;
  readonly watch?: boolean;
  readonly watchAll?: boolean;
  readonly projects?: unknown;
  readonly globals?: object;
  readonly setupFiles?: readonly string[];
  readonly setupFilesAfterEnv?: readonly string[];
}

/**
 * Adds servers to a configuration of Jest, or to one of its `projects`.
 *
 * @param servers - Their paths are relative to `rootDir`, or else to the file that calls this function.
 * @param config - The rest of the configuration, whose own set-up files stay.
 */
export function forJest<Config extends object>(servers: TestServers, config?: Config): Config {
  const given: JestConfig = config ?? {};
  if (typeof given !== 'object' || 'then' in given)
    throw new TypeError('the configuration must be an object; call and await it first');
  if (given.projects !== undefined)
    throw new TypeError(
      'Jest ignores set-up files beside "projects"; call forJest in each project',
    );
  // Jest does not tell a configuration where it is, and may be started in any folder below it.
  const files = callingFiles();
  const root = resolve(dirname(files[0] ?? '.'), given.rootDir ?? '.');
  const isWatching =
    [given.watch, given.watchAll].includes(true) ||
    process.argv.some((word) => /^--watch(-?all)?(=true)?$/i.test(word));
  const origin = originOf(servers, files.at(-1) ?? '', {
    runner: 'jest',
    module: jestConfigModule(),
  });
  const plans = planServers(servers, root, origin);
  guardJest(plans);
  const caller = callerOf(plans, JSON.stringify([given.displayName]), () => [
    ...files,
    ...configurationFiles(root),
  ]);
  const configuration: Omit<Configuration, 'owner'> = { root, isWatching, servers: plans, caller };
  // Jest would key its cache of transformed files by it, if it were in the configuration.
  process.env[OWNER_VARIABLE] = String(process.pid);
  // cast: these are members of every configuration.
  return {
    ...given,
    globals: { ...given.globals, [CONFIGURATION_KEY]: JSON.stringify(configuration) },
    setupFiles: [setupFile('jest-setup'), ...(given.setupFiles ?? [])],
    setupFilesAfterEnv: [
      setupFile('jest-hooks'),
      ...(given.setupFilesAfterEnv ?? []),
      ...(mayHave(plans, 'strict') ? [setupFile('strict-setup')] : []),
    ],
  } as Config;
}

/** The files that Jest may be reading. A preset, or a module that the configuration imports, is called by none of them. */
function configurationFiles(root: string): string[] {
  const named = process.argv.flatMap((word, index) =>
    /^(-c|--config)$/.test(process.argv[index - 1] ?? '')
      ? word
      : (/^(?:-c|--config)=(.+)/.exec(word)?.[1] ?? []),
  );
  return [
    ...named.map((path) => resolve(path)),
    ...[root, process.cwd()].flatMap((each) => filesAbove(each, /^jest\.config\.\w+$/)),
  ];
}
