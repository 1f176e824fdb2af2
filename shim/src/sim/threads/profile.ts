import { kindOf, pointKind } from './points.ts';

/** How many words of memory are remembered. Sites that reach only further ones count as private. */
const MOST_WORDS = 200_000;

/** How many sites are remembered for a word until it is shared. A word of a stack has many. */
const SITES_PER_WORD = 24;

/** A gap between two points that is longer than this is a sleep or a wait, in milliseconds. */
const SHORTEST_SLEEP_MS = 0.05;

/** How many sleeps are remembered. */
const MOST_SLEEPS = 1000;

interface Word {
  /** The only thread that has accessed it; undefined once there are several. */
  thread: number | undefined;
  isWritten: boolean;
  sites: number[];
}

/** What the run without faults has shown of one node's points. */
export class Profile {
  /** By site: how often each thread has reached it. */
  readonly visits = new Map<number, Map<number, number>>();
  /** The times in which no thread reached a point, in milliseconds. */
  readonly sleepsMs: number[] = [];
  readonly #words = new Map<number, Word>();
  readonly #conflicting = new Set<number>();
  #lastMs = Infinity;

  /** Notes the time of a point. */
  noteTime(nowMs: number): void {
    const gapMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    if (gapMs > SHORTEST_SLEEP_MS && this.sleepsMs.length < MOST_SLEEPS) this.sleepsMs.push(gapMs);
  }

  /** Notes a visit. Locks and calls of the C library count as writes to their object. */
  note(site: number, address: number, thread: number): void {
    const visits = this.visits.get(site) ?? new Map<number, number>();
    this.visits.set(site, visits.set(thread, (visits.get(thread) ?? 0) + 1));
    if (kindOf(site) > pointKind.lock) return;
    let word = this.#words.get(address >>> 2);
    if (word === undefined) {
      if (this.#words.size === MOST_WORDS) return;
      this.#words.set(address >>> 2, (word = { thread, isWritten: false, sites: [] }));
    }
    if (word.thread !== thread) word.thread = undefined;
    word.isWritten ||= kindOf(site) !== pointKind.read;
    if (!word.sites.includes(site)) word.sites.push(site);
    if (word.thread === undefined && word.isWritten) {
      for (const conflicting of word.sites.splice(0)) this.#conflicting.add(conflicting);
    } else if (word.sites.length > SITES_PER_WORD) {
      word.sites.shift();
    }
  }

  /**
   * Whether a site was reached, and only with memory that one thread uses or that none writes. A
   * switch there is unlikely to matter.
   */
  isPrivate(site: number): boolean {
    return kindOf(site) <= pointKind.lock && this.visits.has(site) && !this.#conflicting.has(site);
  }
}
