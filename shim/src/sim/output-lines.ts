/** Gets a line that a node has printed, without its line ending. */
export type LineListener = (line: string, node: string) => void;

/** Splits the output of nodes into lines, if anyone listens. */
export class OutputLines {
  readonly #listeners: LineListener[] = [];
  /** The unfinished line of each stream of each node. */
  readonly #streams = new Map<string, Map<string, { decoder: TextDecoder; rest: string }>>();

  listen(listener: LineListener): void {
    this.#listeners.push(listener);
  }

  write(node: string, stream: string, bytes: Uint8Array): void {
    if (this.#listeners.length === 0) return;
    const streams =
      this.#streams.get(node) ?? new Map<string, { decoder: TextDecoder; rest: string }>();
    const state = streams.get(stream) ?? { decoder: new TextDecoder(), rest: '' };
    this.#streams.set(node, streams.set(stream, state));
    const lines = (state.rest + state.decoder.decode(bytes, { stream: true })).split(/\r?\n/);
    state.rest = lines.pop() ?? '';
    for (const line of lines) for (const listener of this.#listeners) listener(line, node);
  }

  /** Drops what a node's last life has left unfinished. */
  restart(node: string): void {
    this.#streams.delete(node);
  }
}
