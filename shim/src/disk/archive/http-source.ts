import { concatenate } from '../../concatenate.ts';
import { type Clock, sleep } from '../../host/clock.ts';
import { HTML_INSTEAD, isPage, refusalOf, remedyFor, SNIFFED_SIZE } from '../../hosting.ts';
import { fetchUrl } from '../../urls.ts';
import { DiskError } from '../error.ts';
import { isCompressedResponse } from './compression.ts';
import {
  ChangedError,
  chunksOf,
  keep,
  piecesOf,
  rangesOf,
  type RandomAccess,
  type Source,
} from './source.ts';

/** The headers by which versions of a file differ. Other origins may hide all but the date. */
const validators = ['etag', 'last-modified'];

/** A Blob up to this size is read into memory, in bytes. Each request for a range of it takes milliseconds. */
const SMALL_BLOB = 16 << 20;

/** How an {@link HttpSource} behaves. */
export interface HttpOptions {
  /** Ends all requests, present and future. */
  readonly signal?: AbortSignal | undefined;
  /** The file, if it has been downloaded before. */
  readonly copy?: Blob | undefined;
  /** The pause before each repetition of a request that has failed, in milliseconds. */
  readonly retryMs?: readonly number[] | undefined;
  /** Milliseconds without a byte after which a request has failed. The default is 30,000. */
  readonly stallMs?: number | undefined;
  /** Called with the total of the bytes that have arrived. */
  readonly onprogress?: ((bytes: number) => void) | undefined;
}

/** A response whose body fails when it stalls. */
interface Answer {
  readonly response: Response;
  readonly body: AsyncGenerator<Uint8Array>;
  /** Ends the transfer, if the body was not read to its end. */
  readonly abort: () => void;
}

/** A failure that the next request may not have. */
class TransientError extends DiskError {
  /** The response's, if that is the failure. */
  readonly status: number | undefined;

  constructor(message: string, status?: number) {
    super('EIO', message);
    this.status = status;
  }
}

/** A file that is read with HTTP range requests, or downloaded once if its server has none. */
export class HttpSource implements Source {
  readonly #clock: Clock;
  readonly #url: string;
  readonly #options: HttpOptions;
  /** The validators and the size of the first response. */
  #version: readonly (string | null)[] | undefined;
  #copy: RandomAccess | undefined;
  #received = 0;

  constructor(clock: Clock, url: string, options: HttpOptions = {}) {
    this.#clock = clock;
    this.#url = url;
    this.#options = options;
    this.#copy = options.copy && rangesOf(options.copy);
  }

  get detectsChanges(): boolean {
    const known = this.#version?.slice(0, validators.length).some((value) => value !== null);
    return this.#copy !== undefined || known === true;
  }

  read(offset: number, length: number, hasChecksums = false): Promise<Uint8Array> {
    return this.#withRetries(async () => {
      if (this.#url.startsWith('blob:')) this.#copy ??= await this.#readBlob();
      if (this.#copy !== undefined) return this.#copy.read(offset, length);
      if (this.#version !== undefined) return this.#readRange(offset, length, hasChecksums, true);
      try {
        return await this.#readRange(offset, length, hasChecksums, true);
      } catch (error) {
        if (!(error instanceof TransientError)) throw error;
        // Some servers refuse ranges, or send a range of the compressed file, which cannot be decoded.
        this.#version = undefined;
        if (error.status !== undefined && isTransient(error.status)) throw error;
        return this.#readRange(offset, length, hasChecksums, false);
      }
    });
  }

  readWhole<T>(consume: (pieces: AsyncGenerator<Uint8Array>) => Promise<T>): Promise<T> {
    if (this.#copy !== undefined) return consume(piecesOf(this.#copy));
    // A broken transfer is not resumed, because the rest could be of another version.
    return this.#withRetries(async () => {
      const { body, abort } = await this.#request(undefined);
      try {
        return await consume(body);
      } finally {
        abort();
      }
    });
  }

  reopen(): Source {
    return new HttpSource(this.#clock, this.#url, this.#options);
  }

  async #readBlob(): Promise<RandomAccess> {
    const blob = await (await this.#request(undefined)).response.blob();
    if (blob.size > SMALL_BLOB) return rangesOf(blob);
    const bytes = new Uint8Array(await blob.arrayBuffer());
    return { read: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)) };
  }

  async #readRange(
    offset: number,
    length: number,
    hasChecksums: boolean,
    asksForRange: boolean,
  ): Promise<Uint8Array> {
    const range = asksForRange ? `bytes=${offset}-${offset + length - 1}` : undefined;
    const { response, body, abort } = await this.#request(range);
    try {
      const { status, headers } = response;
      // The range starts behind the end.
      if (status === 416) return new Uint8Array(0);
      const [, first = offset, size = null] =
        /^bytes (\d+)-\d+\/(\d+)?/.exec(headers.get('content-range') ?? '') ?? [];
      const version = [...validators.map((name) => headers.get(name)), size];
      const differs = (value: string | null, index: number): boolean =>
        value !== version[index] && (status === 206 || index < validators.length);
      const hasChanged = this.#version?.some(differs) === true;
      if (hasChanged && !hasChecksums) throw new ChangedError();
      this.#version ??= version;
      if (status !== 206) {
        const copy = await keep(body);
        this.#refusePage(response, await copy.read(0, SNIFFED_SIZE));
        // Another file, such as a maintenance page, would make all later reads fail.
        if (!hasChanged) this.#copy = copy;
        return await copy.read(offset, length);
      }
      if (isCompressedResponse(response) || Number(first) !== offset) throw wrongRange();
      const bytes = await collect(body, length);
      if (offset === 0) this.#refusePage(response, bytes);
      if (bytes.length !== Number(headers.get('content-length') ?? bytes.length))
        throw wrongRange();
      // A server may send less than was asked for.
      const end = offset + bytes.length;
      if (bytes.length === length || end >= Number(size ?? Infinity)) return bytes;
      if (bytes.length === 0) throw wrongRange();
      return concatenate([bytes, await this.read(end, length - bytes.length, hasChecksums)]);
    } finally {
      abort();
    }
  }

  #refusePage(response: Response, start: Uint8Array): void {
    if (isPage(response, start)) throw missing('EINVAL', this.#url, HTML_INSTEAD);
  }

  async #request(range: string | undefined): Promise<Answer> {
    const controller = new AbortController();
    const { stallMs = 30_000, signal } = this.#options;
    const watched = async <T>(waiting: Promise<T>): Promise<T> => {
      const cancel = this.#clock.after(stallMs, () => controller.abort());
      try {
        return await waiting;
      } catch (cause) {
        signal?.throwIfAborted();
        throw new TransientError(
          controller.signal.aborted
            ? `the server has sent nothing for ${stallMs / 1000} s; check the connection`
            : `the request failed (${refusalOf(this.#url, cause)}); check the connection and the URL`,
        );
      } finally {
        cancel();
      }
    };
    const response = await watched(
      fetchUrl(this.#url, {
        headers: range === undefined ? {} : { range },
        // Otherwise the start of an earlier version could come from the browser's cache.
        cache: this.#version === undefined ? 'no-cache' : 'default',
        signal: signal ? AbortSignal.any([controller.signal, signal]) : controller.signal,
      }),
    );
    const abort = (): void => controller.abort();
    if (!response.ok && (response.status !== 416 || range === undefined)) {
      abort();
      throw statusError(this.#url, response.status);
    }
    const count = (bytes: number): void => this.#options.onprogress?.((this.#received += bytes));
    async function* body(): AsyncGenerator<Uint8Array> {
      if (response.body === null) return;
      const chunks = chunksOf(response.body);
      for (let next; !(next = await watched(chunks.next())).done;) {
        count(next.value.length);
        yield next.value;
      }
    }
    return { response, body: body(), abort };
  }

  async #withRetries<T>(attempt: () => Promise<T>): Promise<T> {
    for (const pauseMs of this.#options.retryMs ?? [250, 1000]) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof TransientError)) throw error;
      }
      await sleep(this.#clock, pauseMs);
    }
    return attempt();
  }
}

/** @param most - bytes that the body may have */
async function collect(body: AsyncIterable<Uint8Array>, most: number): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of body) {
    pieces.push(piece);
    size += piece.length;
    if (size > most) throw wrongRange();
  }
  return concatenate(pieces);
}

function isTransient(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
}

function missing(code: 'ENOENT' | 'EINVAL', url: string, reason: string): DiskError {
  return new DiskError(code, `${reason}; ${remedyFor(url, 'check the URL')}`);
}

function statusError(url: string, status: number): DiskError {
  const answer = `the server answers with HTTP ${status}`;
  if (status === 404 || status === 410) return missing('ENOENT', url, answer);
  if (status === 401 || status === 403) {
    return new DiskError('EIO', `${answer}; check the URL, and its password or token`);
  }
  return new TransientError(`${answer}; try again later`, status);
}

function wrongRange(): DiskError {
  return new TransientError(
    'the server has answered a range request with other bytes; turn off its compression for this file',
  );
}
