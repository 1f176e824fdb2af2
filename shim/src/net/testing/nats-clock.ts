import type { TestContext } from 'node:test';
import type { NatsConnection } from '@nats-io/nats-core';
import { ManualHost } from '../../host/testing/hosts.ts';
import type { Connect } from '../carrier/nats/engine.ts';
import { connectByWebSocket } from '../carrier/nats/web-connection.ts';
import { turns } from './sockets.ts';

/** Small enough that a timeout takes many round trips, in which the server's watches can deliver. */
const STEP_MS = 100;

/**
 * A manual clock for the clients of a real NATS server. It stands still while one of them waits for
 * the server, so a slow machine does not use up their timeouts. The server keeps its own time.
 */
export class NatsClock {
  readonly host = new ManualHost();
  readonly #connections: NatsConnection[] = [];
  readonly #inFlight = new Set<Promise<unknown>>();

  /** A clock that advances whenever its clients are idle, until the test and its hooks have ended. */
  static skippingWaits(t: TestContext): NatsClock {
    const clock = new NatsClock();
    void (async () => {
      while (!t.signal.aborted || clock.#open.length > 0) await clock.advance(STEP_MS);
    })();
    return clock;
  }

  /** Makes a connection that the clock waits for. */
  readonly connect: Connect = async (options) => {
    const connection = await this.#track(connectByWebSocket(options));
    const request = connection.request.bind(connection);
    connection.request = (...args) => this.#track(request(...args));
    this.#connections.push(connection);
    return connection;
  };

  /** Runs the timers that are due within `ms`, each after the requests of the one before. */
  async advance(ms: number): Promise<void> {
    await this.#settle();
    await this.host.advance(ms, () => this.#settle());
  }

  get #open(): NatsConnection[] {
    return this.#connections.filter((connection) => !connection.isClosed());
  }

  #track<Result>(work: Promise<Result>): Promise<Result> {
    this.#inFlight.add(work);
    return work.finally(() => this.#inFlight.delete(work));
  }

  /** Resolves when all clients are connected and have the answers to their requests. */
  async #settle(): Promise<void> {
    for (;;) {
      await Promise.allSettled(this.#inFlight);
      const pings = await Promise.allSettled(
        this.#open.map((connection) => Promise.race([connection.flush(), connection.closed()])),
      );
      await turns(1);
      if (this.#inFlight.size === 0 && pings.every(({ status }) => status === 'fulfilled')) return;
    }
  }
}
