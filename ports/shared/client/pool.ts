import { checks } from 'backtab/server';
import type { Connection, Connector } from './connector.ts';
import { every } from './timers.ts';
import type { PoolOptions } from './types.ts';

/** All tabs share the server's limit, so a connection is closed after this many idle milliseconds. */
const IDLE_MS = 10_000;

/** Lends connections, in the order of the requests. */
export class Pool<Lent extends Connection> {
  readonly connector: Connector;
  readonly #open: () => Promise<Lent>;
  readonly #idle: { connection: Lent; cancel: () => void }[] = [];
  readonly #waiting: (() => void)[] = [];
  #available: number;
  #hasEnded = false;

  constructor(connector: Connector, open: () => Promise<Lent>, options?: PoolOptions) {
    const { max = 10 } = checks.lenientOptions(
      'pool',
      options,
      checks.uncheckedFields('max', 'signal'),
    );
    if (!Number.isInteger(max) || max < 1) throw new TypeError('max must be a positive integer');
    this.connector = connector;
    this.#open = open;
    this.#available = max;
  }

  async acquire(): Promise<Lent> {
    if (this.#hasEnded) throw new Error('the pool has ended; get another from server.pool()');
    if (this.#available-- <= 0)
      await this.connector.stalls.follow(
        new Promise<void>((resolve) => this.#waiting.push(resolve)),
      );
    try {
      for (let idle; (idle = this.#idle.pop());) {
        idle.cancel();
        if (await this.connector.isAlive(idle.connection)) return idle.connection;
      }
      return await this.#open();
    } catch (error) {
      this.#admitNext();
      return await this.connector.explain(error);
    }
  }

  release(connection: Lent, isReusable: boolean): void {
    if (isReusable && !this.#hasEnded) {
      const cancel = every(IDLE_MS, () => this.#closeOldest());
      this.#idle.push({ connection, cancel });
    } else {
      connection.close();
    }
    this.#admitNext();
  }

  /** Closes the idle connections now, and the others when they are released. */
  end(): void {
    this.#hasEnded = true;
    while (this.#idle.length > 0) this.#closeOldest();
  }

  #closeOldest(): void {
    const idle = this.#idle.shift();
    idle?.cancel();
    idle?.connection.close();
  }

  #admitNext(): void {
    this.#available++;
    this.#waiting.shift()?.();
  }
}
