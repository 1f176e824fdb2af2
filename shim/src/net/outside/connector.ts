/** Connections to outside servers that the host makes for a program, and that no stack knows of. */
import type { Host } from '../../host/host.ts';
import { wildcards } from '../address.ts';
import { condition, type Readiness, Signal } from '../readiness.ts';
import { Connection, type Wire } from '../tcp/connection.ts';
import { defaultTcpOptions } from '../tcp/options.ts';
import { dial, type Target } from './dial.ts';
import type { Gateway } from './gateway.ts';
import { Refusal } from './wisp.ts';

/** Connects to a server if the guard allows it. Rejects with a {@link Refusal}, or when aborted. */
export type OutsideConnector = (target: Target, signal: AbortSignal) => Promise<DetachedSocket>;

/** How long a closed connection waits for the server's end, in milliseconds. */
const ORPHAN_MS = 60_000;

/** A connection without addresses. */
export class DetachedSocket {
  /** How many bytes the server may send at first. */
  static readonly window = defaultTcpOptions().receiveBufferSize;
  readonly connection: Connection;
  /** Whether it has been closed. */
  readonly over: Readiness;
  readonly #host: Host;
  readonly #closing = new Signal();
  #isClosed = false;
  #stopTimer: (() => void) | undefined;

  /** @param sendLimit - how many bytes the wire takes at first */
  constructor(host: Host, wire: Wire, sendLimit: number) {
    this.#host = host;
    const none = { address: wildcards.ipv4, port: 0 };
    const ignore = (): void => undefined;
    const owner = { host, ended: () => this.#stopTimer?.(), progressed: ignore, violated: ignore };
    const { window } = DetachedSocket;
    this.connection = new Connection(owner, none, none, defaultTcpOptions(), window, sendLimit);
    this.connection.attach(wire);
    this.over = condition(() => this.#isClosed, this.#closing);
  }

  /** Closes the connection. What was sent is still delivered. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { connection } = this;
    connection.close();
    if (connection.state !== 'closed') {
      this.#stopTimer = this.#host.after(ORPHAN_MS, () => connection.reset('ETIMEDOUT'));
    }
    this.#closing.fire();
  }
}

/** Lets a gateway make the connections. */
export function gatewayConnector(host: Host, gateway: Gateway): OutsideConnector {
  return (target, signal) =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const wire = dial(gateway, target, DetachedSocket.window, {
        connected(sendLimit) {
          signal.removeEventListener('abort', abort);
          const socket = new DetachedSocket(host, wire, sendLimit);
          resolve(socket);
          return socket.connection;
        },
        failed({ message }, reason) {
          signal.removeEventListener('abort', abort);
          reject(new Refusal(reason, message));
        },
      });
      const abort = (): void => {
        wire.reset();
        reject(new Error('the attempt to connect was given up'));
      };
      signal.addEventListener('abort', abort);
    });
}
