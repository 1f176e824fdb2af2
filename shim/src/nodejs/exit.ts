/**
 * How our processes end. `process.exit` and an uncaught exception join V8's compiler threads, and deadlock if
 * one of those waits for the main thread to collect garbage (nodejs/node#64274).
 */
import { spawnSync } from 'node:child_process';
import { setTimeout } from 'node:timers';

/** How long threads and sockets that are already closing may take. */
const CLOSING_MS = 50;

const SHELL = '/bin/sh';

/** Lets the event loop run out, and ends the process anyway if something was left open. Output must be flushed. */
export function finish(status: number): void {
  process.exitCode = status;
  const end = (): never => exitNow(status);
  // Code that a user's module has left behind must neither start more work nor change the result.
  if (process.getActiveResourcesInfo().includes('Timeout')) end();
  process.removeAllListeners('beforeExit');
  process.removeAllListeners('uncaughtException').on('uncaughtException', end);
  process.channel?.unref();
  setTimeout(end, CLOSING_MS).unref();
}

/** Runs the exit handlers and ends the process, for when work in progress must not continue. */
export function exitNow(status: number): never {
  process.exitCode = status;
  // This takes a while, in which threads could recreate files that the handlers have removed.
  const canBecomeShell = prepareForShell();
  // A handler may itself call `process.exit`, which would run them all again.
  process.prependListener('exit', () => process.removeAllListeners('exit')).emit('exit', status);
  // Replacing the process makes the kernel end all threads.
  if (canBecomeShell) process.execve?.(SHELL, ['sh', '-c', `exit ${process.exitCode & 0xff}`], {});
  // oxlint-disable-next-line no-restricted-properties -- Nothing else can set a status here.
  process.exit();
}

/** Reports an exception that no other listener handles and exits with 1, as Node.js would. */
export function exitOnUncaughtException(): void {
  process.on('uncaughtException', (error) => {
    if (process.listenerCount('uncaughtException') > 1) return;
    console.error(error);
    exitNow(1);
  });
}

/** Saves what `execve` would lose. Returns whether a shell can replace this process. */
function prepareForShell(): boolean {
  if (process.platform === 'win32' || process.execve === undefined) return false;
  // A thread writes its profile only when Node.js stops it.
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join();
  if (/--(cpu|heap)[-_]prof/.test(flags)) return false;
  try {
    process.getBuiltinModule('node:module').flushCompileCache();
    if (process.env['NODE_V8_COVERAGE']) process.getBuiltinModule('node:v8').takeCoverage();
    // A failed execve can abort, hence the trial. Like every spawn, it also puts the standard streams back
    // into blocking mode, which the next program on the same pipe expects.
    return spawnSync(SHELL, ['-c', ':'], { stdio: 'inherit', env: {} }).status === 0;
  } catch {
    // The permission model forbids starting programs.
    return false;
  }
}
