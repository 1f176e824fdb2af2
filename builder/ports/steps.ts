/** Runs the functions of recipes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { hasCommand } from '../toolchain/system-packages.ts';
import type { Recipe } from './recipe.ts';

/**
 * Runs a command, and ends its whole process group when standard input ends. That is a pipe from this
 * process, so a build does not outlive it, whichever signal ends it.
 */
const TETHERED = 'exec 3<&0 </dev/null; (read -r _ <&3; kill 0) & exec "$@" 3<&-';

/** What the make that has started this process was told is not for the ports' own Makefiles. */
const hiddenVariables = [
  'MFLAGS',
  'MAKELEVEL',
  'PACKAGE',
  'PROGRAM',
  'TEST',
  'PORTS',
  'SERVERS',
  'DESTDIR',
];

/** CMake would find the user's libraries through these, which are in no key. */
const SEARCH_PATH = /^CMAKE_(PREFIX|LIBRARY|INCLUDE)_PATH$|^(?!PYENV_).+_ROOT$/;

/** OpenSSL records when it was built, and takes 0 for "now". The order of globs follows the locale. */
export const fixedVariables = { SOURCE_DATE_EPOCH: '1', LC_COLLATE: 'C' };

/** The functions of a recipe. */
export type Step = 'native' | 'build' | 'programs';

/** Whether configure scripts run their checks, or guess; see sdk/cross/running.sh. */
export function canRunPrograms(root: string): boolean {
  const { BACKTAB_RUN_PROGRAMS, BACKTAB_RUNTIME } = process.env;
  return (
    BACKTAB_RUN_PROGRAMS !== '0' &&
    BACKTAB_RUNTIME !== 'browser' &&
    process.platform === 'linux' &&
    parseInt(process.versions.node) >= 24 &&
    hasCommand('cc') &&
    existsSync(join(root, 'build/cli/build-runner.mjs'))
  );
}

/**
 * Runs a function of a recipe.
 *
 * @param work - the port's workspace
 * @throws ToolError if it fails
 */
export async function runStep(
  root: string,
  step: Step,
  recipe: Recipe,
  work: string,
  flags: NodeJS.ProcessEnv,
): Promise<void> {
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !SEARCH_PATH.test(name))),
    ...Object.fromEntries(hiddenVariables.map((name) => [name, undefined])),
    ...flags,
    MAKEFLAGS: `-j${process.env['BACKTAB_JOBS'] || availableParallelism()}`,
    BACKTAB_TOOLCHAIN: join(work, 'toolchain'),
    BACKTAB_WORK: work,
    BACKTAB_PREFIX: join(work, 'prefix'),
    BACKTAB_LAUNCHER: join(root, 'backtab'),
    // The warnings would cost time, and bury the errors in the log.
    BACKTAB_WARN_NARROW_LONG: '0',
    ...fixedVariables,
    // Redis records the commit of whichever repository it finds itself in.
    GIT_CEILING_DIRECTORIES: work,
  };
  const script = join(root, 'ports/port.sh');
  // The launcher offers the runner of the build's programs.
  const wrapper = step === 'native' ? [] : [process.execPath, env.BACKTAB_LAUNCHER, 'env'];
  const command = [...wrapper, 'bash', script, step, recipe.folder];
  const log = join(work, 'log');
  const output = openSync(log, 'a');
  const child = spawn('sh', ['-c', TETHERED, 'sh', ...command], {
    env,
    stdio: ['pipe', output, output],
    detached: true,
  });
  closeSync(output);
  await once(child, 'exit');
  if (child.exitCode === 0) return;
  console.error(readFileSync(log, 'utf8').trimEnd().split('\n').slice(-15).join('\n'));
  throw new ToolError(`the port ${recipe.name} could not be built; the whole output is in ${log}`);
}
