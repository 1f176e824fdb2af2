import { sleep } from '../../../host/clock.ts';
import { CommitError } from '../store.ts';
import type { Owner } from './owner.ts';

/** An owner takes a part of the origin's reserve after committing this many bytes, and then at intervals. */
const FIRST_RESERVE_BYTES = 1 << 20;
const RESERVE_INTERVAL_BYTES = 16 << 20;

/** How often and at what interval a removal is tried after the reserve was released for it. */
const REMOVAL_ATTEMPTS = 20;
const REMOVAL_INTERVAL_MS = 250;

/**
 * A full origin refuses even a transaction that deletes files. So an owner sets space aside while its
 * disk grows, and releases that space for a removal.
 */
export class ReserveKeeper {
  readonly #owner: Owner;
  #bytesUntilNext = FIRST_RESERVE_BYTES;
  #taking: Promise<void> | undefined;

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  countCommitted(bytes: number): void {
    this.#bytesUntilNext -= bytes;
  }

  /** Takes one more part of the reserve in the background, if the disk has grown enough. */
  takeIfDue(): void {
    if (this.#bytesUntilNext > 0) return;
    this.#bytesUntilNext = RESERVE_INTERVAL_BYTES;
    const { host, place } = this.#owner;
    this.#taking ??= place.reserve?.keep(host, 1).finally(() => (this.#taking = undefined));
  }

  /** The background work, if there is any. It never rejects. */
  get taking(): Promise<void> | undefined {
    return this.#taking;
  }

  /**
   * Releases the reserve for a removal, and takes it again afterwards.
   *
   * @param remove - resolves to whether the removal has found space
   */
  async releaseFor(remove: () => Promise<boolean>): Promise<void> {
    const { host, place } = this.#owner;
    await this.#taking;
    const parts = (await place.reserve?.release()) ?? 0;
    try {
      // For a few seconds, Chromium counts both the input and the output of a compaction.
      for (let attempt = 1; attempt <= REMOVAL_ATTEMPTS; attempt++) {
        if (await remove()) return;
        await sleep(host, REMOVAL_INTERVAL_MS);
      }
      const advice =
        'the origin is so far over its quota that the browser refuses even a removal; delete a whole disk or other data of this site, or free space on the device';
      throw new CommitError('full', advice, { advice });
    } finally {
      // Before other commits take the space, and again if the browser is slow to free it.
      await place.reserve?.keep(host, parts);
      this.#bytesUntilNext = FIRST_RESERVE_BYTES;
    }
  }
}
