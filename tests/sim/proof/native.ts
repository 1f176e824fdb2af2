/** The recipe of docs/guide/confirm-on-linux.md, for the native checks of scenarios. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { root, type Confirmation } from './scenario.ts';

const TIMEOUT_MS = 120_000;

/** Writes the crashes of a failure file into an empty directory, and returns their folders in order. */
export function crashesOf(file: string, directory: string): string[] {
  const output = outputOf([join(root, 'backtab'), 'sim', file, '--crashes', '.'], directory);
  const numbers = output.match(/^\d+(?=: \S+ (was killed|lost power) at )/gm);
  if (numbers === null) throw new Error(`${file} has no crash:\n${output}`);
  return numbers.map((number) => join(directory, number));
}

/** Runs a command up to the kill of a folder, and returns its standard output. */
export function runUntilKill(crash: string, command: readonly string[], cwd: string): string {
  const options = { cwd, encoding: 'utf8', stdio: 'pipe', timeout: TIMEOUT_MS } as const;
  return execFileSync('sh', [join(crash, 'kill.sh'), ...command], options);
}

/** The directory with what the last crash leaves. If that is a kill, the command writes the files itself. */
export function afterLastCrash(
  { file, directory }: Confirmation,
  command: readonly string[],
): string {
  const crash = crashesOf(file, directory).at(-1) ?? '';
  if (!existsSync(join(crash, 'before'))) return join(crash, 'after');
  runUntilKill(crash, command, join(crash, 'before'));
  return join(crash, 'before');
}

/** All that a command prints, whatever its status. */
export function outputOf([program = '', ...args]: readonly string[], cwd: string): string {
  const run = spawnSync(program, args, { cwd, encoding: 'utf8', timeout: TIMEOUT_MS });
  if (run.error) throw run.error;
  return run.stdout + run.stderr;
}
