/**
 * Stalls threads that run the same code as a group. With independent choices, one of a hundred writers
 * would always get ahead, and complete the update that a reader should see half of.
 */
import type { Random } from '../random.ts';
import { hashOf, kindOf, pointKind } from './points.ts';

/** The code that a thread has run. */
interface Path {
  readonly sites: Set<number>;
  hash: number;
  /** Whether the present visit is its first to the site. */
  isNew: boolean;
}

/** Makes the same choices for all threads that have taken the same path. */
export class Groups {
  /** By thread. */
  readonly #paths: (Path | undefined)[] = [];
  readonly #salt: number;
  /** The sites whose hash is below this get a stall. */
  readonly #threshold: number;
  /** Whether the youngest (1) or the oldest (-1) thread of a group continues first. */
  readonly #order: number;

  /** @param siteCount - the number of sites at which the seed can stall */
  constructor(random: Random, siteCount: number) {
    this.#salt = random.uint32();
    this.#threshold = Math.min(1 / 2, random.pick([1, 2, 4]) / siteCount) * 0x1_0000_0000;
    this.#order = random.pick([1, -1]);
  }

  noteBirth(thread: number): void {
    this.#paths[thread] = undefined;
  }

  /** Notes a visit to any site, before the questions about it. */
  note(thread: number, site: number): void {
    const path = (this.#paths[thread] ??= { sites: new Set(), hash: this.#salt, isNew: true });
    path.isNew = !path.sites.has(site);
    if (!path.isNew) return;
    path.sites.add(site);
    // Locks and system calls differ with a thread's data and with contention.
    if (kindOf(site) < pointKind.lock) path.hash = hashOf(site, path.hash);
  }

  stallsAt(thread: number, site: number): boolean {
    const path = this.#paths[thread];
    return path?.isNew === true && hashOf(site, path.hash) < this.#threshold;
  }

  /** About 0 to 1. */
  priorityOf(thread: number, site: number): number {
    return (hashOf(~site, this.#paths[thread]?.hash ?? 0) + this.#order * thread) / 0x1_0000_0000;
  }
}
