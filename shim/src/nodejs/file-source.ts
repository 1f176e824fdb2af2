import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ChangedError, piecesOf, type Source } from '../disk/archive/source.ts';
import { DiskError, messageOf } from '../disk/error.ts';

/**
 * An archive in a file of this machine. It stays open until the signal is aborted, so replacing it
 * by a rename does no harm.
 */
export class FileSource implements Source {
  readonly detectsChanges = true;
  readonly #url: string;
  readonly #signal: AbortSignal | undefined;
  #descriptor: number | undefined;
  #version: string | undefined;

  constructor(url: string, signal?: AbortSignal) {
    this.#url = url;
    this.#signal = signal;
  }

  read(offset: number, length: number, hasChecksums = false): Promise<Uint8Array> {
    return Promise.resolve().then(() => {
      this.#signal?.throwIfAborted();
      const descriptor = (this.#descriptor ??= this.#open());
      this.#version ??= versionOf(descriptor);
      const bytes = new Uint8Array(length);
      let size = 0;
      for (let count = 1; count > 0 && size < length; size += count) {
        count = readSync(descriptor, bytes, size, length - size, offset + size);
      }
      if (!hasChecksums && versionOf(descriptor) !== this.#version) throw new ChangedError();
      return bytes.subarray(0, size);
    });
  }

  readWhole<T>(consume: (pieces: AsyncGenerator<Uint8Array>) => Promise<T>): Promise<T> {
    return consume(piecesOf(this));
  }

  reopen(): Source {
    const next = new FileSource(this.#url, this.#signal);
    next.#descriptor = this.#descriptor;
    return next;
  }

  #open(): number {
    try {
      const descriptor = openSync(fileURLToPath(this.#url), 'r');
      this.#signal?.addEventListener('abort', () => closeSync(descriptor));
      return descriptor;
    } catch (cause) {
      // cast: any member of an error can be asked for.
      const code = (cause as NodeJS.ErrnoException).code === 'ENOENT' ? 'ENOENT' : 'EIO';
      throw new DiskError(code, `it cannot be opened (${messageOf(cause)}); check its path`, {
        cause,
      });
    }
  }
}

function versionOf(descriptor: number): string {
  const { size, mtimeNs } = fstatSync(descriptor, { bigint: true });
  return `${size} ${mtimeNs}`;
}
