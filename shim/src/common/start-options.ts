/** Validates what `spawn`, `up` and the `start` of a server have in common. */
import { boolean, JsonValue, oneOf, optional, type Reader } from '../json.ts';
import { signalNames, type SignalName } from './signals.ts';

const signal: Reader<unknown> = (value) => {
  // Not instanceof: frames and test runners have their own class.
  if (!('throwIfAborted' in Object(value.raw))) throw value.wrong('an AbortSignal');
};

/** The readers of the options `shared` and `signal`. */
export const startFields = { shared: optional(boolean), signal: optional(signal) };

/** Reads the argument of `kill`. */
export function checkSignalName(name: unknown): SignalName {
  // A page may use the method as an event listener, which gets the event.
  const given = typeof name === 'object' ? undefined : name;
  return oneOf(...signalNames)(new JsonValue(given ?? 'SIGKILL', ['signal']));
}
