/** What `backtab sim` and its worker threads tell each other. */
import type { FailedRun, RunRequest, RunResult, SimEvent } from '../../../shim/src/sim/index.ts';

/** A request to a worker, which handles one at a time. */
export type ToWorker =
  | { readonly type: 'prepare' }
  | {
      readonly type: 'run';
      readonly request: RunRequest;
      /** Whether to send the run's output and faults. */
      readonly isShown: boolean;
      readonly trace: readonly string[] | undefined;
    }
  | { readonly type: 'save'; readonly run: FailedRun };

/** A worker's answer, or an event on the way to it. */
export type FromWorker =
  | { readonly type: 'prepared' }
  | { readonly type: 'event'; readonly event: SimEvent }
  | { readonly type: 'result'; readonly result: RunResult }
  | { readonly type: 'saved'; readonly text: string }
  | { readonly type: 'error'; readonly message: string; readonly isExpected: boolean };
