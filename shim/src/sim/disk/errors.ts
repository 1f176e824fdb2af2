/** A program that still uses a file this long after an error has carried on, in milliseconds. */
const CARRY_ON_MS = 1000;

/** A server that aborts this soon after an error has reacted to it, in milliseconds. */
const ABORT_MS = 1000;

/** A call that can be made to fail. */
type Call = 'write' | 'sync';

/** The part of a file that a write is for. */
interface Range {
  readonly offset: number;
  readonly length: number;
}

/**
 * The injected I/O errors of one life that can explain its end. A server may give up at any later time,
 * such as at the next request, but not after it has shown that it can go on.
 */
export class DiskErrors {
  readonly #now: () => number;
  /** By call and path. `rest` is what a short write has left. */
  readonly #open = new Map<string, { readonly timeMs: number; readonly rest?: Range }>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Whether an exit with a status other than 0 can be a reaction to an error. */
  get explainExit(): boolean {
    return this.#open.size > 0;
  }

  /** The same for `abort`, which is also how an assertion fails. */
  get explainAbort(): boolean {
    return [...this.#open.values()].some(({ timeMs }) => this.#now() - timeMs < ABORT_MS);
  }

  /** Notes an error, or a short write that has left a rest. */
  failed(call: Call, path: string, rest?: Range): void {
    const key = `${call} ${path}`;
    const earlier = this.#open.get(key);
    // Writing the rest does not make up for an earlier error.
    const isOnlyShort = rest !== undefined && (earlier === undefined || earlier.rest !== undefined);
    this.#open.set(key, { timeMs: this.#now(), ...(isOnlyShort && { rest }) });
  }

  /** Notes the start of a call that is going to succeed. */
  succeeded(call: Call, path: string, range?: Range): void {
    if (this.#open.size === 0) return;
    const key = `${call} ${path}`;
    const { timeMs = Infinity, rest } = this.#open.get(key) ?? {};
    const isRest = rest && rest.offset === range?.offset && rest.length === range.length;
    if (isRest === true || this.#now() - timeMs > CARRY_ON_MS) this.#open.delete(key);
  }
}
