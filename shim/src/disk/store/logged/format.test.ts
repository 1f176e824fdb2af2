import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter } from '../../commit/bytes.ts';
import { Random, seeds } from '../../testing/random.ts';
import type { StoreOperation } from '../store.ts';
import { Changes } from './changes.ts';
import {
  areaOf,
  decodeHeader,
  decodeMark,
  encodeHeader,
  encodeMark,
  encodeRecord,
  readLog,
} from './format.ts';

const put = (key: number, byte: number): StoreOperation => ({
  kind: 'put',
  table: 'journal',
  key,
  value: new Uint8Array(10).fill(byte),
});

/** A log of two areas, each with some records of one operation. */
function makeLog(first: number, second: number): { file: Uint8Array; ends: number[] } {
  const file = new Uint8Array(areaOf(1) + 10_000);
  const ends: number[] = [];
  let sequence = 5;
  for (const [generation, count] of [first, second].entries()) {
    let at = areaOf(generation);
    for (let i = 0; i < count; i++) {
      const writer = new ByteWriter();
      encodeRecord(writer, { epoch: 7, generation, sequence }, at, [put(sequence, sequence)]);
      file.set(writer.finish(), at);
      at += writer.length;
      ends.push(at);
      sequence++;
    }
  }
  return { file, ends };
}

function keysOf(operations: readonly StoreOperation[]): unknown[] {
  return operations.map((operation) => (operation.kind === 'delete' ? undefined : operation.key));
}

test('a log is read from its mark on, over both areas', () => {
  const { file } = makeLog(3, 2);
  assert.deepEqual(
    keysOf(readLog(file, { epoch: 7, generation: 0, sequence: 5 })),
    [5, 6, 7, 8, 9],
  );
  assert.deepEqual(keysOf(readLog(file, { epoch: 7, generation: 1, sequence: 8 })), [8, 9]);
  assert.deepEqual(readLog(file, { epoch: 8, generation: 0, sequence: 5 }), []);
  assert.deepEqual(readLog(file, { epoch: 7, generation: 2, sequence: 10 }), []);
});

test('nothing counts behind a record that is not whole', () => {
  const { file, ends } = makeLog(3, 2);
  const mark = { epoch: 7, generation: 0, sequence: 5 };
  for (const [i, end] of ends.entries()) {
    const torn = file.slice();
    torn[end - 1] = (torn[end - 1] ?? 0) ^ 1;
    assert.deepEqual(keysOf(readLog(torn, mark)), [5, 6, 7, 8, 9].slice(0, i), `record ${i}`);
    assert.deepEqual(keysOf(readLog(file.slice(0, end), mark)), [5, 6, 7, 8, 9].slice(0, i + 1));
  }
});

test('marks and headers are read back, and nothing else is taken for one', () => {
  const mark = { epoch: 0xffffffff, generation: 2 ** 40, sequence: 2 ** 50 };
  assert.deepEqual(decodeMark(encodeMark(mark)), mark);
  assert.equal(decodeHeader(encodeHeader(1_700_000_000)), 1_700_000_000);
  for (const [encoded, decode] of [
    [encodeMark(mark), decodeMark],
    [encodeHeader(1_700_000_000), decodeHeader],
  ] as const) {
    for (let at = 0; at < encoded.length; at++) {
      const changed = encoded.slice();
      changed[at] = (changed[at] ?? 0) ^ 0x10;
      const found = ((): unknown => {
        try {
          return decode(changed);
        } catch {
          return undefined;
        }
      })();
      assert.equal(found, undefined, `byte ${at}`);
    }
  }
});

for (const seed of seeds(20)) {
  test(`all operations come back, whatever their keys, seed ${seed}`, () => {
    const random = new Random(seed);
    const number = (): number => random.pick([0, 1, 300, 2 ** 40, Number.MAX_SAFE_INTEGER]);
    const name = (): string => random.pick(['a', 'ü'.repeat(100), '\ufeffb', '', '𝄞']);
    const operations = Array.from({ length: random.below(40) }, (): StoreOperation => {
      const value = random.bytes(random.pick([0, 1, 5000]));
      const ino = number();
      switch (random.below(5)) {
        case 0:
          return {
            kind: 'delete',
            table: 'blocks',
            range: { from: [ino, 3], to: [ino, Infinity] },
          };
        case 1:
          return { kind: 'delete', table: 'journal', range: { from: 3, to: number() } };
        case 2:
          return { kind: 'put', table: 'entries', key: [ino, name()], value };
        case 3:
          return { kind: 'put', table: 'meta', key: 'format', value };
        default:
          return { kind: 'add', table: 'journal', key: number(), value };
      }
    });
    const mark = { epoch: random.below(2 ** 32), generation: random.below(9), sequence: number() };
    const at = areaOf(mark.generation);
    const writer = new ByteWriter();
    encodeRecord(writer, mark, at, operations);
    const file = new Uint8Array(at + writer.length);
    file.set(writer.finish(), at);
    assert.deepEqual(readLog(file, mark), operations);
  });
}

test('of many changes the last ones are left, and what a deletion has come before', () => {
  const rest = new Changes([
    put(1, 1),
    put(2, 2),
    { kind: 'delete', table: 'journal', range: { from: 1, to: 2 } },
    put(2, 3),
    { kind: 'put', table: 'blocks', key: [1, 0], value: new Uint8Array(1) },
    { kind: 'put', table: 'blocks', key: [1, 5], value: new Uint8Array(1) },
    { kind: 'put', table: 'blocks', key: [2, 5], value: new Uint8Array(1) },
    { kind: 'delete', table: 'blocks', range: { from: [1, 1], to: [1, Infinity] } },
    put(2, 4),
  ]).operations();
  assert.deepEqual(
    rest.map((each) => (each.kind === 'delete' ? each.range : [each.table, each.key])),
    [
      { from: 1, to: 2 },
      { from: [1, 1], to: [1, Infinity] },
      ['journal', 2],
      ['blocks', [1, 0]],
      ['blocks', [2, 5]],
    ],
  );
  assert.deepEqual(rest[2], put(2, 4));
});
