import { requireMember } from '../../lenient-options.ts';
import {
  judge,
  type Circumstances,
  type Operation,
  type SequentialModel,
} from './linearizability.ts';
import { tally } from './tally.ts';

/** An operation that has been sent. If neither method is called, its outcome is unknown. */
export interface PendingOperation<Output> {
  /** Records its reply. */
  ok(output?: Output): void;
  /** Records that it certainly had no effect. A timeout or a lost connection does not show that. */
  fail(): void;
}

/** Records the operations of concurrent clients in the order in which they start and end. */
export class OperationHistory<State, Input, Output> {
  readonly #model: SequentialModel<State, Input, Output>;
  readonly #operations = new Map<number, Operation<Input, Output>>();
  #events = 0;
  /** Replaces the numbers of events in an explanation. @internal */
  protected circumstances?: Circumstances;

  /** @param model - what the operations are checked against */
  constructor(model: SequentialModel<State, Input, Output>) {
    this.#model = model;
  }

  /** The operations so far, without the failed ones. Their times count the events from 1. */
  get operations(): Operation<Input, Output>[] {
    return [...this.#operations.values()];
  }

  /** Records the start of an operation. Call it before the request is sent. */
  invoke(input: Input): PendingOperation<Output> {
    tally.invoked++;
    const start = ++this.#events;
    this.#operations.set(start, { input, start });
    return {
      ok: (output) => {
        tally.completed++;
        this.#operations.set(start, { input, output, start, end: ++this.#events });
      },
      fail: () => void this.#operations.delete(start),
    };
  }

  /** @throws Error with an explanation, unless the history is found to be linearizable. */
  check(): void {
    requireMember('model', this.#model, 'apply', 'a model such as keyValueModel');
    const { verdict, explanation } = judge(
      this.operations,
      this.#model,
      undefined,
      this.circumstances,
    );
    if (verdict === 'linearizable') return;
    const problem =
      verdict === 'undecided'
        ? 'the history is too hard to check; use more keys, or fewer concurrent clients'
        : 'the history is not linearizable';
    throw new Error(`${problem}\n${explanation}`);
  }
}
