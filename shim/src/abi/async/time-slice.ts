/**
 * Tells asynchronous programs when to yield to the event loop. They go from task to task by
 * microtasks, which would keep out messages and timers forever. All programs of a worker share one
 * event loop, and so this state.
 */
import { postTask } from '../../tasks.ts';
import { nextTask } from '../../host/event-loop.ts';

/** How long after the last known turn a program asks whether there has been another. */
const UNASKED_MS = 4;
/** How long it may then run before the event loop gets a turn. */
const LONGEST_RUN_MS = 3;
/** The same for a program that yields: what it waits for may be one of the loop's tasks. */
const LONGEST_IDLE_RUN_MS = 0.25;

let lastTurn = performance.now();
/** Since when a task waits that will report the event loop's next turn. */
let askedAt: number | undefined;

/**
 * Whether the event loop has waited for too long.
 *
 * @param isIdle - the program has just yielded
 */
export function isTurnDue(isIdle: boolean): boolean {
  const now = performance.now();
  if (isIdle) return now - lastTurn > LONGEST_IDLE_RUN_MS;
  if (askedAt !== undefined) return now - askedAt > LONGEST_RUN_MS;
  if (now - lastTurn > UNASKED_MS) {
    askedAt = now;
    postTask(hadTurn);
  }
  return false;
}

/** Lets the event loop run its waiting tasks once. */
export async function takeTurn(): Promise<void> {
  await nextTask();
  hadTurn();
}

function hadTurn(): void {
  lastTurn = performance.now();
  askedAt = undefined;
}
