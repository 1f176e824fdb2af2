import { Random } from './random.ts';

/** The longest fault that is chosen blindly, in milliseconds. */
const USUAL_LONGEST_MS = 20_000;

/**
 * The longest fault of all, in milliseconds. It is below the minute after which the stack gives a
 * connection up, because Linux would retransmit for much longer.
 */
const LONGEST_MS = 50_000;

/** The timers that the nodes have set in the pilot: the longest one in each power of two. */
export class Timeouts {
  readonly #byOctave = new Map<number, number>();

  note(ms: number): void {
    if (!(ms >= 1 && ms < LONGEST_MS)) return;
    const octave = Math.clz32(ms);
    this.#byOctave.set(octave, Math.max(ms, this.#byOctave.get(octave) ?? 0));
  }

  get all(): number[] {
    return [...this.#byOctave.values()];
  }
}

/** Decides how long the faults of a run last. What matters is mostly whether they exceed a timeout. */
export class FaultTimes {
  readonly #timeouts: readonly number[];
  /** The timeout that this seed aims at most, so that its faults overlap. */
  readonly #favorite: number | undefined;

  constructor(seed: number, timeouts: Timeouts) {
    this.#timeouts = timeouts.all;
    this.#favorite = this.#timeouts[new Random(seed, 'timeout').below(this.#timeouts.length)];
  }

  /** A duration in milliseconds. */
  pick(random: Random, leastMs: number): number {
    if (this.#favorite === undefined || random.chance(0.4)) {
      return random.scale(leastMs, USUAL_LONGEST_MS);
    }
    const timeout = random.chance(0.6) ? this.#favorite : random.pick(this.#timeouts);
    return Math.min(Math.max(leastMs, timeout * random.scale(0.75, 6)), LONGEST_MS);
  }
}
