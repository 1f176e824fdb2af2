/** The messages between a page and the simulator's worker. One request is in flight at a time. */
import type {
  Finding,
  RunResult,
  SearchProgress,
  SearchResult,
  SimEvent,
  SimulationOptions,
} from '../../../shim/src/sim/index.ts';

/** A failure file, and the programs that it names but does not contain. */
export interface FailureSource {
  readonly text: string;
  readonly supplied: readonly Uint8Array[];
}

/** A failure that is ready to be replayed. */
export interface Opened {
  readonly nodes: readonly string[];
  readonly seed: number;
  /** The hash of the run that the file was made of, and the version that made it. */
  readonly hash: string;
  readonly backtab: string;
}

/** A node at the end of a step. */
export interface NodeState {
  readonly isUp: boolean;
  /** By path; a directory's ends in `/`. */
  readonly files: readonly (readonly [path: string, contents: Uint8Array])[];
  /** The changes that a power loss could undo, in words. */
  readonly unsynced: readonly string[];
  /** The last ones. */
  readonly systemCalls: readonly string[];
  readonly output: string;
}

/** What each request takes and returns. */
export interface Operations {
  search(given: { options: SimulationOptions; seeds: number }): {
    result: SearchResult;
    found?: { finding: Finding; report: string; file: string };
  };
  open(given: FailureSource): Opened;
  /** Sends the events of the opened failure. */
  replay(given: null): { result: RunResult; report: string };
  inspect(given: { step: number; node: string }): NodeState;
  /** Returns the text of the opened failure's file. */
  file(given: { embed: boolean }): string;
}

export type Operation = keyof Operations;
export type Given<Name extends Operation> = Parameters<Operations[Name]>[0];
export type Returned<Name extends Operation> = ReturnType<Operations[Name]>;

export interface Request<Name extends Operation = Operation> {
  readonly name: Name;
  readonly given: Given<Name>;
}

/** Any of these shows that the worker is alive. */
export type Notice =
  | { readonly type: 'heartbeat' }
  | { readonly type: 'progress'; readonly progress: SearchProgress }
  | { readonly type: 'events'; readonly events: readonly SimEvent[] };

export type Reply =
  | Notice
  | { readonly type: 'returned'; readonly value: unknown }
  | { readonly type: 'failed'; readonly reason: string };
