import type { LogFile, LogWrite } from './log-place.ts';

/** A log that a page cannot open. It collects the writes, which a worker then carries out. */
export class DeferredFile implements LogFile {
  #size: number;
  #writes: LogWrite[] = [];

  constructor(size: number) {
    this.#size = size;
  }

  /** Returns the writes since the last call. */
  takeWrites(): LogWrite[] {
    const writes = this.#writes;
    this.#writes = [];
    return writes;
  }

  getSize(): number {
    return this.#size;
  }

  write(bytes: Uint8Array, { at }: { readonly at: number }): number {
    this.#writes.push({ at, bytes: bytes.slice() });
    return bytes.length;
  }

  /** The writes extend the real file. */
  truncate(size: number): void {
    this.#size = size;
  }

  flush(): void {}

  close(): void {}
}
