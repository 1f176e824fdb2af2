/**
 * The one reader of tar archives, so that importing an archive and mounting it give the same tree. The
 * library that writes archives knows fewer dialects, takes all names for UTF-8, and cannot skip data.
 */
import type { RandomAccess } from '../archive/source.ts';
import { DiskError } from '../error.ts';
import {
  BLOCK_SIZE,
  DamagedTarError,
  describe,
  DESCRIPTION_TYPES,
  fields,
  hasChecksum,
  MAX_DESCRIPTION,
  namesOf,
  numberIn,
  padded,
  partOf,
  quoted,
  sizeOf,
  SKIPPED_TYPES,
  TYPES_WITHOUT_DATA,
  type Description,
} from './headers.ts';
import { parseTime } from './time.ts';

/** The kinds of entries. `link` is a hard link. */
export const entryTypes = ['file', 'directory', 'symlink', 'link'] as const;

/** An entry of a tar archive. */
export interface Entry {
  /** The path, as the archive has it. */
  readonly name: string;
  readonly type: (typeof entryTypes)[number];
  /** The target of a link, or empty. */
  readonly linkname: string;
  /** Where the data is in the uncompressed archive. */
  readonly offset: number;
  readonly size: number;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** The time of the last modification. */
  readonly seconds: number;
  readonly nanoseconds: number;
}

/** Offsets stay exact below this size. */
const MAX_ARCHIVE_SIZE = 2 ** 50;

/** Larger times are not exact on a disk or in an index. */
const MAX_SECONDS = 1e15;

/** By a header's type flag. `D` is a directory with a list of its files. Unknown flags are files. */
const typesByFlag: Readonly<Record<string, Entry['type']>> = {
  1: 'link',
  2: 'symlink',
  5: 'directory',
  D: 'directory',
};

const specialFiles: Readonly<Record<string, string>> = {
  3: 'character-device',
  4: 'block-device',
  6: 'fifo',
};

/** All that {@link readTar} gives. */
export async function listTar(
  tar: RandomAccess,
  decode: (bytes: Uint8Array) => string,
): Promise<Entry[]> {
  const entries: Entry[] = [];
  for await (const entry of readTar(tar, decode)) entries.push(entry);
  return entries;
}

/**
 * Reads the entries of an archive, or of several in a row. The offsets of its reads never decrease,
 * and stay before an entry's data until the next one is asked for. Missing data is noticed then.
 *
 * @param decode - makes text of a name's bytes
 * @param check - may refuse the header of an entry
 * @throws DiskError EINVAL
 */
export async function* readTar(
  tar: RandomAccess,
  decode: (bytes: Uint8Array) => string,
  check?: (header: Uint8Array) => void,
): AsyncGenerator<Entry> {
  const rawPaths = new Map<string, string>();
  const global: Description = {};
  let described: Description = {};
  let emptyBlocks = 0;
  for (let at = 0; ;) {
    const header = await tar.read(at, BLOCK_SIZE);
    const isEmpty = header.every((byte) => byte === 0);
    if (header.length < BLOCK_SIZE && isEmpty && emptyBlocks > 0) return;
    if (header.length < BLOCK_SIZE)
      throw at === 0 ? notTar() : new DamagedTarError('it is truncated');
    if (isEmpty) {
      emptyBlocks++;
      at += BLOCK_SIZE;
      continue;
    }
    // One empty block is no end: the archive was overwritten there.
    if (!hasChecksum(header) || emptyBlocks === 1) {
      throw at === 0 ? notTar() : new DamagedTarError(`the header at byte ${at} is damaged`);
    }
    emptyBlocks = 0;
    at += BLOCK_SIZE;
    const flag = String.fromCharCode(header[fields.type[0]] ?? 0);
    let size;
    if (DESCRIPTION_TYPES.includes(flag)) {
      size = sizeOf(header);
      if (size > MAX_DESCRIPTION) throw new DamagedTarError('a header is too large');
      describe(flag === 'g' ? global : described, flag, await tar.read(at, size));
    } else {
      const description = { ...global, ...described };
      size = TYPES_WITHOUT_DATA.includes(flag) ? 0 : (description.size ?? sizeOf(header));
      if (at + size > MAX_ARCHIVE_SIZE) throw new DamagedTarError('a file is too large');
      if (!SKIPPED_TYPES.includes(flag)) {
        check?.(header);
        const { name, linkname, rawName } = namesOf(header, description, decode);
        checkDistinct(rawPaths, name, rawName);
        const type = typeOf(name, flag, description);
        const metadata = metadataOf(header, description);
        yield { name, type, linkname, offset: at, size, ...metadata };
      }
      described = {};
    }
    at += padded(size);
  }
}

function typeOf(name: string, flag: string, { sparse }: Description): Entry['type'] {
  if (flag === 'S' || sparse === true) throw partOf(name, 'sparse');
  if (flag === 'M') throw partOf(name, 'continued');
  const special = specialFiles[flag];
  if (special !== undefined) {
    throw new DiskError(
      'EINVAL',
      `${quoted(name)} is a ${special}, which a disk cannot hold, so leave special files out of the archive`,
    );
  }
  const type = typesByFlag[flag] ?? 'file';
  // Archives from before POSIX mark directories this way.
  return type === 'file' && name.endsWith('/') ? 'directory' : type;
}

function metadataOf(
  header: Uint8Array,
  description: Description,
): Pick<Entry, 'mode' | 'uid' | 'gid' | 'seconds' | 'nanoseconds'> {
  const id = (key: 'uid' | 'gid'): number =>
    Number(/^-?\d+$/.exec(description[key] ?? '') ?? numberIn(header, fields[key])) >>> 0;
  return {
    mode: numberIn(header, fields.mode) & 0o7777,
    uid: id('uid'),
    gid: id('gid'),
    ...(parseTime(description.mtime ?? '') ?? { seconds: secondsOf(header), nanoseconds: 0 }),
  };
}

function secondsOf(header: Uint8Array): number {
  const seconds = numberIn(header, fields.mtime);
  return Math.abs(seconds) < MAX_SECONDS ? seconds : 0;
}

function notTar(): DiskError {
  return new DamagedTarError('it is not a tar archive', 'check what the URL or path refers to');
}

/** Notes the bytes of a name. @throws DiskError EINVAL if other bytes have been decoded to the same path */
function checkDistinct(rawPaths: Map<string, string>, name: string, rawName: string): void {
  const tidy = (path: string): string =>
    path.replaceAll(/(?<=^|\/)\.?(\/|$)/g, '').replace(/\/$/, '');
  const [path, rawPath] = [tidy(name), tidy(rawName)];
  if ((rawPaths.get(path) ?? rawPath) !== rawPath) {
    throw new DiskError(
      'EINVAL',
      `two files would be called ${quoted(name)} after conversion to UTF-8, so rename one of them`,
    );
  }
  rawPaths.set(path, rawPath);
}
