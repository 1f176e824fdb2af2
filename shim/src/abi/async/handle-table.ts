import { Trap } from '../errors.ts';
import { SharedHandleTable } from '../shared-handles.ts';

/**
 * The handles of a component instance whose calls can overlap. A resource that it has lent to a call
 * can neither be dropped nor given away until it has seen that call end.
 */
export class AsyncHandleTable extends SharedHandleTable {
  /** By handle: the number of calls in flight that have borrowed it. */
  readonly #lendCounts = new Map<number, number>();
  #lent: number[] = [];

  /** @param kindNames - the name of each kind of handle, by its number */
  constructor(kindNames: readonly string[]) {
    super(kindNames, 1);
  }

  override lend(handle: number, kind: number): object {
    const object = this.get(handle, kind);
    this.#lendCounts.set(handle, (this.#lendCounts.get(handle) ?? 0) + 1);
    this.#lent.push(handle);
    return object;
  }

  /** What was lent since this was last called: for the call that is about to begin. */
  takeLent(): readonly number[] {
    const lent = this.#lent;
    this.#lent = [];
    return lent;
  }

  /** Takes back what was lent to a call. */
  endLending(lent: readonly number[]): void {
    for (const handle of lent) {
      const count = this.#lendCounts.get(handle) ?? 0;
      if (count > 1) this.#lendCounts.set(handle, count - 1);
      else this.#lendCounts.delete(handle);
    }
  }

  override take(handle: number, kind: number): object {
    this.#checkNotLent(handle);
    return super.take(handle, kind);
  }

  override release(handle: number, kind: number): object {
    this.#checkNotLent(handle);
    return super.release(handle, kind);
  }

  override drop(handle: number, kind: number): void {
    this.#checkNotLent(handle);
    super.drop(handle, kind);
  }

  override dropAll(): void {
    this.#lendCounts.clear();
    this.#lent = [];
    super.dropAll();
  }

  #checkNotLent(handle: number): void {
    if (this.#lendCounts.has(handle)) {
      throw new Trap(`handle ${handle} was dropped or given away while a call borrows it`);
    }
  }
}
