/** Keeps a process of Node.js alive while it waits for a server, which may be unreferenced. */
import type { TCPSocketOpenInfo } from '../index.ts';
import { realClock } from './timers.ts';

/** Holds the process until the work has settled, and returns the work. */
export function keepAlive<T>(work: Promise<T>): Promise<T> {
  const cancel = realClock.after(Infinity, () => undefined);
  work.then(cancel, cancel);
  return work;
}

/** The same connection, whose pending reads and writes hold the process. */
export function withKeepAlive(connection: TCPSocketOpenInfo): TCPSocketOpenInfo {
  if (typeof process === 'undefined') return connection;
  const [reader, writer] = [connection.readable.getReader(), connection.writable.getWriter()];
  const readable = new ReadableStream({
    type: 'bytes',
    async pull(controller) {
      const { done, value } = await keepAlive(reader.read());
      if (done) {
        controller.close();
        controller.byobRequest?.respond(0);
      } else {
        controller.enqueue(value);
      }
    },
    cancel: (reason) => reader.cancel(reason),
  });
  const writable = new WritableStream<Uint8Array>({
    write: (chunk) => keepAlive(writer.write(chunk)),
    close: () => writer.close(),
    abort: (reason) => writer.abort(reason),
  });
  return { ...connection, readable, writable };
}
