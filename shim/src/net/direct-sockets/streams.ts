import { isBlob, loadBytes, viewOf } from '../../bytes.ts';
import { abortable } from '../../host/abortable.ts';
import { interruptibleWritable } from '../../interruptible-writable.ts';
import { parseAddress, type SocketAddress } from '../address.ts';
import { Directions } from './directions.ts';
import { NetError } from '../errors.ts';
import { untilReady } from '../readiness.ts';
import type { Stack } from '../stack.ts';
import { connectSocket, type ConnectTarget } from '../tcp/connect.ts';
import type { Connection } from '../tcp/connection.ts';
import type { TcpOptions } from '../tcp/options.ts';
import type { TcpSocket } from '../tcp/socket.ts';

/** The most bytes handed over in one chunk. */
const CHUNK = 64 * 1024;

/** A TCP connection as a pair of web streams. */
export interface ByteConnection {
  /** The local address and port. */
  readonly local: SocketAddress;
  /** The peer's address and port. */
  readonly remote: SocketAddress;
  /**
   * The bytes that the peer sends. The stream ends when the peer half-closes, and fails if the
   * connection is lost. Not reading applies backpressure to the peer, and cancelling stops
   * receiving. BYOB readers avoid a copy.
   */
  readonly readable: ReadableStream<Uint8Array<ArrayBuffer>>;
  /**
   * The bytes to send. A write resolves when the connection has accepted it, so a peer that does
   * not read causes backpressure. Closing the stream half-closes the connection, and aborting it
   * resets the connection.
   */
  readonly writable: WritableStream<Uint8Array>;
  /** Resolves when both directions have ended. Rejects with a `NetError` if the connection is lost. */
  readonly closed: Promise<void>;
  /** Closes the connection. Data that was already written is still delivered. */
  close(): void;
}

/** A TCP listener. Iterate over it with `for await` to accept connections. */
export interface ByteListener extends AsyncIterable<ByteConnection> {
  /** The local address and port. */
  readonly local: SocketAddress;
  /** Resolves when the listener is closed or its node has ended. */
  readonly closed: Promise<void>;
  /** Closes the listener, which ends the iteration. */
  close(): void;
}

/**
 * Connects to a host and port of the stack's network, trying each address of the host in turn.
 *
 * @throws NetError why the last address could not be connected to
 */
export async function connect(stack: Stack, target: ConnectTarget): Promise<ByteConnection> {
  const socket = await connectSocket(stack, target);
  return new StreamsOfSocket(socket, socket.connection);
}

/**
 * Listens on an address of the stack, `0.0.0.0` unless told.
 *
 * @throws NetError EADDRINUSE, EADDRNOTAVAIL, EINVAL for an address that is none
 */
export async function listen(
  stack: Stack,
  {
    host = '0.0.0.0',
    port,
    options,
  }: { readonly host?: string; readonly port: number; readonly options?: Partial<TcpOptions> },
): Promise<ByteListener> {
  const address = parseAddress(host);
  if (address === undefined) throw new NetError('EINVAL', `"${host}" is not an address`);
  const socket = stack.tcpSocket(address.family);
  Object.assign(socket.options, options);
  try {
    socket.bind({ address, port });
    socket.listen();
    while (socket.state === 'starting') await changed(socket);
    if (socket.state !== 'listening' || socket.local === undefined) {
      throw socket.error ?? new NetError('ECONNABORTED', 'the stack was closed');
    }
  } catch (error) {
    socket.close();
    throw error;
  }
  return new ListenerOfSocket(socket, socket.local);
}

class ListenerOfSocket implements ByteListener {
  readonly local: SocketAddress;
  readonly closed: Promise<void>;
  readonly #socket: TcpSocket;

  constructor(socket: TcpSocket, local: SocketAddress) {
    this.#socket = socket;
    this.local = local;
    this.closed = untilReady(socket.over);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<ByteConnection> {
    for (;;) {
      await untilReady(this.#socket.settled);
      if (this.#socket.state !== 'listening') return;
      const accepted = this.#socket.accept();
      if (accepted?.connection !== undefined) {
        yield new StreamsOfSocket(accepted, accepted.connection);
      }
    }
  }

  close(): void {
    this.#socket.close();
  }
}

class StreamsOfSocket implements ByteConnection {
  readonly local: SocketAddress;
  readonly remote: SocketAddress;
  readonly readable: ReadableStream<Uint8Array<ArrayBuffer>>;
  readonly writable: WritableStream<Uint8Array>;
  readonly #connection: Connection;
  readonly #directions: Directions;
  #isCancelled = false;

  constructor(socket: TcpSocket, connection: Connection) {
    this.#connection = connection;
    this.#directions = new Directions(() => socket.close());
    this.local = connection.local;
    this.remote = connection.remote;
    this.readable = new ReadableStream(
      {
        type: 'bytes',
        pull: (controller) => this.#directions.watch(() => this.#pull(controller)),
        cancel: () => {
          this.#isCancelled = true;
          connection.shutdownReceive();
          this.#directions.ended();
        },
      },
      // Nothing is read ahead of the reader: the connection's own buffer is the only one.
      { highWaterMark: 0 },
    );
    this.writable = interruptibleWritable({
      write: (chunk, signal) =>
        this.#directions.watch(async () =>
          this.#write(isBlob(chunk) ? await loadBytes(chunk) : bytesIn(chunk), signal),
        ),
      close: () =>
        this.#directions.watch(() => {
          // What was written may have been lost since; this throws why.
          if (connection.lost.ready()) connection.sendable();
          connection.shutdownSend();
          this.#directions.ended();
        }),
      abort: () => this.#abort(),
    });
    // Whoever neither reads nor writes is told too; what has arrived can still be read.
    untilReady(connection.lost)
      .then(() => connection.sendable())
      .catch((error: unknown) => this.#directions.failed(error));
  }

  get closed(): Promise<void> {
    return this.#directions.closed;
  }

  close(): void {
    this.#directions.close();
  }

  async #pull(controller: ReadableByteStreamController): Promise<void> {
    const connection = this.#connection;
    await untilReady(connection.readable);
    if (this.#isCancelled) return;
    const available = connection.available();
    const request = controller.byobRequest;
    const own = request?.view;
    if (available < 0) {
      controller.close();
      request?.respond(0);
      this.#directions.ended();
    } else if (request !== null && own) {
      const length = Math.min(available, own.byteLength);
      request.respond(connection.receive(new Uint8Array(own.buffer, own.byteOffset, length)));
    } else {
      const chunk = new Uint8Array(Math.min(available, CHUNK));
      connection.receive(chunk);
      controller.enqueue(chunk);
    }
  }

  async #write(bytes: Uint8Array, signal: AbortSignal): Promise<void> {
    const connection = this.#connection;
    for (let start = 0; start < bytes.length;) {
      await this.#untilWritable(signal);
      const end = Math.min(start + connection.sendable(), bytes.length);
      connection.send(bytes.subarray(start, end));
      start = end;
    }
  }

  async #untilWritable(signal: AbortSignal): Promise<void> {
    const { writable } = this.#connection;
    if (writable.ready()) return;
    try {
      await abortable(untilReady(writable), signal);
    } catch (reason) {
      // A failed write only closes the socket, and the peer would take the cut stream for a whole one.
      this.#abort();
      throw reason;
    }
  }

  #abort(): void {
    this.#connection.reset('ECONNABORTED');
    this.#directions.failed(new NetError('ECONNABORTED', 'the connection was aborted'));
  }
}

/**
 * The bytes of a chunk that JavaScript has written, which is not held to the types.
 *
 * @throws TypeError for what holds no bytes
 */
export function bytesIn(chunk: unknown): Uint8Array {
  const bytes = viewOf(chunk);
  if (bytes !== undefined) return bytes;
  throw new TypeError('only bytes can be sent: make them of a text with a TextEncoder');
}

function changed(socket: TcpSocket): Promise<void> {
  return new Promise((resolve) => {
    socket.settled.watch(resolve);
  });
}
