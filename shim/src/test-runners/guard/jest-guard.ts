/**
 * The command line or a later member can replace anything in Jest's configuration, and Jest has no hook between
 * `globalSetup` and the tests. This therefore wraps `runTests` of jest-runner, which other runners extend.
 */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { Configuration, ServerPlan } from '../configuration.ts';
import { reportUnused } from '../connection.ts';
import { mayHave } from '../own-options.ts';
import { allowOwnServers, GUARD_SWITCH, RULES_VARIABLE } from '../socket-rules.ts';
import { CONFIGURATION_KEY, withOwner } from '../test-file.ts';
import { assign } from '../variables/variables.ts';
import { Guard, isGuardOff, type Guarded } from './guard.ts';

/** What is used of a project's configuration. */
interface Project {
  readonly rootDir: string;
  readonly globals: Readonly<Record<string, unknown>>;
  readonly setupFiles: string[];
  readonly setupFilesAfterEnv: string[];
}

interface Test {
  readonly context: { readonly config: Project };
}

interface Runner {
  runTests: (this: Runner, tests: Test[], ...rest: unknown[]) => Promise<void>;
  /** The servers of all calls of `forJest`, which may be of several copies of this module. */
  [SERVERS]?: Guarded[];
}

const SERVERS = Symbol.for('backtab.guarded');

const off = { [GUARD_SWITCH]: 'off' };

/** The path of one of the set-up files. */
export const setupFile = (name: string): string =>
  fileURLToPath(new URL(`./${name}.cjs`, import.meta.url));

/** The main file of the jest-config that is reading the configuration. Undefined outside of Jest. */
export function jestConfigModule(): string | undefined {
  const loaded = Object.keys(createRequire(import.meta.url).cache);
  return loaded.find((path) => /[\\/]jest-config[\\/]build[\\/]index\.js$/.test(path));
}

/** Guards the variables of these servers while Jest runs test files. */
export function guardJest(servers: readonly Guarded[]): void {
  const parent = jestConfigModule();
  if (parent === undefined) return;
  // cast: the class that custom runners extend.
  const { prototype } = (createRequire(parent)('jest-runner') as { default: { prototype: Runner } })
    .default;
  if (prototype[SERVERS] !== undefined) return void prototype[SERVERS].push(...servers);
  const all = (prototype[SERVERS] = [...servers]);
  const [{ runTests }, shell] = [prototype, { ...process.env }];
  prototype.runTests = async function (tests, ...rest) {
    const guard = await Guard.start(
      'use Jest 29 or newer with forJest around each project that needs one',
      'globals',
    );
    const before = { ...process.env };
    // Workers get the variables of this process, so projects that need different ones run in turn.
    const groups = new Map<string, Test[]>();
    const configurations = new Set<string>();
    for (const [project, files] of Map.groupBy(tests, ({ context }) => context.config)) {
      const named = serversOf(project);
      const variables = isGuardOff({ ...before, ...project.globals })
        ? off
        : guard.variables(
            named ?? all,
            before,
            project.rootDir,
            named !== undefined,
            named ? undefined : shell,
          );
      if (named && variables !== off)
        configurations.add(withOwner(String(project.globals[CONFIGURATION_KEY]), process.pid));
      // An option such as `--setupFiles` replaces the list that had ours.
      if (named || RULES_VARIABLE in variables)
        prepend(project.setupFiles, named ? 'jest-setup' : 'test-child');
      if (named) prepend(project.setupFilesAfterEnv, 'jest-hooks');
      if (named && mayHave(named, 'strict')) makeLast(project.setupFilesAfterEnv, 'strict-setup');
      const key = JSON.stringify(variables);
      groups.set(key, [...(groups.get(key) ?? []), ...files]);
    }
    try {
      // A lease in this process leaves its variables, so projects without servers go first.
      const leases = ([, files]: [string, Test[]]): number =>
        Number(files.some(({ context }) => serversOf(context.config)));
      for (const [key, files] of [...groups].sort((one, other) => leases(one) - leases(other))) {
        const members = new Set(files);
        const run = () =>
          runTests.call(
            this,
            tests.filter((test) => members.has(test)),
            ...rest,
          );
        // cast: see above.
        await withVariables(JSON.parse(key) as NodeJS.ProcessEnv, run);
      }
    } finally {
      await Promise.all([guard.stop(), reportUnused(configurations)]);
    }
  };
}

function serversOf({ globals }: Project): readonly ServerPlan[] | undefined {
  const json = globals[CONFIGURATION_KEY];
  // cast: `forJest` has written it.
  return typeof json === 'string' ? (JSON.parse(json) as Configuration).servers : undefined;
}

function prepend(files: string[], name: string): void {
  if (!files.includes(setupFile(name))) files.unshift(setupFile(name));
}

/** The files of a configuration follow those of its preset. */
function makeLast(files: string[], name: string): void {
  const others = files.filter((file) => file !== setupFile(name));
  files.splice(0, files.length, ...others, setupFile(name));
}

async function withVariables(
  variables: NodeJS.ProcessEnv,
  work: () => Promise<void>,
): Promise<void> {
  const before = { ...process.env };
  assign(process.env, variables);
  try {
    await work();
  } finally {
    allowOwnServers();
    // What a lease in this process has set stays, since a `globalTeardown` may empty that database.
    for (const [name, value] of Object.entries(variables))
      if (process.env[name] === value) assign(process.env, { [name]: before[name] });
  }
}
