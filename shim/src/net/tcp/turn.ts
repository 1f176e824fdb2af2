/** The end of a turn of the event loop, for all connections of a node: a microtask for each is costly. */
import { microtask } from '../../host/microtask.ts';
import { perHost } from '../../host/per-host.ts';

/** Gets the function that calls back once the code that is running now waits. */
export const turnEndOf = perHost(() => {
  const due: (() => void)[] = [];
  const runDue = (): void => {
    for (const callback of due.splice(0)) callback();
  };
  return (callback: () => void): void => {
    if (due.push(callback) === 1) microtask(runDue);
  };
});
