import type { NatsConnection } from '@nats-io/nats-core';
import type { Host } from '../../../host/host.ts';
import { randomFraction } from '../../../host/random.ts';

/** The pause between attempts to reach a server, in milliseconds. */
const PAUSE_MS = 250;

/** The longest pause after refused credentials, in milliseconds. */
const LONGEST_PAUSE_MS = 8000;

/** The server's errors for credentials that are wrong, expired or revoked. */
const REFUSED = /authorization violation|authentication (expired|revoked)/i;

/** The pace of reconnecting: fast for a lost connection, with backoff for refused credentials. */
export class Reconnection {
  /** Refusals since the last accepted connection. */
  #refusals = 0;

  /** The pause before the next attempt, with jitter so that nodes do not all return together. */
  pauseMs(host: Host): number {
    return (
      Math.min(PAUSE_MS * 2 ** this.#refusals, LONGEST_PAUSE_MS) * (1 + randomFraction(host) / 4)
    );
  }

  /** Follows a connection until it closes; calls `refused` once for each series of refusals. */
  async follow(connection: NatsConnection, refused: (why: string) => void): Promise<void> {
    for await (const status of connection.status()) {
      if (status.type === 'reconnect') this.#refusals = 0;
      if (status.type !== 'error' || !REFUSED.test(status.error.message)) continue;
      if (this.#refusals++ === 0) refused(status.error.message);
    }
  }
}
