/** Reads the zip archives that wheels are. A member is decompressed only when it is needed. */
import { concatenate } from '../../shim/src/concatenate.ts';
import { readAll } from '../../servers/src/streams.ts';
import type { Tree } from '../../servers/src/tree.ts';

const END_OF_DIRECTORY = 0x06054b50;
const DIRECTORY_ENTRY = 0x02014b50;
const STORED = 0;
const DEFLATED = 8;
const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, DEFLATED, 0, 0, 0, 0, 0, 0, 0);

/**
 * Returns the files of an archive by name.
 *
 * @throws RangeError if it is damaged. `read` rejects if a member is.
 */
export function readZip(bytes: Uint8Array): Tree {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const u16 = (at: number): number => view.getUint16(at, true);
  const u32 = (at: number): number => view.getUint32(at, true);
  let end = bytes.length - 22;
  while (u32(end) !== END_OF_DIRECTORY) end--;
  const entries: Tree = new Map();
  for (let at = u32(end + 16), last = at + u32(end + 12); at < last;) {
    if (u32(at) !== DIRECTORY_ENTRY) throw new RangeError('its directory is damaged');
    const [method, header] = [u16(at + 10), u32(at + 42)];
    const name = new TextDecoder().decode(bytes.subarray(at + 46, at + 46 + u16(at + 28)));
    const start = header + 30 + u16(header + 26) + u16(header + 28);
    const data = bytes.subarray(start, start + u32(at + 20));
    // The checksum and the size.
    const trailer = [bytes.subarray(at + 16, at + 20), bytes.subarray(at + 24, at + 28)];
    if (method !== STORED && method !== DEFLATED) throw new RangeError('it is not deflated');
    const blocks = (): Uint8Array[] => (method === STORED ? storedBlocks(data) : [data]);
    if (!name.endsWith('/')) {
      entries.set(name, {
        digest: `z${u32(at + 16).toString(36)}-${u32(at + 24)}`,
        // As a gzip member, it is verified too.
        read: () => gunzip(concatenate([GZIP_HEADER, ...blocks(), ...trailer])),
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
  return await readAll(source.pipeThrough(new DecompressionStream('gzip')));
}
