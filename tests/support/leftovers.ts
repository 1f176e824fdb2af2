/** Ends the processes that a run of tests has started, when that run ends or is interrupted. */
import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { processTree } from '../../site/process-tree.ts';

function hasVariable(pid: number, variable: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(variable);
  } catch {
    // It has ended, or belongs to another user.
    return false;
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has ended by itself.
  }
}

/** Stops the processes first, and looks again, because each could start another until then. */
function killAll(find: () => number[]): void {
  const stopped = new Set<number>();
  for (let before = -1; stopped.size > before;) {
    before = stopped.size;
    for (const pid of find()) {
      signal(pid, 'SIGSTOP');
      stopped.add(pid);
    }
  }
  for (const pid of stopped) signal(pid, 'SIGKILL');
}

/**
 * Kills the processes that have a variable, and their descendants. A browser runs in a session of its own,
 * so Ctrl-C does not reach it, and it is no descendant any more once its test has died.
 *
 * @param variable - `NAME=value`, with a value that only this run has given out
 */
export function killProcessesWith(variable: string): void {
  killAll(() =>
    readdirSync('/proc')
      .map(Number)
      .filter((pid) => Number.isInteger(pid) && hasVariable(pid, variable))
      .flatMap(processTree),
  );
}

function interrupt(name: NodeJS.Signals): never {
  killAll(() => processTree(process.pid).slice(1));
  process.exit(128 + constants.signals[name]);
}

/** Lets a signal kill the builds and tests in flight, and run the handlers of `exit`. */
export function cleanUpOnSignals(): void {
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.off(name, interrupt).on(name, interrupt);
}
