import type { TCPSocketOpenInfo } from '../../shim/src/index.ts';

/** Requests and answers on a connection. */
export interface Conversation {
  send(bytes: Uint8Array): Promise<void>;
  /** @throws Error with the code `ECONNRESET` if the server closes the connection first. */
  receive(length: number): Promise<Uint8Array>;
}

/** Lets `talk` use a connection, and closes it afterwards. */
export async function converse<T>(
  { readable, writable }: TCPSocketOpenInfo,
  talk: (conversation: Conversation) => Promise<T>,
): Promise<T> {
  const reader = readable.getReader({ mode: 'byob' });
  const writer = writable.getWriter();
  const receive = async (length: number): Promise<Uint8Array> => {
    let bytes = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      const { done, value } = await reader.read(bytes.subarray(filled));
      if (done)
        throw Object.assign(new Error('the server closed the connection'), { code: 'ECONNRESET' });
      bytes = new Uint8Array(value.buffer);
      filled += value.length;
    }
    return bytes;
  };
  try {
    return await talk({ send: (bytes) => writer.write(bytes), receive });
  } finally {
    await Promise.allSettled([writer.close(), reader.cancel()]);
  }
}

/** The probe for a server that listens early, and can still fail: only its main loop closes connections. */
export async function closesEmptyConnection({
  readable,
  writable,
}: TCPSocketOpenInfo): Promise<boolean> {
  await writable.close();
  await readable.getReader().read();
  return true;
}
