/** How many connections one server gets at a time, as browsers have it. */
const MAX_CONNECTIONS = 6;

/** Makes requests to one server wait while it has too many. */
export class ConnectionLimit {
  readonly #waiting: (() => void)[] = [];
  #busy = 0;

  /** Waits for a turn. Returns a function that ends it. */
  async acquire(): Promise<() => void> {
    while (this.#busy >= MAX_CONNECTIONS) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    this.#busy++;
    return () => {
      this.#busy--;
      this.#waiting.shift()?.();
    };
  }
}
