/** Decides how many writes a run has. Each run begins as the pilot does, which is the longest. */
import type { EventCount } from '../model.ts';
import { Random } from '../random.ts';
import type { Run } from '../run.ts';

/** The clients pause between so many writes, and make the further ones as fast as they can. */
export const PACED_WRITES = 60;

/** Enough for a store that compacts its log after 1,024 entries. */
const LONGEST_RUN = 1100;

/** What seeds choose from, and how often. Long runs cost more, so they are rare. */
const lengths = [
  [20, 6],
  [PACED_WRITES, 6],
  [200, 3],
  [LONGEST_RUN, 1],
].flatMap(([writes = 0, share]) => new Array<number>(share ?? 0).fill(writes));

const lengthOf = (seed: number): number => new Random(seed, 'writes').pick(lengths);

/** The number of acknowledged writes after which the clients of one run stop. */
export class Length {
  readonly writes: number;
  /** In the pilot: its events up to the end of each shorter run, among which that run's faults are placed. */
  readonly #censuses: Map<number, readonly EventCount[]> | undefined;

  /** @param given - the user's number */
  constructor(run: Run, given: number | undefined) {
    this.writes = given ?? (run.isPilot ? LONGEST_RUN : lengthOf(run.seed));
    if (!run.isPilot || given !== undefined) return;
    const censuses = (this.#censuses = new Map<number, readonly EventCount[]>());
    run.censusFor = (seed) => censuses.get(lengthOf(seed));
  }

  /** Called after each acknowledged write, with their number. */
  reached(run: Run, count: number): void {
    if (lengths.includes(count)) this.#censuses?.set(count, run.schedule.census());
  }
}
