/**
 * Numbers the changes of files and names in the order in which they happen. Numbers are only compared,
 * so all disks and runs can share the counter.
 */
let count = 0;

/** The number of a change that happens now. */
export function nextNumber(): number {
  return count++;
}

/** Stands for the changes so far, whose numbers are all below it. */
export function currentMark(): number {
  return count;
}

/** How many changes of an ordered list precede a mark. */
export function countBefore(changes: readonly { readonly number: number }[], mark: number): number {
  return changes.findLastIndex(({ number }) => number < mark) + 1;
}
