import { concatenate } from '../../concatenate.ts';
import { DiskError } from '../error.ts';

/** Bytes that can be read at any offset. */
export interface RandomAccess {
  /** The result is shorter only at the end. It must not be changed. */
  read(offset: number, length: number): Promise<Uint8Array>;
}

/** The file of an archive, wherever it is. Its failures are DiskErrors that do not name it. */
export interface Source extends RandomAccess {
  /** Whether a read fails if the file has changed since the first one. It is known after that one. */
  readonly detectsChanges: boolean;
  /** @param hasChecksums - whether the caller verifies the bytes, so that a new date does not matter */
  read(offset: number, length: number, hasChecksums?: boolean): Promise<Uint8Array>;
  /** Passes the whole file to `consume`, and again from its start if the transfer breaks. */
  readWhole<T>(consume: (pieces: AsyncGenerator<Uint8Array>) => Promise<T>): Promise<T>;
  /** The same file, in the version that it has at the first read from the result. */
  reopen(): Source;
}

/** The bytes that are read from a Blob or a file at a time, and collected before they go to a Blob. */
const PIECE_SIZE = 4 << 20;

/** Reads everything in order. */
export async function* piecesOf(bytes: RandomAccess): AsyncGenerator<Uint8Array> {
  for (let offset = 0; ; offset += PIECE_SIZE) {
    const piece = await bytes.read(offset, PIECE_SIZE);
    if (piece.length > 0) yield piece;
    if (piece.length < PIECE_SIZE) return;
  }
}

/** Iterates over a stream, which Safari's streams cannot do themselves. */
export async function* chunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    // A stream that has failed has nothing more to say.
    await reader.cancel().catch(() => undefined);
  }
}

/** Serves reads that only move forward, and shows every chunk that they pass to `onchunk`. */
export function inOnePass(
  chunks: AsyncIterator<Uint8Array>,
  onchunk?: (chunk: Uint8Array) => Promise<void>,
): RandomAccess {
  let chunk: Uint8Array = new Uint8Array(0);
  let start = 0;
  return {
    async read(offset, length) {
      const parts: Uint8Array[] = [];
      for (;;) {
        if (offset < start + chunk.length) {
          parts.push(chunk.subarray(Math.max(0, offset - start), offset + length - start));
        }
        if (offset + length <= start + chunk.length) break;
        const next = await chunks.next();
        if (next.done === true) break;
        start += chunk.length;
        chunk = next.value;
        await onchunk?.(chunk);
      }
      return concatenate(parts);
    },
  };
}

/** The most bytes of an archive that is read whole. A small gzip file can hold far more. */
const MOST_KEPT = 2 ** 31;

/**
 * Keeps a copy in a Blob, which browsers can move out of memory.
 *
 * @throws DiskError EFBIG for more than `limit` bytes
 */
export async function keep(
  pieces: AsyncIterable<Uint8Array>,
  limit = MOST_KEPT,
): Promise<RandomAccess> {
  let total = 0;
  const parts: Blob[] = [];
  let batch: Uint8Array[] = [];
  let size = 0;
  for await (const piece of pieces) {
    total += piece.length;
    if (total > limit) {
      throw new DiskError(
        'EFBIG',
        `it has to be read whole, and has more than ${limit / 2 ** 20} MiB; convert it with "backtab image", and serve it with range requests`,
      );
    }
    batch.push(piece);
    size += piece.length;
    if (size < PIECE_SIZE) continue;
    parts.push(new Blob([concatenate(batch)]));
    [batch, size] = [[], 0];
  }
  return rangesOf(new Blob([...parts, concatenate(batch)]));
}

/** Reads from a Blob. */
export function rangesOf(blob: Blob): RandomAccess {
  return {
    read: async (offset, length) =>
      new Uint8Array(await blob.slice(offset, offset + length).arrayBuffer()),
  };
}

/** The failure of a read from an archive that is no longer the one that was mounted. */
export class ChangedError extends DiskError {
  constructor() {
    super(
      'EIO',
      'the archive is damaged or has changed since it was mounted; restart the program, and give each version its own URL',
    );
  }
}
