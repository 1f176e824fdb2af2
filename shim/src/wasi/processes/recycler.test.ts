import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Recycler } from './recycler.ts';

const UNIT = 65_536;

function instantiate(): WebAssembly.Exports {
  const memory = new WebAssembly.Memory({ initial: 2 });
  new Uint8Array(memory.buffer).set([1, 2, 3], 8190);
  return { memory };
}

const memoryOf = ({ memory }: WebAssembly.Exports) => memory as WebAssembly.Memory;

test('a used instance comes back with its first bytes, and zeros in what it has grown by', () => {
  const recycler = new Recycler();
  const first = recycler.take(instantiate);
  memoryOf(first).grow(300);
  const bytes = new Uint8Array(memoryOf(first).buffer);
  const expected = bytes.slice();
  // Each place in a page is the only one of some page that is not zero.
  for (let page = 0; page < 4096; page++) bytes[page * 4097] = 0x80;
  bytes.fill(9, 8000, 8200).fill(9, -1);
  assert.equal(recycler.take(instantiate), first);
  assert.equal(Buffer.compare(bytes, expected), 0);
});

test('an instance that has trapped or has grown large is replaced', () => {
  const recycler = new Recycler();
  const first = recycler.take(instantiate);
  recycler.discard();
  const second = recycler.take(instantiate);
  assert.notEqual(second, first);
  memoryOf(second).grow((512 << 20) / UNIT);
  assert.equal(memoryOf(recycler.take(instantiate)).buffer.byteLength, 2 * UNIT);
});
