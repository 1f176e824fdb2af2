import type { SimFileSystem } from './disk/choice.ts';
import type { Model } from './model.ts';
import type { Call } from './recording/format.ts';
import type { FaultPlace, SimEvent } from './result.ts';

/** Reads the files and directories at and below a path. A directory's path ends in `/`. */
export type ReadFiles = (
  node: string,
  path: string,
) => Promise<(readonly [path: string, contents: Uint8Array])[] | undefined>;

/** How to run one seed. Only `faults` and `fileSystem` change what happens. */
export interface RunOptions {
  /** The faults to inject, instead of those that the seed chooses. */
  readonly faults?: readonly FaultPlace[] | undefined;
  /** Replaces the simulation's `fileSystem`. */
  readonly fileSystem?: SimFileSystem | undefined;
  /** Called for each event. */
  readonly onevent?: ((event: SimEvent) => void) | undefined;
  /** Adds events of the type `syscall`, as the option `trace` of `spawn` does. */
  readonly trace?: readonly string[] | undefined;
  /** More hooks, which only watch. @internal */
  readonly model?: Model | undefined;
  /** Gets what the JavaScript workload does. @internal */
  readonly calls?: Call[] | undefined;
  /** Ends the run after this step. */
  readonly stopAt?: number | undefined;
  /**
   * Called at the end. `read` gives a node's files, which for a node that is down are those that it will
   * restart with. `unsynced` says in words which of its changes a power loss could undo.
   */
  readonly onstop?:
    | ((read: ReadFiles, unsynced: (node: string) => string[]) => Promise<void>)
    | undefined;
  /** Whether to leave out stacks, which take time to resolve. @internal */
  readonly isQuick?: boolean | undefined;
}
