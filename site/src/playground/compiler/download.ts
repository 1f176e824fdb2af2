import type { Download } from './manifest.ts';

/** The compiler's large files: from Cache Storage, or else from the site. */
export class Downloads {
  readonly #directory: string;
  readonly #wanted: readonly Download[];
  readonly #onProgress: (received: number, total: number) => void;
  /** Undefined where the browser has none, or denies it. */
  readonly #cache: Promise<Cache | undefined>;
  #received = 0;

  /**
   * @param directory - the URL that the names of `wanted` are relative to
   * @param onProgress - called with numbers of bytes, only while something is being downloaded
   */
  constructor(
    directory: string,
    wanted: readonly Download[],
    onProgress: (received: number, total: number) => void,
  ) {
    this.#directory = directory;
    this.#wanted = wanted;
    this.#onProgress = onProgress;
    this.#cache = this.#openCache().catch(() => undefined);
  }

  /** Gives the decompressed file to `read`. Only a file that could be read stays in the cache. */
  async load<T>(file: Download, read: (contents: ReadableStream) => Promise<T>): Promise<T> {
    const url = this.#directory + file.name;
    const cache = await this.#cache;
    const decompress = (blob: Blob): Promise<T> =>
      read(blob.stream().pipeThrough(new DecompressionStream('gzip')));
    const cached = await cache?.match(url).catch(() => undefined);
    if (cached !== undefined) {
      this.#received += file.bytes;
      try {
        return await decompress(await cached.blob());
      } catch {
        this.#received -= file.bytes;
      }
    }
    const blob = await this.#fetch(url);
    const result = await decompress(blob);
    // Without room for it, the next visit downloads it again.
    await cache?.put(url, new Response(blob)).catch(() => undefined);
    return result;
  }

  /** Opens the cache, and deletes the files of other versions from it. */
  async #openCache(): Promise<Cache> {
    const cache = await caches.open(`backtab-compiler ${this.#directory}`);
    for (const { url } of await cache.keys()) {
      if (!this.#wanted.some(({ name }) => url === this.#directory + name)) await cache.delete(url);
    }
    return cache;
  }

  async #fetch(url: string): Promise<Blob> {
    const { ok, status, body } = await fetch(url, { cache: 'no-store' });
    if (!ok || body === null) throw new Error(`HTTP ${status} for ${url}`);
    const total = this.#wanted.reduce((sum, { bytes }) => sum + bytes, 0);
    const pieces: Uint8Array<ArrayBuffer>[] = [];
    const write = (piece: Uint8Array<ArrayBuffer>): void => {
      pieces.push(piece);
      this.#received += piece.length;
      this.#onProgress(this.#received, total);
    };
    await body.pipeTo(new WritableStream({ write }));
    return new Blob(pieces);
  }
}
