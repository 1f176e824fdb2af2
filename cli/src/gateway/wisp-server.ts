import type { Socket as UdpSocket } from 'node:dgram';
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import {
  closeReason,
  FLOW,
  infoPacket,
  packetOf,
  packetOfNumber,
  packetType,
  parseConnect,
  parseInfo,
  parsePacket,
  streamType,
  UDP,
  VERSION_2,
  type Packet,
} from '../../../shim/src/nodejs/gateway.ts';
import { PacketCredits } from './credits.ts';
import { TcpStream } from './tcp-stream.ts';
import { UdpStream } from './udp-stream.ts';

/** Makes the connections that clients ask for. Both reject with a Refusal that says why not. */
export interface Connector {
  /** @param signal - ends an attempt that nobody waits for any more */
  tcp(host: string, port: number, signal: AbortSignal): Promise<Socket>;
  udp(host: string, port: number): Promise<UdpSocket>;
}

/** What the streams of a client see of it. */
export interface Client {
  /** Whether it has the extension FLOW. */
  readonly hasFlow: boolean;
  send(packet: Uint8Array): void;
  /** Whether it takes data now; if not, the stream that asks is pumped as soon as it does. */
  admits(stream: Stream | undefined): boolean;
  /** So many bytes more of the client wait for a server, or fewer. */
  waits(bytes: number): void;
  /** The stream with that number is over. */
  ended(id: number): void;
}

/** One stream of a client, seen from its connection. */
export interface Stream {
  receive(packet: Packet): void;
  pump(): void;
  abandon(): void;
}

/** Streams that one client may have at the same time. */
const maximumStreams = 4096;

/** Bytes that may wait for a client in all, or for the servers of one; then the senders wait. */
const maximumWaiting = 8 * 2 ** 20;

/** How often a client has to show that it is there, in milliseconds. */
const heartbeat = 30_000;

/** How long a client with an unknown subprotocol has to start the version 2 handshake, in milliseconds. */
const infoTimeout = 1000;

/** Serves one client of the gateway until its WebSocket closes. */
export class WispSession implements Client {
  readonly #socket: WebSocket;
  readonly #connector: Connector;
  readonly #streams = new Map<number, Stream>();
  /** Streams whose servers have more for the client than it takes now. */
  readonly #heldUp = new Set<Stream>();
  #hasFlow = false;
  /** Bytes of the client that wait for their servers. */
  #waiting = 0;
  #isAlive = true;
  #isWelcomed = false;
  /** True until the client's first packet. Extensions cannot change after that. */
  #expectsInfo: boolean;

  constructor(socket: WebSocket, connector: Connector) {
    this.#socket = socket;
    this.#connector = connector;
    socket.on('message', (message, isBinary) => {
      // cast: with the default binaryType, `ws` hands over messages as one Buffer.
      const packet = isBinary ? parsePacket(message as Buffer<ArrayBuffer>) : undefined;
      if (packet !== undefined) this.#receive(packet);
    });
    socket.on('pong', () => (this.#isAlive = true));
    const beating = setInterval(() => this.#beat(), heartbeat);
    // Any subprotocol may mean version 2, but version 1 clients offer some too, and never send `info`.
    const fallback =
      socket.protocol === VERSION_2 ? undefined : setTimeout(() => this.#welcome(), infoTimeout);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearInterval(beating);
      clearTimeout(fallback);
      for (const stream of this.#streams.values()) stream.abandon();
      this.#streams.clear();
    });
    // Only clients that ask for a subprotocol know version 2. It begins with what each side has.
    this.#expectsInfo = socket.protocol !== '';
    if (this.#expectsInfo) this.send(infoPacket([UDP, FLOW]));
    else this.#welcome();
  }

  get hasFlow(): boolean {
    return this.#hasFlow;
  }

  send(packet: Uint8Array): void {
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    this.#socket.send(packet, () => {
      if (this.#heldUp.size === 0 || this.#isFull) return;
      const streams = [...this.#heldUp];
      this.#heldUp.clear();
      for (const stream of streams) stream.pump();
    });
  }

  admits(stream: Stream | undefined): boolean {
    if (!this.#isFull) return true;
    if (stream !== undefined) this.#heldUp.add(stream);
    return false;
  }

  waits(bytes: number): void {
    this.#waiting += bytes;
    // A client that counts packets may send large ones: all its streams wait then. One that counts
    // bytes keeps to its windows.
    if (this.#hasFlow) return;
    if (this.#waiting > maximumWaiting) this.#socket.pause();
    else if (this.#socket.isPaused && this.#waiting < maximumWaiting / 2) this.#socket.resume();
  }

  ended(id: number): void {
    this.#streams.delete(id);
  }

  get #isFull(): boolean {
    return this.#socket.bufferedAmount >= maximumWaiting;
  }

  #beat(): void {
    if (!this.#isAlive && !this.#socket.isPaused) this.#socket.terminate();
    this.#isAlive = false;
    this.#socket.ping();
  }

  #welcome(): void {
    if (this.#isWelcomed) return;
    this.#isWelcomed = true;
    this.send(packetOfNumber(packetType.continue, 0, PacketCredits.window));
  }

  #receive(packet: Packet): void {
    const { type, stream: id, payload } = packet;
    const stream = this.#streams.get(id);
    const isHandshake = this.#expectsInfo && type === packetType.info;
    this.#expectsInfo = false;
    if (id === 0) {
      if (!isHandshake) return;
      this.#hasFlow = parseInfo(payload)?.has(FLOW) ?? false;
      this.#welcome();
    } else if (type === packetType.connect) {
      if (stream === undefined) this.#connect(id, payload);
    } else if (type === packetType.close) {
      this.#streams.delete(id);
      stream?.abandon();
    } else {
      stream?.receive(packet);
    }
  }

  #connect(id: number, payload: Uint8Array): void {
    const request = parseConnect(payload);
    const refuse = (reason: number): void => this.send(packetOf(packetType.close, id, [reason]));
    if (this.#streams.size >= maximumStreams) refuse(closeReason.throttled);
    else if (request?.type === streamType.tcp) {
      const { host, port } = request;
      const connect = (signal: AbortSignal) => this.#connector.tcp(host, port, signal);
      this.#streams.set(id, new TcpStream(this, id, connect));
    } else if (request?.type === streamType.udp) {
      const connecting = this.#connector.udp(request.host, request.port);
      this.#streams.set(id, new UdpStream(this, id, connecting));
    } else refuse(closeReason.invalid);
  }
}
