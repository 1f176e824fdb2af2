import type { Chunk } from './service.ts';

/** The end of a stream of output. */
export class Backlog<Piece extends Chunk = Chunk> {
  readonly chunks: Piece[] = [];
  readonly #kept: number;
  #length = 0;

  /** @param kept - How many characters or bytes it keeps at least. */
  constructor(kept = 65_536) {
    this.#kept = kept;
  }

  push(chunk: Piece): void {
    this.chunks.push(chunk);
    this.#length += chunk.length;
    while (this.#length - (this.chunks[0]?.length ?? 0) >= this.#kept) this.shift();
  }

  shift(): Piece | undefined {
    const chunk = this.chunks.shift();
    this.#length -= chunk?.length ?? 0;
    return chunk;
  }

  /** The end of a stream of text. */
  get text(): string {
    return this.chunks.join('').slice(-this.#kept);
  }
}
