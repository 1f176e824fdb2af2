/** The rules of the asynchronous ABI that also hold for the built-ins of a synchronous program. */
import { Trap } from './errors.ts';

const MAX_BACKPRESSURE = 2 ** 16 - 1;

/** @throws Trap when the counter leaves its range. */
export function changedBackpressure(counter: number, by: 1 | -1): number {
  const changed = counter + by;
  if (changed < 0 || changed > MAX_BACKPRESSURE) {
    throw new Trap(`the backpressure counter left the range from 0 to ${MAX_BACKPRESSURE}`);
  }
  return changed;
}

/** The trap for a call out of an instance that must not be left. */
export function leavingTrap(): Trap {
  return new Trap('an import was called during realloc or post-return');
}
