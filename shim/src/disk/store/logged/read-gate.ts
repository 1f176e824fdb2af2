/**
 * Keeps appends to the log apart from reads of the tables. A read shows the tables at one instant, but
 * its result arrives later. A commit that completed in between would be missing from that result.
 */
export class ReadGate {
  readonly #reads = new Set<Promise<unknown>>();
  /** New reads wait for this while a commit waits for earlier reads, so that they cannot starve it. */
  #closed: Promise<unknown> | undefined;

  /** Starts a read as soon as no commit is waiting. */
  async read<T>(start: () => Promise<T>): Promise<T> {
    while (this.#closed !== undefined) await this.#closed;
    const reading = start();
    this.#reads.add(reading);
    try {
      return await reading;
    } finally {
      this.#reads.delete(reading);
    }
  }

  /** Calls `append` as soon as no read is in flight. */
  async write<T>(append: () => T): Promise<T> {
    while (this.#reads.size !== 0) await (this.#closed = Promise.allSettled(this.#reads));
    this.#closed = undefined;
    return append();
  }
}
