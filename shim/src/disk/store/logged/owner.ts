import type { Host } from '../../../host/host.ts';
import type { Invariants } from '../../../invariant.ts';
import type { NamedStore, OpenOptions } from '../store.ts';
import type { LogPlace, LogWriter } from './log-place.ts';

/** How a `LoggedStore` behaves. */
export interface LoggedStoreOptions extends OpenOptions {
  /** Whether to use a log. One that an earlier owner has left is replayed in any case. */
  readonly log: boolean;
  /** Milliseconds after which the log is drained; 5,000 by default. */
  readonly delayMs?: number | undefined;
  /** The largest size of the log in bytes, a multiple of 256; 64 MiB by default. */
  readonly maxSize?: number | undefined;
  /** How a page adds removals to an earlier owner's log that does not fit into the store. */
  readonly writeLog?: LogWriter | undefined;
}

/** What the parts of one `LoggedStore` share. None of it changes. */
export interface Owner {
  readonly host: Host;
  /** The disk's tables. */
  readonly store: NamedStore;
  readonly place: LogPlace;
  readonly options: LoggedStoreOptions;
  /** The largest size of the log in bytes. */
  readonly maxSize: number;
  readonly invariants: Invariants;
}
