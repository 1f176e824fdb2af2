/** Finds the fewest faults with which a seed fails in the same way. */
import { realHost } from './engine.ts';
import { isSameFailure } from './likeness.ts';
import { Random } from './random.ts';
import { hasFailed, type FailedRun, type FaultPlace, type RunResult } from './result.ts';

/** The real time after which shrinking starts no more runs by default, in milliseconds. */
const LONGEST_SHRINKING_MS = 60_000;

/** The default's most runs for a watchdog's failure, where each run that still fails takes seconds. */
const MOST_WATCHDOG_RUNS = 6;

/** Faults are moved only in lists up to this length, and with this many attempts for each that goes. */
const moving = { longestList: 8, attempts: 80, farthest: 16 };

/** Makes a run with a list of faults. */
export type Trial = (faults: readonly FaultPlace[]) => Promise<RunResult>;

/** Returns the failing run with the fewest faults that it has found, and whether it had more to try. */
export async function shrink(
  trial: Trial,
  original: FailedRun,
  timeMs?: number,
): Promise<{ best: FailedRun; isCutShort: boolean }> {
  const shrinker = new Shrinker(trial, original, timeMs);
  await shrinker.remove();
  while (await shrinker.move()) await shrinker.remove();
  return shrinker;
}

class Shrinker {
  best: FailedRun;
  isCutShort = false;
  readonly #trial: Trial;
  readonly #tried = new Set<string>();
  readonly #random: Random;
  readonly #clock = realHost();
  readonly #deadline: number;
  readonly #mostRuns: number;

  constructor(trial: Trial, original: FailedRun, timeMs: number | undefined) {
    this.#deadline = this.#clock.now() + (timeMs ?? LONGEST_SHRINKING_MS);
    const isSlow = timeMs === undefined && original.failure.kind === 'watchdog';
    this.#mostRuns = isSlow ? MOST_WATCHDOG_RUNS : Infinity;
    this.#trial = trial;
    this.best = original;
    this.#random = new Random(original.seed, 'shrinking');
  }

  /** Leaves faults out until no single one can go (delta debugging, Zeller and Hildebrandt, 2002). */
  async remove(): Promise<void> {
    if (this.best.faults.length === 0 || (await this.#attempt([]))) return;
    for (const kind of new Set(this.best.faults.map((fault) => fault.kind))) {
      await this.#attempt(this.best.faults.filter((fault) => fault.kind !== kind));
    }
    for (let size = this.best.faults.length; ;) {
      size = Math.ceil(size / 2);
      const before = this.best.faults.length;
      // From the end, where a removal leaves the earlier events as they are.
      for (let end = before; end > 0; end = Math.min(end - size, this.best.faults.length)) {
        const start = Math.max(0, end - size);
        await this.#attempt(this.best.faults.toSpliced(start, end - start));
      }
      if (size <= 1 && this.best.faults.length === before) return;
    }
  }

  /**
   * A fault can be needed only because it adds events, such as those of a recovery, and so puts a later
   * one in the right place. This leaves one out and moves the later ones, and says whether that worked.
   */
  async move(): Promise<boolean> {
    const { faults } = this.best;
    const random = this.#random;
    if (faults.length < 2 || faults.length > moving.longestList) return false;
    const distance = (): number =>
      Math.floor(random.scale(1, moving.farthest)) * (random.chance(0.75) ? -1 : 1);
    for (let attempt = 0; attempt < moving.attempts; attempt++) {
      const gone = random.below(faults.length - 1);
      const common = random.chance(0.5) ? distance() : undefined;
      const later = faults.slice(gone + 1).map((fault) => {
        const index = fault.index + (common ?? (random.chance(0.3) ? 0 : distance()));
        return { ...fault, index: Math.max(1, index) };
      });
      if (await this.#attempt([...faults.slice(0, gone), ...later])) return true;
    }
    return false;
  }

  /** Whether these faults fail in the same way, and so are the best. */
  async #attempt(faults: readonly FaultPlace[]): Promise<boolean> {
    if (this.isCutShort) return false;
    const { failure, faults: present } = this.best;
    const key = faults.map((each) => [each.node, each.kind, each.event, each.index]).join('\n');
    if (faults.length >= present.length || this.#tried.has(key)) return false;
    this.isCutShort = this.#tried.size >= this.#mostRuns || this.#clock.now() >= this.#deadline;
    if (this.isCutShort) return false;
    this.#tried.add(key);
    const result = await this.#trial(faults);
    if (!hasFailed(result) || !isSameFailure(result.failure, failure)) return false;
    // Its list can be shorter still, if some of the events no longer happen.
    this.best = result;
    return true;
  }
}
