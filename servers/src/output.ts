import type { Node } from '../../shim/src/index.ts';

/** How many characters of output are kept. */
const KEPT = 65_536;

/** How many lines an error message quotes. */
const QUOTED_LINES = 20;

/** Reads a node's output, since the node blocks if that is left unread, and keeps the end of it. */
export class Output {
  /** Resolves when all output has been read. */
  readonly complete: Promise<unknown>;
  readonly #log: ((text: string) => void) | undefined;
  #text = '';

  constructor(node: Node, log: ((text: string) => void) | undefined) {
    this.#log = log;
    this.complete = Promise.all([this.#read(node.stdout), this.#read(node.stderr)]);
  }

  get text(): string {
    return this.#text.slice(-KEPT);
  }

  /** The last lines, as the end of an error message. */
  excerpt(): string {
    const lines = this.text.trimEnd().split('\n').slice(-QUOTED_LINES).join('\n');
    return lines === '' ? '' : `. Its last output was:\n${lines}`;
  }

  async #read(stream: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    const reader = stream.getReader();
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const text = decoder.decode(read.value, { stream: true });
      this.#text = (this.#text.length > 2 * KEPT ? this.text : this.#text) + text;
      // An exception of the user's function must not end the reading.
      queueMicrotask(() => this.#log?.(text));
    }
  }
}
