/** In characters. */
const LONGEST_LINE = 1000;

/** Finds in a Go program's output why it has failed. Long tracebacks and other tests may follow that. */
export class LastWords {
  readonly #decoder = new TextDecoder();
  #rest = '';
  #death: string | undefined;
  /** The test that is printing. */
  #test = '';
  /** The last message of each test. */
  readonly #messages = new Map<string, string>();
  readonly #failed: string[] = [];

  write(bytes: Uint8Array): void {
    const lines = (this.#rest + this.#decoder.decode(bytes, { stream: true })).split('\n');
    this.#rest = (lines.pop() ?? '').slice(0, LONGEST_LINE);
    for (const line of lines) this.#read(line.slice(0, LONGEST_LINE));
  }

  /** A predicate, such as `panicked: send on closed channel`. */
  causeOf(status: number): string | undefined {
    const last = this.#failed.at(-1);
    // The runtime exits with 2, and a test program with 1.
    if (status !== 1)
      return this.#death?.replace(/^panicked/, (it) => (last ? `${it} in ${last}` : it));
    const test = this.#failed.find((name) => this.#messages.has(name)) ?? last;
    return test && [`failed ${test}`, this.#messages.get(test)].filter(Boolean).join(': ');
  }

  #read(line: string): void {
    const [, mark, test] = /^\W*(?:===|---) ([A-Z]+):? +(\S+)/.exec(line) ?? [];
    this.#test = test ?? this.#test;
    if (mark === 'FAIL') this.#failed.push(this.#test);
    if (/^\W? {4,}\S+\.go:\d+: /.test(line)) this.#messages.set(this.#test, line.trim());
    const [, kind, words] = /^(panic|fatal error): (.*?)( \[recovered.*)?$/.exec(line) ?? [];
    if (kind) this.#death = `${kind === 'panic' ? 'panicked' : 'had a fatal error'}: ${words}`;
  }
}
