import type { Key, KeyRange, StoreOperation } from '../store.ts';
import { discard } from './blobs.ts';
import { pairsOf } from './records.ts';

/** The entries that are kept. An extent takes two, so they cover at least 2 GiB. */
const CAPACITY = 8192;

/** The longest range whose keys are kept. */
const MAX_SPAN = 64;

/** What is known of the records with the same first number. */
interface FileEntries {
  readonly blobs: Map<number, Blob>;
  /** The second numbers of the keys in aligned ranges of {@link span} keys, by the range's index. */
  readonly listings: Map<number, Set<number>>;
  span?: number;
}

/**
 * Keeps the Blobs and the short listings of the `blocks` table that random reads have asked for. Each
 * lookup in IndexedDB costs about as much as reading the block itself.
 */
export class LookupCache {
  readonly #files = new Map<number, FileEntries>();
  #size = 0;

  /** The value of a range's only key, if it is a Blob that is kept. */
  blob(range: KeyRange): Blob | undefined {
    const run = pairsOf(range);
    return run && this.#files.get(run.ino)?.blobs.get(run.first);
  }

  /** Keeps the value of a range's only key, and discards it later. */
  addBlob(range: KeyRange, blob: Blob): void {
    const run = pairsOf(range);
    if (run === undefined || this.blob(range) !== undefined) discard(blob);
    else this.#reserve(run.ino).blobs.set(run.first, blob);
  }

  keys(range: KeyRange): Key[] | undefined {
    const run = pairsOf(range);
    const file = run && this.#files.get(run.ino);
    if (run === undefined || file?.span !== run.length) return undefined;
    const listing = file.listings.get(run.first / run.length);
    return listing && [...listing].sort((a, b) => a - b).map((index) => [run.ino, index]);
  }

  addKeys(range: KeyRange, keys: readonly Key[]): void {
    const run = pairsOf(range);
    if (run === undefined || run.length > MAX_SPAN || run.first % run.length !== 0) return;
    if (this.keys(range) !== undefined) return;
    const file = this.#reserve(run.ino);
    if ((file.span ??= run.length) !== run.length) return;
    const indexes = keys.flatMap((key) => pairsOf({ from: key, to: key })?.first ?? []);
    file.listings.set(run.first / run.length, new Set(indexes));
  }

  /** Follows an operation on `blocks` that has been stored. */
  apply(operation: StoreOperation<unknown>): void {
    const isDelete = operation.kind === 'delete';
    const run = pairsOf(isDelete ? operation.range : { from: operation.key, to: operation.key });
    if (run === undefined) {
      this.clear();
      return;
    }
    const file = this.#files.get(run.ino);
    if (file === undefined) return;
    if (run.length > MAX_SPAN) {
      this.#forget(run.ino, file);
      return;
    }
    for (let index = run.first; index < run.first + run.length; index++) {
      const listing = file.listings.get(Math.floor(index / (file.span ?? 1)));
      if (isDelete) listing?.delete(index);
      else listing?.add(index);
      const blob = file.blobs.get(index);
      if (blob === undefined) continue;
      discard(blob);
      file.blobs.delete(index);
      this.#size--;
    }
  }

  clear(): void {
    for (const [ino, file] of this.#files) this.#forget(ino, file);
    this.#size = 0;
  }

  /** Makes room for an entry. A full cache starts anew, which costs at most a lookup for each read. */
  #reserve(ino: number): FileEntries {
    if (this.#size >= CAPACITY) this.clear();
    this.#size++;
    const file = this.#files.get(ino) ?? { blobs: new Map(), listings: new Map() };
    this.#files.set(ino, file);
    return file;
  }

  #forget(ino: number, { blobs, listings }: FileEntries): void {
    for (const blob of blobs.values()) discard(blob);
    this.#size -= blobs.size + listings.size;
    this.#files.delete(ino);
  }
}
