/**
 * Carries a test's TCP connections into the network of a page, over one WebSocket. Puppeteer's calls
 * would cost more CPU time for a large value than the node that stores it.
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import type { Page } from 'puppeteer-core';
import { WebSocketServer, type WebSocket } from 'ws';
import type * as backtab from '../../shim/src/index.ts';
import { Disconnected } from './redis-client.ts';

/**
 * A message has its kind and its connection's number, as two 32-bit words, and then a payload. That of
 * the test's `open` is `HOST:PORT`. The page answers with `open` or `close`.
 */
const kinds = { open: 0, data: 1, close: 2 } as const;
const headerBytes = 8;

/** Runs in the page. */
async function serve(
  packageUrl: string,
  network: string,
  url: string,
  kind: typeof kinds,
  header: number,
): Promise<void> {
  // cast: the package that the page serves is the one whose types are imported above.
  const { TCPSocket } = ((await import(packageUrl)) as typeof backtab).network(network);
  const socket = new globalThis.WebSocket(url);
  socket.binaryType = 'arraybuffer';
  const open = new Map<number, { write(bytes: Uint8Array): void; close(): void }>();
  const send = (type: number, id: number, payload: Uint8Array = new Uint8Array()): void => {
    const message = new Uint8Array(header + payload.length);
    new Uint32Array(message.buffer, 0, 2).set([type, id]);
    message.set(payload, header);
    socket.send(message);
  };
  const connect = async (id: number, [host = '', port]: string[]): Promise<void> => {
    const { readable, writable } = await new TCPSocket(host, Number(port)).opened;
    const [reader, writer] = [readable.getReader(), writable.getWriter()];
    open.set(id, {
      write: (bytes) => void writer.write(bytes).catch(() => undefined),
      close: () => void Promise.allSettled([reader.cancel(), writer.abort()]),
    });
    send(kind.open, id);
    for (let next; !(next = await reader.read()).done;) send(kind.data, id, next.value);
  };
  socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
    const [type, id = 0] = new Uint32Array(data, 0, 2);
    const payload = new Uint8Array(data, header);
    if (type === kind.data) open.get(id)?.write(payload);
    if (type === kind.close) open.get(id)?.close();
    if (type !== kind.open) return;
    void Promise.allSettled([connect(id, new TextDecoder().decode(payload).split(':'))]).then(
      () => {
        open.get(id)?.close();
        open.delete(id);
        send(kind.close, id);
      },
    );
  };
}

export class PageBridge {
  readonly #socket: WebSocket;
  readonly #streams = new Map<number, Duplex>();
  #connections = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
    socket.on('message', (message: Buffer) => this.#receive(message));
    // The tab may be killed.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      for (const stream of this.#streams.values()) stream.destroy();
    });
  }

  /** Lets a page join a network. The bridge ends with the page. */
  static async open(page: Page, packageUrl: string, network: string): Promise<PageBridge> {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    try {
      await once(server, 'listening');
      // cast: a server that listens on TCP has an AddressInfo.
      const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
      const accepted = new Promise<WebSocket>((resolve) => server.once('connection', resolve));
      await page.evaluate(serve, packageUrl, network, url, kinds, headerBytes);
      return new PageBridge(await accepted);
    } finally {
      server.close();
    }
  }

  /** Fails with {@link Disconnected} if the host cannot be reached in time. */
  connect(host: string, port: number, patienceMs: number): Promise<Duplex> {
    if (this.#socket.readyState !== this.#socket.OPEN) return Promise.reject(new Disconnected());
    const id = this.#connections++;
    const stream = new Duplex({
      read: () => undefined,
      write: (bytes: Buffer, _, done) => {
        this.#send(kinds.data, id, bytes);
        done();
      },
      destroy: (error, done) => {
        this.#streams.delete(id);
        this.#send(kinds.close, id);
        done(error);
      },
    });
    this.#streams.set(id, stream);
    this.#send(kinds.open, id, Buffer.from(`${host}:${port}`));
    const timer = setTimeout(() => stream.destroy(), patienceMs);
    return new Promise<Duplex>((resolve, reject) => {
      stream.once('connect', () => resolve(stream));
      stream.once('close', () => reject(new Disconnected()));
    }).finally(() => clearTimeout(timer));
  }

  #send(kind: number, id: number, payload: Uint8Array = new Uint8Array()): void {
    this.#socket.send(Buffer.concat([new Uint8Array(Uint32Array.of(kind, id).buffer), payload]));
  }

  #receive(message: Buffer): void {
    const [kind, id] = [message.readUInt32LE(0), message.readUInt32LE(4)];
    const stream = this.#streams.get(id);
    if (kind === kinds.data) stream?.push(message.subarray(headerBytes));
    else if (kind === kinds.close) stream?.destroy();
    else if (stream === undefined) this.#send(kinds.close, id);
    else stream.emit('connect');
  }
}
