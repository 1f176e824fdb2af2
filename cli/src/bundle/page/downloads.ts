/** Keeps the files of a bundle in Cache Storage, whatever headers the host sends. It also works without that. */
import type { Part } from '../manifest.ts';
import { outsideReserve } from './reserve.ts';
import { download } from './transfer.ts';

/** The files of one cache. All contents are decompressed. */
export class Downloads {
  readonly #home: URL;
  readonly #cache: Promise<Cache | undefined>;
  /** The files that are in flight, or that the cache has not taken. */
  readonly #unstored = new Map<string, Promise<Blob>>();
  readonly #writes = new Set<Promise<void>>();
  readonly #arrived = new Set<string>();

  /**
   * @param home - The URL of the site's directory.
   * @param kind - Names a cache other than that of the page's start. Each has its own list of current files.
   */
  constructor(home: URL, kind?: 'scripts' | 'deferred' | 'service-worker') {
    this.#home = home;
    const name = `backtab/bundle${kind ? `-${kind}` : ''}${home.pathname}`;
    // A browser that refuses storage may throw at the mention of `caches`.
    this.#cache = (async () => await caches.open(name))().catch(() => undefined);
  }

  /** Resolves to a file, from the host only if that has not sent it before. */
  get(part: Part): Promise<Blob> {
    return this.#unstored.get(part.url) ?? this.#track(part, this.#cached(part));
  }

  /**
   * Resolves to these files, and removes all others.
   *
   * @param onprogress - Gets the bytes that have arrived, and those that were not in the cache.
   */
  async all(
    parts: readonly Part[],
    onprogress: (done: number, total: number) => void,
  ): Promise<Blob[]> {
    const cached = await Promise.all(parts.map((part) => this.#cached(part)));
    const total = parts.reduce((sum, { size }, index) => sum + (cached[index] ? 0 : size), 0);
    let [done, isOver] = [0, false];
    const onbytes = (count: number): void => {
      if (!isOver) onprogress((done += count), total);
    };
    const files = await Promise.all(
      parts.map(
        async (part, index) => cached[index] ?? (await this.#track(part, undefined, onbytes)),
      ),
      // After a failure, the other downloads must not cover its message.
    ).finally(() => (isOver = true));
    void this.keepOnly(parts);
    return files;
  }

  /** Whether a file has come from the host, and not from the cache. */
  isNew({ url }: Part): boolean {
    return this.#arrived.has(url);
  }

  /** Resolves when the cache has taken or refused the files that have arrived. */
  async stored(): Promise<void> {
    await Promise.all(this.#writes);
  }

  /** Resolves to the cache's own response for a file, or to a network error. */
  async responseOf(url: string): Promise<Response> {
    return (await (await this.#cache)?.match(url)) ?? Response.error();
  }

  /** Resolves to the cache's entries that are none of these files. */
  async others(parts: readonly Part[]): Promise<Request[]> {
    const current = new Set(parts.map((part) => this.#urlOf(part)));
    return (await (await this.#cache)?.keys())?.filter(({ url }) => !current.has(url)) ?? [];
  }

  /** Removes the files of the site's other versions, and stores what has not fitted before. It never rejects. */
  async keepOnly(parts: readonly Part[]): Promise<void> {
    try {
      const cache = await this.#cache;
      const old = await this.others(parts);
      for (const request of old) await cache?.delete(request);
      await this.stored();
      if (old.length === 0) return;
      for (const part of parts) {
        const file = await this.#unstored.get(part.url);
        if (file) await this.#store(part, file);
      }
    } catch {
      // The next visit tries again.
    }
  }

  #track(
    part: Part,
    cached: Promise<Blob | undefined> | undefined,
    onbytes: (count: number) => void = () => undefined,
  ): Promise<Blob> {
    const getting = (async () => {
      const known = await cached;
      const file = known ?? (await download(this.#home, part, onbytes));
      if (known) this.#unstored.delete(part.url);
      else {
        this.#arrived.add(part.url);
        const writing = this.#store(part, file).then(() => void this.#writes.delete(writing));
        this.#writes.add(writing);
      }
      return file;
    })();
    this.#unstored.set(part.url, getting);
    // The next call tries again.
    getting.catch(() => this.#unstored.delete(part.url));
    return getting;
  }

  async #cached(part: Part): Promise<Blob | undefined> {
    try {
      return await (await (await this.#cache)?.match(this.#urlOf(part)))?.blob();
    } catch {
      return undefined;
    }
  }

  async #store(part: Part, file: Blob): Promise<void> {
    const cache = await this.#cache;
    if (cache === undefined) return;
    try {
      const headers = part.module ? { 'content-type': 'application/wasm' } : {};
      await outsideReserve(file.size, async () => {
        await cache.put(this.#urlOf(part), new Response(file, { headers }));
        this.#unstored.delete(part.url);
      });
    } catch {
      // It stays in memory for this visit.
    }
  }

  #urlOf({ url }: Part): string {
    return new URL(url, this.#home).href;
  }
}
