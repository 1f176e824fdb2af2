/** Finds what a library has written to stderr about its own end. Its user may look only at a call's rejection. */
import type { OutputSink } from '../standard-streams.ts';

/** How much of one call's output is kept at least. */
const KEPT_BYTES = 256 * 1024;

/** Where the message of each runtime begins, and the functions that are on the stack when it is fatal. */
const fatalMessages = [
  {
    // A panic that leaves an `extern "C"` function is followed by a second one, which adds nothing.
    start: /thread '.*' (\(\d+\) )?panicked at (?!.*\npanic in a function that cannot unwind\n)/g,
    frame: /rust_panic|panic_with_hook|panic_fmt|panic_nounwind/,
  },
  { start: /memory allocation of \d+ bytes failed/g, frame: /rust_oom|alloc_error/ },
  { start: /libc\+\+abi: /g, frame: /abort_message/ },
  { start: /Assertion failed: /g, frame: /__assert_fail/ },
];

/** Rust's advice, which does not help on wasm32-wasip2. */
const BACKTRACE_NOTE = /^note: run with `RUST_BACKTRACE=1`.*$/m;

/** A library's stderr. It passes everything on, and still takes output when the page no longer does. */
export class FatalOutput implements OutputSink {
  readonly #sink: OutputSink;
  /** The present call's output. */
  #bytes = new Uint8Array(0);
  #length = 0;

  constructor(sink: OutputSink) {
    this.#sink = sink;
  }

  ready(): boolean {
    return this.#sink.ready();
  }

  watch(callback: () => void): () => void {
    return this.#sink.watch(callback);
  }

  room(): number {
    return this.#sink.room() ?? KEPT_BYTES;
  }

  write(bytes: Uint8Array): void {
    if (this.#sink.room() !== undefined) this.#sink.write(bytes);
    if (this.#length + bytes.length > this.#bytes.length) {
      const kept = this.#bytes.subarray(Math.max(0, this.#length - KEPT_BYTES), this.#length);
      this.#bytes = new Uint8Array(2 * (kept.length + bytes.length));
      this.#bytes.set(kept);
      this.#length = kept.length;
    }
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Forgets the output of earlier calls. */
  clear(): void {
    this.#length = 0;
  }

  /**
   * The message with which the program has aborted, if any.
   *
   * @param frames - the names of the functions on its stack; none if it is stripped
   */
  messageFor(frames: readonly string[]): string | undefined {
    const text = new TextDecoder().decode(this.#bytes.subarray(0, this.#length));
    const starts = fatalMessages
      .filter(({ frame }) => frames.length === 0 || frames.some((name) => frame.test(name)))
      .flatMap(({ start }) => [...text.matchAll(start)].at(-1)?.index ?? []);
    if (starts.length === 0) return undefined;
    return text
      .slice(Math.max(...starts))
      .replace(BACKTRACE_NOTE, '')
      .trimEnd();
  }
}
