/** The most output of one node that is kept, in characters. */
const LONGEST = 16 << 20;

/** What a node has printed on both streams, as text. */
export class Transcript {
  readonly #decoder = new TextDecoder();
  #text = '';

  get text(): string {
    return this.#text.slice(-LONGEST);
  }

  write(bytes: Uint8Array): void {
    this.#text += this.#decoder.decode(bytes, { stream: true });
    if (this.#text.length > 2 * LONGEST) this.#text = this.text;
  }
}
