/** What a program says of its threads, when somebody wants to know. */

export type Question = 'name' | 'title' | 'wait';

/**
 * Asks the functions `backtab:thread-name`, `-title` and `-wait` that a program may export: each
 * takes the number of a thread and returns a string that ends with a zero, or 0.
 */
export class ThreadNames {
  /** Whether the program has processes, and so says how messages call each of their threads. */
  readonly tellsTitles: boolean;
  readonly #exports: WebAssembly.Exports;

  constructor(exports: WebAssembly.Exports) {
    this.#exports = exports;
    this.tellsTitles = 'backtab:thread-title' in exports;
  }

  /** Whether the program says what its threads wait for. */
  get tellsWaits(): boolean {
    return 'backtab:thread-wait' in this.#exports;
  }

  /** The name or title of a thread, or what it waits for as a clause; empty when the program does not say. */
  ask(question: Question, thread: number): string {
    const { memory } = this.#exports;
    const answer = this.#exports[`backtab:thread-${question}`];
    if (typeof answer !== 'function' || !(memory instanceof WebAssembly.Memory)) return '';
    // cast: what the program promises by the export's name.
    const address = (answer as (thread: number) => number)(thread) >>> 0;
    const bytes = new Uint8Array(memory.buffer);
    const end = bytes.indexOf(0, address);
    if (address === 0 || end === -1) return '';
    return new TextDecoder().decode(bytes.subarray(address, end));
  }
}
