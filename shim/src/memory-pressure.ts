/**
 * Allocates a buffer that the garbage collector counts, although the system gives it no memory until it is touched.
 * A large one starts a collection.
 *
 * @returns undefined if the engine refuses it, which it does only after a collection
 */
export function applyPressure(bytes: number): ArrayBuffer | undefined {
  try {
    return new ArrayBuffer(bytes);
  } catch {
    return undefined;
  }
}
