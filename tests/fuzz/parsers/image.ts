/** Images whose index or chunks are changed below their compression and checksums. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { concatenate } from '../../../shim/src/concatenate.ts';
import { readIndex, encodeIndex } from '../../../shim/src/disk/archive/image-format.ts';
import { makeImage } from '../../../shim/src/disk/archive/make-image.ts';
import { xxh32 } from '../../../shim/src/disk/commit/checksum.ts';
import type { Random } from '../../../shim/src/disk/testing/random.ts';
import { testHost } from '../../../shim/src/host/testing/hosts.ts';
import { describe, mount, unlessRefused } from './archives.ts';
import type { Fuzzer } from './main.ts';
import { mutateBytes, repeat } from './mutate.ts';

const mtime = new Date(1e12);
const tar = await packTar([
  { header: { name: 'd/', type: 'directory', size: 0, mtime } },
  { header: { name: 'd/large', size: 70_000, mtime }, body: new Uint8Array(70_000).fill(7) },
  { header: { name: 'é', size: 1, mtime, uid: 3_000_000 }, body: 'a' },
  { header: { name: 'l', type: 'link', linkname: 'd/large', size: 0, mtime } },
  { header: { name: 's', type: 'symlink', linkname: 'd', size: 0, mtime } },
]);
const image = new Uint8Array(await (await makeImage(new Uint8Array(tar))).arrayBuffer());
const { start, chunks, entries } = await readIndex(
  testHost,
  { read: () => Promise.resolve(image) },
  image,
);

/** Offsets in the image's one carrier; see docs/internals/image-format.md. */
const [SIZES, INDEX, END_SIZE] = [28, 36, 10];
const index = gunzipSync(image.subarray(INDEX, start - END_SIZE));

function withOtherIndex(random: Random): Uint8Array {
  const mutated = repeat<Uint8Array>(random, index, mutateBytes);
  const compressed = gzipSync(mutated);
  const head = Buffer.from(image.subarray(0, INDEX));
  head.writeUint32LE(compressed.length, SIZES);
  head.writeUint32LE(mutated.length, SIZES + 4);
  return concatenate([head, compressed, image.subarray(start - END_SIZE)]);
}

async function withOtherChunk(random: Random): Promise<Uint8Array> {
  const rest = image.subarray(start + (chunks[0]?.size ?? 0));
  const member = gzipSync(new Uint8Array(random.pick([0, 1, 65_535, 65_536, 65_537, 1 << 20])));
  const first = random.below(2) === 0 ? member : mutateBytes(random, member);
  const chunk = { size: first.length, checksum: xxh32(first, 0, first.length, 0) };
  return concatenate([await encodeIndex({ chunks: chunks.with(0, chunk), entries }), first, rest]);
}

export const fuzz: Fuzzer = async (random) => {
  const anywhere = (): Uint8Array => mutateBytes(random, image);
  const make = random.pick([
    withOtherIndex,
    withOtherIndex,
    withOtherIndex,
    withOtherChunk,
    anywhere,
  ]);
  const disk = await unlessRefused(['EINVAL'], mount(await make(random)));
  return disk !== undefined && (await unlessRefused(['EIO'], describe(disk))) !== undefined;
};
