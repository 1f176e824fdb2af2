/** Reads the zip archives that wheels are. A member is decompressed only when it is needed. */
import { binary, textOf, type userFiles } from 'backtab/server';

const END_OF_DIRECTORY = 0x06054b50;
const ZIP64_LOCATOR = 0x07064b50;
const ZIP64_FIELD = 1;
/** A size or offset that stands for one in a ZIP64 field. */
const ELSEWHERE = 0xffffffff;
const DIRECTORY_ENTRY = 0x02014b50;
const STORED = 0;
const DEFLATED = 8;
const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, DEFLATED, 0, 0, 0, 0, 0, 0, 0);

/**
 * Returns the files of an archive by name.
 *
 * @throws RangeError if it is damaged. `read` rejects if a member is.
 * @throws Error with the code `ENOTSUP` if a member is encrypted, or is neither stored nor deflated.
 */
export function readZip(bytes: Uint8Array): userFiles.Tree {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const u16 = (at: number): number => view.getUint16(at, true);
  const u32 = (at: number): number => view.getUint32(at, true);
  const u64 = (at: number): number => Number(view.getBigUint64(at, true));
  let end = bytes.length - 22;
  while (u32(end) !== END_OF_DIRECTORY) end--;
  const end64 = end >= 20 && u32(end - 20) === ZIP64_LOCATOR ? u64(end - 12) : undefined;
  const [length, first] =
    end64 === undefined ? [u32(end + 12), u32(end + 16)] : [u64(end64 + 40), u64(end64 + 48)];
  /** The size, the compressed size and the header's offset of the entry at `at`. */
  const placeOf = (at: number): number[] => {
    const short = [24, 20, 42].map((offset) => u32(at + offset));
    if (!short.includes(ELSEWHERE)) return short;
    let field = at + 46 + u16(at + 28);
    while (u16(field) !== ZIP64_FIELD) field += 4 + u16(field + 2);
    let next = field - 4;
    return short.map((value) => (value === ELSEWHERE ? u64((next += 8)) : value));
  };
  const entries: userFiles.Tree = new Map();
  for (let at = first; at < first + length;) {
    if (u32(at) !== DIRECTORY_ENTRY) throw new RangeError('its directory is damaged');
    const [isEncrypted, method] = [(u16(at + 8) & 1) !== 0, u16(at + 10)];
    if (isEncrypted || (method !== STORED && method !== DEFLATED))
      throw Object.assign(new Error('it is not deflated'), { code: 'ENOTSUP' });
    const [size = 0, compressed = 0, header = 0] = placeOf(at);
    // Some tools of Windows write its separator.
    const name = textOf(bytes.subarray(at + 46, at + 46 + u16(at + 28))).replaceAll('\\', '/');
    const start = header + 30 + u16(header + 26) + u16(header + 28);
    const data = bytes.subarray(start, start + compressed);
    // The checksum and the size.
    const trailer = [
      bytes.subarray(at + 16, at + 20),
      Uint8Array.of(size, size >> 8, size >> 16, size >> 24),
    ];
    const blocks = (): Uint8Array[] => (method === STORED ? storedBlocks(data) : [data]);
    if (!name.endsWith('/')) {
      entries.set(name, {
        digest: `z${u32(at + 16).toString(36)}-${size}`,
        // As a gzip member, it is verified too.
        read: () => gunzip(binary.concatenate([GZIP_HEADER, ...blocks(), ...trailer])),
      });
    }
    at += 46 + u16(at + 28) + u16(at + 30) + u16(at + 32);
  }
  return entries;
}

/** Wraps bytes as a deflate stream without compression. */
function storedBlocks(data: Uint8Array): Uint8Array[] {
  const blocks = [];
  for (let at = 0, isLast = false; !isLast; at += 0xffff) {
    const block = data.subarray(at, at + 0xffff);
    const { length } = block;
    isLast = at + length === data.length;
    blocks.push(Uint8Array.of(Number(isLast), length, length >> 8, ~length, ~length >> 8), block);
  }
  return blocks;
}

async function gunzip(member: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  // The streams of Node.js take many times as long for small files. A copy frees the rest of zlib's buffer.
  if (typeof process === 'object' && 'getBuiltinModule' in process)
    return new Uint8Array(process.getBuiltinModule('node:zlib').gunzipSync(member));
  const source = new ReadableStream<Uint8Array<ArrayBuffer>>({
    start(controller) {
      controller.enqueue(member);
      controller.close();
    },
  });
  return await binary.readAll(source.pipeThrough(new DecompressionStream('gzip')));
}
