import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DirectCopies } from './direct-copies.ts';

const LIMIT = 100;

function setUp() {
  const memories = Array.from({ length: 4 }, () => new WebAssembly.Memory({ initial: 1 }));
  const [kernel = assert.fail(), ...programs] = memories;
  const copies = new DirectCopies(LIMIT);
  for (const [index, program] of programs.entries()) copies.add(index + 1, program, kernel);
  const byHost: number[][] = [];
  // cast: it returns a function with the type of the host's.
  const copy = copies.wrap((...args: number[]) => byHost.push(args)) as (...args: number[]) => void;
  const bytes = (instance: number) => new Uint8Array((memories[instance] ?? assert.fail()).buffer);
  return { copies, copy, byHost, bytes, memories };
}

test('copies between the kernel and a program do not call the host, also after growth', () => {
  const { copy, byHost, bytes, memories } = setUp();
  bytes(2).set([1, 2, 3], 10);
  memories[3]?.grow(1);
  copy(0, 20, 2, 10, 3);
  copy(3, 70_000, 0, 21, 2);
  assert.deepEqual([...bytes(0).subarray(19, 24)], [0, 1, 2, 3, 0]);
  assert.deepEqual([...bytes(3).subarray(69_999, 70_003)], [0, 2, 3, 0]);
  assert.ok(bytes(1).every((byte) => byte === 0));
  assert.deepEqual(byHost, []);
});

test('the host gets large copies, and those without the kernel or within it', () => {
  const { copy, byHost } = setUp();
  const calls = [
    [1, 5, 0, 6, LIMIT],
    [1, 5, 2, 6, 1],
    [1, 5, 1, 6, 1],
    [0, 5, 0, 6, 1],
  ];
  for (const call of calls) copy(...call);
  assert.deepEqual(byHost, calls);
});

test('a copy from a dropped instance traps', () => {
  const { copies, copy } = setUp();
  copies.drop(2);
  assert.throws(() => copy(0, 0, 2, 0, 1), WebAssembly.RuntimeError);
});
