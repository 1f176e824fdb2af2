/** Real time. A client is loaded late and without the runtime, when a test may have replaced the timers. */

/** The fakes of Sinon, Jest and Vitest keep what they replace in their clock. */
function unfaked<Value extends object>(name: string, found: Value): Value {
  // cast: the original has the type of its replacement.
  return (found as { clock?: Record<string, Value> }).clock?.[`_${name}`] ?? found;
}

/** `performance.now()`, also under fake timers. Sinon 16 also gives the original object a fake method. */
export function now(): number {
  const clock = unfaked('performance', performance);
  // cast: in some runtimes, the method is not in the prototype.
  return (Object.getPrototypeOf(clock) as Partial<Performance>).now?.call(clock) ?? clock.now();
}

/** Calls a function periodically, also under fake timers, without keeping Node.js running. Returns what ends that. */
export function every(ms: number, tick: () => void): () => void {
  const start = unfaked('setInterval', setInterval);
  const stop = unfaked('clearInterval', clearInterval);
  if (start.name !== 'setInterval' && typeof process === 'object' && 'getBuiltinModule' in process)
    return everyBySocket(ms, tick);
  const timer = start(tick, ms);
  // cast: in a page, it is a number.
  (timer as { unref?: () => void }).unref?.();
  return () => stop(timer);
}

/** The mock of node:test does not lead to the original, but the timeout of a socket is never faked. */
function everyBySocket(ms: number, tick: () => void): () => void {
  const socket = new (process.getBuiltinModule('node:net').Socket)().setTimeout(ms);
  socket.on('timeout', () => {
    socket.setTimeout(ms);
    tick();
  });
  return () => void socket.removeAllListeners('timeout').setTimeout(0);
}
