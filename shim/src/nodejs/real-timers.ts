/** The timers of Node.js, whatever a test has done to the globals and to `node:timers`. */
import { Socket } from 'node:net';
import * as timers from 'node:timers';

type Start = (callback: () => void, ms?: number) => NodeJS.Timeout;
type Stop = (timer: NodeJS.Timeout | undefined) => void;

/** What this package and its dependencies use of `node:timers`. */
export interface Timers {
  readonly setTimeout: Start;
  readonly setInterval: Start;
  readonly clearTimeout: Stop;
  readonly clearInterval: Stop;
  readonly setImmediate: (callback: () => void) => unknown;
}

type TimeoutClass = new (
  callback: () => void,
  ms: number | undefined,
  args: undefined,
  repeats: boolean,
  hasRef: boolean,
) => NodeJS.Timeout;

const names = [
  'setTimeout',
  'setInterval',
  'clearTimeout',
  'clearInterval',
  'setImmediate',
] as const;

/**
 * Fakes that were installed before this package was loaded may have hidden the originals for good. The
 * timeout of a socket is never faked, so its class takes their place.
 */
function fromSocket(): Timers {
  const socket = new Socket().setTimeout(1);
  const timeout = Object.getOwnPropertySymbols(socket)
    .map((key): unknown => Reflect.get(socket, key))
    .find((value) => value?.constructor.name === 'Timeout');
  if (timeout === undefined || timeout === null) return timers;
  // cast: it has had these parameters since Node.js 12.
  const Timeout = timeout.constructor as TimeoutClass;
  const once: Start = (callback, ms) => new Timeout(callback, ms, undefined, false, true).refresh();
  const stop: Stop = (timer) => timer?.[Symbol.dispose]();
  // cast: see above. The socket holds nothing else, and destroying it would call a fake.
  stop(timeout as NodeJS.Timeout);
  return {
    setTimeout: once,
    setInterval: (callback, ms) => new Timeout(callback, ms, undefined, true, true).refresh(),
    clearTimeout: stop,
    clearInterval: stop,
    setImmediate: once,
  };
}

/** To be copied when the package is loaded, since later fakes replace the members of `node:timers`. */
export const realTimers: Timers = names.every(
  (name) => timers[name].name === name && !('clock' in timers[name]),
)
  ? timers
  : fromSocket();
