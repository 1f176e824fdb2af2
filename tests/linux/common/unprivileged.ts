/** Runs native programs as a user without privileges. */
import { spawn } from 'node:child_process';
import { chmodSync, copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ending } from './workers.ts';

/** The id of the user and the group without privileges. */
export const NOBODY = 65534;

export const isRoot = process.getuid?.() === 0;

/** What root puts before a command to run it as {@link NOBODY}. */
export const asNobody = ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];

/** Runs a copy of a program in an empty directory, behind the words of `wrapper`. */
export async function runCopy(
  program: string,
  wrapper: readonly string[],
  timeoutMs: number,
): Promise<Ending> {
  // Another user may not be able to reach the checkout.
  const directory = mkdtempSync(join(tmpdir(), 'backtab-native-'));
  copyFileSync(program, join(directory, 'test'));
  chmodSync(directory, 0o777);
  const [command, ...args] = [...wrapper, './test'];
  const child = spawn(command, args, {
    cwd: directory,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const end = await new Promise<number | string>((resolve, reject) => {
    child.on('close', (status, signal) => resolve(status ?? String(signal))).on('error', reject);
  });
  rmSync(directory, { recursive: true });
  return { end, output: stdout + stderr };
}
