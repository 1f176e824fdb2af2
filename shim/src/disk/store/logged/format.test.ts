import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testSeeds } from '../../../host/testing/seeds.ts';
import { ByteWriter } from '../../commit/bytes.ts';
import { Random } from '../../testing/random.ts';
import { MemoryMedium } from '../memory.ts';
import type { KeyRange, StoreOperation } from '../store.ts';
import { Changes } from './changes.ts';
import {
  belongsTo,
  decodeMark,
  encodeHeader,
  encodeMark,
  encodeRecord,
  HEADER_SIZE,
  readLog,
  type Position,
} from './format.ts';

const start: Position = { offset: HEADER_SIZE + 500, sequence: 5, seed: 7 };

const operations: readonly StoreOperation[] = [
  { kind: 'put', table: 'meta', key: 'ü', value: Uint8Array.of(1, 2) },
  { kind: 'put', table: 'entries', key: [2 ** 40, 'name'], value: new Uint8Array(0) },
  { kind: 'delete', table: 'blocks', range: { from: [3, 1], to: [9, Infinity] } },
  { kind: 'put', table: 'inodes', key: 4, value: new Uint8Array(20).fill(9) },
  { kind: 'add', table: 'journal', key: 1, value: Uint8Array.of(3) },
];

/** A log with one record for each operation. The last two are at the start of the file. */
function makeLog(): { file: Uint8Array; ranges: [number, number][] } {
  const file = new Uint8Array(HEADER_SIZE + 1000);
  const ranges: [number, number][] = [];
  let position = start;
  for (const [index, operation] of operations.entries()) {
    const at = index === 3 ? HEADER_SIZE : position.offset;
    const writer = new ByteWriter();
    const seed = encodeRecord(writer, position, [operation]);
    file.set(writer.finish(), at);
    position = { offset: at + writer.length, sequence: position.sequence + 1, seed };
    ranges.push([at, position.offset]);
  }
  return { file, ranges };
}

test('a log is read from its mark on, and around its end', () => {
  const { file, ranges } = makeLog();
  const replay = readLog(file, start);
  assert.deepEqual(replay.operations, operations);
  assert.deepEqual([replay.end.offset, replay.isWrapped], [ranges[4]?.[1], true]);
  assert.deepEqual(readLog(file, { ...start, seed: 8 }).operations, []);
  assert.deepEqual(readLog(file, { ...start, sequence: 6 }).operations, []);
});

test('a log ends before the record in which any byte has changed', () => {
  const { file, ranges } = makeLog();
  for (const [index, [from, to]] of ranges.entries()) {
    for (let at = from; at < to; at++) {
      const changed = file.with(at, (file[at] ?? 0) ^ 0x10);
      assert.deepEqual(readLog(changed, start).operations, operations.slice(0, index));
    }
  }
});

test('a header names one disk, and a mark is verified', () => {
  assert.ok(belongsTo(encodeHeader('a/b'), 'a/b'));
  assert.ok(!belongsTo(encodeHeader('a/bc'), 'a/b'));
  assert.ok(!belongsTo(new Uint8Array(0), 'a/b'));
  const mark = { file: '1-a', ...start };
  const bytes = encodeMark(mark);
  assert.deepEqual(decodeMark(bytes), mark);
  for (const [at, byte] of bytes.entries()) {
    assert.throws(() => decodeMark(bytes.with(at, byte ^ 1)), { code: 'EIO' });
    assert.throws(() => decodeMark(bytes.subarray(0, at)), { code: 'EIO' });
  }
});

for (const seed of testSeeds(20)) {
  test(`changes have the effect of their transactions, seed ${seed}`, () => {
    const random = new Random(seed);
    const range = (): KeyRange => {
      const [first, index] = [random.below(5), random.below(8)];
      const end = random.pick([index, index + 2, Infinity]);
      return { from: [first, index], to: [first + random.pick([0, 0, 1, 9]), end] };
    };
    const some = (count: number): StoreOperation[] =>
      Array.from({ length: count }, (_, byte) =>
        random.below(6) === 0
          ? { kind: 'delete', table: 'blocks', range: range() }
          : { kind: 'put', table: 'blocks', key: range().from, value: Uint8Array.of(byte) },
      );
    const [before, later] = [some(60), some(random.below(60))];
    const mediumOf = (...transactions: StoreOperation[][]): MemoryMedium => {
      const medium = new MemoryMedium();
      for (const transaction of transactions) medium.apply(transaction);
      return medium;
    };
    const changes = new Changes(later);
    const [stale, expected] = [mediumOf(before), mediumOf(before, later)];
    const drained = mediumOf(before, changes.operations());
    for (const asked of [undefined, range(), range(), range()]) {
      const records = expected.read('blocks', asked);
      assert.deepEqual(drained.read('blocks', asked), records);
      assert.deepEqual(changes.over(stale.read('blocks', asked), 'blocks', asked), records);
      if (asked === undefined) continue;
      const keys = stale.read('blocks', asked).map(({ key }) => key);
      assert.deepEqual(
        changes.overKeys(keys, 'blocks', asked),
        records.map(({ key }) => key),
      );
    }
  });
}

test('a mark with an impossible position is damaged', () => {
  for (const wrong of [{ offset: HEADER_SIZE - 1 }, { sequence: Number.MAX_SAFE_INTEGER }]) {
    const bytes = encodeMark({ file: '1-a', ...start, ...wrong });
    assert.throws(() => decodeMark(bytes), { code: 'EIO', message: /position is damaged/ });
  }
});
