/** The builds that run while the demo serves its pages. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { BuildStatus } from './src/build-status.ts';

/** The number of characters that a page shows of a failed build's output. */
const OUTPUT_LENGTH = 20_000;

/** These builds are no part of the `make` that runs the demo. */
const env = { ...process.env, MAKEFLAGS: undefined, MAKELEVEL: undefined };

/** A build that starts at the first call of either method. */
export interface Build {
  status(): Promise<BuildStatus>;
  /** Resolves when it has succeeded or failed. */
  ended(): Promise<unknown>;
}

/** Runs a command, and passes its output on to the terminal. */
export async function runBuild(cwd: string, command: string, args: string[]): Promise<BuildStatus> {
  const child = spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const print = (text: string): void => {
    output = (output + text).slice(-OUTPUT_LENGTH);
    process.stderr.write(text);
  };
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', print);
  await once(child, 'close').catch((error: unknown) => print(`${String(error)}\n`));
  if (child.exitCode === 0) return { state: 'built' };
  print(
    `demo: ${basename(command)} failed with ${child.signalCode ?? `status ${child.exitCode}`}\n`,
  );
  return { state: 'failed', output: stripVTControlCharacters(output) };
}

const modified = (path: string): number | undefined =>
  statSync(path, { throwIfNoEntry: false })?.mtimeMs;

/**
 * Returns a build whose progress is the number of files that it has written.
 *
 * @param plan - lists these files. Without any, the build counts as done while `run` confirms that.
 */
function trackedBuild(plan: () => Promise<string[]>, run: () => Promise<BuildStatus>): Build {
  let result: BuildStatus | undefined;
  let started: ReturnType<typeof start> | undefined;
  async function start() {
    const files = (await plan()).map((path) => ({ path, before: modified(path) }));
    return { files, ended: run().then((status) => (result = status)) };
  }
  return {
    ended: async () => (await (started ??= start())).ended,
    async status() {
      const { files } = await (started ??= start());
      if (result !== undefined) return result;
      if (files.length === 0) return { state: 'built' };
      const written = files.filter(({ path, before }) => (modified(path) ?? before) !== before);
      return { state: 'building', done: written.length, total: files.length };
    },
  };
}

/** Lists the object files that are out of date, from the compiler commands that a dry run prints. */
function staleObjects(directory: string, targets: string[]): Promise<string[]> {
  // A dry run fails at each library that it has only pretended to build.
  const args = ['--dry-run', '--ignore-errors', '--keep-going', ...targets];
  return new Promise((resolve) => {
    execFile('make', args, { cwd: directory, env, maxBuffer: Infinity }, (_error, commands) => {
      resolve([...new Set(commands.match(/(?<= -MT )\S+/g))].map((path) => join(directory, path)));
    });
  });
}

/**
 * Returns the build of some C++ programs.
 *
 * @param programs - their paths in build/wasm, without the extension
 * @param after - a build in the same directory, which has to end first
 */
export function programBuild(
  root: string,
  programs: string[],
  after?: Pick<Build, 'ended'>,
): Build {
  const directory = join(root, 'build/wasm');
  const targets = programs.map((path) => basename(path));
  const files = programs.map((path) => join(directory, `${path}.wasm`));
  const settings = [
    'components=demo',
    'duration=a minute or two',
    `targets=--target ${targets.join(' ')}`,
  ];
  return trackedBuild(
    async () => {
      const objects = await staleObjects(directory, targets);
      return objects.length > 0
        ? [...objects, ...files]
        : files.filter((path) => !existsSync(path));
    },
    async () => {
      await after?.ended();
      return runBuild(root, 'make', ['--silent', 'wasm', ...settings]);
    },
  );
}

/** Returns the build of Replay's sample. An earlier one is not used, since it belongs to one build of backtab. */
export function sampleBuild(root: string): Build {
  const file = join(root, 'build/pages/sample-failure.json');
  return trackedBuild(
    () => Promise.resolve([file]),
    () => runBuild(root, process.execPath, ['site/sample/build.ts', file]),
  );
}
