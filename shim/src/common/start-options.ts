/** Reads what `spawn`, `up` and the `start` of a server have in common. */
import { boolean, JsonValue, oneOf, optional, type Reader } from '../json.ts';
import { pageUrl, parseUrl } from '../urls.ts';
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

/**
 * Resolves the relative URLs of `workerUrl` and of mounted archives, for a later start. A router may have
 * changed the page's address by then.
 */
export function withAbsoluteUrls<
  Options extends { readonly workerUrl?: unknown; readonly mounts?: object | undefined },
>(options: Options): Options {
  // In Node.js they are paths, also under jsdom.
  if (typeof process === 'object' && 'getBuiltinModule' in process) return options;
  const resolved = (owner: unknown, key: string): unknown => {
    if (typeof owner !== 'object' || owner === null) return owner;
    const url: unknown = Reflect.get(owner, key);
    return typeof url === 'string' ? { ...owner, [key]: parseUrl(url, pageUrl()).href } : owner;
  };
  const entries = Object.entries(options.mounts ?? {}).map(
    ([key, mount]) => [key, resolved(mount, 'archive')] as const,
  );
  const mounts = Array.isArray(options.mounts)
    ? entries.map(([, mount]) => mount)
    : Object.fromEntries(entries);
  // cast: only strings have changed.
  return resolved({ ...options, ...(options.mounts && { mounts }) }, 'workerUrl') as Options;
}

/** Checks the arguments `host` and `port`, and returns the port. It may be given as text, as from a variable. */
export function checkEndpoint(host: unknown, port: unknown, lowestPort = 1): number {
  if (typeof host !== 'string') throw new JsonValue(host, ['host']).wrong('a string');
  const number = Number(port);
  if (!Number.isInteger(number) || number < lowestPort || number > 0xffff)
    throw new JsonValue(port, ['port']).wrong(`a port from ${lowestPort} to 65535`);
  return number;
}
