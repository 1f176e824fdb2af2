import assert from 'node:assert/strict';
import { test } from 'node:test';
import { constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { decompress } from './decompress.ts';
import { textOf } from './text.ts';

const PARTS = ['first', '', 'ab'.repeat(200), 'x'.repeat(400_000), 'last'];
const SKIPPABLE = Buffer.from('502a4d180100000007', 'hex');
const params = { [constants.ZSTD_c_checksumFlag]: 1, [constants.ZSTD_c_contentSizeFlag]: 0 };

const formats: Record<string, (text: string) => Buffer> = {
  gzip: (text) => gzipSync(text),
  zstd: (text) => zstdCompressSync(text),
  pzstd: (text) => Buffer.concat([SKIPPABLE, zstdCompressSync(text, { params })]),
};

for (const [name, compress] of Object.entries(formats)) {
  test(`a file of ${name} gives all its members, or an error`, async () => {
    const file = Buffer.concat(PARTS.map(compress));
    assert.ok(textOf(await decompress(file)) === PARTS.join(''));
    for (const damaged of [
      file.subarray(0, -1),
      file.subarray(0, -10),
      Buffer.concat([file, Buffer.from('DO 1;')]),
    ])
      await assert.rejects(decompress(damaged), /truncated or corrupt/);
  });
}
