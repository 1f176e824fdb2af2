/** Numbers the changes of one disk's files and names in the order in which they happen. */
export class Order {
  #count = 0;

  /** Stands for the changes so far, whose numbers are all below it. */
  get mark(): number {
    return this.#count;
  }

  /** The number of a change that happens now. */
  next(): number {
    return this.#count++;
  }
}

/** How many changes of an ordered list precede a mark. */
export function countBefore(changes: readonly { readonly number: number }[], mark: number): number {
  return changes.findLastIndex(({ number }) => number < mark) + 1;
}
