/** Builds and runs a test, natively with glibc or on backtab, with the same clang. */
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { mallocTuning } from '../../../builder/malloc-tuning.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { isolated, isolatedUser } from '../../support/isolation.ts';
import { drivers, root, run, runOk } from '../../support/sdk.ts';
import { work, type Suite, type Test } from './suite.ts';

export interface System {
  readonly name: string;
  readonly cc: readonly string[];
  readonly cxx: readonly string[];
  /** The words that run a shell command in `folder` below `home`. */
  shell(home: string, folder: string): string[];
}

export interface Outcome {
  readonly stage: 'does not build' | 'fails' | 'passes';
  readonly output: string;
}

const TIMEOUT_SECONDS = 240;
const environment = ['LC_ALL=C', 'USER=user'];
const llvm = join(root, '.toolchain/llvm/bin');

export const native: System = {
  name: 'native',
  cc: [join(llvm, 'clang'), '-fuse-ld=lld'],
  cxx: [join(llvm, 'clang++'), '-fuse-ld=lld'],
  // With LOCPATH the counts do not depend on the locales that the machine has.
  shell: (home, folder) => [
    ...isolatedUser,
    ...['timeout', '-s', 'KILL', String(TIMEOUT_SECONDS), 'env', '-i', '-C', join(home, folder)],
    ...[...environment, 'PATH=/bin', `HOME=${home}`, 'LOCPATH=/nonexistent', 'sh', '-c'],
  ],
};

const bin = join(root, 'build/ports/bin');

export const backtab: System = {
  name: 'backtab',
  cc: [drivers.cc, '-fglibc-behavior'],
  cxx: [drivers.cxx, '-fglibc-behavior'],
  shell: (home, folder) => [
    ...isolated,
    ...[backtabCommand, 'run', '--runtime', 'node', '--timeout', String(TIMEOUT_SECONDS)],
    ...[
      '--tmp',
      '/usr',
      '--dir',
      `/bin=${bin}`,
      '--dir',
      `/tests=${home}`,
      '--cwd',
      `/tests/${folder}`,
    ],
    ...[...environment, 'PATH=/bin', 'HOME=/tests'].flatMap((each) => ['--env', each]),
    ...[join(bin, 'sh'), '-c'],
  ],
};

/** Without built-in functions, every call reaches the library. */
const options = ['-O1', '-fno-builtin', '-Wno-everything'];

function compile(
  [command = '', ...first]: readonly string[],
  args: readonly string[],
  cwd: string,
): ReturnType<typeof run> {
  return run(command, [...first, ...options, ...args], { cwd, env: mallocTuning });
}

const libraryOf = (system: System, suite: Suite): string =>
  join(work, system.name, `${suite.name}.a`);

/** Builds the library that a suite's tests link. */
export async function buildSupport(system: System, suite: Suite): Promise<void> {
  const library = libraryOf(system, suite);
  const directory = `${library}.objects`;
  for (const path of [library, directory]) rmSync(path, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  // The compiler goes on after a source that fails.
  await compile(system.cc, [...suite.options, '-c', ...suite.support], directory);
  await runOk(join(llvm, 'llvm-ar'), ['rcs', library, ...globSync(join(directory, '*.o'))]);
}

export async function attempt(system: System, suite: Suite, test: Test): Promise<Outcome> {
  const home = mkdtempSync(join(tmpdir(), 'backtab-glibc-'));
  const folder = dirname(test.name);
  try {
    mkdirSync(join(home, folder));
    for (const [name, args] of Object.entries(test.programs)) {
      const { status, stderr } = await compile(
        args.some((word) => word.endsWith('.cc')) ? system.cxx : system.cc,
        [...suite.options, ...args, libraryOf(system, suite), '-lm', '-o', name],
        join(home, folder),
      );
      if (status !== 0) return { stage: 'does not build', output: stderr };
    }
    for (const [name, path] of Object.entries(test.files))
      cpSync(path, join(home, folder, name), { recursive: true });
    await runOk('chmod', ['-R', 'a+rwX', home]);
    // The shell stays, because the first process of a node leads its session.
    const [command = '', ...args] = system.shell(home, folder);
    const { status, stdout, stderr } = await run(command, [
      ...args,
      `exec </dev/null; ${test.command}; exit`,
    ]);
    const output = `${stdout}${stderr}status ${status}\n`;
    return { stage: status === 0 ? 'passes' : 'fails', output };
  } finally {
    // Tests leave directories that are too deep or too closed for rmSync.
    spawnSync('sh', ['-c', 'chmod -R u+rwX "$0"; rm -rf "$0"', home]);
  }
}
