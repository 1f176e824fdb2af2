import type { RandomAccess } from './source.ts';

/** The bytes of a tar archive that are fetched, verified and decompressed as a unit. */
export const CHUNK_SIZE = 64 << 10;

/** The chunks that are kept. The page cache above keeps what programs have read. */
const CAPACITY = 256;

/** The most chunks that are fetched before they are needed. */
const MAX_READ_AHEAD = 32;

/** A jump over this many chunks is still sequential: they cost about as much as a round trip. */
const MAX_GAP = 4;

/** Where chunks come from. */
export interface ChunkStore {
  /** Fetches the chunks from `first` to before `end`, as they are stored. Those past the end may lack. */
  fetch(first: number, end: number): Promise<readonly Uint8Array[]>;
  /** Verifies and decompresses a chunk that is needed. */
  decode(index: number, stored: Uint8Array): Promise<Uint8Array> | Uint8Array;
}

interface Chunk {
  readonly stored: Promise<Uint8Array>;
  decoded?: Promise<Uint8Array>;
}

/**
 * Reads a tar archive in chunks. Neighbouring small files share a request, and the requests of a
 * sequential reader grow, also from one file to the next.
 */
export class ChunkCache implements RandomAccess {
  readonly #store: ChunkStore;
  /** By index, least recently used first. */
  readonly #chunks = new Map<number, Chunk>();
  #lastFetch = { end: Infinity, count: 0 };

  constructor(store: ChunkStore) {
    this.#store = store;
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    const first = Math.floor(offset / CHUNK_SIZE);
    const end = Math.ceil((offset + length) / CHUNK_SIZE);
    const loading = Array.from({ length: end - first }, (_, i) => this.#load(first + i, end));
    for (const index of this.#chunks.keys()) {
      if (this.#chunks.size <= CAPACITY) break;
      this.#chunks.delete(index);
    }
    const bytes = new Uint8Array(length);
    let skip = offset - first * CHUNK_SIZE;
    let done = 0;
    for (const chunk of await Promise.all(loading)) {
      const part = chunk.subarray(skip, skip + length - done);
      bytes.set(part, done);
      done += part.length;
      skip = 0;
      if (chunk.length < CHUNK_SIZE) break;
    }
    return bytes.subarray(0, done);
  }

  /** @param wantedEnd - the end of the chunks that the same read needs */
  #load(index: number, wantedEnd: number): Promise<Uint8Array> {
    const chunk = this.#chunks.get(index) ?? this.#fetch(index, wantedEnd);
    this.#chunks.delete(index);
    this.#chunks.set(index, chunk);
    chunk.decoded ??= chunk.stored
      .then((stored) => this.#store.decode(index, stored))
      .catch((error: unknown) => {
        this.#chunks.delete(index);
        throw error;
      });
    return chunk.decoded;
  }

  /** Fetches a chunk that is missing, and those that follow it. */
  #fetch(first: number, wantedEnd: number): Chunk {
    const last = this.#lastFetch;
    const isSequential = first >= last.end && first <= last.end + MAX_GAP;
    const ahead = isSequential ? Math.min(MAX_READ_AHEAD, 2 * last.count) : 0;
    let end = first + 1;
    while (end < Math.max(wantedEnd, first + ahead) && !this.#chunks.has(end)) end++;
    this.#lastFetch = { end, count: end - first };
    const fetching = this.#store.fetch(first, end);
    const chunkAt = (index: number): Chunk => {
      const stored = fetching.then((chunks) => chunks[index - first] ?? new Uint8Array(0));
      // The next read tries again.
      stored.catch(() => this.#chunks.delete(index));
      return { stored };
    };
    for (let index = first + 1; index < end; index++) this.#chunks.set(index, chunkAt(index));
    return chunkAt(first);
  }
}

/**
 * The chunks of a tar archive that is not compressed.
 *
 * @param head - the first chunk, if it has been read
 */
export function plainChunks(tar: RandomAccess, head?: Uint8Array): ChunkStore {
  return {
    async fetch(first, end) {
      if (end === 1 && head !== undefined) return [head];
      const bytes = await tar.read(first * CHUNK_SIZE, (end - first) * CHUNK_SIZE);
      // Copies, so that a chunk that stays does not keep the whole response.
      return Array.from({ length: end - first }, (_, i) =>
        bytes.slice(i * CHUNK_SIZE, (i + 1) * CHUNK_SIZE),
      );
    },
    decode: (_index, stored) => stored,
  };
}
