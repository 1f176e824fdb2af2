import type { Outbox } from '../carrier/outbox.ts';
import { NetError } from '../errors.ts';
import type { Connection, Wire } from '../tcp/connection.ts';
import type { Gateway, GatewayStream, StreamUser } from './gateway.ts';
import {
  closeReason,
  connectPacket,
  FLOW_WINDOW,
  newPacket,
  numberIn,
  type Packet,
  packetOf,
  packetOfNumber,
  packetType,
  streamType,
} from './wisp.ts';

/** What becomes of an attempt to connect. */
export interface Attempt {
  /** The server has accepted, and so many bytes may be sent to it. Returns the program's end. */
  connected(sendLimit: number): Connection;
  failed(error: NetError): void;
}

/** The way to a server outside of the browser: a stream of the gateway. */
export class OutsideWire implements Wire, StreamUser {
  readonly immediate = false;
  readonly isStream = true;
  readonly #stream: GatewayStream;
  readonly #target: { readonly host: string; readonly port: number };
  readonly #attempt: Attempt;
  #connection: Connection | undefined;
  /** Bytes that the gateway has been told it may send in all. */
  #granted: number;
  #received = 0;
  #endReceived = false;
  #sent = 0;
  #endSent = false;
  /** What the server has taken: the bytes, and one more for their end. */
  #taken = 0;

  /** @param window - how many bytes the program's end takes at first */
  constructor(gateway: Gateway, host: string, port: number, window: number, attempt: Attempt) {
    this.#target = { host, port };
    this.#granted = window;
    this.#attempt = attempt;
    this.#stream = gateway.open(this);
  }

  // Wire

  data(_offset: number, bytes: Uint8Array): void {
    this.#sent += bytes.length;
    this.#stream.send(packetOf(packetType.data, this.#stream.id, bytes));
  }

  dataFrom(_offset: number, outbox: Outbox, length: number): void {
    const { packet, payload } = newPacket(packetType.data, this.#stream.id, length);
    outbox.take(payload);
    this.#sent += length;
    this.#stream.send(packet);
  }

  ack(_received: number, limit: number): void {
    if (limit === this.#granted) return;
    const more = limit - this.#granted;
    this.#granted = limit;
    this.#stream.send(packetOfNumber(packetType.continue, this.#stream.id, more));
  }

  fin(): void {
    this.#endSent = true;
    this.#stream.send(packetOf(packetType.end, this.#stream.id));
  }

  reset(): void {
    this.#stream.close();
  }

  ping(): void {
    // The gateway keeps the connection alive or says that it is over: there is nobody else to ask.
    queueMicrotask(() => this.#acknowledge());
  }

  close(): void {
    if (this.#isEndTaken && this.#endReceived) this.#stream.forget();
    else this.#stream.close();
  }

  // StreamUser

  ready({ id }: GatewayStream): void {
    const { host, port } = this.#target;
    this.#stream.send(connectPacket(id, streamType.tcp, host, port));
    this.#stream.send(packetOfNumber(packetType.continue, id, this.#granted));
  }

  receive({ type, payload }: Packet): void {
    const connection = this.#connection;
    if (type === packetType.continue) {
      this.#taken += numberIn(payload) ?? 0;
      // The first one says that there is a connection.
      if (connection === undefined) this.#connection = this.#attempt.connected(FLOW_WINDOW);
      else this.#acknowledge();
    } else if (type === packetType.data) {
      const offset = this.#received;
      this.#received += payload.length;
      connection?.onData(offset, payload, true);
    } else if (type === packetType.end) {
      this.#endReceived = true;
      connection?.onFin(this.#received);
    }
  }

  closed(reason: number): void {
    if (this.#connection === undefined) this.#attempt.failed(errorOf(reason, this.#target));
    else if (reason === closeReason.stalled) this.#connection.reset('ETIMEDOUT');
    else this.#connection.onReset();
  }

  get #isEndTaken(): boolean {
    return this.#endSent && this.#taken > this.#sent;
  }

  #acknowledge(): void {
    const taken = Math.min(this.#taken, this.#sent);
    this.#connection?.onAck(taken, this.#taken + FLOW_WINDOW, this.#isEndTaken);
  }
}

/** Why there is no connection, as Linux says it. */
function errorOf(reason: number, { host, port }: { host: string; port: number }): NetError {
  const where = `${host}:${port}`;
  switch (reason) {
    case closeReason.refused:
      return new NetError('ECONNREFUSED', `nothing listens on ${where}`);
    case closeReason.timeout:
      return new NetError('ETIMEDOUT', `${where} did not answer`);
    case closeReason.blocked:
      return new NetError('EACCES', `the gateway does not allow ${where}`);
    case closeReason.network:
      return new NetError('ENETUNREACH', `the gateway lost its connection to ${where}`);
    default:
      return new NetError('EHOSTUNREACH', `${where} cannot be reached`);
  }
}
