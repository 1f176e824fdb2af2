/** What `backtab cargo` and `backtab go` take from the build wrappers. */
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { ToolError } from './errors.ts';

/** A word for the shell. */
export const quote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Has the build wrappers generate their files (sdk/cross/environment.sh). @returns their folder */
export function crossDirectory(root: string): string {
  const args = [join(root, 'backtab'), 'env', 'printenv', 'CMAKE_TOOLCHAIN_FILE'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (status !== 0) throw new ToolError(stderr.trim().replace(/^backtab: /, ''));
  return dirname(stdout.trim());
}

/**
 * The command line that precedes a program and its arguments.
 *
 * @param runner - a command of backtab with its options; empty for the build runner
 */
export function runnerCommand(root: string, runner: readonly string[], cross?: string): string[] {
  if (runner.length === 0) return [join(cross ?? crossDirectory(root), 'bin/run')];
  return [join(root, 'backtab'), ...runner, ...(runner[0] === 'sim' ? ['--'] : [])];
}
