/** What a stack and the option `shared` tell the `start` of a package, beside the user's options. */
import type { Server } from './server.ts';

/**
 * The key of a {@link Sharing} among the options, and a member of each server that understands it. A package's own
 * code passes a symbol on, and does not refuse it as unknown.
 */
export const SHARING = Symbol.for('backtab.sharing.1');

/** A server that any tab may run. Its snapshots are the contents of their files. */
export interface RemoteServer extends Omit<
  Server,
  'snapshot' | 'restore' | typeof Symbol.asyncDispose
> {
  snapshot(): Promise<Uint8Array>;
  restore(bytes: Promise<Uint8Array>): Promise<void>;
  /** Resolves when a tab has it ready, to a function that finds out whether that tab still runs it. */
  readonly ready: () => Promise<() => Promise<boolean>>;
}

/** The part of one start in a stack or in sharing. */
export interface Sharing {
  /** Whether an earlier run has written the user's files. It is undefined unless the server is shared. */
  readonly isTakeover?: boolean | undefined;
  /** As the option of that name, which older packages refuse. */
  readonly signal?: AbortSignal | undefined;
  /** With it, `start` starts nothing, and resolves to this server. */
  readonly remote?: RemoteServer;
}

/** Reads it from options that need not have been validated. */
export function sharingOf(options: {
  readonly signal?: unknown;
  readonly [SHARING]?: Sharing;
}): Sharing {
  // A package may have an option of that name, such as that of a Unix signal.
  const isForAbort = 'throwIfAborted' in Object(options.signal);
  // cast: it has that class's method.
  return { signal: isForAbort ? (options.signal as AbortSignal) : undefined, ...options[SHARING] };
}
