/** Tasks of the event loop without the minimum delay of nested timers (4 ms). */

const posted: (() => void)[] = [];
let port: MessagePort | undefined;

/** Runs a function in a task of its own, after those that are queued. */
export function postTask(run: () => void): void {
  if (typeof setImmediate === 'function') {
    setImmediate(run);
    return;
  }
  // One channel serves all: making one costs more than a message.
  if (port === undefined) {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => posted.shift()?.();
    port = port2;
  }
  posted.push(run);
  port.postMessage(undefined);
}
