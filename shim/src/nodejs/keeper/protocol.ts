/**
 * The keeper is a thread that opens and closes the user's files for all nodes of an origin. A file
 * that the user's code has open must not be closed (common/held-files.ts), but Node.js closes all
 * that a worker has opened when that worker ends. Nodes read and write the descriptors themselves.
 */
import type { MessagePort } from 'node:worker_threads';

/** The `workerData` of the keeper, which has the same script as a node's worker. */
export const KEEPER = 'keeper';

/** From a node's worker, through the origin, to the keeper. */
export interface Connect {
  readonly type: 'connect-keeper';
  /** Carries each {@link Request}. */
  readonly port: MessagePort;
  /** Shared memory, with {@link PHASE} and {@link RESULT}. */
  readonly call: Int32Array;
}

/** The index of one of {@link phases}. */
export const PHASE = 0;
/** The index of a descriptor or a negative errno. */
export const RESULT = 1;

/** `ended` is final. */
export const phases = { idle: 0, asked: 1, serving: 2, ended: 3 } as const;

/** A worker blocks until its request is served. */
export type Request =
  | { readonly type: 'open'; readonly path: string | Uint8Array; readonly flags: number }
  | { readonly type: 'close'; readonly descriptors: readonly number[] };

/** From the origin. A client is released after its thread has ended. */
export type ToKeeper = { readonly client: number } & (Connect | { readonly type: 'release' });

/** `idle` names the latest client, and says that there is neither a client nor a descriptor. */
export interface FromKeeper {
  readonly type: 'released' | 'idle';
  readonly client: number;
}
