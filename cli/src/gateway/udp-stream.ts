import type { Socket } from 'node:dgram';
import {
  closeReason,
  numberIn,
  packetOf,
  packetType,
  type Packet,
} from '../../../shim/src/nodejs/gateway.ts';
import { datagramCost, Refusal } from '../../../shim/src/tool/protocols.ts';
import { errorCode } from '../../../builder/errors.ts';
import type { Client, Stream } from './link.ts';

/** How long a flow without datagrams lasts, in milliseconds: what Wisp recommends. */
const idleTime = 60_000;

/** How many datagrams wait for the server's address; more are lost. */
const maximumEarly = 64;

/** The datagrams between a client and one server. */
export class UdpStream implements Stream {
  readonly #client: Client;
  readonly #id: number;
  readonly #idle: NodeJS.Timeout;
  #socket: Socket | undefined;
  #early: Uint8Array[] = [];
  /** The bytes that the client still takes; undefined until it sets a limit. */
  #credit: number | undefined;
  #isOver = false;

  constructor(client: Client, id: number, connecting: Promise<Socket>) {
    this.#client = client;
    this.#id = id;
    this.#idle = setTimeout(() => this.#end(closeReason.voluntary), idleTime);
    connecting.then(
      (socket) => this.#connected(socket),
      (error: unknown) => this.#end(error instanceof Refusal ? error.reason : closeReason.network),
    );
  }

  receive({ type, payload }: Packet): void {
    if (type === packetType.continue && this.#client.hasFlow) {
      this.#credit = (this.#credit ?? 0) + (numberIn(payload) ?? 0);
    }
    if (type !== packetType.data) return;
    this.#idle.refresh();
    if (this.#socket !== undefined) this.#socket.send(payload);
    else if (this.#early.length < maximumEarly) this.#early.push(payload);
  }

  pump(): void {
    // Nothing waits here: what the client does not take in time is lost.
  }

  abandon(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#idle);
    this.#socket?.close();
  }

  #connected(socket: Socket): void {
    if (this.#isOver) {
      socket.close();
      return;
    }
    this.#socket = socket;
    socket.on('message', (datagram) => {
      this.#idle.refresh();
      if (!this.#client.admits(undefined)) return;
      if (this.#credit !== undefined) {
        if (this.#credit < datagramCost(datagram)) return;
        this.#credit -= datagramCost(datagram);
      }
      this.#client.send(packetOf(packetType.data, this.#id, datagram));
    });
    socket.on('error', (error) => {
      const isRefused = errorCode(error) === 'ECONNREFUSED';
      this.#end(isRefused ? closeReason.refused : closeReason.network);
    });
    for (const payload of this.#early) socket.send(payload);
    this.#early = [];
  }

  #end(reason: number): void {
    if (this.#isOver) return;
    this.abandon();
    this.#client.send(packetOf(packetType.close, this.#id, [reason]));
    this.#client.ended(this.#id);
  }
}
