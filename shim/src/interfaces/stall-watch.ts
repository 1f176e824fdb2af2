/**
 * Warns when calls seem to wait for each other. An import that awaits an export of its own node never
 * ends, and neither do those of two nodes that await each other's. A slow import looks the same, so
 * nothing fails.
 */
import { every, type Cancel, type Clock } from '../host/clock.ts';

const TICK_MS = 1000;

/** How many ticks an import and a call must both have seen. */
const PATIENCE_TICKS = 3;

/** A call in either direction. */
export interface Watched {
  readonly title: string;
  /** The value of {@link StallWatch.ticks} at its start. */
  readonly since: number;
}

/** Watches one node while any of its imports is pending. */
export class StallWatch {
  /** Counts the seconds of watching, so that a call need not read a clock. */
  ticks = 0;
  readonly #clock: Clock;
  readonly #exports: ReadonlyMap<number, Watched>;
  readonly #imports = new Set<Watched & { readonly parent: number }>();
  readonly #warned = new Set<string>();
  #stop: Cancel | undefined;

  /** @param exports - The page's pending calls by id, oldest first. */
  constructor(clock: Clock, exports: ReadonlyMap<number, Watched>) {
    this.#clock = clock;
    this.#exports = exports;
  }

  /** @param parent - The id of the call that the import is a part of. */
  async during<Result>(title: string, parent: number, work: PromiseLike<Result>): Promise<Result> {
    const pending = { title, parent, since: this.ticks };
    this.#imports.add(pending);
    this.#stop ??= every(this.#clock, TICK_MS, () => this.#tick());
    try {
      return await work;
    } finally {
      this.#imports.delete(pending);
    }
  }

  end(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  #tick(): void {
    if (this.#imports.size === 0) this.end();
    this.ticks++;
    const isOld = ({ since }: Watched): boolean => this.ticks - since >= PATIENCE_TICKS;
    const [first, second] = this.#exports;
    for (const pending of this.#imports) {
      const [, call] = (first?.[0] === pending.parent ? second : first) ?? [];
      if (!call || !isOld(call) || !isOld(pending) || this.#warned.has(pending.title)) continue;
      this.#warned.add(pending.title);
      console.warn(
        `backtab: the export ${call.title} has waited for seconds while the import ${pending.title} is pending, ` +
          'which is a deadlock if that import waits for an export of its own node, or for a node that calls back; ' +
          'calls run one at a time, so do not await or return such a call in an import',
      );
    }
  }
}
