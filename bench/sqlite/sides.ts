/** The journal modes that are measured, both with `synchronous=full`. */
export type Journal = 'delete' | 'wal';

interface SideBase {
  readonly name: string;
  /** Where the database is, and how a transaction is made durable; `relaxed`: not against power loss. */
  readonly storage: 'IndexedDB, strict' | 'IndexedDB, relaxed' | 'OPFS, flush';
  readonly journals: readonly Journal[];
  /** Needs what only Chromium has. */
  readonly chromiumOnly?: boolean;
  /** Takes so long for speedtest1 that one round is enough. */
  readonly isSlow?: boolean;
}

/** A published SQLite for browsers. */
export type PeerSide = SideBase &
  (
    | {
        readonly host: 'wa-sqlite';
        /** The file system, and the build that suits it: only some of them ever wait. */
        readonly vfs: string;
        readonly build: 'wa-sqlite' | 'wa-sqlite-jspi';
      }
    | { readonly host: 'sqlite-wasm' }
  );

/** One way to keep an SQLite database in a browser. */
export type Side =
  | PeerSide
  | (SideBase & {
      readonly host: 'backtab';
      /** With ports/sqlite/ordered_writes.c. */
      readonly ordered: boolean;
    });

function waSqlite(
  vfs: string,
  storage: Side['storage'],
  journals: readonly Journal[],
  chromiumOnly = false,
): Side {
  const build = storage === 'OPFS, flush' ? 'wa-sqlite' : 'wa-sqlite-jspi';
  const name = `wa-sqlite ${vfs}`;
  return { name, host: 'wa-sqlite', vfs, build, storage, journals, chromiumOnly };
}

function backtab(name: string, storage: Side['storage'], ordered: boolean): Side {
  const journals = ordered ? (['delete'] as const) : (['delete', 'wal'] as const);
  return { name, host: 'backtab', ordered, storage, journals };
}

/** The side whose times the others are divided by. */
export const REFERENCE = 'backtab, opfs';

/** Whom the measurement compares, in the order of the table. */
export const sides: readonly Side[] = [
  backtab(REFERENCE, 'OPFS, flush', false),
  backtab(`${REFERENCE}, ordered writes`, 'OPFS, flush', true),
  backtab('backtab', 'IndexedDB, strict', false),
  { ...waSqlite('IDBBatchAtomicVFS', 'IndexedDB, strict', ['delete']), isSlow: true },
  waSqlite('IDBMirrorVFS', 'IndexedDB, relaxed', ['delete']),
  waSqlite('AccessHandlePoolVFS', 'OPFS, flush', ['delete', 'wal']),
  waSqlite('OPFSCoopSyncVFS', 'OPFS, flush', ['delete']),
  waSqlite('OPFSWriteAheadVFS', 'OPFS, flush', ['delete'], true),
  {
    name: 'sqlite-wasm opfs-sahpool',
    host: 'sqlite-wasm',
    storage: 'OPFS, flush',
    journals: ['delete', 'wal'],
  },
];
