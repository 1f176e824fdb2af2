import type { FaultFamily, Finding, SearchProgress } from '../../../shim/src/sim/index.ts';
import { part } from '../part.ts';
import { Simulator } from '../replay/simulator.ts';
import { ReplayView } from '../replay/view.ts';
import type { Progress } from './compiler/compiler.ts';
import type { BuiltNode } from './deployment.ts';

const SEEDS = 300;

/** How a search has ended. */
export interface SearchOutcome {
  /** A sentence or two. */
  readonly summary: string;
  /** The text of the failure, if there is one. */
  readonly report?: string;
}

/** Searches the playground's programs for a failing seed, and replays what it finds. */
export class BugSearch {
  readonly #element: HTMLElement;
  readonly #view: ReplayView;
  readonly #progress: Progress;

  constructor(element: HTMLElement, progress: Progress) {
    this.#element = element;
    this.#view = new ReplayView(part(element, '#replay', HTMLElement));
    this.#progress = progress;
  }

  hide(): void {
    this.#view.close();
    this.#element.hidden = true;
  }

  /** Of several nodes, the last one is the client that ends a run. */
  async search(nodes: readonly BuiltNode[], signal: AbortSignal): Promise<SearchOutcome> {
    this.#view.close();
    this.#element.hidden = false;
    this.#progress('Searching…');
    const boxes = this.#element.querySelectorAll<HTMLInputElement>('#fault-families :checked');
    const options = {
      nodes: nodes.map(({ name, program, args }, index) => {
        return {
          name,
          argv0: name,
          program,
          args,
          workload: index > 0 && index === nodes.length - 1,
        };
      }),
      // cast: the simulator checks the names.
      faults: Array.from(boxes, ({ value }) => value as FaultFamily),
    };
    const simulator = new Simulator();
    const done = new AbortController();
    const cancel = (): void => {
      simulator.close();
      this.#view.close();
    };
    signal.throwIfAborted();
    signal.addEventListener('abort', cancel, done);
    try {
      const { result, found } = await simulator.ask(
        'search',
        { options, seeds: SEEDS },
        (notice) => {
          if (notice.type === 'progress') this.#showProgress(notice.progress);
        },
      );
      if (found === undefined) {
        const never = result.uncovered.map((message) => ` “${message}” never held.`).join('');
        const { empty = [] } = result;
        const doubt = empty.length > 0 ? ` They may have tested nothing: ${empty.join('; ')}.` : '';
        return { summary: `All ${result.runs} seeds passed.${never}${doubt}` };
      }
      this.#progress('Replaying the failure…');
      await this.#view.open({ text: found.file, supplied: [] });
      signal.throwIfAborted();
      const { finding, report } = found;
      const summary = neverEnds(finding)
        ? NEVER_ENDS
        : `Found a bug with seed ${finding.shrunk.seed}.`;
      return { summary, report };
    } finally {
      done.abort();
      simulator.close();
    }
  }

  #showProgress({ done, total, shrinkingRuns }: SearchProgress): void {
    if (shrinkingRuns === undefined) this.#progress(`Searching ${total} seeds…`, done / total);
    else this.#progress('A seed has failed. Removing the faults that do not matter…');
  }
}

const NEVER_ENDS =
  'The last node never exits, even without faults, and the report shows where it waits. If it is a server, add a client as the last node, which checks the others and exits with status 0.';

/** Whether it may be a server without a client. That looks the same as a deadlock. */
function neverEnds({ shrunk: { faults, failure } }: Finding): boolean {
  return faults.length === 0 && failure.node === undefined && failure.kind !== 'assertion';
}
