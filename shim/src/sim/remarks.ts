import { addProfile, codeCoverageOf, type CodeCoverage, type ProgramProfile } from './profiles.ts';
import type { ChildCrash, Restart, RunResult } from './result.ts';

/** A way in which child processes have crashed in a search. */
export interface RepeatedCrash extends ChildCrash {
  /** The lowest seed that has it. */
  readonly seed: number;
  /** The number of seeds that have it. */
  readonly runs: number;
}

/** The restarts of one node after one exit status in a search. */
export interface RepeatedRestart extends Pick<Restart, 'node' | 'status'> {
  /** The lowest seed that has one. */
  readonly seed: number;
  /** Their number in all seeds. */
  readonly count: number;
}

/** Sums up what runs have noted without failing. */
export class Remarks {
  readonly #crashes = new Map<string, RepeatedCrash>();
  readonly #restarts = new Map<string, RepeatedRestart>();
  readonly #profiles: ProgramProfile[] = [];
  #untested: readonly string[] | undefined;
  #empty: readonly string[] | undefined;

  add({ seed, childCrashes, untested, empty = [], profiles = [], restarts = [] }: RunResult): this {
    for (const profile of profiles) addProfile(this.#profiles, profile);
    this.#untested = untested.filter((text) => this.#untested?.includes(text) ?? true);
    this.#empty = empty.filter((text) => this.#empty?.includes(text) ?? true);
    for (const [key, crash] of new Map(childCrashes.map((each) => [keyOf(each), each]))) {
      const known = this.#crashes.get(key);
      const lowest = known && known.seed < seed ? known : { ...crash, seed };
      this.#crashes.set(key, { ...lowest, runs: (known?.runs ?? 0) + 1 });
    }
    for (const { node, status } of restarts) {
      const key = `${node} ${status}`;
      const known = this.#restarts.get(key) ?? { node, status, seed, count: 0 };
      this.#restarts.set(key, {
        ...known,
        seed: Math.min(seed, known.seed),
        count: known.count + 1,
      });
    }
    return this;
  }

  sum(): {
    childCrashes: RepeatedCrash[];
    untested: readonly string[];
    empty: readonly string[];
    codeCoverage?: CodeCoverage;
    restarts?: RepeatedRestart[];
  } {
    const codeCoverage = codeCoverageOf(this.#profiles);
    const childCrashes = [...this.#crashes.values()].sort((a, b) => a.seed - b.seed);
    const restarts = [...this.#restarts.values()].sort((a, b) => a.seed - b.seed);
    return {
      childCrashes,
      ...(restarts.length > 0 && { restarts }),
      untested: this.#untested ?? [],
      empty: this.#empty ?? [],
      ...(codeCoverage && { codeCoverage }),
    };
  }
}

/** Numbers in a cause may be addresses, or values that differ by seed. */
function keyOf({ node, process, cause }: ChildCrash): string {
  return [node, process, cause.replace(/\d[\da-fx]*/g, '0')].join('\n');
}
