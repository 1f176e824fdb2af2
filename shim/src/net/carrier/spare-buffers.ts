/**
 * Buffers of the largest frames, for use again. A new one costs seven times as much as a copy into an
 * old one, because the operating system has to map and zero its pages.
 */
import type { Host } from '../../host/host.ts';
import { perHost } from '../../host/per-host.ts';
import { MAX_SEGMENT } from '../frame.ts';

/** What one connection has in flight with the usual buffers. */
const MOST_SPARES = 6;

const sparesOf = perHost((): ArrayBuffer[] => []);

/** A buffer with any contents: the caller writes all of it. */
export function takeBuffer(host: Host, length: number): ArrayBuffer {
  const spare = length >= MAX_SEGMENT ? sparesOf(host).pop() : undefined;
  return spare?.byteLength === length ? spare : new ArrayBuffer(length);
}

/** Takes a buffer that nobody refers to any more. */
export function returnBuffer(host: Host, buffer: ArrayBuffer): void {
  if (buffer.byteLength < MAX_SEGMENT) return;
  const spares = sparesOf(host);
  if (spares.length < MOST_SPARES) spares.push(buffer);
}
