import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader } from './bytes.ts';

test('a varint of any length is a safe integer or an error', () => {
  const endless = Uint8Array.of(...new Uint8Array(200).fill(0x80), 0);
  assert.throws(() => new ByteReader(endless).varint(), { code: 'EIO' });
});
