import { xxh32 } from '../commit/checksum.ts';
import { CHUNK_SIZE } from './chunk-cache.ts';
import { ChangedError, type RandomAccess, type Source } from './source.ts';

/** The most chunks that are read at a time for a comparison. */
const MAX_RUN = 32;

/**
 * Reads whole chunks of a file that has no checksums of its own. A deployment often gives the same
 * bytes a new date or ETag. Reading goes on in the new version only if that has every chunk that was
 * read before, so all results together are always of one version.
 */
export class VersionFollower implements RandomAccess {
  /** Pending while a new version is compared. It never rejects. */
  #source: Promise<Source>;
  /** Of the chunks that have been read, by index. Those at the end also tell the file's size. */
  readonly #checksums = new Map<number, number>();

  /** @param head - the first chunk, which has been read from `source` */
  constructor(source: Source, head: Uint8Array) {
    this.#source = Promise.resolve(source);
    this.#checksums.set(0, checksumOf(head, 0));
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    for (let hasFollowed = false; ;) {
      const current = this.#source;
      const source = await current;
      try {
        const bytes = await source.read(offset, length);
        // A comparison that has begun meanwhile does not cover these bytes.
        if (this.#source !== current) continue;
        for (let at = 0; at < length; at += CHUNK_SIZE) {
          this.#checksums.set((offset + at) / CHUNK_SIZE, checksumOf(bytes, at));
        }
        return bytes;
      } catch (error) {
        if (!(error instanceof ChangedError) || hasFollowed) throw error;
      }
      if (this.#source !== current) continue;
      const comparing = this.#compare(source.reopen());
      this.#source = comparing.catch(() => source);
      await comparing;
      hasFollowed = true;
    }
  }

  /** @throws ChangedError unless `next` has all that has been read */
  async #compare(next: Source): Promise<Source> {
    const indices = [...this.#checksums.keys()].sort((a, b) => a - b);
    let end = 0;
    for (const first of indices) {
      if (first < end) continue;
      for (end = first + 1; end < first + MAX_RUN && this.#checksums.has(end);) end++;
      const bytes = await next.read(first * CHUNK_SIZE, (end - first) * CHUNK_SIZE);
      for (let index = first; index < end; index++) {
        const checksum = checksumOf(bytes, (index - first) * CHUNK_SIZE);
        if (checksum !== this.#checksums.get(index)) throw new ChangedError();
      }
      if (!next.detectsChanges) throw new ChangedError();
    }
    return next;
  }
}

function checksumOf(bytes: Uint8Array, start: number): number {
  const chunk = bytes.subarray(start, start + CHUNK_SIZE);
  return xxh32(chunk, 0, chunk.length, 0);
}
