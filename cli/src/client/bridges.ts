import type { Socket } from 'node:net';
import { setImmediate, setTimeout as delay } from 'node:timers/promises';
import type { Channel } from '../multiplexer.ts';

/** How long a connection may take nothing before what is left for it is given up, in ms. */
const deliveredWithin = 3000;

let reads: Promise<void> | undefined;

/** Resolves when all sockets that are ready have been read, so that their bytes can travel together. */
function afterReads(): Promise<void> {
  return (reads ??= setImmediate().then(() => (reads = undefined)));
}

/** The two directions of a connection of a network. */
export type Ends = Pick<Channel, 'readable' | 'writable'>;

/** Connections of this machine that are joined to connections of a network, half-closes and resets included. */
export class Bridges {
  readonly #sockets = new Set<Socket>();
  /** One promise per connection that the network may still send on. */
  readonly #deliveries = new Set<Promise<void>>();
  #chunksDelivered = 0;

  /** Makes a socket one of those that `close` ends. */
  add(socket: Socket): void {
    if (this.#sockets.has(socket)) return;
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    // The error's other half, the closed stream, ends the bridge.
    socket.on('error', () => undefined);
  }

  /**
   * Joins a socket to what it is to be connected with.
   *
   * @param connect - gives the other connection; the socket is reset when there is none
   */
  async join(socket: Socket, connect: () => Promise<Ends> | undefined): Promise<void> {
    this.add(socket);
    let ends;
    try {
      ends = await connect();
    } catch {
      // Refused: reported below in the only way a connection that was accepted allows.
    }
    if (!ends) {
      socket.resetAndDestroy();
      return;
    }
    const delivered = this.#deliver(ends.readable, socket);
    this.#deliveries.add(delivered);
    void delivered.then(() => this.#deliveries.delete(delivered));
    const upstream = ends.writable.getWriter();
    upstream.closed.catch(() => socket.resetAndDestroy());
    try {
      for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
        await afterReads();
        // cast: the socket has no encoding set, so its chunks are Buffers.
        await upstream.write(chunk as Buffer);
      }
      await upstream.close();
    } catch {
      await upstream.abort().catch(() => undefined);
    }
  }

  /** Copies what the network sends to the socket; resolves, never rejects, when that has ended. */
  async #deliver(source: ReadableStream<Uint8Array>, socket: Socket): Promise<void> {
    try {
      for await (const chunk of source) {
        await new Promise<void>((resolve, reject) => {
          socket.write(chunk, (error) => (error ? reject(error) : resolve()));
        });
        this.#chunksDelivered++;
      }
      await new Promise<void>((resolve) => socket.end(resolve));
    } catch {
      socket.resetAndDestroy();
    }
  }

  /**
   * Resolves when all that the network sent before its end has been delivered, or when a connection
   * takes nothing for three seconds.
   */
  async delivered(): Promise<void> {
    let before = -1;
    while (this.#deliveries.size > 0 && this.#chunksDelivered !== before) {
      before = this.#chunksDelivered;
      const waited = new AbortController();
      await Promise.race([
        Promise.all(this.#deliveries),
        delay(deliveredWithin, undefined, { signal: waited.signal }).catch(() => undefined),
      ]);
      waited.abort();
    }
  }

  /** Ends the joined connections. */
  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}
