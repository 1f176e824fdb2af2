import type { Node } from '../index.ts';

/** How many characters of output are kept. */
const KEPT = 65_536;

/** Reads a server's output, since its node blocks if that is left unread, and keeps the end of it. */
export class Output {
  readonly #log: ((text: string) => void) | undefined;
  #text = '';
  /** The number of characters that the latest node has printed. */
  #latest = 0;
  #onText: (() => void) | undefined;

  constructor(log: ((text: string) => void) | undefined) {
    this.#log = log;
  }

  /** Adds the output of the server's next node. Resolves when all of it has been read. */
  follow(node: Node, online: (line: string) => void): Promise<unknown> {
    this.#latest = 0;
    return Promise.allSettled([this.#read(node.stdout, online), this.#read(node.stderr, online)]);
  }

  /** Resolves when the latest node has printed a text. It stays pending if the node ends without that. */
  waitFor(text: string): Promise<true> {
    return new Promise((resolve) => {
      this.#onText = () => {
        if (!this.#text.includes(text, this.#text.length - this.#latest)) return;
        this.#onText = undefined;
        resolve(true);
      };
      this.#onText();
    });
  }

  /** Adds text, as if the node had printed it. */
  add(text: string): void {
    this.#text = (this.#text.length > 2 * KEPT ? this.text : this.#text) + text;
    this.#latest += text.length;
    this.#onText?.();
    // An exception of the user's function must not end the reading.
    queueMicrotask(() => this.#log?.(text));
  }

  clear(): void {
    this.#text = '';
  }

  get text(): string {
    return this.#text.slice(-KEPT);
  }

  async #read(stream: ReadableStream<Uint8Array>, online: (line: string) => void): Promise<void> {
    const decoder = new TextDecoder();
    const reader = stream.getReader();
    let unfinished = '';
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const text = decoder.decode(read.value, { stream: true });
      this.add(text);
      const lines = (unfinished + text).split('\n');
      unfinished = lines.pop()?.slice(0, KEPT) ?? '';
      for (const line of lines) online(line);
    }
  }
}
