/**
 * Aims a seed at one write to a shared word, as RaceFuzzer does (Sen, 2008). The writer waits until others
 * have read the old value, and they wait for the writer before they use it. If the value is a pointer, its
 * block may be freed by then. Stalls by site seldom hit the one round of a loop that reads this word.
 */
import type { Random } from '../random.ts';
import { kindOf, pointKind } from './points.ts';
import { beginsSection, type Profile, type SharedWrite, type Visit } from './profile.ts';

/** The most stalls of readers. */
const MOST_STALLS = 12;

/** Why a thread stalls. */
export type Role = 'writer' | 'reader';

interface Reader {
  /** The address of the lock at its last attempt. */
  lock: number | undefined;
  awaitsUnlock: boolean;
  /** The accesses that it passes before it stalls. */
  accessesLeft: number;
}

/** The stalls around one write. */
export class StaleReads {
  readonly #write: SharedWrite;
  readonly #awaitsUnlock: boolean;
  readonly #accesses: number;
  /** Whether readers stall before the writer has arrived. */
  readonly #isEager: boolean;
  /** By thread. */
  readonly #readers: (Reader | undefined)[] = [];
  #sections = 0;
  #hasArrived = false;
  #stallsLeft = MOST_STALLS;

  /** @param profile - must have a shared write */
  constructor(random: Random, { sharedWrites }: Profile) {
    // Most atomic writes only count something.
    const plain = [...sharedWrites].filter(([site]) => kindOf(site) === pointKind.write);
    const [, writes] = random.pick(
      plain.length > 0 && random.chance(1 / 2) ? plain : [...sharedWrites],
    );
    this.#write = random.pick([...writes.values()]);
    this.#awaitsUnlock = this.#write.section > 0 && random.chance(3 / 4);
    this.#accesses = random.chance(3 / 4) ? 0 : random.below(8);
    this.#isEager = random.chance(3 / 4);
  }

  /** Notes that a thread has released its last mutex. */
  noteUnlock(thread: number): void {
    const reader = this.#readers[thread];
    if (reader) reader.awaitsUnlock = false;
  }

  /** Notes a visit to any site, and returns the thread's role if it stalls there. */
  note(visit: Visit): Role | undefined {
    if (visit.thread !== this.#write.thread)
      return this.#stallsReader(visit) ? 'reader' : undefined;
    if (this.#hasArrived) return undefined;
    const { section, word } = this.#write;
    // With the lock, it would keep the readers out.
    this.#hasArrived =
      section === 0
        ? visit.address >>> 2 === word
        : beginsSection(visit) && ++this.#sections === section;
    return this.#hasArrived ? 'writer' : undefined;
  }

  #stallsReader({ site, address, thread }: Visit): boolean {
    const kind = kindOf(site);
    const reader = (this.#readers[thread] ??= {
      lock: undefined,
      awaitsUnlock: false,
      accessesLeft: Infinity,
    });
    if (kind === pointKind.lock) reader.lock = address;
    if (kind >= pointKind.lock) return false;
    const stalls = !reader.awaitsUnlock && reader.accessesLeft-- === 0;
    // Only mutexes report their release.
    if (kind === pointKind.libraryCall && address === reader.lock) reader.awaitsUnlock = false;
    if (address >>> 2 === this.#write.word && (this.#isEager || this.#hasArrived)) {
      reader.awaitsUnlock = this.#awaitsUnlock;
      reader.accessesLeft = this.#accesses;
    }
    return stalls && this.#stallsLeft-- > 0;
  }
}
