import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Recycler } from './recycler.ts';

const UNIT = 65_536;

function instantiate(): WebAssembly.Exports {
  const memory = new WebAssembly.Memory({ initial: 2 });
  new Uint8Array(memory.buffer).set([1, 2, 3], 8190);
  const pointer = (value: number) => new WebAssembly.Global({ value: 'i32', mutable: true }, value);
  return { memory, __stack_pointer: pointer(4096), __tls_base: pointer(64) };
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
  const pointers = [first['__stack_pointer'], first['__tls_base']] as WebAssembly.Global[];
  for (const pointer of pointers) pointer.value = 8;
  assert.equal(recycler.take(instantiate), first);
  assert.deepEqual(
    pointers.map(({ value }): unknown => value),
    [4096, 64],
  );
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

test('an instance whose stack pointer cannot be reset is not kept', () => {
  const recycler = new Recycler();
  const withoutThreads = () => ({ memory: memoryOf(instantiate()) });
  assert.notEqual(recycler.take(withoutThreads), recycler.take(withoutThreads));
});
