/** Calls a function periodically, without keeping Node.js running. Returns what ends that. */
export function every(ms: number, tick: () => void): () => void {
  const timer = setInterval(tick, ms);
  // cast: in a page, it is a number.
  (timer as { unref?: () => void }).unref?.();
  return () => clearInterval(timer);
}
