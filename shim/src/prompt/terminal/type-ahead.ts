/** An unfinished line of output counts as a prompt after this pause. */
const SETTLE_MS = 20;
/** How long a line waits for the next prompt of a program that has shown one. */
const PATIENCE_MS = 5000;

/**
 * Holds back pasted and scripted lines, so that each appears after its own prompt. The timing affects only the
 * look of the screen: the program gets the same input in any case.
 */
export class TypeAhead {
  readonly #type: (keys: string) => void;
  #pending = '';
  #state: 'closed' | 'busy' | 'ready' = 'closed';
  #patienceMs = SETTLE_MS;
  #deadline: ReturnType<typeof setTimeout> | undefined;
  #settling: ReturnType<typeof setTimeout> | undefined;

  constructor(type: (keys: string) => void) {
    this.#type = type;
  }

  /** Begins to type, at the first prompt or after `patienceMs`. */
  open(patienceMs: number): void {
    if (this.#state === 'closed') this.#wait(patienceMs);
  }

  /** Holds all further keys until the next `open`. */
  close(): void {
    this.#enter('closed');
  }

  clear(): void {
    this.#pending = '';
  }

  /** Adds keys, where `\r` is Enter. With `isTyped`, the first line waits only for earlier keys. */
  push(keys: string, isTyped = false): void {
    const isNext = isTyped && this.#pending === '' && this.#state === 'busy';
    this.#pending += keys;
    if (isNext || this.#state === 'ready') this.#typeLine();
  }

  /** Puts keys before those that wait for `open`. */
  unshift(keys: string): void {
    this.#pending = keys + this.#pending;
  }

  noteOutput(endsLine: boolean): void {
    clearTimeout(this.#settling);
    if (endsLine || this.#state === 'closed') return;
    this.#settling = setTimeout(() => this.#proceed(PATIENCE_MS), SETTLE_MS);
  }

  #enter(state: 'closed' | 'busy' | 'ready'): void {
    clearTimeout(this.#deadline);
    clearTimeout(this.#settling);
    this.#state = state;
  }

  #wait(patienceMs: number): void {
    this.#enter('busy');
    this.#deadline = setTimeout(() => this.#proceed(SETTLE_MS), patienceMs);
  }

  #proceed(patienceMs: number): void {
    this.#patienceMs = patienceMs;
    this.#enter('ready');
    this.#typeLine();
  }

  #typeLine(): void {
    const keys = this.#pending.slice(0, this.#pending.indexOf('\r') + 1 || undefined);
    this.#pending = this.#pending.slice(keys.length);
    if (keys.endsWith('\r')) this.#wait(this.#patienceMs);
    if (keys !== '') this.#type(keys);
  }
}
