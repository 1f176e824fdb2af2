import type { Snapshot } from '../../server/index.ts';

/** Completes a snapshot, as the result of a handover's `capture` does. */
export type Complete = (isRaw?: boolean) => Promise<Snapshot>;

/** The data of a template. It postpones the work that pays off only with several copies, since a run may have one test. */
export class Source {
  #snapshot: Complete | Promise<Snapshot>;
  #copies = 0;

  constructor(snapshot: Complete | Snapshot) {
    this.#snapshot = typeof snapshot === 'function' ? snapshot : Promise.resolve(snapshot);
  }

  /** Whether further copies are likely. */
  get isInDemand(): boolean {
    return this.#copies > 1;
  }

  /** Returns a source with other data, and the same demand. */
  with(snapshot: Snapshot): Source {
    const source = new Source(snapshot);
    source.#copies = this.#copies;
    return source;
  }

  /** Resolves to the snapshot for one more copy. */
  next(): Promise<Snapshot> {
    const isFirst = this.#copies++ === 0;
    return isFirst && typeof this.#snapshot === 'function' ? this.#snapshot(true) : this.complete();
  }

  /** Resolves to the snapshot from which copies start fastest. */
  complete(): Promise<Snapshot> {
    if (typeof this.#snapshot === 'function') this.#snapshot = this.#snapshot();
    return this.#snapshot;
  }
}
