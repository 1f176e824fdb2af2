/** The bytes of an image: a gzipped tar archive with an index. See docs/internals/image-format.md. */
import { concatenate } from '../../concatenate.ts';
import type { Host } from '../../host/host.ts';
import { ByteReader, ByteWriter } from '../commit/bytes.ts';
import { DiskError } from '../error.ts';
import { entryTypes, type Entry } from '../tar/read-tar.ts';
import { CHUNK_SIZE } from './chunk-cache.ts';
import { chunksOf, type RandomAccess } from './source.ts';

const MAGIC = 'BACKTABI';
const VERSION = 1;

/** The bytes of the magic, the version and the two sizes of the index. */
const PREAMBLE_SIZE = 20;

/** The largest index in bytes, before compression. */
export const MAX_INDEX_SIZE = 256 << 20;

/**
 * The preamble and the index are carried by empty gzip members, in the extra field of their headers,
 * which other programs skip. These are the bytes before and after such a field, and its size.
 */
const CARRIER_START = 16;
const carrierEnd = [3, 0, 0, 0, 0, 0, 0, 0, 0, 0];
const CARRIED_SIZE = 60_000;
const CARRIER_SIZE = CARRIER_START + CARRIED_SIZE + carrierEnd.length;

/** A gzip member with {@link CHUNK_SIZE} bytes of the tar archive, or fewer at its end. */
export interface StoredChunk {
  readonly size: number;
  /** The XXH32 of the member. */
  readonly checksum: number;
}

/** Everything that an image says about its tar archive. */
export interface Index {
  readonly chunks: readonly StoredChunk[];
  readonly entries: readonly Entry[];
}

/** Whether a file that starts with these bytes is an image. */
export function isImage(head: Uint8Array): boolean {
  const magic = String.fromCharCode(...head.subarray(CARRIER_START, CARRIER_START + MAGIC.length));
  return head[0] === 0x1f && head[1] === 0x8b && magic === MAGIC;
}

/** Makes one gzip member. */
export function gzip(bytes: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
  return transform(bytes, new CompressionStream('gzip'), Infinity);
}

/**
 * Decompresses one gzip member.
 *
 * @throws if it is damaged, or has more than `most` bytes
 */
export function gunzip(host: Host, bytes: Uint8Array, most: number): Promise<Uint8Array> {
  return transform(bytes, host.decompressor('gzip'), most);
}

async function transform(
  bytes: Uint8Array,
  { readable, writable }: CompressionStream,
  most: number,
): Promise<Uint8Array<ArrayBuffer>> {
  const writer = writable.getWriter();
  // The readable side reports a failure.
  writer.write(bytes.slice()).catch(() => undefined);
  writer.close().catch(() => undefined);
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of chunksOf(readable)) {
    pieces.push(piece);
    size += piece.length;
    if (size > most) throw damaged();
  }
  return concatenate(pieces);
}

/** The bytes of an image before its chunks. */
export async function encodeIndex({ chunks, entries }: Index): Promise<Uint8Array<ArrayBuffer>> {
  const index = new ByteWriter();
  index.varint(chunks.length);
  for (const { size, checksum } of chunks) {
    index.varint(size);
    index.uint32(checksum);
  }
  // One string is decoded much faster than many.
  index.string(entries.map(({ name, linkname }) => `${name}\0${linkname}\0`).join(''));
  let end = 0;
  for (const { type, offset, size, mode, uid, gid, seconds, nanoseconds } of entries) {
    index.uint8(entryTypes.indexOf(type));
    for (const number of [offset - end, size, mode, uid, gid, nanoseconds]) index.varint(number);
    index.signed(seconds);
    end = offset + size;
  }
  if (index.length > MAX_INDEX_SIZE) {
    throw new DiskError('EFBIG', 'its index would exceed 256 MiB; split it into several images');
  }
  const compressed = await gzip(index.finish());
  const preamble = new ByteWriter();
  for (const char of MAGIC) preamble.uint8(char.charCodeAt(0));
  for (const number of [VERSION, compressed.length, index.length]) preamble.uint32(number);
  const carried = concatenate([preamble.finish(), compressed]);
  const carriers: Uint8Array[] = [];
  for (let at = 0; at < carried.length; at += CARRIED_SIZE) {
    const field = carried.subarray(at, at + CARRIED_SIZE);
    const uint16 = (number: number): number[] => [number & 0xff, number >> 8];
    const header = [0x1f, 0x8b, 8, 4, 0, 0, 0, 0, 0, 0xff, ...uint16(field.length + 4)];
    const start = [...header, 0x42, 0x54, ...uint16(field.length)];
    carriers.push(Uint8Array.from(start), field, Uint8Array.from(carrierEnd));
  }
  return concatenate(carriers);
}

/**
 * Reads the index of an image, with at most one read.
 *
 * @param head - the start of the image
 * @returns the index, and the offset of the first chunk
 * @throws DiskError EINVAL
 */
export async function readIndex(
  host: Host,
  image: RandomAccess,
  head: Uint8Array,
): Promise<Index & { start: number }> {
  if (head.length < CARRIER_START + PREAMBLE_SIZE) throw damaged();
  const preamble = new ByteReader(head, CARRIER_START + MAGIC.length);
  const [version, compressedSize, size] = [preamble.uint32(), preamble.uint32(), preamble.uint32()];
  if (version !== VERSION) {
    throw new DiskError(
      'EINVAL',
      `the image has format version ${version} and this backtab reads version ${VERSION}; use a newer backtab`,
    );
  }
  if (Math.max(compressedSize, size) > MAX_INDEX_SIZE) throw damaged();
  const carried = PREAMBLE_SIZE + compressedSize;
  const start = carried + Math.ceil(carried / CARRIED_SIZE) * (CARRIER_SIZE - CARRIED_SIZE);
  const rest = start > head.length ? [await image.read(head.length, start - head.length)] : [];
  const carriers = concatenate([head, ...rest]).subarray(0, start);
  if (carriers.length < start) throw damaged();
  const fields: Uint8Array[] = [];
  for (let at = 0; at < start; at += CARRIER_SIZE) {
    fields.push(
      carriers.subarray(at, at + CARRIER_SIZE).subarray(CARRIER_START, -carrierEnd.length),
    );
  }
  try {
    return {
      ...decodeIndex(await gunzip(host, concatenate(fields).subarray(PREAMBLE_SIZE), size)),
      start,
    };
  } catch (cause) {
    throw damaged(cause);
  }
}

function decodeIndex(bytes: Uint8Array): Index {
  const reader = new ByteReader(bytes);
  const chunks: StoredChunk[] = [];
  for (let count = reader.varint(); count > 0; count--) {
    const [size, checksum] = [reader.varint(), reader.uint32()];
    if (!(size <= 2 * CHUNK_SIZE)) throw damaged();
    chunks.push({ size, checksum });
  }
  const names = reader.string();
  let nameAt = 0;
  const nextName = (): string => {
    const from = nameAt;
    nameAt = names.indexOf('\0', from) + 1;
    if (nameAt === 0) throw damaged();
    return names.slice(from, nameAt - 1);
  };
  const entries: Entry[] = [];
  for (let end = 0; !reader.done;) {
    const type = entryTypes[reader.uint8()];
    const offset = end + reader.varint();
    const size = reader.varint();
    const [mode, uid, gid] = [reader.varint(), reader.varint() >>> 0, reader.varint() >>> 0];
    const [nanoseconds, seconds] = [reader.varint(), reader.signed()];
    end = offset + size;
    const isValid = end <= chunks.length * CHUNK_SIZE && nanoseconds < 1e9;
    if (type === undefined || !isValid) throw damaged();
    const [name, linkname] = [nextName(), nextName()];
    entries.push({ name, type, linkname, offset, size, mode, uid, gid, seconds, nanoseconds });
  }
  return { chunks, entries };
}

function damaged(cause?: unknown): DiskError {
  return new DiskError('EINVAL', 'the index of the image is damaged; make the image again', {
    cause,
  });
}
