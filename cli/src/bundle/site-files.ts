/** The files of a bundle, until they are written. */
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { Download, Piece } from './manifest.ts';

/** Files below this size share one download, in bytes. An application has thousands of them. */
const SMALL = 256 << 10;

/**
 * An image or archive up to this size is downloaded whole, in bytes. Reading it on demand would take a round trip
 * for each few files, in each node and at each visit.
 */
export const SMALL_ARCHIVE = 16 << 20;

/** Returns the SHA-256 digest of all parts, in hexadecimal. */
export function digestOf(...parts: readonly (Uint8Array | string)[]): string {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest('hex');
}

/** Collects files. Names follow from contents, so a cache never has an old file under a current name. */
export class SiteFiles {
  /** By path in the site. */
  readonly all = new Map<string, Uint8Array | string>();
  readonly downloads: Download[] = [];
  readonly #pieces: Uint8Array[] = [];
  readonly #pieceNumbers = new Map<string, number>();

  /** Adds a file that is served as it is, and returns its path. */
  addPlain(content: Uint8Array | string, extension: string): string {
    const path = `files/${digestOf(content).slice(0, 20)}${extension}`;
    this.all.set(path, content);
    return path;
  }

  /** Adds a file that the page downloads before it starts, and returns its number. */
  addDownload(content: Uint8Array | string): number {
    // Many hosts compress only text. With the ending .gz, some would decompress the file on its way.
    const compressed = gzipSync(content);
    const url = this.addPlain(compressed, '.bin');
    const known = this.downloads.findIndex((each) => each.url === url);
    if (known !== -1) return known;
    return this.downloads.push({ url, size: compressed.length, sha256: digestOf(compressed) }) - 1;
  }

  /** Adds an image or archive, and returns its path. That may be the path of a download. */
  addArchive(content: Uint8Array): string {
    if (content.length > SMALL_ARCHIVE) return this.addPlain(content, '.bin');
    return this.downloads[this.addDownload(content)]?.url ?? '';
  }

  /**
   * Adds bytes of the plan, and returns their number in the result of {@link packPieces}.
   *
   * @param name - Keeps them apart from equal bytes that have another name or none.
   */
  addPiece(bytes: Uint8Array, name = ''): number {
    const digest = digestOf(bytes) + name;
    const number = this.#pieceNumbers.get(digest) ?? this.#pieces.push(bytes) - 1;
    this.#pieceNumbers.set(digest, number);
    return number;
  }

  /** Puts the pieces into downloads, and returns where each is. */
  packPieces(): Piece[] {
    const shared = this.addDownload(
      Buffer.concat(this.#pieces.filter(({ length }) => length < SMALL)),
    );
    let end = 0;
    return this.#pieces.map((bytes) =>
      bytes.length < SMALL
        ? [shared, end, (end += bytes.length)]
        : [this.addDownload(bytes), 0, bytes.length],
    );
  }
}
