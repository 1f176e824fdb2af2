import type { Connection } from './connection.ts';

/** The connections that a node has accepted from elsewhere, for faults that affect only its clients. */
export class Clients {
  /** Called for each new one, before the program sees it. */
  onaccept: ((connection: Connection) => void) | undefined;
  readonly #connections = new Set<Connection>();
  #contacts = 0;

  /** How many connections the node has ever had with others, in either direction. */
  get contacts(): number {
    return this.#contacts;
  }

  noteOutgoing(): void {
    this.#contacts++;
  }

  all(): Connection[] {
    return [...this.#connections];
  }

  add(connection: Connection): void {
    this.#connections.add(connection);
    this.#contacts++;
    this.onaccept?.(connection);
  }

  delete(connection: Connection): void {
    this.#connections.delete(connection);
  }
}
