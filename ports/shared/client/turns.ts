/** Runs work in the order of the calls. */
export class Turns {
  /** Resolves when all work so far has settled. */
  idle: Promise<unknown> = Promise.resolve();

  take<T>(work: () => Promise<T> | T): Promise<T> {
    const result = this.idle.then(work);
    const forget = (): void => undefined;
    this.idle = result.then(forget, forget);
    return result;
  }
}
