import type { FileInode } from './inode.ts';

/** Bytes of the checksum behind a block's data. */
export const BLOCK_TRAILER = 4;

/** One block of a file in memory, always whole. */
export class Page {
  readonly inode: FileInode;
  /** The block's index in its file. */
  readonly index: number;
  /** The block's data, followed by {@link BLOCK_TRAILER} bytes of room for its checksum. */
  bytes: Uint8Array;
  /** The bytes changed since the last cut are within `[dirtyFrom, dirtyTo)`; none if `dirtyTo` is 0. */
  dirtyFrom = 0;
  dirtyTo = 0;
  /** Commits and writes under way that need this page to stay in memory. */
  pins = 0;
  /** Some of its newest bytes are in the journal only, so that it must stay in memory. */
  journaled = false;
  /** No longer part of its file (truncated or removed). */
  dropped = false;
  /** Used since the eviction hand came by. */
  referenced = true;

  /** @param bytes - a block and its trailer, the page's own from now on */
  constructor(inode: FileInode, index: number, bytes: Uint8Array) {
    this.inode = inode;
    this.index = index;
    this.bytes = bytes;
  }
}
