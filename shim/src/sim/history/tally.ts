/** Counts of operations. */
export interface Tally {
  invoked: number;
  completed: number;
}

// cast: a workload may import another copy of this library than the one that runs it.
const shared = globalThis as Record<symbol, Tally | undefined>; // oxlint-disable-line no-restricted-globals -- no run depends on it

/** The operations of all histories in this thread. A history does not know its run. */
export const tally = (shared[Symbol.for('backtab.operations')] ??= { invoked: 0, completed: 0 });
