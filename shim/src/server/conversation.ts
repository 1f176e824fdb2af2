import { JsonValue } from '../json.ts';
import { callback, requireMember } from '../lenient-options.ts';
import type { TCPSocketOpenInfo } from '../index.ts';
import { bytesOf, textOf } from './text.ts';

/** Requests and answers on a connection. */
export interface Conversation {
  /** Writes to the connection. */
  send(bytes: Uint8Array): Promise<void>;
  /** Reads this many bytes. It fails with the code `ECONNRESET` if the server closes the connection first. */
  receive(length: number): Promise<Uint8Array>;
  /** The next line, without its LF or CR LF. Fails as `receive` does. */
  receiveLine(): Promise<string>;
}

/** Lets `talk` use a connection, and closes it afterwards. */
export async function converse<T>(
  connection: TCPSocketOpenInfo,
  talk: (conversation: Conversation) => Promise<T>,
): Promise<T> {
  checkConnection(connection);
  callback(new JsonValue(talk, ['talk']));
  const reader = connection.readable.getReader();
  const writer = connection.writable.getWriter();
  let unread: Uint8Array = new Uint8Array(0);
  /** Takes as many bytes of the next chunk as `count` says. */
  const take = async (count: (chunk: Uint8Array) => number): Promise<Uint8Array> => {
    if (unread.length === 0) {
      const { done, value } = await reader.read();
      if (done)
        throw Object.assign(new Error('the server closed the connection'), { code: 'ECONNRESET' });
      unread = value;
    }
    const part = unread.subarray(0, count(unread));
    unread = unread.subarray(part.length);
    return part;
  };
  const receive = async (length: number): Promise<Uint8Array> => {
    const bytes = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      const part = await take(() => length - filled);
      bytes.set(part, filled);
      filled += part.length;
    }
    return bytes;
  };
  const receiveLine = async (): Promise<string> => {
    let line = '';
    while (!line.endsWith('\n'))
      line += textOf(await take((chunk) => chunk.indexOf(10) + 1 || Infinity));
    return line.replace(/\r?\n$/, '');
  };
  try {
    return await talk({ send: (bytes) => writer.write(bytesOf(bytes)), receive, receiveLine });
  } finally {
    await Promise.allSettled([writer.close(), reader.cancel()]);
  }
}

/** The probe for a server that listens early, and can still fail: only its main loop closes connections. */
export async function closesEmptyConnection(connection: TCPSocketOpenInfo): Promise<boolean> {
  checkConnection(connection);
  await connection.writable.close();
  await connection.readable.getReader().read();
  return true;
}

function checkConnection(connection: unknown): void {
  requireMember('connection', connection, 'readable', 'an open connection');
}
