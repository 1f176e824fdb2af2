import { Trap } from './errors.ts';
import { HandleTable } from './handles.ts';

/** A handle that a component has for the time of a call. */
export interface Loan {
  /** Whether the component has dropped it, as it must before the call returns. */
  readonly isOver: boolean;
}

/**
 * The handles of a component that lends to others and borrows from them. A handle that it has lent to a
 * call can neither be dropped nor given away until the lending has ended.
 */
export class SharedHandleTable extends HandleTable {
  /** By handle; numbers come again, so a call knows its loans by these. */
  readonly #borrowed = new Map<number, { readonly kind: number; isOver: boolean }>();
  #loans: Loan[] = [];
  /** By handle: the number of calls in flight that have borrowed it. */
  readonly #lendCounts: number[] = [];
  #lent: number[] = [];

  /** Gives the component a handle of an object that belongs to another. */
  borrow(object: object, kind: number): number {
    const handle = this.add(object, kind, 0);
    const loan = { kind, isOver: false };
    this.#borrowed.set(handle, loan);
    this.#loans.push(loan);
    return handle;
  }

  /** The object behind a handle that the component passes as a borrowed one. */
  lend(handle: number, kind: number): object {
    const object = this.get(handle, kind);
    while (this.#lendCounts.length <= handle) this.#lendCounts.push(0);
    this.#lendCounts[handle] = (this.#lendCounts[handle] ?? 0) + 1;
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
    for (const handle of lent) this.#lendCounts[handle] = (this.#lendCounts[handle] ?? 1) - 1;
  }

  /** What was borrowed since this was last called: for the call that is about to begin. */
  takeLoans(): readonly Loan[] {
    const loans = this.#loans;
    this.#loans = [];
    return loans;
  }

  /** Whether a handle belongs to another component. */
  isBorrowed(handle: number): boolean {
    return this.#borrowed.has(handle);
  }

  override take(handle: number, kind: number): object {
    this.#checkOwned(handle);
    return super.take(handle, kind);
  }

  override release(handle: number, kind: number): object {
    this.#checkOwned(handle);
    return super.release(handle, kind);
  }

  /** Dropping a borrowed handle leaves its object alone. */
  override drop(handle: number, kind: number): void {
    const loan = this.#borrowed.get(handle);
    if (loan === undefined) {
      super.drop(handle, kind);
      return;
    }
    this.#checkNotLent(handle);
    super.take(handle, kind);
    loan.isOver = true;
    this.#borrowed.delete(handle);
  }

  override dropAll(): void {
    for (const [handle, { kind }] of this.#borrowed) super.take(handle, kind);
    this.#borrowed.clear();
    this.#lendCounts.length = 0;
    this.#lent = [];
    super.dropAll();
  }

  #checkOwned(handle: number): void {
    this.#checkNotLent(handle);
    if (this.#borrowed.has(handle))
      throw new Trap('a borrowed resource was passed as an owned one');
  }

  #checkNotLent(handle: number): void {
    if ((this.#lendCounts[handle] ?? 0) > 0) {
      throw new Trap(`handle ${handle} was dropped or given away while a call borrows it`);
    }
  }
}
