import { sleep as sleepOn, type Clock } from '../host/clock.ts';
import { RealHost } from '../host/real-host.ts';

/** Real time, which a test's fake timers do not stop. */
export const realClock: Clock = new RealHost();

/** Resolves after a time in milliseconds, also under a test's fake timers. */
export function sleep(ms: number): Promise<void> {
  return sleepOn(realClock, ms);
}
