/** The size of a commit, and whether there was space for it. */
import { CommitError, type StoreOperation } from '../store.ts';

/** The bytes that operations write. */
export function sizeOf(operations: readonly StoreOperation[]): number {
  return operations.reduce(
    (sum, each) => sum + (each.kind === 'delete' ? 0 : each.value.length),
    0,
  );
}

export function isFull(error: unknown): boolean {
  return error instanceof CommitError && error.reason === 'full';
}

/** Resolves to false if a commit fails for lack of space. Other failures reject. */
export async function fits(commit: Promise<void>): Promise<boolean> {
  try {
    await commit;
    return true;
  } catch (error) {
    if (isFull(error)) return false;
    throw error;
  }
}
