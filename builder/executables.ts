import { spawnSync } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import type { CommandLine } from './platform.ts';

/** Whether a path is a file that the user may execute. On Windows, that is any file. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** The standard output of a command, trimmed. Undefined if it fails, or hangs for a minute. */
export function outputOf([program, ...args]: CommandLine, env = process.env): string | undefined {
  const { status, stdout } = spawnSync(program, args, {
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: 60_000,
    windowsHide: true,
  });
  return status === 0 ? stdout.trim() : undefined;
}
