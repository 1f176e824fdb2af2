/** Finds the log that a store's mark refers to, in the present version or the one before. */
import { DiskError, salvageAdvice } from '../../error.ts';
import type { Store, StoreOperation } from '../store.ts';
import {
  belongsTo,
  decodeMark,
  encodeMark,
  HEADER_SIZE,
  readLog,
  readReceipt,
  type Mark,
  type Replay,
} from './format.ts';
import { legacyFileOf, readLegacyLog, resetVersion } from './legacy.ts';
import type { LogDirectory, LogPlace } from './log-place.ts';

/**
 * The mark's key in `meta`. It must differ from the legacy one: releases that find that key replay
 * the log and reset the disk's version, whatever it is.
 */
const KEY = 'wal';
const LEGACY_KEY = 'log';

const MISSING =
  'the write-ahead log with the latest writes is missing from the origin private file system';

/** What a log adds to its store. */
export interface Backlog {
  readonly operations: readonly StoreOperation[];
  /** What is wrong, if the log has lost synced commits. */
  readonly damage?: string | undefined;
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
  /** Reads the log from the mark on. */
  replay(bytes: Uint8Array | 'missing'): Promise<Backlog>;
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
        replay: async (bytes) =>
          bytes === 'missing'
            ? { operations: [await resetVersion(store)], damage: MISSING }
            : { operations: [...readLegacyLog(bytes, value), await resetVersion(store)] },
      };
    }
    if (key !== KEY) continue;
    const mark = decodeMark(value);
    const replay = (bytes: Uint8Array | 'missing'): Backlog => {
      if (bytes === 'missing' || bytes.length < HEADER_SIZE)
        return { operations: [], damage: MISSING };
      const { operations, ...extent } = readLog(bytes, mark);
      const damage = damageOf(bytes, store.name, extent.end.sequence);
      return { operations, damage, extent: { mark, size: bytes.length, ...extent } };
    };
    return {
      directory: place.logs,
      file: mark.file,
      replay: (bytes) => Promise.resolve(replay(bytes)),
    };
  }
  return undefined;
}

/** The refusal of a disk whose log has this {@link Backlog.damage}. */
export function damagedLog(disk: string, damage: string): DiskError {
  return new DiskError('EIO', `disk "${disk}": ${damage}; ${salvageAdvice(disk)}`);
}

function damageOf(log: Uint8Array, disk: string, endSequence: number): string | undefined {
  if (!belongsTo(log, disk)) return 'the header of the write-ahead log is damaged';
  const lost = readReceipt(log) - endSequence;
  if (lost <= 0) return undefined;
  const commits = lost === 1 ? 'synced commit is' : `${lost} synced commits are`;
  return `the write-ahead log is damaged, and the last ${commits} lost`;
}
