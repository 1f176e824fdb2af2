/**
 * Lists a tar archive from its headers alone. The library that imports archives cannot skip data,
 * and does not tell where data is.
 */
import { DiskError } from '../error.ts';
import {
  BLOCK_SIZE,
  describe,
  DESCRIPTION_TYPES,
  fields,
  hasChecksum,
  MAX_DESCRIPTION,
  namesOf,
  numberIn,
  padded,
  partOf,
  SKIPPED_TYPES,
  TYPES_WITHOUT_DATA,
  type Description,
} from '../tar/headers.ts';
import { parseTime } from '../tar/time.ts';
import type { RandomAccess } from './source.ts';
import type { Entry } from './tree.ts';

/** Offsets stay exact below this size. */
const MAX_ARCHIVE_SIZE = 2 ** 50;

/** By a header's type flag. `7` is a contiguous file, and `D` a directory with a list of its files. */
const entryTypes: Readonly<Record<string, Entry['type']>> = {
  '\0': 'file',
  0: 'file',
  1: 'link',
  2: 'symlink',
  5: 'directory',
  7: 'file',
  D: 'directory',
};

/**
 * Reads the entries of an archive, or of several in a row. The offsets of its reads never decrease.
 *
 * @param decode - makes text of a name's bytes
 * @throws DiskError EINVAL
 */
export async function scanTar(
  tar: RandomAccess,
  decode: (bytes: Uint8Array) => string,
): Promise<Entry[]> {
  const entries: Entry[] = [];
  const rawNames = new Map<string, string>();
  const global: Description = {};
  let described: Description = {};
  let emptyBlocks = 0;
  for (let at = 0; ;) {
    const header = await tar.read(at, BLOCK_SIZE);
    const isEmpty = header.every((byte) => byte === 0);
    if (header.length < BLOCK_SIZE && isEmpty && emptyBlocks > 0) return entries;
    if (header.length < BLOCK_SIZE) throw at === 0 ? notTar() : damaged('it is truncated');
    if (isEmpty) {
      emptyBlocks++;
      at += BLOCK_SIZE;
      continue;
    }
    // One empty block is no end: the archive was overwritten there.
    if (!hasChecksum(header) || emptyBlocks === 1) {
      throw at === 0 ? notTar() : damaged(`the header at byte ${at} is damaged`);
    }
    emptyBlocks = 0;
    at += BLOCK_SIZE;
    const flag = String.fromCharCode(header[fields.type[0]] ?? 0);
    let size = numberIn(header, fields.size);
    if (DESCRIPTION_TYPES.includes(flag)) {
      if (size > MAX_DESCRIPTION) throw damaged('a header is too large');
      describe(flag === 'g' ? global : described, flag, await tar.read(at, size));
    } else {
      const description = { ...global, ...described };
      size = TYPES_WITHOUT_DATA.includes(flag) ? 0 : (description.size ?? size);
      if (at + size > MAX_ARCHIVE_SIZE) throw damaged('a file is too large');
      if (!SKIPPED_TYPES.includes(flag)) {
        const { name, linkname, rawName } = namesOf(header, description, decode);
        if ((rawNames.get(name) ?? rawName) !== rawName) throw collision(name);
        rawNames.set(name, rawName);
        const type = typeOf(name, flag, description);
        const metadata = metadataOf(header, description);
        entries.push({ name, type, linkname, offset: at, size, ...metadata });
      }
      described = {};
    }
    at += padded(size);
  }
}

function typeOf(name: string, flag: string, { sparse }: Description): Entry['type'] {
  if (flag === 'S' || sparse === true) throw partOf(name, 'sparse');
  if (flag === 'M') throw partOf(name, 'continued');
  const type = entryTypes[flag];
  if (type === undefined) {
    throw new DiskError(
      'EINVAL',
      `"${name}" is a device or another special file; leave it out of the archive`,
    );
  }
  // Archives from before POSIX mark directories this way.
  return type === 'file' && name.endsWith('/') ? 'directory' : type;
}

function metadataOf(
  header: Uint8Array,
  description: Description,
): Pick<Entry, 'mode' | 'uid' | 'gid' | 'seconds' | 'nanoseconds'> {
  const id = (key: 'uid' | 'gid'): number =>
    Number(/^\d+$/.exec(description[key] ?? '') ?? numberIn(header, fields[key])) >>> 0;
  return {
    mode: numberIn(header, fields.mode) & 0o7777,
    uid: id('uid'),
    gid: id('gid'),
    ...(parseTime(description.mtime ?? '') ?? { seconds: secondsOf(header), nanoseconds: 0 }),
  };
}

/** GNU tar writes a time before 1970 in two's complement. */
function secondsOf(header: Uint8Array): number {
  const [offset, length] = fields.mtime;
  const field = header.subarray(offset, offset + length);
  const seconds =
    field[0] === 0xff
      ? -1 - field.reduce((sum, byte) => sum * 256 + (0xff - byte), 0)
      : numberIn(header, fields.mtime);
  return Number.isSafeInteger(seconds) ? seconds : 0;
}

function notTar(): DiskError {
  return new DiskError('EINVAL', 'it is not a tar archive; check what the URL or path refers to');
}

function damaged(reason: string): DiskError {
  return new DiskError('EINVAL', `${reason}; check that it is a complete tar file`);
}

function collision(name: string): DiskError {
  return new DiskError(
    'EINVAL',
    `two files would be called "${name}" after conversion to UTF-8; rename one of them`,
  );
}
