/**
 * The option `signal`. A call that has not been sent rejects immediately. One that has been sent waits for the
 * server's answer, so that its caller knows whether it has taken effect.
 */
import { checks, JsonValue } from 'backtab/server';
import { every } from './timers.ts';
import type { AbortOptions } from './types.ts';
import type { Wire } from './wire.ts';

/** A server ignores a cancellation that arrives before the statement, so it is repeated. */
const REPEAT_MS = 250;

const SENT = Symbol('sent');

interface Marked extends AbortOptions {
  readonly [SENT]?: () => void;
}

/** Runs a public call. `work` must call {@link beginSending} with the options that it gets. */
export async function abortably<Options extends AbortOptions | undefined, T>(
  given: Options,
  work: (options: Options) => Promise<T>,
): Promise<T> {
  const signal = given?.signal ?? undefined;
  if (signal === undefined) return await work(given);
  // Not instanceof: frames and test runners have their own class.
  if (!('throwIfAborted' in Object(signal))) {
    const { message } = new JsonValue(signal, ['options', 'signal']).wrong('an AbortSignal');
    // `condition && signal` is no mistake.
    if (signal as unknown) checks.warnOnce(`${message}, so the call cannot be cancelled`);
    return await work({ ...given, signal: undefined });
  }
  const outer: Marked = { ...given };
  return await untilAborted(signal, (disarm) => {
    const sent = (): void => {
      disarm();
      outer[SENT]?.();
    };
    // Spreading would lose an inherited `signal`, such as that of an AbortController.
    return work({ ...given, signal, [SENT]: sent });
  });
}

/** Throws if the call was aborted. Otherwise its signal no longer rejects it. */
export function beginSending(options: Marked): void {
  options.signal?.throwIfAborted();
  options[SENT]?.();
}

/** Rejects when the signal is aborted, unless `work` has settled or has called `disarm` by then. */
export async function untilAborted<T>(
  signal: AbortSignal,
  work: (disarm: () => void) => T | Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const aborted = Promise.withResolvers<never>();
  const abort = (): void => aborted.reject(signal.reason);
  const disarm = (): void => signal.removeEventListener('abort', abort);
  signal.addEventListener('abort', abort);
  try {
    return await Promise.race([aborted.promise, (async () => await work(disarm))()]);
  } finally {
    disarm();
  }
}

/** How a connection's statement is cancelled. */
export interface Cancellation {
  readonly wire: Wire;
  /** Asks the server, on another connection. Resolves when the server has acted on that. */
  cancel(): Promise<unknown>;
  /** Whether an error is the answer to that. */
  isCancellation(error: unknown): boolean;
  /** Whether a statement without an error has ended early because of that. It may use the connection. */
  wasCutShort?(): Promise<boolean>;
}

/** Sends a statement, and cancels it when the options' signal is aborted. */
export async function cancellable<T>(
  connection: Cancellation,
  options: AbortOptions,
  send: () => Promise<T>,
): Promise<T> {
  const { signal } = options;
  if (!signal) return await send();
  beginSending(options);
  let asking: Promise<unknown> | undefined;
  let stop: (() => void) | undefined;
  const ask = (): void => {
    asking ??= Promise.allSettled([connection.cancel()]).then(() => (asking = undefined));
  };
  const abort = (): void => {
    ask();
    stop = every(REPEAT_MS, ask);
  };
  signal.addEventListener('abort', abort);
  let result: T;
  try {
    result = await send();
  } catch (error) {
    throw signal.aborted && connection.isCancellation(error) ? signal.reason : error;
  } finally {
    signal.removeEventListener('abort', abort);
    stop?.();
    // A late cancellation would hit the next statement.
    if (asking) await Promise.race([asking, connection.wire.closed]);
  }
  if (signal.aborted && (await connection.wasCutShort?.())) throw signal.reason;
  return result;
}
