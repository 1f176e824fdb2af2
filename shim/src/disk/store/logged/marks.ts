/** Finds the log that a store's mark refers to, in the present version or the one before. */
import type { Store, StoreOperation } from '../store.ts';
import { belongsTo, decodeMark, encodeMark, readLog, type Mark, type Replay } from './format.ts';
import { legacyFileOf, readLegacyLog, resetVersion } from './legacy.ts';
import type { LogDirectory, LogPlace } from './log-place.ts';

/**
 * The mark's key in `meta`. It must differ from the legacy one: releases that find that key replay
 * the log and reset the disk's version, whatever it is.
 */
const KEY = 'wal';
const LEGACY_KEY = 'log';

/** What a log adds to its store. */
export interface Backlog {
  readonly operations: readonly StoreOperation[];
  /** Where the operations are in the file, unless the log is a legacy one, which cannot grow. */
  readonly extent?: { readonly mark: Mark; readonly size: number } & Pick<
    Replay,
    'end' | 'isWrapped'
  >;
}

/** A mark that a store has. */
export interface FoundMark {
  readonly directory: LogDirectory;
  readonly file: string;
  /** Reads the log from the mark on. The result is undefined if `bytes` are not this disk's log. */
  replay(bytes: Uint8Array): Promise<Backlog | undefined>;
}

/** Deletes the mark of any version. */
export const deleteMarks: readonly StoreOperation[] = [KEY, LEGACY_KEY].map((key) => ({
  kind: 'delete',
  table: 'meta',
  range: { from: key, to: key },
}));

/** Writes a mark. */
export function putMark(mark: Mark): StoreOperation {
  return { kind: 'put', table: 'meta', key: KEY, value: encodeMark(mark) };
}

/**
 * Undefined if the store has all commits.
 *
 * @throws DiskError EIO
 */
export async function findMark(store: Store, place: LogPlace): Promise<FoundMark | undefined> {
  for (const { key, value } of await store.read('meta', { from: LEGACY_KEY, to: KEY })) {
    if (key === LEGACY_KEY) {
      return {
        directory: place.legacyLogs,
        file: legacyFileOf(store.name),
        replay: async (bytes) => ({
          operations: [...readLegacyLog(bytes, value), await resetVersion(store)],
        }),
      };
    }
    if (key !== KEY) continue;
    const mark = decodeMark(value);
    const replay = (bytes: Uint8Array): Backlog | undefined => {
      if (!belongsTo(bytes, store.name)) return undefined;
      const { operations, ...extent } = readLog(bytes, mark);
      return { operations, extent: { mark, size: bytes.length, ...extent } };
    };
    return {
      directory: place.logs,
      file: mark.file,
      replay: (bytes) => Promise.resolve(replay(bytes)),
    };
  }
  return undefined;
}
