/**
 * Disks of version 1, which have a record for each inode and each name. Their journal and their blocks
 * are valid in the current version, so only those two tables are converted.
 */
import type { StoreOperation, StoreRecord } from '../store/store.ts';
import { decoded } from '../tree/damage.ts';
import type { ReaderParts } from '../tree/inode-table.ts';
import { damaged, decodeInode, encodeFormat, type Codec, type Format } from './format.ts';
import { decodeJournal } from './journal-format.ts';
import type { Replay } from './replay.ts';

/** Inode numbers that are looked for at a time, at first. */
const INODES_PER_READ = 10_000;

/**
 * Reads all inodes and names into a replay, as if they came before the first journal record. The
 * tables of the current version then count as empty.
 *
 * @param onprogress - told how much has been read, from 0 to 1
 */
export async function readVersion1(
  { store, codec, damage }: ReaderParts,
  journal: readonly StoreRecord[],
  replay: Replay,
  onprogress: ((part: number) => void) | undefined,
): Promise<void> {
  const readInodes = async (from: number, to: number): Promise<number> => {
    const records = await store.read('inodes', { from, to });
    for (const { key, value } of records) {
      damage.tolerate(() => {
        const what = `inode ${String(key)}`;
        const reader = codec.open(value, Number(key), 0, what);
        const inode = decodeInode(reader, codec.blockSize);
        if (inode.ino !== key || !reader.done) throw damaged(what);
        replay.apply({ kind: 'inode', inode }, 0);
      });
    }
    return records.length;
  };
  const nextIno = nextInoOf(journal, codec);
  let from = 0;
  for (let count = INODES_PER_READ; from + count < nextIno;) {
    const found = await readInodes(from, from + count - 1);
    from += count;
    onprogress?.(from / nextIno);
    // Where many files have gone, their numbers are passed quickly.
    if (found < count / 2) count *= 2;
  }
  await readInodes(from, Infinity);

  for (const { key, value } of await store.read('entries')) {
    damage.tolerate(() => {
      const directory = typeof key === 'object' ? key[0] : NaN;
      const what = `an entry of directory ${directory}`;
      const reader = codec.open(value, directory, 0, what);
      if (reader.varint() !== directory) throw damaged(what);
      const entry = {
        kind: 'name',
        directory,
        ino: reader.varint(),
        name: reader.string(),
      } as const;
      if (!reader.done) throw damaged(what);
      replay.apply(entry, 0);
    });
  }
}

/** What the migrating commit begins with: it empties the two tables and changes the version. */
export function migration(format: Format, nextIno: number): StoreOperation[] {
  return [
    { kind: 'delete', table: 'inodes', range: { from: 0, to: nextIno } },
    { kind: 'delete', table: 'entries', range: { from: [0, 0], to: [nextIno, 0] } },
    { kind: 'put', table: 'meta', key: 'format', value: encodeFormat(format) },
  ];
}

/** The next inode number, as the last record of the journal has it; 0 if that cannot be read. */
function nextInoOf(journal: readonly StoreRecord[], codec: Codec): number {
  const last = journal.at(-1);
  const nextIno = last && decoded(() => decodeJournal(codec, Number(last.key), last.value).nextIno);
  return typeof nextIno === 'number' ? nextIno : 0;
}
