/** The byte streams of files, sockets and standard I/O as the streams and futures of WASI 0.3. */
import { Future } from '../../abi/async/future.ts';
import { Stream } from '../../abi/async/stream.ts';
import { WitError } from '../../abi/errors.ts';
import type { Readiness } from '../../abi/readiness.ts';
import type {
  InputStream,
  IoError,
  OutputStream,
  Pollable,
  StreamError,
} from '../../generated/io.ts';
import { ReadinessPollable } from '../io.ts';

/** The most bytes of one write, so that a huge one does not hold up the event loop. */
const WRITE_LIMIT = 16 << 20;

/** How a transfer has ended. */
export type Outcome<E> = { readonly tag: 'ok' } | { readonly tag: 'err'; readonly val: E };

/** What reading or writing a stream needs to know of its package. */
export interface Transfer<E> {
  /** The error code for a failure; without `error`, for a stream that takes nothing any more. */
  errorOf(error?: IoError): E;
  /**
   * Called once, when the transfer is over.
   *
   * @param isAborted - the writer's program has ended in the middle of it
   */
  done?(isAborted: boolean): void;
}

/** What a pollable waits for. */
export function readinessOf(pollable: Pollable): Readiness {
  if (pollable instanceof ReadinessPollable) return pollable;
  throw new TypeError('a pollable cannot be watched');
}

/** Offers an input stream to a guest, with a future for how it has ended. */
export function readFrom<E>(
  input: InputStream,
  transfer: Transfer<E>,
): [Stream<Uint8Array>, Future<Outcome<E>>] {
  const { future, resolve } = Future.withResolvers<Outcome<E>>();
  const readiness = readinessOf(input.subscribe());
  const stream = Stream.from<Uint8Array>({
    ready: () => readiness.ready(),
    watch: (callback) => readiness.watch(callback),
    read: (limit, target) =>
      succeeds(
        () => input.read(limit, target),
        (error) => resolve(error ? { tag: 'err', val: transfer.errorOf(error) } : { tag: 'ok' }),
      ),
    close() {
      input[Symbol.dispose]?.();
      transfer.done?.(false);
      resolve({ tag: 'ok' });
    },
  });
  return [stream, future];
}

/** Writes a guest's stream to an output stream. The future resolves when all is written, or on an error. */
export function writeTo<E>(
  data: Stream<Uint8Array>,
  output: OutputStream,
  transfer: Transfer<E>,
): Future<Outcome<E>> {
  const { future, resolve } = Future.withResolvers<Outcome<E>>();
  const readiness = readinessOf(output.subscribe());
  const fail = (error?: IoError): void => resolve({ tag: 'err', val: transfer.errorOf(error) });
  data.pipeTo({
    ready: () => readiness.ready(),
    watch: (callback) => readiness.watch(callback),
    room() {
      try {
        return Math.min(output.checkWrite(), WRITE_LIMIT);
      } catch (thrown) {
        fail(errorIn(thrown));
        return undefined;
      }
    },
    write: (bytes) => succeeds(() => output.write(bytes), fail),
    close(isAborted) {
      output[Symbol.dispose]?.();
      transfer.done?.(isAborted);
      resolve({ tag: 'ok' });
    },
  });
  return future;
}

/** The future of a transfer that cannot begin. */
export function failed<E>(error: E): Future<Outcome<E>> {
  return Future.of<Outcome<E>>({ tag: 'err', val: error });
}

/** Runs an operation of a stream; false if it has found the stream closed or has failed. */
function succeeds(
  operation: () => void | Promise<void>,
  ended: (error: IoError | undefined) => void,
): boolean | Promise<boolean> {
  const fail = (thrown: unknown): false => (ended(errorIn(thrown)), false);
  try {
    return operation()?.then(() => true, fail) ?? true;
  } catch (thrown) {
    return fail(thrown);
  }
}

/** The error that a stream has thrown; `undefined` if it is only closed. */
function errorIn(thrown: unknown): IoError | undefined {
  if (!(thrown instanceof WitError)) throw thrown;
  // cast: what streams throw.
  const error = thrown.payload as StreamError;
  return error.tag === 'closed' ? undefined : error.val;
}
