import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { timeSliceOf } from '../../host/time-slice.ts';
import type { Sink, Source } from './channel.ts';
import { Future } from './future.ts';
import { Stream } from './stream.ts';
import { composed, returning, run, running, taking, type Part } from './testing/parts.ts';

const [BLOCKED, COMPLETED, DROPPED, CANCELLED] = [-1, 0, 1, 2];

const outcome = (result: number, count = 0): number => result | (count << 4);
const expect = (call: string, wanted: number): string =>
  `(call $expect ${call} (i32.const ${wanted}))`;
const read = (count: number, at = 64, how = ''): string =>
  `(call $stream.read${how} (global.get $readable) (i32.const ${at}) (i32.const ${count}))`;
const write = (count: number, at = 32, how = ''): string =>
  `(call $stream.write${how} (global.get $writable) (i32.const ${at}) (i32.const ${count}))`;
const on = (builtin: string, end: 'readable' | 'writable'): string =>
  `(call $${builtin} (global.get $${end}))`;

const NEW_STREAM = '(call $keep-ends (call $stream.new))';
const NEW_FUTURE = '(call $keep-ends (call $future.new))';
const DATA = '(data (i32.const 32) "abcdefgh")';
const FIRST_FOUR = '(i32.load (i32.const 64))';
const abcd = Buffer.from('abcd').readUInt32LE();
const always = { ready: () => true, watch: () => () => undefined };

/** A part that can call the host's `give() -> stream<u8>` and `take(stream<u8>)`. */
const withHost = (body: string): Part =>
  running(body, {
    declarations: `(import "host" (instance $host
      (export "give" (func (result (stream u8))))
      (export "take" (func (param "data" (stream u8))))))`,
    functions: {
      give: ['lower (func $host "give")', returning(0)],
      take: ['lower (func $host "take")', taking(1)],
    },
    code: DATA,
  });

/** A sink that takes two bytes at a time, each after a turn of the event loop. */
function slowSink(): { sink: Sink<Uint8Array>; closed: Promise<[string, boolean]> } {
  const { promise, resolve } = Promise.withResolvers<[string, boolean]>();
  let [text, isReady] = ['', false];
  const sink: Sink<Uint8Array> = {
    ready: () => isReady,
    watch(callback) {
      const turn = setImmediate(() => {
        isReady = true;
        callback();
      });
      return () => clearImmediate(turn);
    },
    room: () => 2,
    write: (bytes) => ((text += Buffer.from(bytes).toString()), (isReady = false), true),
    close: (isAborted) => resolve([text, isAborted]),
  };
  return { sink, closed: promise };
}

function textSource(text: string, close: () => unknown = () => undefined): Source<Uint8Array> {
  let rest = Buffer.from(text);
  return {
    ...always,
    read(limit, target) {
      if (rest.length === 0) return false;
      target.put(rest.subarray(0, limit));
      rest = rest.subarray(limit);
      return true;
    },
    close,
  };
}

test('several writes fill one read, until the reader has seen its event', async () => {
  const body = `${NEW_STREAM} ${expect(read(100), BLOCKED)}
    ${expect(write(1), outcome(COMPLETED, 1))} ${expect(write(3, 33), outcome(COMPLETED, 3))}
    ${expect(on('await', 'readable'), outcome(COMPLETED, 4))}
    ${expect(write(1), BLOCKED)} ${FIRST_FOUR}`;
  assert.equal(await run(withHost(body)), abcd);
});

test('a cancellation and a drop report what was copied before', async () => {
  const body = `${NEW_STREAM} ${expect(write(8), BLOCKED)} ${expect(read(3), outcome(COMPLETED, 3))}
    ${expect(on('stream.cancel-write', 'writable'), outcome(CANCELLED, 3))}
    ${expect(write(8), BLOCKED)} ${expect(read(4), outcome(COMPLETED, 4))}
    ${on('stream.drop-readable', 'readable')}
    ${expect(on('await', 'writable'), outcome(DROPPED, 4))} ${FIRST_FOUR}`;
  assert.equal(await run(withHost(body)), abcd);
});

test('a read of nothing waits until there is something to read', async () => {
  const body = `${NEW_STREAM} ${expect(read(0), BLOCKED)} ${expect(write(0), COMPLETED)}
    ${expect('(call $waitable-set.poll (call $set-of (global.get $readable)) (i32.const 0))', 0)}
    ${expect(write(4), BLOCKED)} ${expect(on('await', 'readable'), COMPLETED)}
    ${expect(read(4), outcome(COMPLETED, 4))} ${FIRST_FOUR}`;
  assert.equal(await run(withHost(body)), abcd);
});

test('a future carries one value', async () => {
  const body = `${NEW_FUTURE}
    ${expect('(call $future.write (global.get $writable) (i32.const 32))', BLOCKED)}
    ${expect('(call $future.read (global.get $readable) (i32.const 64))', COMPLETED)}
    ${on('future.drop-readable', 'readable')}
    ${expect(on('await', 'writable'), COMPLETED)} ${on('future.drop-writable', 'writable')} ${FIRST_FOUR}`;
  assert.equal(await run(withHost(body)), abcd);
});

test('strings are copied from one component to another, whose memory grows meanwhile', async () => {
  const callee: Part = {
    declarations: '(type $texts (stream string))',
    functions: {
      new: ['stream.new $texts', '(result i64)'],
      send: ['stream.write $texts MEMORY', returning(3)],
      return: ['task.return (result $texts)', taking(1)],
    },
    code: `${DATA} (data (i32.const 48) "\\24\\00\\00\\00\\04\\00\\00\\00\\20\\00\\00\\00\\04")
      (func (export "f") (call $keep-ends (call $new)) (call $return (global.get $readable))
        (drop (call $send (global.get $writable) (i32.const 48) (i32.const 2))))`,
    exports: '(func (export "f") async (result $texts) (canon lift (core func $main "f") async))',
  };
  const caller = running(
    `${expect('(call $receive (call $f) (i32.const 64) (i32.const 5))', outcome(COMPLETED, 2))}
    (i32.load (i32.load (i32.const 72)))`,
    {
      declarations: `(type $texts (stream string))
        (import "callee" (instance $callee (export "f" (func async (result (stream string))))))`,
      functions: {
        f: ['lower (func $callee "f")', returning(0)],
        receive: ['stream.read $texts MEMORY', returning(3)],
      },
    },
  );
  assert.equal(await run(composed(callee, caller)), abcd);
});

test('a slow sink slows the writer down, and learns whether the stream was complete', async () => {
  for (const ending of [on('stream.drop-writable', 'writable'), '']) {
    const { sink, closed } = slowSink();
    const body = `${NEW_STREAM} ${on('take', 'readable')}
      ${expect(write(8, 32, '-sync'), outcome(COMPLETED, 2))}
      ${expect(write(6, 34), BLOCKED)} ${expect(on('await', 'writable'), outcome(COMPLETED, 2))}
      ${ending} (i32.const 0)`;
    assert.equal(
      await run(withHost(body), { take: (data: Stream<Uint8Array>) => data.pipeTo(sink) }),
      0,
    );
    assert.deepEqual(await closed, ['abcd', ending === '']);
  }
});

test('a source is read at once, reports its end to a read that has room, and is closed once', async () => {
  let closings = 0;
  const body = `(global.set $readable (call $give))
    ${expect(read(3), outcome(COMPLETED, 3))} ${expect(read(9, 67), outcome(COMPLETED, 1))}
    ${expect(read(0), COMPLETED)} ${expect(read(9, 68), DROPPED)} ${on('stream.drop-readable', 'readable')} ${FIRST_FOUR}`;
  const give = (): Stream<Uint8Array> => Stream.from(textSource('abcd', () => closings++));
  assert.equal(await run(withHost(body), { give }), abcd);
  assert.equal(closings, 1);
});

test('a cancellation waits for a read from storage, and loses nothing', async () => {
  const source: Source<Uint8Array> = {
    ...textSource(''),
    async read(_, target) {
      await new Promise(setImmediate);
      target.allocate(4).set(Buffer.from('abcd'));
      return true;
    },
  };
  const body = `(global.set $readable (call $give)) ${expect(read(9), BLOCKED)}
    ${expect(on('stream.cancel-read', 'readable'), outcome(COMPLETED, 4))} ${FIRST_FOUR}`;
  assert.equal(await run(withHost(body), { give: () => Stream.from(source) }), abcd);
});

test('a stream that a guest hands back flows from the host to the host', async () => {
  const { sink, closed } = slowSink();
  await run(withHost('(call $take (call $give)) (i32.const 0)'), {
    give: () => Stream.from(textSource('passed on')),
    take: (data: Stream<Uint8Array>) => data.pipeTo(sink),
  });
  assert.deepEqual(await closed, ['passed on', false]);
});

test('the host resolves and reads futures', async () => {
  const part = running(
    `${expect('(call $future.read-sync (call $give) (i32.const 64))', COMPLETED)}
    ${NEW_FUTURE} ${on('take', 'readable')}
    (drop (call $future.write (global.get $writable) (i32.const 64)))
    ${NEW_FUTURE} ${on('take', 'readable')} (i32.const 0)`,
    {
      declarations: `(import "host" (instance $host
        (export "give" (func (result (future u32))))
        (export "take" (func (param "value" (future u32))))))`,
      functions: {
        give: ['lower (func $host "give")', returning(0)],
        take: ['lower (func $host "take")', taking(1)],
      },
    },
  );
  const values: Promise<unknown>[] = [];
  await run(part, {
    give: () => Future.of(new Promise((resolve) => setImmediate(resolve, 2 ** 32 - 1))),
    take: (future: Future<number>) => void values.push(future.read().catch(() => 'abandoned')),
  });
  assert.deepEqual(await Promise.all(values), [2 ** 32 - 1, 'abandoned']);
});

test('what the specification forbids with streams and futures traps', async () => {
  const reading = `${NEW_STREAM} (drop ${read(1)})`;
  const inSet = `${NEW_STREAM} (drop ${on('set-of', 'readable')})`;
  const cases: [string, RegExp][] = [
    [`${reading} (drop ${read(1)})`, /read during a read/],
    [`${reading} ${on('stream.drop-readable', 'readable')}`, /dropped during a read/],
    [`${reading} ${on('take', 'readable')}`, /passed on during a read/],
    [`${reading} (drop ${on('await', 'readable')})`, /deadlock/],
    [`${inSet} ${on('take', 'readable')}`, /while it is in a waitable set/],
    [`${inSet} (drop ${read(1, 64, '-sync')})`, /synchronously/],
    [`${NEW_STREAM} ${on('take', 'writable')}`, /not the readable end of a stream/],
    [`${NEW_FUTURE} ${on('take', 'readable')}`, /not the readable end of a stream/],
    [`${NEW_STREAM} (drop ${on('stream.cancel-read', 'readable')})`, /no asynchronous read/],
    [`${NEW_STREAM} (drop ${read(2 ** 28)})`, /more than 268435455/],
    [`${NEW_STREAM} (drop ${read(2 ** 27)})`, /out of bounds/],
    [`${NEW_FUTURE} ${on('future.drop-writable', 'writable')}`, /before a value was written/],
    [
      `${NEW_STREAM} ${on('stream.drop-writable', 'writable')} (drop ${read(1)}) (drop ${read(1)})`,
      /read after it had ended/,
    ],
  ];
  for (const [body, reason] of cases) {
    const host = { take: (data: Stream<Uint8Array>) => data.drop() };
    assert.match(String(await run(withHost(`${body} (i32.const 0)`), host)), reason);
  }
});

test('a small memory cannot make the host copy without bound', async () => {
  // 8,192 lists of 8,192 lists, which all are the same 64 KiB.
  const part = running(
    `(local $at i32)
    (loop (i64.store (local.get $at) (i64.const 0x200000000000))
      (br_if 0 (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 8))) (i32.const 65536))))
    (call $take (i32.const 0) (i32.const 8192)) (i32.const 0)`,
    {
      declarations: `(import "host" (instance $host
        (export "take" (func (param "x" (list (list (list u8))))))))`,
      functions: { take: ['lower (func $host "take") MEMORY', taking(2)] },
    },
  );
  assert.match(String(await run(part, { take: () => undefined })), /more than 512 MiB/);
});

test('a pipe between two ends of the host lets timers run', async () => {
  let hasFired = false;
  setTimeout(() => (hasFired = true));
  // A pipe that keeps timers out also keeps out the test's timeout.
  const deadline = performance.now() + 10_000;
  const endless = Stream.from<Uint8Array>({
    ...always,
    read: (_, target) => (target.put(new Uint8Array(1)), !hasFired && performance.now() < deadline),
    close: () => undefined,
  });
  endless.timeSlice = timeSliceOf(testHost);
  await new Promise((close) =>
    endless.pipeTo({ ...always, room: () => 1, write: () => true, close }),
  );
  assert(hasFired);
});

/**
 * A part that starts to read one item of a stream of the host, whose items need the guest's allocator.
 * The host's `pause` blocks the whole program.
 */
const readingItems = (item: string, rest: string): Part =>
  running(
    `(local $pages i32)
     (global.set $readable (call $give))
     (local.set $pages (memory.size))
     ${expect('(call $read-items (global.get $readable) (i32.const 64) (i32.const 1))', BLOCKED)}
     ${rest}`,
    {
      declarations: `(import "host" (instance $host
          (export "thing" (type $thing (sub resource)))
          (export "give" (func (result (stream ${item}))))
          (export "pause" (func))))
        (alias export $host "thing" (type $thing))
        (type $items (stream ${item}))`,
      functions: {
        give: ['lower (func $host "give")', returning(0)],
        pause: ['lower (func $host "pause")', taking(0)],
        'read-items': ['stream.read $items async MEMORY', returning(3)],
      },
    },
  );

/** The host's functions for {@link readingItems}: the item arrives during the pause. */
function itemDuringPause(item: unknown) {
  const arrival = Promise.withResolvers<undefined>();
  const source: Source<readonly unknown[]> = {
    ...always,
    read: (_, target) => arrival.promise.then(() => (target.put([item]), true)),
    close: () => undefined,
  };
  return {
    give: () => Stream.from(source),
    pause: () => (arrival.resolve(undefined), new Promise(setImmediate)),
  };
}

test('an item that arrives while a thread runs is stored and reported by its next poll', async () => {
  // The allocator of these parts grows the memory.
  const part = readingItems(
    '(list u8)',
    `(call $pause)
     ${expect('(i32.sub (memory.size) (local.get $pages))', 0)}
     (drop (call $waitable-set.poll (call $set-of (global.get $readable)) (i32.const 0)))
     ${expect('(i32.sub (memory.size) (local.get $pages))', 1)}
     (i32.load (i32.const 4))`,
  );
  assert.equal(await run(part, itemDuringPause(Uint8Array.of(7))), outcome(COMPLETED, 1));
});

test('a resource that arrives for a program which then traps is disposed of', async () => {
  let disposals = 0;
  const host = itemDuringPause({ [Symbol.dispose]: () => disposals++ });
  const part = readingItems('(own $thing)', '(call $pause) unreachable');
  assert.match(String(await run(part, host)), /^trap: .*unreachable/);
  await new Promise(setImmediate);
  assert.equal(disposals, 1);
});
