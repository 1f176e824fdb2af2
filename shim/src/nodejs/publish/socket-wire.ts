import type { Socket } from 'node:net';
import type { Outbox } from '../../net/carrier/outbox.ts';
import type { Stack } from '../../net/stack.ts';
import type { Connection, Wire } from '../../net/tcp/connection.ts';

/** How many bytes may wait for the system to take them. */
const SEND_WINDOW = 1024 * 1024;

/** Resets a connection. libuv cannot do that while a shutdown is in flight. */
export function resetSocket(socket: Socket): void {
  if (socket.destroyed || (socket.writableEnded && !socket.writableFinished)) socket.destroy();
  else socket.resetAndDestroy();
}

/** Joins a socket of this machine to a TCP port of the node in this thread, or resets it. */
export function joinSocket(socket: Socket, stack: Stack, port: number): void {
  const wire = new SocketWire(socket);
  const withdraw = stack.call(port, {
    wire,
    sendLimit: SEND_WINDOW,
    accepted: (connection, window) => wire.start(connection, window),
    refused: () => resetSocket(socket),
  });
  socket.on('close', withdraw);
}

/** A socket as the far end of a node's connection. Half-close, resets and backpressure pass through. */
class SocketWire implements Wire {
  readonly immediate = false;
  readonly #socket: Socket;
  #connection: Connection | undefined;
  #received = 0;
  #receiveLimit = 0;
  #sent = 0;
  /** The value of `#sent` at the last write that reports its completion. */
  #sentAtReport = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  start(connection: Connection, window: number): void {
    const socket = this.#socket;
    this.#connection = connection;
    this.#receiveLimit = window;
    socket.on('data', (chunk: Buffer) => this.#receive(connection, chunk));
    socket.on('error', () => connection.onReset());
    // A client that sent nothing may have half-closed while it waited for the backlog.
    if (socket.readableEnded) connection.onFin(0);
    else socket.on('end', () => connection.onFin(this.#received));
  }

  data(_offset: number, bytes: Uint8Array): void {
    this.#write(Buffer.from(bytes));
  }

  dataFrom(_offset: number, outbox: Outbox, length: number): void {
    const bytes = Buffer.allocUnsafe(length);
    outbox.take(bytes);
    this.#write(bytes);
  }

  ack(_received: number, limit: number): void {
    this.#receiveLimit = limit;
    if (limit > this.#received && this.#socket.isPaused()) this.#socket.resume();
  }

  fin(): void {
    this.#socket.end(this.#acknowledge);
  }

  reset(): void {
    resetSocket(this.#socket);
  }

  ping(): void {
    queueMicrotask(this.#acknowledge);
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(connection: Connection, chunk: Buffer): void {
    const offset = this.#received;
    const length = Math.min(chunk.length, this.#receiveLimit - offset);
    if (length < chunk.length) this.#socket.pause().unshift(chunk.subarray(length));
    if (length === 0) return;
    this.#received += length;
    connection.onData(offset, new Uint8Array(chunk.buffer, chunk.byteOffset, length), true);
  }

  #write(bytes: Buffer): void {
    this.#sent += bytes.length;
    // A callback for each small write would cost as much as the write.
    if (this.#sent - this.#sentAtReport < SEND_WINDOW / 4) {
      this.#socket.write(bytes);
    } else {
      this.#sentAtReport = this.#sent;
      this.#socket.write(bytes, this.#acknowledge);
    }
  }

  readonly #acknowledge = (): void => {
    const socket = this.#socket;
    if (socket.errored !== null) return;
    const taken = this.#sent - socket.writableLength;
    this.#connection?.onAck(taken, taken + SEND_WINDOW, socket.writableFinished);
  };
}
