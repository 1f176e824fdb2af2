/**
 * The sizes of a file in use. Most copiers take a file's size first and read its header later, when
 * that may name commits beyond the copy. Only its size tells such a copy from a truncated file.
 */
import { ftruncateSync } from 'node:fs';
import { fits, writeZeros } from './io.ts';

/** The file grows in these steps, so that most syncs need not store a new size. */
const STEP_BYTES = 256 << 10;

/** Sizes fall short of a step by this odd number, because truncation tends to leave whole blocks. */
const SHORTFALL = 2731;

function roundUp(size: number): number {
  return Math.ceil((size + SHORTFALL) / STEP_BYTES) * STEP_BYTES - SHORTFALL;
}

/** Whether a file that was opened with `openedSize` can have had `size` since then. */
export function isFormerSize(size: number, openedSize: number): boolean {
  return size === openedSize || (size > openedSize && size === roundUp(size));
}

/**
 * Allocates the bytes from `from` to `to`, and up to the next step if there is space.
 *
 * @returns the new size
 */
export function grow(fd: number, from: number, to: number): number {
  const allocate = (size: number): void => {
    // A write alone would pass through other sizes.
    ftruncateSync(fd, size);
    writeZeros(fd, from, size - from);
  };
  if (fits(() => allocate(roundUp(to)))) return roundUp(to);
  allocate(to);
  return to;
}
