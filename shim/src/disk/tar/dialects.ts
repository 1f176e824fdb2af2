import { DiskError } from '../error.ts';

const BLOCK_SIZE = 512;

/** Where the fields of a header are: offset and length. */
const fields = {
  name: [0, 100],
  size: [124, 12],
  checksum: [148, 8],
  type: [156, 1],
  linkname: [157, 100],
  magic: [257, 6],
  prefix: [345, 155],
} as const;

/** Headers that describe the next entry or all that follow: pax, which Solaris writes as X, and GNU's. */
const DESCRIPTION_TYPES = 'xgXLK';

/** Entries that have no data, whatever size their header tells: links, devices and such. */
const TYPES_WITHOUT_DATA = '123456';

/** Entries that are no files: GNU's label of a volume, and Solaris' access control lists. */
const SKIPPED_TYPES = 'VA';

/** The most that such a header may hold, as in the library. */
const MAX_DESCRIPTION = 8 << 20;

/** What an entry is called, from wherever its headers say it. */
export interface EntryNames {
  readonly name: string;
  /** What a link holds; empty for anything else. */
  readonly linkname: string;
  /** The bytes of the name, each as one character: other bytes are another text. */
  readonly rawName: string;
}

/** What headers say of the entry behind them. */
interface Description {
  name?: Uint8Array;
  linkname?: Uint8Array;
  size?: number;
  sparse?: boolean;
}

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

function padded(size: number): number {
  return Math.ceil(size / BLOCK_SIZE) * BLOCK_SIZE;
}

/** Adds what a header of one of the {@link DESCRIPTION_TYPES} says. */
function describe(described: Description, type: string, contents: Uint8Array): void {
  if (type === 'L') described.name = beforeNul(contents);
  else if (type === 'K') described.linkname = beforeNul(contents);
  else {
    for (const [key, value] of paxRecords(contents)) {
      if (key === 'path') described.name = value;
      else if (key === 'linkpath') described.linkname = value;
      else if (key === 'size') described.size = Number(/^\d+$/.exec(latin1(value)) ?? 0);
      else if (key.startsWith('GNU.sparse.')) described.sparse = true;
      else if (key === 'GNU.volume.filename') throw partOf(latin1(value), 'continued');
    }
  }
}

/** The records of a pax header, each `LENGTH KEY=VALUE` and a line feed; values may hold anything. */
function* paxRecords(contents: Uint8Array): Generator<readonly [string, Uint8Array]> {
  for (let at = 0; at < contents.length;) {
    const space = contents.indexOf(0x20, at);
    const length = Number(latin1(contents.subarray(at, space)));
    const equals = contents.indexOf(0x3d, space);
    if (space === -1 || equals === -1 || !(length > equals - at)) return;
    yield [
      latin1(contents.subarray(space + 1, equals)),
      contents.subarray(equals + 1, at + length - 1),
    ];
    at += length;
  }
}

function namesOf(
  header: Uint8Array,
  described: Description,
  decode: (bytes: Uint8Array) => string,
): EntryNames {
  const name = described.name ?? nameIn(header);
  const isLink = '12'.includes(String.fromCharCode(header[fields.type[0]] ?? 0));
  const linkname = described.linkname ?? beforeNul(fieldOf(header, fields.linkname));
  return {
    name: decode(name),
    linkname: isLink ? decode(linkname) : '',
    rawName: latin1(name),
  };
}

function nameIn(header: Uint8Array): Uint8Array {
  const name = beforeNul(fieldOf(header, fields.name));
  const prefix = beforeNul(fieldOf(header, fields.prefix));
  // GNU's own format has another magic, and other things in this place.
  const isUstar = latin1(fieldOf(header, fields.magic)) === 'ustar\0';
  if (!isUstar || prefix.length === 0) return name;
  return new Uint8Array([...prefix, 0x2f, ...name]);
}

function fieldOf(header: Uint8Array, [offset, length]: readonly [number, number]): Uint8Array {
  return header.subarray(offset, offset + length);
}

function beforeNul(bytes: Uint8Array): Uint8Array {
  const end = bytes.indexOf(0);
  return end === -1 ? bytes : bytes.subarray(0, end);
}

/** A number in octal digits or, where the first bit is set, in binary; 0 for anything else. */
function numberIn(header: Uint8Array, field: readonly [number, number]): number {
  const bytes = fieldOf(header, field);
  const first = bytes[0] ?? 0;
  if (first < 0x80) return Math.max(0, parseInt(latin1(beforeNul(bytes)), 8) || 0);
  return bytes.subarray(1).reduce((sum, byte) => sum * 256 + byte, first & 0x7f);
}

/** The sum of a header's bytes, with blanks in the place of the sum itself. */
function sumOf(header: Uint8Array): number {
  const [offset, length] = fields.checksum;
  const own = header.subarray(offset, offset + length);
  const add = (sum: number, byte: number): number => sum + byte;
  return header.reduce(add, 0) - own.reduce(add, 0) + length * 0x20;
}

function hasChecksum(header: Uint8Array): boolean {
  return numberIn(header, fields.checksum) === sumOf(header);
}

function setType(header: Uint8Array, type: string): void {
  header[fields.type[0]] = type.charCodeAt(0);
  const digits = `${sumOf(header).toString(8).padStart(6, '0')}\0 `;
  header.set(new TextEncoder().encode(digits), fields.checksum[0]);
}

/** Each byte as the character of that number. */
function latin1(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
}

/**
 * What makes text of names: of all that is UTF-8, as it should be, and of others by an encoding that
 * somebody has to know.
 *
 * @param encoding - as `TextDecoder` knows it; without this, names that are not UTF-8 fail
 * @throws DiskError EINVAL for an unknown encoding
 */
export function nameDecoder(encoding?: string): (bytes: Uint8Array) => string {
  const decoders = ['utf-8', ...(encoding === undefined ? [] : [encoding])].map((label) => {
    try {
      return new TextDecoder(label, { fatal: true, ignoreBOM: true });
    } catch {
      throw new DiskError(
        'EINVAL',
        `there is no encoding "${label}": use a label such as windows-1252; nothing was imported`,
      );
    }
  });
  return (bytes) => {
    for (const decoder of decoders) {
      try {
        return decoder.decode(bytes);
      } catch {
        // The next may know it.
      }
    }
    const shown = latin1(bytes).replace(
      /[^ -~]/g,
      (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
    );
    const remedy =
      encoding === undefined
        ? 'UTF-8: specify its encoding with the option "encoding" (--encoding), for example windows-1252'
        : `valid in ${encoding} or UTF-8: specify another encoding`;
    throw new DiskError('EINVAL', `the name "${shown}" is not ${remedy}; nothing was imported`);
  };
}

/** The refusal of an archive that holds a file in part. */
function partOf(name: string, how: 'sparse' | 'continued'): DiskError {
  const what =
    how === 'sparse'
      ? 'is stored as a sparse file: create the archive without --sparse'
      : 'begins in another volume: unpack all volumes with tar --multi-volume, and pack them as one';
  return new DiskError('EINVAL', `"${name}" ${what}; nothing was imported`);
}
