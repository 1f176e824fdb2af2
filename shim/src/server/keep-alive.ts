/** Keeps a process of Node.js alive while it waits for a server, which may be unreferenced. */
import type { TCPSocketOpenInfo } from '../index.ts';
import { interruptibleWritable } from '../interruptible-writable.ts';
import { realClock } from './timers.ts';

/** Holds the process until the work has settled, and returns the work. */
export function keepAlive<T>(work: Promise<T>): Promise<T> {
  const cancel = realClock.after(Infinity, () => undefined);
  work.then(cancel, cancel);
  return work;
}

/** A package's client always reads, and says with this member whether it expects an answer. */
const setReferenced = Symbol.for('backtab.set-referenced.1');

/** The same connection, whose pending reads and writes hold the process. */
export function withKeepAlive(connection: TCPSocketOpenInfo): TCPSocketOpenInfo {
  if (typeof process === 'undefined') return connection;
  const [reader, writer] = [connection.readable.getReader(), connection.writable.getWriter()];
  let [isReading, isReferenced] = [false, true];
  let release: (() => void) | undefined;
  const update = (): void => {
    release?.();
    release = isReading && isReferenced ? realClock.after(Infinity, () => undefined) : undefined;
  };
  const setReading = (value: boolean): void => {
    isReading = value;
    update();
  };
  const control = {
    [setReferenced](value: boolean) {
      isReferenced = value;
      update();
    },
  };
  const readable = new ReadableStream({
    type: 'bytes',
    async pull(controller) {
      setReading(true);
      const { done, value } = await reader.read().finally(() => setReading(false));
      if (done) {
        controller.close();
        controller.byobRequest?.respond(0);
      } else {
        controller.enqueue(value);
      }
    },
    cancel: (reason) => reader.cancel(reason),
  });
  const writable = interruptibleWritable({
    write(chunk, signal) {
      const abort = (): void => void writer.abort(signal.reason).catch(() => undefined);
      const writing = keepAlive(writer.write(chunk));
      if (signal.aborted) abort();
      signal.addEventListener('abort', abort);
      return writing.finally(() => signal.removeEventListener('abort', abort));
    },
    close: () => writer.close(),
    abort: (reason) => writer.abort(reason),
  });
  return { ...connection, ...control, readable, writable };
}
