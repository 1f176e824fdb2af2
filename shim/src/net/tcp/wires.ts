import type { Counters } from '../counters.ts';
import {
  beginData,
  type ConnectionFrame,
  DATA_HEADER,
  dataFrame,
  encodeAccept,
  encodeAck,
  encodeFin,
  encodePing,
  encodeReset,
  type Side,
} from '../frame.ts';
import type { Outbox } from '../carrier/outbox.ts';
import type { Connection, Wire } from './connection.ts';
import type { ConnectionChannel, Trunk } from './trunks.ts';

/** The way to an end in the same node: calls. */
export class LocalWire implements Wire {
  readonly immediate = true;
  readonly #peer: Connection;

  constructor(peer: Connection) {
    this.#peer = peer;
  }

  data(offset: number, bytes: Uint8Array): void {
    // The sender may write to its bytes again; the copy is what the peer keeps.
    this.#peer.onData(offset, bytes.slice(), true);
  }

  dataFrom(offset: number, outbox: Outbox, length: number): void {
    const bytes = new Uint8Array(length);
    outbox.take(bytes);
    this.#peer.onData(offset, bytes, true);
  }

  ack(received: number, limit: number, fin: boolean): void {
    this.#peer.onAck(received, limit, fin);
  }

  fin(offset: number): void {
    this.#peer.onFin(offset);
  }

  reset(): void {
    this.#peer.onReset();
  }

  ping(wide: boolean): void {
    this.#peer.onPing(wide);
  }

  close(): void {
    // Both ends end by what they tell each other; there is nothing between them to close.
  }
}

/**
 * The way to and from an end in another node: frames on the connection's channel. It is there before
 * the connection, for the handshake.
 */
export class ChannelWire implements Wire {
  readonly immediate = false;
  readonly #channel: ConnectionChannel;
  readonly #side: Side;
  readonly #counters: Counters;
  #connection: Connection | undefined;
  /** Whether the other end is known to have all of the handshake. */
  #isEstablished: boolean;

  /**
   * @param side - this end's
   * @param open - opens the connection's channel
   * @param early - takes each frame that arrives before there is a connection; undefined for what is
   *   no frame
   */
  constructor(
    side: Side,
    open: (from: Side, receive: (frame: ConnectionFrame | undefined) => void) => ConnectionChannel,
    counters: Counters,
    early: (frame: ConnectionFrame | undefined) => void,
  ) {
    this.#side = side;
    this.#counters = counters;
    this.#isEstablished = side === 'client';
    this.#channel = open(side === 'client' ? 'server' : 'client', (frame) => {
      if (this.#connection === undefined) early(frame);
      else this.#deliver(this.#connection, frame);
    });
  }

  /** Whether the other end is known to have all of the handshake. */
  get isEstablished(): boolean {
    return this.#isEstablished;
  }

  /** Sends by a trunk once the other node listens there; before this end has sent anything. */
  join(trunk: Trunk): void {
    this.#channel.join(trunk);
  }

  /** Gives the connection its wire, and from now on what arrives. */
  connect(connection: Connection): void {
    this.#connection = connection;
    connection.attach(this);
  }

  /** Answers a handshake. */
  accept(node: string, window: number): void {
    this.#channel.post(encodeAccept(node, window, this.#channel.headroom));
  }

  /** Answers a handshake for a port where nobody listens. */
  refuse(): void {
    this.#channel.post(encodeReset(this.#side, true, this.#channel.headroom));
  }

  get headroom(): number {
    return this.#channel.headroom + DATA_HEADER;
  }

  settled(): void {
    if (this.#isEstablished) this.#channel.move();
  }

  data(offset: number, bytes: Uint8Array): void {
    if (this.#channel.collectData(this.#side, offset, bytes)) return;
    const { frame, payload } = dataFrame(this.#side, offset, bytes.length, this.#channel.headroom);
    payload.set(bytes);
    this.#channel.post(frame);
  }

  dataFrom(offset: number, outbox: Outbox, length: number): void {
    const { headroom } = this.#channel;
    const isFitting = outbox.headroom === headroom + DATA_HEADER;
    const segment = isFitting ? outbox.takeSegment(length) : undefined;
    if (segment !== undefined) {
      beginData(segment, this.#side, offset, headroom);
      this.#channel.post(segment);
      return;
    }
    const { frame, payload } = dataFrame(this.#side, offset, length, headroom);
    outbox.take(payload);
    this.#channel.post(frame);
  }

  ack(received: number, limit: number, fin: boolean): void {
    this.#channel.post(encodeAck(this.#side, received, limit, fin, this.#channel.headroom));
  }

  fin(offset: number): void {
    this.#channel.post(encodeFin(this.#side, offset, this.#channel.headroom));
  }

  reset(): void {
    this.#channel.post(encodeReset(this.#side, false, this.#channel.headroom));
  }

  ping(wide: boolean): void {
    this.#channel.post(encodePing(this.#side, wide, this.#channel.headroom));
  }

  close(): void {
    this.#channel.close();
  }

  #deliver(connection: Connection, frame: ConnectionFrame | undefined): void {
    if (frame !== undefined) this.#isEstablished = true;
    switch (frame?.type) {
      case 'data':
        connection.onData(frame.offset, frame.payload, ownsMessage(frame.payload));
        break;
      case 'ack':
        connection.onAck(frame.received, frame.limit, frame.fin);
        break;
      case 'fin':
        connection.onFin(frame.offset);
        break;
      case 'reset':
        connection.onReset();
        break;
      case 'ping':
        connection.onPing(frame.wide);
        break;
      case 'accept':
        // The answer to a repeated handshake, after the first one's.
        break;
      case undefined:
        this.#counters.badFrames++;
    }
  }
}

/** Bytes may keep a message of so many in memory, as they would a block of their queue. */
const SMALL_MESSAGE = 16 * 1024;

/** Whether the bytes are most of their message, or it is small: a few would keep all of it in memory. */
export function ownsMessage({ length, buffer: { byteLength } }: Uint8Array): boolean {
  return byteLength <= SMALL_MESSAGE || 2 * length >= byteLength;
}
