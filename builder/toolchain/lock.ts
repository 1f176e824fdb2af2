import { readFileSync, rmSync, statSync, utimes, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { errorCode } from '../errors.ts';

/** A holder renews its lock sooner, in milliseconds. The id in an older lock may be another process's by now. */
const longestHold = 600_000;

function isAbandoned(file: string): boolean {
  try {
    const age = Date.now() - statSync(file).mtimeMs;
    const pid = Number(readFileSync(file, 'utf8'));
    // The file is empty for a moment after its creation.
    if (!(pid > 0)) return age > 5000;
    if (age > longestHold) return true;
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return errorCode(error) === 'ESRCH';
  }
}

/**
 * Runs `work` while this process holds a lock file. Node has no `flock`.
 *
 * @param signal - ends the wait for another holder
 */
export async function withLock<T>(
  file: string,
  work: () => T | Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  for (;;) {
    try {
      writeFileSync(file, String(process.pid), { flag: 'wx' });
      break;
    } catch (error) {
      if (errorCode(error) !== 'EEXIST') throw error;
    }
    if (!isAbandoned(file)) await delay(100, undefined, { signal });
    // Of two processes that find it abandoned, the slower must not remove the lock of the faster.
    else await withLock(`${file}~`, () => isAbandoned(file) && rmSync(file, { force: true }));
  }
  // A process in another container cannot see this one, and may have removed the lock.
  const renewal = setInterval(
    () => utimes(file, new Date(), new Date(), () => undefined),
    longestHold / 10,
  );
  try {
    return await work();
  } finally {
    clearInterval(renewal);
    rmSync(file, { force: true });
  }
}
