// pako: the browser's DecompressionStream takes one gzip member and fails at a second.
import {
  Z_BUF_ERROR,
  Z_NO_FLUSH,
  Z_OK,
  Z_STREAM_END,
  ZStream,
  zlibInflate,
  zlibInflateInit2,
  zlibInflateReset,
} from 'pako';
import { DiskError } from '../error.ts';
import { streamOf } from '../streams.ts';
import { DamagedTarError } from './headers.ts';

/** How the formats begin that are often taken for a tar archive, and what makes one of them. */
const foreignFormats = [
  ['\xfd7zXZ', 'is compressed by xz: decompress it first, with xz -d'],
  ['\x28\xb5\x2f\xfd', 'is compressed by zstd: decompress it first, with zstd -d'],
  // The digit is the size of its blocks.
  ...Array.from(
    '123456789',
    (digit) =>
      [`BZh${digit}1AY&SY`, 'is compressed by bzip2: decompress it first, with bzip2 -d'] as const,
  ),
  ['PK\x03\x04', 'is a zip file: unpack it, and pack its contents with tar'],
] as const;

const GZIP_MAGIC = '\x1f\x8b';

/** Bytes that tell all formats apart. */
const MAGIC_LENGTH = 10;

/** Decompressed bytes that are passed on at a time. */
const OUTPUT_SIZE = 64 << 10;

/** Whether an archive that starts with these bytes is not a plain tar archive. */
export function isCompressed(head: Uint8Array): boolean {
  const magic = String.fromCharCode(...head.subarray(0, MAGIC_LENGTH));
  return magic.startsWith(GZIP_MAGIC) || foreignFormats.some(([start]) => magic.startsWith(start));
}

/**
 * The stream itself, or decompressed where its first bytes say that gzip has made it.
 *
 * @throws DiskError EINVAL for an archive in another format.
 */
export async function gunzipIfNeeded(
  stream: ReadableStream<Uint8Array>,
): Promise<ReadableStream<Uint8Array<ArrayBuffer>>> {
  const reader = stream.getReader();
  const head: Uint8Array[] = [];
  let magic = '';
  while (magic.length < MAGIC_LENGTH) {
    const { done, value } = await reader.read();
    if (done) break;
    head.push(value);
    magic += String.fromCharCode(...value.subarray(0, MAGIC_LENGTH - magic.length));
  }
  const foreign = foreignFormats.find(([start]) => magic.startsWith(start));
  if (foreign !== undefined) {
    await reader.cancel();
    throw new DiskError('EINVAL', `the archive ${foreign[1]}`);
  }
  const whole = piecesOf(head, reader);
  return streamOf(magic.startsWith(GZIP_MAGIC) ? gunzip(whole) : whole, reader);
}

/** What was read already, and the rest. */
async function* piecesOf(
  head: readonly Uint8Array[],
  reader: ReadableStreamDefaultReader<Uint8Array>,
): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  let ended = false;
  try {
    for (const piece of head) yield piece.slice();
    for (;;) {
      const { done, value } = await reader.read();
      ended = done;
      if (done) return;
      yield value.slice();
    }
  } finally {
    // Where nobody wants the rest, whoever makes it can stop.
    if (!ended) await reader.cancel();
  }
}

/**
 * Decompresses gzip's members one after the other, as `cat a.gz b.gz` puts them together. Zeros may
 * follow each, as on media that are written in blocks.
 */
async function* gunzip(
  compressed: AsyncIterable<Uint8Array<ArrayBuffer>>,
): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  const zlib = new ZStream();
  // The largest window, and gzip's frame only.
  zlibInflateInit2(zlib, 15 + 16);
  zlib.output = new Uint8Array(OUTPUT_SIZE);
  let inMember = false;
  for await (const chunk of compressed) {
    zlib.input = chunk;
    zlib.next_in = 0;
    zlib.avail_in = chunk.length;
    for (;;) {
      if (!inMember) {
        while (chunk[zlib.next_in] === 0) zlib.next_in++;
        zlib.avail_in = chunk.length - zlib.next_in;
        if (zlib.avail_in === 0) break;
        zlibInflateReset(zlib);
        inMember = true;
      }
      zlib.next_out = 0;
      zlib.avail_out = OUTPUT_SIZE;
      const status = zlibInflate(zlib, Z_NO_FLUSH);
      if (zlib.next_out > 0) yield zlib.output.slice(0, zlib.next_out);
      if (status === Z_STREAM_END) inMember = false;
      else if (status !== Z_OK && status !== Z_BUF_ERROR) {
        throw new DamagedTarError(`damaged gzip data: ${zlib.msg}`);
      }
      // It had room left, so it has taken all that there was.
      else if (zlib.avail_out > 0) break;
    }
  }
  if (inMember) throw new DamagedTarError('the gzip data is truncated');
}
