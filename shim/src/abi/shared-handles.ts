import { Trap } from './errors.ts';
import { HandleTable } from './handles.ts';

/** A handle that a component has for the time of a call. */
export interface Loan {
  /** Whether the component has dropped it, as it must before the call returns. */
  readonly isOver: boolean;
}

/** The handles of a component that others lend theirs to, for the time of a call. */
export class SharedHandleTable extends HandleTable {
  /** By handle; numbers come again, so a call knows its loans by these. */
  readonly #borrowed = new Map<number, { readonly kind: number; isOver: boolean }>();
  #loans: Loan[] = [];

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
    return this.get(handle, kind);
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
    if (this.#borrowed.has(handle))
      throw new Trap('a borrowed resource was passed as an owned one');
    return super.take(handle, kind);
  }

  /** Dropping a borrowed handle leaves its object alone. */
  override drop(handle: number, kind: number): void {
    const loan = this.#borrowed.get(handle);
    if (loan === undefined) {
      super.drop(handle, kind);
      return;
    }
    super.take(handle, kind);
    loan.isOver = true;
    this.#borrowed.delete(handle);
  }

  override dropAll(): void {
    for (const [handle, { kind }] of this.#borrowed) super.take(handle, kind);
    this.#borrowed.clear();
    super.dropAll();
  }
}
