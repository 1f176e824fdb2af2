import type { Rules } from '../rules.ts';
import { kindOf, librarySite, NESTED_LOCK, pointKind, RETAKEN_LOCK } from './points.ts';

/** How many words of memory are remembered. Sites that reach only further ones count as private. */
const MOST_WORDS = 200_000;

/** How many sites are remembered for a word until it has a race. A word of a stack has many. */
const SITES_PER_WORD = 24;

/** A gap between two points that is longer than this is a sleep or a wait, in milliseconds. */
const SHORTEST_SLEEP_MS = 0.05;

/** How many sleeps are remembered. */
const MOST_SLEEPS = 1000;

/** A first argument below this is a size or a descriptor, and no object. */
const LOWEST_OBJECT = 1024;

/**
 * The system calls with which the C library runs threads and gets memory. `munmap` is not among them,
 * because a program also calls it when a mapped file has changed, which is a likely place for a race.
 */
const ROUTINE_CALL =
  /^(futex\w*|\w+_(thread|stack)|exit|gettid|set_robust_list|rt_sigprocmask|sched_yield|brk|m(map2?|protect|advise))$/;

/** The kinds of points at which a thread may take work from a queue. */
const takingWork = new Set<number>([pointKind.atomic, pointKind.lock, pointKind.beforeSystemCall]);

/**
 * Why a switch at a site could matter:
 *
 * - `race`: it touches a word that threads share and write without a common mutex. Atomics are such words.
 * - `published`: it follows a racing write, which can lead other threads to memory that looks private.
 * - `checked`: it follows a racing read, which may have kept the other threads from getting here.
 * - `lock`, `nested`: it takes a shared lock, the latter while the thread holds a mutex.
 * - `retaken`: it takes a shared mutex again, with no other lock or `call` since it has released it.
 * - `call`: it is a system call on files, sockets, signals or the like.
 * - `other`: its word has a mutex, its call is routine, or the site is unknown.
 * - `private`: its memory is used by one thread, or written by none.
 */
export type SiteClass =
  | 'race'
  | 'published'
  | 'checked'
  | 'lock'
  | 'nested'
  | 'retaken'
  | 'call'
  | 'other'
  | 'private';

/** A thread at a point. */
export interface Visit {
  readonly site: number;
  readonly address: number;
  readonly thread: number;
  /** The addresses of the mutexes that it holds. */
  readonly held: readonly number[];
}

/** Whether a thread that holds no mutex is about to take a lock. */
export const beginsSection = ({ site, held }: Visit): boolean =>
  kindOf(site) === pointKind.lock && held.length === 0;

/** A write to a word that another thread uses too. */
export interface SharedWrite {
  readonly site: number;
  /** The address divided by 4. */
  readonly word: number;
  readonly thread: number;
  /** How many critical sections the thread had begun. */
  readonly section: number;
}

/** Stands for one thread. Its number would not, since a later thread can get the same. */
interface Birth {
  readonly parent?: Birth;
  /** The number of visits until then. */
  readonly visit: number;
}

const mainThread: Birth = { visit: 0 };

/** The state of a word of memory, as in Eraser (Savage et al., 1997). */
interface Word {
  /** The only thread that has accessed it; undefined once there are several. */
  owner: Birth | undefined;
  /** The number of the last visit to it. */
  visit: number;
  isWritten: boolean;
  isLock: boolean;
  /** The mutexes that were held at each access. */
  guards: readonly number[];
  sites: number[];
  /** The last write, until it is known to be shared. */
  write: SharedWrite | undefined;
}

const isConflicting = ({ owner, isWritten }: Word): boolean => owner === undefined && isWritten;
const isRacing = (word: Word): boolean =>
  isConflicting(word) && !word.isLock && word.guards.length === 0;

/** What the run without faults has shown of one node's points. */
export class Profile {
  /** By site: how often each thread has reached it. */
  readonly visits = new Map<number, Map<number, number>>();
  /** The times in which no thread reached a point, in milliseconds. */
  readonly sleepsMs: number[] = [];
  /** By site and word. */
  readonly sharedWrites = new Map<number, Map<number, SharedWrite>>();
  /** By thread: the critical sections that it has begun. */
  readonly #sections: (number | undefined)[] = [];
  /** Whether the program has run a `go` statement. */
  hasGoroutines = false;
  readonly #words = new Map<number, Word>();
  readonly #conflicting = new Set<number>();
  readonly #racing = new Set<number>();
  readonly #routineCalls = new Set<number>();
  readonly #rules: Rules;
  /** By the number of a thread. */
  readonly #births = new Map<number, Birth>();
  /** By the site of an access: the site that came right before a thread's first visit to it. */
  readonly #beforeSites: Map<number, number> | undefined;
  /** The same by the word, for an inlined copy of the code that this run has not reached. */
  readonly #beforeWords = new Map<number, number[]>();
  /** By thread: its last site. */
  readonly #lastSites: (number | undefined)[] = [];
  /** By thread: whether its last point was a call of the C library on a lock. */
  readonly #wasAtLock: boolean[] = [];
  readonly #afterUnlock = new Set<number>();
  #hasAccesses = false;
  #visitCount = 0;
  #lastMs = Infinity;

  constructor(rules: Rules) {
    this.#rules = rules;
    this.#beforeSites = rules < 2 ? undefined : new Map();
  }

  /** Notes the time of a point. */
  noteTime(nowMs: number): void {
    const gapMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    if (gapMs > SHORTEST_SLEEP_MS && this.sleepsMs.length < MOST_SLEEPS) this.sleepsMs.push(gapMs);
  }

  noteBirth(thread: number, parent: number): void {
    this.#births.set(thread, { parent: this.#birthOf(parent), visit: this.#visitCount });
  }

  /**
   * Notes a visit, and returns whether the thread should let the others run. Otherwise the first worker
   * of a pool would do all the work, and nothing would look shared.
   *
   * @param nameOfCall - returns the name of the site's system call
   */
  note(visit: Visit, nameOfCall: () => string): boolean {
    const { site, address, thread, held } = visit;
    const kind = kindOf(site);
    if (kind >= pointKind.beforeSystemCall && !this.visits.has(site)) {
      const name = nameOfCall();
      const isRoutine = ROUTINE_CALL.test(name) || (name === 'munmap' && this.#rules < 5);
      if (isRoutine) this.#routineCalls.add(site);
    }
    const visits = this.visits.get(site) ?? new Map<number, number>();
    const count = (visits.get(thread) ?? 0) + 1;
    this.visits.set(site, visits.set(thread, count));
    this.#noteOrder(visit, count);
    if (beginsSection(visit)) this.#sections[thread] = (this.#sections[thread] ?? 0) + 1;
    this.#hasAccesses ||= kind < pointKind.lock;
    if (kind === pointKind.libraryCall && address >>> 0 < LOWEST_OBJECT)
      this.#conflicting.add(site);
    else if (kind <= pointKind.lock) this.#noteAccess(visit);
    const isPowerOfTwo = count > 1 && (count & (count - 1)) === 0;
    return (
      isPowerOfTwo && held.length === 0 && takingWork.has(kind) && !this.#routineCalls.has(site)
    );
  }

  /** Notes a visit of a thread whose others have ended. It may have slept instead of joining them. */
  noteAlone(visit: Visit): void {
    const isAfterSleep = this.#visitCount > 0 && this.sleepsMs.length > 0;
    if (isAfterSleep && kindOf(visit.site) < pointKind.libraryCall) this.#noteAccess(visit);
  }

  /** @param address - decides for a site that the profile lacks */
  classOf(site: number, address = 0): SiteClass {
    const kind = kindOf(site);
    if (kind >= pointKind.beforeSystemCall) return this.#routineCalls.has(site) ? 'other' : 'call';
    if (site === librarySite.conditionWait) return 'lock';
    // Without -fsimulation, polls are all that is seen of atomics.
    if (kind === pointKind.poll) return this.#hasAccesses ? 'other' : 'race';
    if (this.#racing.has(site)) return 'race';
    const following = this.#classAfter(this.#beforeSites?.get(site));
    if (following !== undefined) return following;
    const isKnown = this.visits.has(site);
    if (isKnown && !this.#conflicting.has(site)) return 'private';
    if (kind === pointKind.lock && (site & NESTED_LOCK) !== 0) return 'nested';
    if (kind === pointKind.lock) return (site & RETAKEN_LOCK) === 0 ? 'lock' : 'retaken';
    const word = isKnown ? undefined : this.#words.get(address >>> 2);
    if (word === undefined) return 'other';
    if (isRacing(word)) return 'race';
    const racing = this.#beforeWords.get(address >>> 2)?.find((each) => this.#racing.has(each));
    return this.#classAfter(racing) ?? 'other';
  }

  /** Whether a site may be the first after the release of a lock. Any that the profile lacks may. */
  mayFollowUnlock(site: number): boolean {
    if (this.visits.has(site)) return this.#afterUnlock.has(site);
    return kindOf(site) < pointKind.lock;
  }

  #classAfter(site: number | undefined): SiteClass | undefined {
    if (site === undefined || !this.#racing.has(site)) return undefined;
    if (kindOf(site) === pointKind.libraryCall) return undefined;
    return kindOf(site) === pointKind.read ? 'checked' : 'published';
  }

  #noteOrder({ site, address, thread }: Visit, count: number): void {
    const kind = kindOf(site);
    // An atomic operation also reports a poll.
    if (kind === pointKind.poll || this.#beforeSites === undefined) return;
    const last = this.#lastSites[thread];
    if (last !== undefined && count === 1 && kind < pointKind.lock) {
      this.#beforeSites.set(site, last);
      const before = this.#beforeWords.get(address >>> 2) ?? [];
      if (before.length < SITES_PER_WORD) this.#beforeWords.set(address >>> 2, [...before, last]);
    }
    this.#lastSites[thread] = site;
    // A call that takes the lock reports that next. One that releases it may wake a thread.
    if (kind > pointKind.lock) return;
    if (this.#wasAtLock[thread] && kind < pointKind.lock) this.#afterUnlock.add(site);
    this.#wasAtLock[thread] =
      kind === pointKind.libraryCall && this.#words.get(address >>> 2)?.isLock === true;
  }

  /** Locks and calls of the C library count as writes to their object. */
  #noteAccess(visit: Visit): void {
    const { site, thread, held } = visit;
    const word = this.#wordOf(visit);
    if (word === undefined) return;
    word.visit = ++this.#visitCount;
    if (word.owner !== this.#birthOf(thread)) word.owner = undefined;
    word.isWritten ||= kindOf(site) !== pointKind.read;
    word.isLock ||= kindOf(site) === pointKind.lock;
    if (word.guards.length > 0) word.guards = word.guards.filter((mutex) => held.includes(mutex));
    if (!word.sites.includes(site)) word.sites.push(site);
    if (isConflicting(word)) for (const each of word.sites) this.#conflicting.add(each);
    if (isRacing(word)) for (const each of word.sites.splice(0)) this.#racing.add(each);
    if (word.sites.length > SITES_PER_WORD) word.sites.shift();
    this.#noteWrite(visit, word);
  }

  #noteWrite({ site, address, thread }: Visit, word: Word): void {
    const share = (): void => {
      const { write, owner } = word;
      if (write === undefined || owner !== undefined) return;
      const ofSite = this.sharedWrites.get(write.site) ?? new Map<number, SharedWrite>();
      if (!ofSite.has(write.word)) this.sharedWrites.set(write.site, ofSite.set(write.word, write));
      word.write = undefined;
    };
    share();
    if (kindOf(site) !== pointKind.write && kindOf(site) !== pointKind.atomic) return;
    word.write = { site, word: address >>> 2, thread, section: this.#sections[thread] ?? 0 };
    share();
  }

  /** What a thread did to a word before it created this one is no conflict, and is forgotten. */
  #wordOf({ address, thread, held }: Visit): Word | undefined {
    const owner = this.#birthOf(thread);
    const known = this.#words.get(address >>> 2);
    if (known === undefined) {
      if (this.#words.size === MOST_WORDS) return undefined;
    } else if (!owner.parent || known.owner !== owner.parent || known.visit > owner.visit) {
      return known;
    }
    const word = {
      owner,
      visit: 0,
      isWritten: false,
      isLock: false,
      guards: held,
      sites: [],
      write: undefined,
    };
    this.#words.set(address >>> 2, word);
    return word;
  }

  #birthOf(thread: number): Birth {
    return this.#births.get(thread) ?? mainThread;
  }
}
