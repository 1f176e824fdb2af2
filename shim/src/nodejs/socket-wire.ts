import { Socket, type SocketConstructorOpts } from 'node:net';
import type { Host } from '../host/host.ts';
import { microtask } from '../host/microtask.ts';
import { perHost } from '../host/per-host.ts';
import type { Outbox } from '../net/carrier/outbox.ts';
import type { Stack } from '../net/stack.ts';
import type { Connection, Wire } from '../net/tcp/connection.ts';
import { BusyPoll } from './busy-poll.ts';
import type { Tap } from './publish/tap.ts';
import { runtimeName } from './runtime-name.ts';
import { resetSocket, writeDirectly } from './sockets.ts';

/** How many bytes may wait for the system to take them. */
export const SEND_WINDOW = 1024 * 1024;

/** All sockets read into this buffer, whose bytes are copied before the next read. */
const readBuffer = new Uint8Array(256 * 1024);

/**
 * Joins a paused socket of this machine to a TCP port of the node in this thread, or resets it.
 *
 * @returns the socket that takes its place
 */
export function joinSocket(accepted: Socket, stack: Stack, port: number, tap?: Tap): Socket {
  const socket = withReadCallback(accepted, (bytes) => wire.receive(bytes));
  const wire = new SocketWire(stack.host, socket, tap);
  deliveryOf(stack.host).noteAccepted();
  const withdraw = stack.call(port, {
    wire,
    sendLimit: SEND_WINDOW,
    accepted: (connection, window) => wire.start(connection, window),
    refused: () => resetSocket(socket),
  });
  return socket.on('close', withdraw);
}

/**
 * Moves a connection to a paused socket with the option `onread`, which servers lack. That saves an
 * allocation and a pass through `Readable` for each read, a sixth of the time of a Redis request. Other
 * runtimes have other handles.
 */
function withReadCallback(accepted: Socket, receive: (bytes: Uint8Array) => void): Socket {
  if (runtimeName !== 'node') return accepted.on('data', receive);
  // cast: `_handle` and the option `handle` are how Node.js itself passes connections on.
  const holder = accepted as Socket & { _handle: SocketConstructorOpts['handle'] | null };
  const callback = (length: number): boolean => {
    receive(readBuffer.subarray(0, length));
    return true;
  };
  const options = {
    handle: holder._handle ?? undefined,
    allowHalfOpen: true,
    onread: { buffer: readBuffer, callback },
  };
  holder._handle = null;
  accepted.destroy();
  return new Socket(options).pause();
}

/** For how many turns of the event loop new connections can postpone a delivery. */
const MAX_ACCEPTING_TURNS = 64;

/**
 * Delivers once the event loop has read all sockets. The program then finds many requests with one
 * `epoll_wait`, as on Linux, and is not resumed for each.
 *
 * Node.js accepts only one connection in a turn. If each turn also served all clients, the time to accept
 * them would grow with the square of their number, so a delivery waits while connections keep coming.
 */
class Delivery {
  readonly #host: Host;
  readonly #due = new Set<SocketWire>();
  #hasAccepted = false;
  #postponed = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  add(wire: SocketWire): void {
    if (this.#due.size === 0) this.#host.post(this.#deliverAll);
    this.#due.add(wire);
  }

  noteAccepted(): void {
    this.#hasAccepted = true;
  }

  readonly #deliverAll = (): void => {
    const waits = this.#hasAccepted && this.#postponed++ < MAX_ACCEPTING_TURNS;
    this.#hasAccepted = false;
    if (waits) {
      this.#host.post(this.#deliverAll);
      return;
    }
    this.#postponed = 0;
    const wires = [...this.#due];
    this.#due.clear();
    for (const wire of wires) wire.deliver();
  };
}

const deliveryOf = perHost((host) => new Delivery(host));
const pollOf = perHost((host) => new BusyPoll(host));

/** A socket as the far end of a node's connection. Half-close, resets and backpressure pass through. */
export class SocketWire implements Wire {
  readonly immediate = false;
  readonly #socket: Socket;
  readonly #delivery: Delivery;
  readonly #poll: BusyPoll;
  readonly #tap: Tap | undefined;
  #connection: Connection | undefined;
  #received = 0;
  #receiveLimit = 0;
  /** What was read and is not delivered yet. The socket is paused while that exceeds the limit. */
  readonly #undelivered: Uint8Array[] = [];
  #read = 0;
  /** How the peer's stream has ended, until that is delivered. */
  #end: 'fin' | 'reset' | undefined;
  #sent = 0;
  /** The value of `#sent` at the last write that reports its completion. */
  #sentAtReport = 0;

  constructor(host: Host, socket: Socket, tap?: Tap) {
    this.#tap = tap;
    this.#delivery = deliveryOf(host);
    this.#poll = pollOf(host);
    this.#socket = socket;
    const endBy = (end: 'fin' | 'reset') => (): void => {
      this.#end = end;
      this.#delivery.add(this);
    };
    socket.on('error', endBy('reset')).on('end', endBy('fin'));
    socket.on('close', () => {
      if (!socket.writableFinished) endBy('reset')();
    });
  }

  get isOpen(): boolean {
    return this.#socket.readable;
  }

  start(connection: Connection, window: number): void {
    this.#connection = connection;
    this.#receiveLimit = window;
    this.#socket.resume();
  }

  /** Takes bytes of the peer, which the caller keeps. */
  receive(bytes: Uint8Array): void {
    this.#undelivered.push(new Uint8Array(bytes));
    this.#tap?.note(this, bytes);
    this.#poll.noteRequest();
    this.#read += bytes.length;
    if (this.#read > this.#receiveLimit) this.#socket.pause();
    this.#delivery.add(this);
  }

  /** Gives the connection as much of what was read as it takes. */
  deliver(): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    const queue = this.#undelivered;
    if (queue.length > 0 && this.#tap?.holds(this)) return;
    while (this.#received < this.#receiveLimit) {
      let bytes = queue.shift();
      if (bytes === undefined) break;
      const offset = this.#received;
      const room = this.#receiveLimit - offset;
      if (bytes.length > room) {
        queue.unshift(bytes.subarray(room));
        bytes = bytes.subarray(0, room);
      }
      this.#received += bytes.length;
      connection.onData(offset, bytes, true);
    }
    const end = this.#end;
    if (end === 'reset') connection.onReset();
    if (queue.length > 0) return;
    this.#end = undefined;
    if (end === 'fin') connection.onFin(this.#received);
    else if (this.#socket.isPaused()) this.#socket.resume();
  }

  data(_offset: number, bytes: Uint8Array): void {
    const taken = this.#isReportDue(bytes.length) ? 0 : writeDirectly(this.#socket, bytes);
    this.#sent += taken;
    this.#poll.noteAnswer();
    if (taken < bytes.length) this.#write(Buffer.from(bytes.subarray(taken)));
  }

  dataFrom(_offset: number, outbox: Outbox, length: number): void {
    const bytes = Buffer.allocUnsafe(length);
    outbox.take(bytes);
    this.#write(bytes);
  }

  ack(_received: number, limit: number): void {
    this.#receiveLimit = limit;
    if (this.#undelivered.length > 0) this.#delivery.add(this);
  }

  fin(): void {
    this.#socket.end(this.#acknowledge);
  }

  reset(): void {
    resetSocket(this.#socket);
  }

  ping(): void {
    microtask(this.#acknowledge);
  }

  close(): void {
    if (this.#socket.writableFinished) this.#socket.destroy();
    else resetSocket(this.#socket);
  }

  /** A callback for each small write would cost as much as the write. */
  #isReportDue(length: number): boolean {
    return this.#sent + length - this.#sentAtReport >= SEND_WINDOW / 4;
  }

  #write(bytes: Buffer): void {
    const reports = this.#isReportDue(bytes.length);
    this.#sent += bytes.length;
    if (reports) this.#sentAtReport = this.#sent;
    this.#socket.write(bytes, reports ? this.#acknowledge : undefined);
  }

  readonly #acknowledge = (): void => {
    const socket = this.#socket;
    if (socket.errored !== null || (socket.destroyed && !socket.writableFinished)) return;
    const taken = this.#sent - socket.writableLength;
    this.#connection?.onAck(taken, taken + SEND_WINDOW, socket.writableFinished);
  };
}
