import {
  BLOCK_SIZE,
  describe,
  DESCRIPTION_TYPES,
  fields,
  hasChecksum,
  latin1,
  MAX_DESCRIPTION,
  namesOf,
  numberIn,
  padded,
  partOf,
  SKIPPED_TYPES,
  sumOf,
  TYPES_WITHOUT_DATA,
  type Description,
  type EntryNames,
} from './headers.ts';

/**
 * Passes a tar archive on in the form that the library reads, which knows less than tar programs
 * write and takes all names for UTF-8:
 *
 * - Archives that follow one another become one.
 * - Entries that are no files are left out. A directory with a list of its files (GNU's
 *   `--incremental`) becomes a directory.
 * - A file of which the archive holds a part only fails: one stored as sparse, or continued from
 *   another volume. The library would take the part for all of it.
 *
 * @param names - gets the names of each entry, before the library can give the entry
 * @param decode - makes text of a name's bytes
 */
export async function* plainTar(
  archive: ReadableStreamDefaultReader<Uint8Array>,
  names: EntryNames[],
  decode: (bytes: Uint8Array) => string,
): AsyncGenerator<Uint8Array> {
  const source = new ByteSource(archive);
  /** The headers that describe the next entry, and what they say. */
  let headers: Uint8Array[] = [];
  let described: Description = {};
  let emptyBlocks = 0;
  try {
    for (;;) {
      const header = await source.take(BLOCK_SIZE);
      const isEmpty = header.every((byte) => byte === 0);
      if (header.length < BLOCK_SIZE) {
        // The library wants two empty blocks at the end; some programs write one.
        yield isEmpty && emptyBlocks > 0 ? new Uint8Array(2 * BLOCK_SIZE) : header;
        return;
      }
      if (isEmpty) {
        emptyBlocks++;
        continue;
      }
      // One alone is no end: here the archive was overwritten, and something may be missing.
      if (emptyBlocks === 1) yield new Uint8Array(BLOCK_SIZE);
      emptyBlocks = 0;
      if (!hasChecksum(header)) {
        // The library says so.
        yield header;
        return;
      }
      const type = String.fromCharCode(header[fields.type[0]] ?? 0);
      let size = numberIn(header, fields.size);
      if (DESCRIPTION_TYPES.includes(type)) {
        if (size > MAX_DESCRIPTION) throw new Error('a header is too large');
        const contents = await source.take(padded(size));
        if (type === 'X') setType(header, 'x');
        headers.push(header, contents);
        describe(described, type, contents.subarray(0, size));
        continue;
      }
      const isSkipped = SKIPPED_TYPES.includes(type);
      // A label is nobody's name, so it may be in any encoding.
      const found = namesOf(header, described, isSkipped ? latin1 : decode);
      if (type === 'S' || described.sparse === true) throw partOf(found.name, 'sparse');
      if (type === 'M') throw partOf(found.name, 'continued');
      size = TYPES_WITHOUT_DATA.includes(type) ? 0 : (described.size ?? size);
      const isListed = type === 'D';
      if (isListed) setType(header, '5');
      if (!isSkipped) {
        names.push(found);
        yield* headers;
        yield header;
      }
      headers = [];
      described = {};
      for (let left = padded(size); left > 0;) {
        const piece = await source.next(left);
        if (piece.length === 0) return;
        if (!isSkipped && !isListed) yield piece;
        left -= piece.length;
      }
    }
  } finally {
    await source.cancel();
  }
}

/** Hands out a stream's bytes in the lengths that are asked for. */
class ByteSource {
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(reader: ReadableStreamDefaultReader<Uint8Array>) {
    this.#reader = reader;
  }

  /** What comes next, at most so many bytes; none only at the end. */
  async next(most: number): Promise<Uint8Array> {
    while (this.#rest.length === 0) {
      const { done, value } = await this.#reader.read();
      if (done) break;
      this.#rest = value;
    }
    const piece = this.#rest.subarray(0, most);
    this.#rest = this.#rest.subarray(most);
    return piece;
  }

  /** A copy of the next bytes, fewer only at the end. */
  async take(length: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(length);
    let at = 0;
    while (at < length) {
      const piece = await this.next(length - at);
      if (piece.length === 0) break;
      bytes.set(piece, at);
      at += piece.length;
    }
    return bytes.subarray(0, at);
  }

  /** Nobody wants the rest. */
  cancel(): Promise<void> {
    return this.#reader.cancel();
  }
}

function setType(header: Uint8Array, type: string): void {
  header[fields.type[0]] = type.charCodeAt(0);
  const digits = `${sumOf(header).toString(8).padStart(6, '0')}\0 `;
  header.set(new TextEncoder().encode(digits), fields.checksum[0]);
}
