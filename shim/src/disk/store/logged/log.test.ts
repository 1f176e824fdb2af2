import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../../host/testing/hosts.ts';
import { Invariants } from '../../../invariant.ts';
import { addRecord, deleteBlocks } from '../../testing/records.ts';
import { DeferredFile } from './deferred-file.ts';
import { HEADER_SIZE, readLog, readReceipt, RECEIPT_OFFSET, type Position } from './format.ts';
import type { LogFile } from './log-place.ts';
import { Log } from './log.ts';

const MAX_SIZE = 64 << 10;

class MemoryFile implements LogFile {
  readonly bytes = new Uint8Array(MAX_SIZE);
  #size = 0;

  getSize(): number {
    return this.#size;
  }

  write(bytes: Uint8Array, { at }: { readonly at: number }): number {
    this.bytes.set(bytes, at);
    return bytes.length;
  }

  truncate(size: number): void {
    this.#size = size;
  }

  flush(): void {}

  close(): void {}
}

const invariants = new Invariants(testHost);
const create = (file: LogFile) => Log.create(testHost, file, '1-a', 'test', MAX_SIZE, invariants);

function newLog(file = new MemoryFile()) {
  const log = create(file) ?? assert.fail();
  const keysFrom = (mark: Position): unknown[] =>
    readLog(file.bytes, mark).operations.map((each) => 'key' in each && each.key);
  return { file, log, start: log.head, keysFrom };
}

const append = (log: Log, key: number, length = 8, flush = true): boolean =>
  log.append([addRecord(key, length)], { flush, useReserve: false });

/** Appends records from that key on until the log is full, and returns their keys. */
function fill(log: Log, first: number): number[] {
  const keys = [];
  for (let key = first; key < 200 && append(log, key, 1000); key++) keys.push(key);
  return keys;
}

for (const [failure, method, fail] of [
  ['a short write', 'write', () => 1],
  ['a failed flush', 'flush', () => assert.fail('no space')],
  ['a file that does not grow', 'truncate', () => undefined],
] as const) {
  test(`${failure} fails the creation of a log, and an append`, (t) => {
    const [{ file, log }, empty] = [newLog(), new MemoryFile()];
    for (const each of [file, empty]) t.mock.method(each, method, fail);
    assert.equal(create(empty), undefined);
    assert.equal(append(log, 1), false);
    assert.equal(readReceipt(file.bytes), 0);
  });
}

test('a receipt covers only flushed records, and a torn one covers none', () => {
  const { file, log } = newLog();
  append(log, 1);
  append(log, 2, 8, false);
  assert.equal(readReceipt(file.bytes), 1);
  assert.equal(readReceipt(file.bytes.with(RECEIPT_OFFSET, 9)), 0);
});

test('records are overwritten only after their drain has ended', () => {
  const { log, start, keysFrom } = newLog();
  append(log, 1, 20_000);
  const mark = log.beginDrain();
  const during = fill(log, 2);
  assert.deepEqual(keysFrom(start), [1, ...during]);
  log.endDrain(mark);
  const later = fill(log, 100);
  assert.ok(later.length > 0);
  assert.deepEqual(keysFrom(mark), [...during, ...later]);
});

test('the next owner of a wrapped log overwrites none of its records, even with the reserve', () => {
  for (const resumes of [false, true]) {
    const { file, log, keysFrom } = newLog();
    append(log, 1, 20_000);
    const mark = log.beginDrain();
    log.endDrain(mark);
    const keys = fill(log, 2);
    const extent = { mark, size: file.getSize(), ...readLog(file.bytes, mark) };
    const next = resumes ? Log.resume(file, extent, MAX_SIZE, invariants) : log;
    // It ends so near the tail that zeros ahead of the next record would reach that.
    const large = addRecord(99, mark.offset - log.head.offset - 100);
    const options = { flush: true, useReserve: true };
    assert.ok(next.append([deleteBlocks, large], options));
    assert.ok(next.append([deleteBlocks], options));
    assert.equal(next.append([deleteBlocks, large], options), false);
    assert.deepEqual(keysFrom(mark), [...keys, false, 99, false]);
  }
});

test('a removal that frees nothing leaves most of the reserve to one that does', () => {
  const { log } = newLog();
  fill(log, 1);
  const options = { flush: true, useReserve: true };
  while (append(log, 1));
  assert.ok(log.append([addRecord(1, 100)], options));
  assert.equal(log.append([addRecord(1, 3000)], options), false);
  assert.ok(log.append([deleteBlocks, addRecord(1, 3000)], options));
});

test('a record whose flush has failed is replaced, so that it cannot hide the next one', (t) => {
  const { file, log, keysFrom } = newLog();
  append(log, 1, 20_000);
  log.endDrain(log.beginDrain());
  const mark = log.beginDrain();
  t.mock.method(file, 'flush', () => assert.fail('no space'), { times: 1 });
  // Only the second would fit at the start of the file.
  assert.deepEqual([append(log, 2, 25_000), append(log, 3)], [false, true]);
  assert.deepEqual(keysFrom(mark), [3]);

  // Now the one that fails goes to the start of the file.
  const next = log.head;
  t.mock.method(file, 'flush', () => assert.fail('no space'), { times: 1 });
  assert.deepEqual([append(log, 4), append(log, 5)], [false, true]);
  assert.deepEqual(keysFrom({ ...next, offset: HEADER_SIZE }), [5]);
});

test('the records of an earlier use of the file are not replayed', () => {
  const { file, log, keysFrom } = newLog();
  append(log, 1);
  assert.deepEqual(keysFrom(newLog(file).start), []);
  const start = log.newStart(testHost);
  assert.ok(start.sequence > log.head.sequence, 'a failed append may have used that number');
  log.restart(start, false);
  append(log, 2);
  assert.deepEqual(keysFrom(start), [2]);
});

test('a deferred write keeps its bytes when the buffer is used again', () => {
  const [file, buffer] = [new DeferredFile(9), Uint8Array.of(1)];
  file.write(buffer, { at: 3 });
  buffer.fill(0);
  assert.deepEqual(file.takeWrites(), [{ at: 3, bytes: Uint8Array.of(1) }]);
});
