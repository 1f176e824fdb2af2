/** The end of a turn of the event loop, for all connections together: a microtask for each is costly. */

let due: (() => void)[] = [];

function runDue(): void {
  const callbacks = due;
  due = [];
  for (const callback of callbacks) callback();
}

/** Calls `callback` once the code that is running now waits. */
export function atTurnEnd(callback: () => void): void {
  if (due.push(callback) === 1) queueMicrotask(runDue);
}
