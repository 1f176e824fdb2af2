/**
 * Tar archives of all dialects, with odd fields and valid checksums. Importing one, mounting it and
 * mounting its image give the same tree, and what was imported can be stored and exported.
 */
import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { concatenate } from '../../../shim/src/concatenate.ts';
import { makeImage } from '../../../shim/src/disk/archive/make-image.ts';
import { MemoryMedium, MemoryStore, openDisk } from '../../../shim/src/disk/index.ts';
import { exportTar } from '../../../shim/src/disk/tar/export-tar.ts';
import { BLOCK_SIZE, fields, padded, sumOf } from '../../../shim/src/disk/tar/headers.ts';
import { importTar } from '../../../shim/src/disk/tar/import-tar.ts';
import type { Random } from '../../../shim/src/disk/testing/random.ts';
import { testHost } from '../../../shim/src/host/testing/hosts.ts';
import { describe, mount, unlessRefused } from './archives.ts';
import type { Fuzzer } from './main.ts';
import { mutateBytes, type Bytes } from './mutate.ts';

/** Each character is one byte. */
const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');

const names = ['a', 'b', 'c', 'd/', 'd/a', 'd/e/f', './b', 'd//g', '\xc3\xa9', '\xef\xbb\xbfa'];
const oddNames = [
  ...['', '.', './', '/', '/a', '..', 'd/../a', 'a/', 'a/b', 'd', 'a\0b', '\xe9', '__proto__'],
  ...['n'.repeat(255), 'n'.repeat(256), 'p/'.repeat(300), 'p/'.repeat(2100), 'n'.repeat(20_000)],
];
const oddFields = [
  ...['', ' 7 ', '-1', '+1', '8', '1 1', '0x10', '1000', '777777777777', '\x80', '\xff'.repeat(12)],
  ...['\x80\0\0\0\0\0\0\x01', '\x80\0\0\0\0\0\0\0\0\0\x02\0', '\x80\0\0\0\x01\0\0\0\0\0\0\0'],
  ...[
    '\x80\0\0\0\0\x1f'.padEnd(12, '\xff'),
    '\xff'.repeat(6).padEnd(12, '\0'),
    '\x80'.padEnd(12, '\xff'),
  ],
];
const oddNumbers = [
  ...['', '0', '1', '512', '-1', '-1.5', '1.', '.5', '1e3', '1x', '0.9999999999', '4294967296'],
  ...['999999999999999', '-999999999999999', '9007199254740993', '9'.repeat(400)],
];

/** Mostly one of the usual values. */
function mostly<T>(random: Random, usual: readonly T[], odd: readonly T[]): T {
  return random.pick(random.below(12) === 0 ? odd : usual);
}

function entryOf(random: Random, type: string, data: Uint8Array): Uint8Array[] {
  let header = new Uint8Array(BLOCK_SIZE);
  const set = ([offset, length]: readonly [number, number], text: string): void => {
    header.fill(0, offset, offset + length).set(bytesOf(text).subarray(0, length), offset);
  };
  set(fields.name, mostly(random, names, oddNames));
  set(fields.linkname, mostly(random, names, oddNames));
  set(fields.prefix, mostly(random, [''], names));
  set(fields.magic, random.pick(['ustar\0', 'ustar ', '']));
  set(fields.type, type);
  set(fields.size, data.length.toString(8));
  const { mode, uid, gid, mtime, size } = fields;
  for (const field of [mode, uid, gid, mtime]) set(field, random.below(1 << 13).toString(8));
  if (random.below(6) === 0)
    set(random.pick([mode, uid, gid, mtime, size]), random.pick(oddFields));
  if (random.below(20) === 0)
    header = concatenate([mutateBytes(random, header), header]).slice(0, BLOCK_SIZE);
  set(fields.checksum, sumOf(header).toString(8));
  return [header, data, new Uint8Array(padded(data.length) - data.length)];
}

function paxRecord(random: Random): string {
  const numeric = ['size', 'uid', 'gid', 'mtime', 'mtime'];
  const key = mostly(random, ['path', 'linkpath', 'comment', ...numeric], ['', 'GNU.sparse.map']);
  const value = numeric.includes(key) ? random.pick(oddNumbers) : mostly(random, names, oddNames);
  const rest = ` ${key}=${value}\n`;
  const length = rest.length + String(rest.length + String(rest.length).length).length;
  return mostly(random, [String(length)], [...oddNumbers, String(length + 1)]) + rest;
}

function dataOf(random: Random, type: string): Uint8Array {
  if ('LK'.includes(type)) return bytesOf(`${mostly(random, names, oddNames)}\0`);
  if ('xXg'.includes(type)) {
    return bytesOf(Array.from({ length: random.below(4) }, () => paxRecord(random)).join(''));
  }
  if ('125'.includes(type)) return new Uint8Array(0);
  // A parser that miscounts finds a header in the data.
  if (random.below(8) === 0) return concatenate(entryOf(random, '0', bytesOf('inner')));
  return random.bytes(mostly(random, [0, 1, 511, 512, 513], [66_000]));
}

function archiveOf(random: Random): Bytes {
  const parts: Uint8Array[] = [];
  for (let count = 1 + random.below(6); count > 0; count--) {
    const type = mostly(random, Array.from('0000\x001255xxgLK'), Array.from('3467ADMSVXZ'));
    parts.push(...entryOf(random, type, dataOf(random, type)));
    parts.push(new Uint8Array(random.below(30) === 0 ? random.pick([512, 1024]) : 0));
  }
  const tar = concatenate([...parts, new Uint8Array(mostly(random, [1024], [0, 512, 513, 9000]))]);
  const packed = mostly(random, [false], [true]) ? new Uint8Array(gzipSync(tar)) : tar;
  return random.below(20) === 0 ? mutateBytes(random, packed) : packed;
}

async function imported(archive: Bytes): Promise<{ tree: unknown; exported: Bytes }> {
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium));
  try {
    await importTar(disk, new Blob([archive]).stream(), '/');
  } catch (error) {
    await disk.close();
    throw error;
  }
  const tree = await describe(disk);
  await disk.close();
  const stored = await openDisk(testHost, new MemoryStore(medium));
  assert.deepEqual(await describe(stored), tree, 'the stored disk differs');
  const exported = new Uint8Array(await new Response(exportTar(stored, '/')).arrayBuffer());
  await stored.close();
  return { tree, exported };
}

export const fuzz: Fuzzer = async (random) => {
  const archive = archiveOf(random);
  const disk = await unlessRefused(['EINVAL'], mount(archive));
  const mounted = disk && (await describe(disk));
  const image = await unlessRefused(['EINVAL'], makeImage(archive));
  const ofImage = image && (await describe(await mount(new Uint8Array(await image.arrayBuffer()))));
  assert.deepEqual(ofImage, mounted);
  const codes = ['EINVAL', 'EISDIR', 'ENOTDIR', 'ENAMETOOLONG'];
  const { tree, exported } = (await unlessRefused(codes, imported(archive))) ?? {};
  if (exported === undefined || mounted === undefined) return false;
  assert.deepEqual(tree, mounted);
  // An export has no entry for its top.
  assert.deepEqual({ ...(await describe(await mount(exported))), '/': mounted['/'] }, mounted);
  return true;
};
