import type { NetError } from '../errors.ts';
import { FIRST_EPHEMERAL, LAST_EPHEMERAL } from '../ports.ts';
import type { Connection, Wire } from './connection.ts';

/** A client outside of the network, such as one of a published port. */
export interface Caller {
  /** The way to it. */
  readonly wire: Wire;
  /** How many bytes it takes at first. */
  readonly sendLimit: number;
  /** It has a place in the listener's backlog, and may send `window` bytes to `connection`. */
  accepted(connection: Connection, window: number): void;
  refused(error: NetError): void;
}

/** The ports that callers' connections seem to come from: servers tell their clients apart by them. */
export class CallerPorts {
  readonly #used = new Set<number>();
  #last = LAST_EPHEMERAL;

  /** A port that is not in use; undefined if all are. */
  take(): number | undefined {
    if (this.#used.size > LAST_EPHEMERAL - FIRST_EPHEMERAL) return undefined;
    do this.#last = this.#last === LAST_EPHEMERAL ? FIRST_EPHEMERAL : this.#last + 1;
    while (this.#used.has(this.#last));
    this.#used.add(this.#last);
    return this.#last;
  }

  release(port: number): void {
    this.#used.delete(port);
  }
}
