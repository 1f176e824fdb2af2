/**
 * Buffers of the largest frames, for use again. A new one costs seven times as much as a copy into an
 * old one, because the operating system has to map and zero its pages.
 */
import { MAX_SEGMENT } from '../frame.ts';

/** What one connection has under way with the usual buffers. */
const MOST_SPARES = 6;

const spares: ArrayBuffer[] = [];

/** A buffer with any contents: the caller writes all of it. */
export function takeBuffer(length: number): ArrayBuffer {
  const spare = length >= MAX_SEGMENT ? spares.pop() : undefined;
  return spare?.byteLength === length ? spare : new ArrayBuffer(length);
}

/** Takes a buffer that nobody refers to any more. */
export function returnBuffer(buffer: ArrayBuffer): void {
  if (buffer.byteLength >= MAX_SEGMENT && spares.length < MOST_SPARES) spares.push(buffer);
}
