import type { FileInode } from './inode.ts';

/** The data of a block that is all zeros. */
export const noBytes = new Uint8Array(0);

/** Bytes that the journal has written into a block. */
export interface Patch {
  /** From the start of the block. */
  readonly offset: number;
  readonly data: Uint8Array;
}

/** One block of a file in memory. */
export class Page {
  readonly inode: FileInode;
  /** The block's index in its file. */
  readonly index: number;
  /** The start of the block. The rest is zeros, so that a small file takes little memory. */
  bytes: Uint8Array = noBytes;
  /** {@link bytes} is a view of the buffer of a whole extent. */
  isShared = false;
  /** {@link bytes}, if the cache has allocated them as a whole block and may use them again. */
  reusable: Uint8Array<ArrayBuffer> | undefined;
  /** The bytes changed since the last cut are within `[dirtyFrom, dirtyTo)`; none if `dirtyTo` is 0. */
  dirtyFrom = 0;
  dirtyTo = 0;
  /** Of some dirty pages, the block as of the last cut: only the difference is journaled. */
  image: Uint8Array | undefined;
  /** Until the block has been read after mounting: what the journal adds to it. */
  patches: readonly Patch[] | undefined;
  /** Commits and writes under way that need this page to stay in memory. */
  pins = 0;
  /** Some of its newest bytes are in the journal only, so that it must stay in memory. */
  journaled = false;
  /** No longer part of its file (truncated or removed). */
  dropped = false;
  /** Used since the eviction hand came by. */
  referenced = true;

  constructor(inode: FileInode, index: number) {
    this.inode = inode;
    this.index = index;
  }

  /** Whether the block has only zeros. */
  get isZero(): boolean {
    const { bytes } = this;
    const { buffer, byteOffset, length } = bytes;
    if (bytes[0] !== 0 || byteOffset % 4 !== 0 || length % 16 !== 0) return !bytes.some(Boolean);
    const words = new Int32Array(buffer, byteOffset, length / 4);
    for (let i = 0, end = words.length; i < end; i += 4) {
      const bits =
        (words[i] ?? 0) | (words[i + 1] ?? 0) | (words[i + 2] ?? 0) | (words[i + 3] ?? 0);
      if (bits !== 0) return false;
    }
    return true;
  }

  /** Copies the block's bytes from `from` on into all of `into`. */
  copy(from: number, into: Uint8Array): void {
    const part = this.bytes.subarray(from, from + into.length);
    into.set(part);
    if (part.length < into.length) into.fill(0, part.length);
  }
}

/** A block after the patches, in a buffer of its own. */
export function applyPatches(base: Uint8Array, patches: readonly Patch[]): Uint8Array {
  const length = patches.reduce((end, { offset, data }) => Math.max(end, offset + data.length), 0);
  const bytes = new Uint8Array(Math.max(length, base.length));
  bytes.set(base);
  for (const { offset, data } of patches) bytes.set(data, offset);
  return bytes;
}
