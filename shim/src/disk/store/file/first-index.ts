import { fstatSync } from 'node:fs';
import {
  decodeUnchecked,
  EMPTY_INDEX_SIZE,
  FRAME_PREFIX_SIZE,
  frameSize,
  HEADER_SIZE,
  type Frame,
} from './format.ts';
import { readAt } from './io.ts';

const SCAN_BYTES = 1 << 20;

/**
 * Searches a damaged file for the index that it was created with. Only a slot has the seed of that
 * frame's checksum, so it is recognized by its shape: it refers to values that end where it starts.
 */
export function findFirstIndex(fd: number): Frame | undefined {
  const { size } = fstatSync(fd);
  for (let start = HEADER_SIZE; start < size; start += SCAN_BYTES) {
    const bytes = Buffer.from(readAt(fd, start, SCAN_BYTES + EMPTY_INDEX_SIZE));
    for (let at = 0; at + EMPTY_INDEX_SIZE <= bytes.length; at++) {
      // An index has a checksum and a nonce, but no values.
      if (bytes[at + 16] !== 0 || bytes.readUInt32LE(at + 12) !== 0) continue;
      if (bytes.readUInt32LE(at + 4) === 0 || bytes.readUInt32LE(at + 8) === 0) continue;
      const length = frameSize(bytes.subarray(at, at + FRAME_PREFIX_SIZE));
      const frame = start + at + length <= size ? indexAt(fd, start + at, length) : undefined;
      if (frame !== undefined) return frame;
    }
  }
  return undefined;
}

function indexAt(fd: number, offset: number, length: number): Frame | undefined {
  const bytes = readAt(fd, offset, length);
  try {
    const frame = decodeUnchecked(bytes, offset);
    const end = frame.changes.reduce(
      (most, each) => Math.max(most, 'range' in each ? Infinity : each.offset + each.length),
      HEADER_SIZE,
    );
    return end === offset ? frame : undefined;
  } catch {
    // These bytes are part of a value.
    return undefined;
  }
}
