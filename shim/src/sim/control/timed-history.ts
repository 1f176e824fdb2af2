import { OperationHistory, type PendingOperation } from '../history/history.ts';
import {
  keyValueModel,
  type KeyValue,
  type KeyValueInput,
  type KeyValueOutput,
} from '../history/key-value.ts';
import type { Circumstances } from '../history/linearizability.ts';
import type { Run } from '../run.ts';

/** A history whose explanations give the virtual time and the client of each operation. */
export class TimedHistory extends OperationHistory<KeyValue, KeyValueInput, KeyValueOutput> {
  readonly #run: Run;
  readonly #notes = new Map<unknown, { client: string; startMs: number; endMs?: number }>();

  constructor(run: Run) {
    super(keyValueModel);
    this.#run = run;
  }

  /** Like `invoke`, for a named client. */
  invokeBy(client: string, input: KeyValueInput): PendingOperation<KeyValueOutput> {
    const note = { client, startMs: this.#run.now() };
    this.#notes.set(input, note);
    const pending = this.invoke(input);
    return {
      ...pending,
      ok: (output) => {
        Object.assign(note, { endMs: this.#run.now() });
        pending.ok(output);
      },
    };
  }

  protected override circumstances: Circumstances = ({ input }) => {
    const { client, startMs = 0, endMs } = this.#notes.get(input) ?? {};
    const seconds = (ms: number): string => `${(ms / 1000).toFixed(6)} s`;
    return `${client}, from ${seconds(startMs)}${endMs === undefined ? ', no reply' : ` to ${seconds(endMs)}`}`;
  };
}
