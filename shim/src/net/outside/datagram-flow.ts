import type { Gateway } from './gateway.ts';
import {
  closeReason,
  connectPacket,
  datagramCost,
  packetOf,
  packetOfNumber,
  packetType,
  streamType,
  type GatewayStream,
  type Packet,
  type StreamUser,
} from './wisp.ts';

/** How many datagrams wait for the gateway to be there; more are lost. */
const MAX_WAITING = 64;

/**
 * The most bytes in flight from the gateway, which drops the rest. Firefox queues a WebSocket's messages
 * without limit while the node computes.
 */
const WINDOW = 16 * 1024 * 1024;

/** Takes what answers a program's datagrams. */
export interface DatagramEnd {
  deliver(payload: Uint8Array): void;
  /** A datagram met a port that nobody has bound. */
  refused(): void;
}

/** The datagrams between one port of the node and a server outside of the browser. */
export class DatagramFlow implements StreamUser {
  readonly isStream = false;
  readonly #stream: GatewayStream;
  readonly #target: { readonly host: string; readonly port: number };
  readonly #end: DatagramEnd & { over(): void };
  #waiting: Uint8Array[] | undefined = [];
  /** The bytes taken since the last grant; undefined if the gateway accepts no grants. */
  #taken: number | undefined;

  /** @param end - `over`: the flow has ended; the next datagram needs a new one */
  constructor(gateway: Gateway, host: string, port: number, end: DatagramEnd & { over(): void }) {
    this.#target = { host, port };
    this.#end = end;
    this.#stream = gateway.open(this);
  }

  /** Sends a datagram, which the caller keeps. */
  send(payload: Uint8Array): void {
    if (this.#waiting === undefined) {
      this.#stream.send(packetOf(packetType.data, this.#stream.id, payload));
    } else if (this.#waiting.length < MAX_WAITING) {
      this.#waiting.push(payload.slice());
    }
  }

  close(): void {
    this.#stream.close();
    this.#end.over();
  }

  ready({ id }: GatewayStream, hasFlow: boolean): void {
    const { host, port } = this.#target;
    this.#stream.send(connectPacket(id, streamType.udp, host, port));
    if (hasFlow) this.#grant(WINDOW);
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const payload of waiting) this.send(payload);
  }

  receive({ type, payload }: Packet): void {
    if (type !== packetType.data) return;
    if (this.#taken !== undefined) {
      this.#taken += datagramCost(payload);
      if (this.#taken >= WINDOW / 16) this.#grant(this.#taken);
    }
    this.#end.deliver(payload);
  }

  closed(reason: number): void {
    this.#end.over();
    if (reason === closeReason.refused) this.#end.refused();
  }

  #grant(bytes: number): void {
    this.#taken = 0;
    this.#stream.send(packetOfNumber(packetType.continue, this.#stream.id, bytes));
  }
}
