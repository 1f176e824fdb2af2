import type { Endpoint } from './endpoint.ts';
import { coded, codeOf } from './errors.ts';
import { StallWatch } from './stall-watch.ts';
import { Wire } from './wire.ts';

/** How often a login is tried while the server restarts or recovers, which takes about 30 seconds. */
const MAX_ATTEMPTS = 200;

/** The text of ENOSPC. */
const NO_SPACE = /no space left/i;

/** A connection that has logged in. */
export interface Connection {
  readonly wire: Wire;
  /** Makes a round trip without an effect. */
  ping(): Promise<unknown>;
  close(): void;
}

/** Opens the connections to one server, and closes them when it ends. */
export class Connector {
  readonly endpoint: Endpoint;
  hasEnded = false;
  readonly stalls = new StallWatch();
  readonly #wires = new Set<Wire>();
  /** The last line about a full disk that preceded the latest login. */
  #oldComplaint: string | undefined;

  constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
    void endpoint.exited.then(() => {
      this.hasEnded = true;
      for (const wire of this.#wires) wire.close();
    });
  }

  /**
   * Tries again if the connection is lost before `logIn` has finished, since no request was sent yet.
   *
   * @param transient - Matches the codes of other errors after which it tries again.
   */
  async open<T>(logIn: (wire: Wire) => Promise<T>, transient: RegExp): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      let wire: Wire | undefined;
      try {
        wire = this.#track(new Wire(await this.endpoint.connect()));
        if (this.hasEnded) wire.close();
        const connection = await wire.awaiting(logIn(wire));
        this.#oldComplaint = this.#complaint();
        return connection;
      } catch (error) {
        const isLost = wire ? !wire.isOpen && error === (await wire.closed) : isUnreachable(error);
        wire?.close();
        if (wire && this.hasEnded) throw coded('ERR_SERVER_ENDED', 'the server has ended');
        const isRefused = transient.test(codeOf(error));
        if (
          attempt === MAX_ATTEMPTS &&
          isRefused &&
          this.#hasNewComplaint &&
          error instanceof Error
        )
          error.message += ", and the server's disk has no space left";
        if (!(isLost || isRefused) || attempt === MAX_ATTEMPTS) throw error;
        await this.endpoint.sleep(Math.min(5 * attempt, 150));
      }
    }
  }

  /**
   * Resolves to whether a request should be sent on a connection. One that is sent to a tab that has just
   * closed would have an unknown outcome, whereas it can wait for the takeover if a ping finds that out first.
   */
  async isAlive(connection: Connection): Promise<boolean> {
    const { wire } = connection;
    if (wire.isOpen && wire.heardAtMs <= (this.endpoint.doubtfulAtMs?.() ?? -1))
      await connection.ping().catch(() => undefined);
    return wire.isOpen;
  }

  /** Throws a call's error again. If the server has gone because its disk is full, the message says so. */
  async explain(error: unknown): Promise<never> {
    const isLoss = /^(ERR_(OUTCOME_UNKNOWN|SERVER_ENDED)|ECONN)/.test(codeOf(error));
    if (!isLoss || !(error instanceof Error) || NO_SPACE.test(error.message)) throw error;
    if (!NO_SPACE.test(String(error.cause))) {
      await this.endpoint.awaitLogs?.();
      if (!this.#hasNewComplaint) throw error;
    }
    const message = `the server's disk has no space left, and ${error.message}`;
    throw coded(codeOf(error), message, error.cause);
  }

  get #hasNewComplaint(): boolean {
    return ![undefined, this.#oldComplaint].includes(this.#complaint());
  }

  #complaint(): string | undefined {
    const lines = this.endpoint.logs?.().split('\n');
    return lines?.findLast((line) => NO_SPACE.test(line));
  }

  #track(wire: Wire): Wire {
    this.#wires.add(wire);
    void wire.closed.then(() => this.#wires.delete(wire));
    return wire;
  }
}

function isUnreachable(error: unknown): boolean {
  return /^E(CONN|HOSTUNREACH)/.test(codeOf(error));
}
