/**
 * Frees a buffer that nothing uses any more. The garbage collector would find it only after dozens of
 * megabytes of them, and then by marking the whole heap, which costs more than the I/O that made them.
 */
export function free({ buffer }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer) buffer.transfer(0);
}
