import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pending } from './pending.ts';
import {
  assemble,
  composed,
  instantiate,
  lifted,
  returning,
  run,
  running,
  taking,
  type Part,
} from './testing/parts.ts';

const [STARTING, STARTED, RETURNED, NEVER_STARTED, GAVE_UP] = [0, 1, 2, 3, 4];
const TASK_CANCELLED = 6;

/** Imports `f: async func() -> u32` of an instance, as `$f` (result at a pointer) and `$f-sync`. */
function calling(instance: string, more = ''): Partial<Part> {
  return {
    declarations: `(import "${instance}" (instance $other
      (export "f" (func async (result u32))) ${more}))`,
    functions: {
      f: ['lower (func $other "f") async MEMORY', returning(1)],
      'f-sync': ['lower (func $other "f")', returning(0)],
      g: ['lower (func $other "g")', taking(0)],
    },
  };
}

/** Calls `$f` with its result at 8, expects a state, and keeps the subtask in a local. */
const start = (local: string, state: number): string => `
  (call $expect (i32.and (local.tee ${local} (call $f (i32.const 8))) (i32.const 15))
    (i32.const ${state}))
  (local.set ${local} (call $handle-of (local.get ${local})))`;

const never = (onAbort: () => unknown = () => undefined): Pending<never> =>
  Pending.abortable((signal) => {
    signal.onabort = onAbort;
    return new Promise(() => undefined);
  });

const yieldingCallees: Record<string, Part> = {
  callback: {
    code: `(func (export "f") (result i32) (call $context.set (i32.const 42)) (i32.const 1))
      (func (export "f-callback") (param i32 i32 i32) (result i32)
        (call $task.return (call $context.get)) (i32.const 0))`,
    exports: lifted('f', 'callback'),
  },
  stackful: {
    code: '(func (export "f") (drop (call $thread.yield)) (call $task.return (i32.const 42)))',
    exports: lifted('f', 'stackful'),
  },
  synchronous: {
    code: '(func (export "f") (result i32) (drop (call $thread.yield)) (i32.const 42))',
    exports: lifted('f'),
  },
};

for (const [how, callee] of Object.entries(yieldingCallees)) {
  test(`a ${how} export that blocks can be called with and without waiting`, async () => {
    const caller = running(
      `(local $call i32)
      (call $context.set (i32.const 7))
      ${start('$call', STARTED)}
      (call $expect (call $await (local.get $call)) (i32.const ${RETURNED}))
      (call $subtask.drop (local.get $call))
      (call $expect (call $context.get) (i32.const 7))
      (i32.add (i32.load (i32.const 8)) (call $f-sync))`,
      calling('callee'),
    );
    assert.equal(await run(composed(callee, caller)), 84);
  });
}

test('a host function that does not wait returns without a subtask', async () => {
  const part = running(
    `(call $expect (call $f (i32.const 8)) (i32.const ${RETURNED})) (i32.load (i32.const 8))`,
    calling('host'),
  );
  assert.equal(await run(part, { f: () => 5 }), 5);
});

test('calls of the host overlap, and each gets its own result', async () => {
  const resolvers: ((value: number) => void)[] = [];
  const both = Promise.withResolvers<undefined>();
  const part: Part = {
    ...calling('host'),
    code: '(func (export "run") (call $task.return (call $f-sync)))',
    exports: lifted('run', 'stackful'),
  };
  const store = await instantiate(await assemble(part), {
    f: () => new Promise((resolve) => resolvers.push(resolve) === 2 && both.resolve(undefined)),
  });
  const [first, second] = [store.call('run'), store.call('run')];
  await both.promise;
  resolvers[1]?.(2);
  assert.equal(await second, 2);
  resolvers[0]?.(1);
  assert.equal(await first, 1);
  await store.finished();
  assert.equal(store.clear(), true);
});

test('backpressure keeps a call from starting, and such a call can be cancelled', async () => {
  const callee: Part = {
    code: `(global $pressed (mut i32) (i32.const 0))
      (func (export "f") (result i32) (i32.const 42))
      (func (export "g")
        (if (global.get $pressed) (then (call $backpressure.dec)) (else (call $backpressure.inc)))
        (global.set $pressed (i32.const 1)))`,
    exports: `${lifted('f')} (func (export "g") (canon lift (core func $main "g")))`,
  };
  const caller = running(
    `(local $first i32) (local $second i32)
    (call $g)
    ${start('$first', STARTING)} ${start('$second', STARTING)}
    (call $expect (call $subtask.cancel (local.get $first)) (i32.const ${NEVER_STARTED}))
    (call $g)
    (call $expect (call $await (local.get $second)) (i32.const ${RETURNED}))
    (i32.load (i32.const 8))`,
    calling('callee', '(export "g" (func))'),
  );
  assert.equal(await run(composed(callee, caller)), 42);
});

test('calls of a synchronous export take turns, however many wait', async () => {
  let [inside, calls] = [0, 0];
  const part = running('(call $f-sync)', calling('host'));
  const store = await instantiate(await assemble(part), {
    async f() {
      assert.equal(++inside, 1);
      await Promise.resolve();
      inside--;
      return calls++;
    },
  });
  const results = await Promise.all(Array.from({ length: 2000 }, () => store.call('run')));
  assert.deepEqual(results, [...results.keys()]);
});

test('a cancelled callback is told so, and confirms it', async () => {
  const callee: Part = {
    code: `(func (export "f") (result i32) (call $wait-code (call $waitable-set.new)))
      (func (export "f-callback") (param i32 i32 i32) (result i32)
        (call $expect (local.get 0) (i32.const ${TASK_CANCELLED}))
        (call $task.cancel) (i32.const 0))`,
    exports: lifted('f', 'callback'),
  };
  const caller = running(
    `(local $call i32) ${start('$call', STARTED)} (call $subtask.cancel (local.get $call))`,
    calling('callee'),
  );
  assert.equal(await run(composed(callee, caller)), GAVE_UP);
});

test('a cancellation ends only a wait that is cancellable', async () => {
  const callee: Part = {
    code: `(func (export "f")
      (call $expect (call $waitable-set.wait (call $waitable-set.new) (i32.const 0))
        (i32.const ${TASK_CANCELLED}))
      (call $task.cancel))`,
    exports: lifted('f', 'stackful'),
  };
  const caller = running(
    `(local $call i32) ${start('$call', STARTED)} (call $subtask.cancel-async (local.get $call))`,
    calling('callee'),
  );
  const binary = await assemble(composed(callee, caller));
  assert.equal(await run(binary), 0xffff_ffff);
  // The assembler has no keyword for the immediate. waitable-set.wait (0x20) begins a section (8).
  const at = binary.findIndex(
    (byte, i) => byte === 8 && binary[i + 3] === 0x20 && binary[i + 4] === 0,
  );
  binary[at + 4] = 1;
  assert.equal(await run(binary), GAVE_UP);
});

test('a call of the host is aborted by a cancellation and by the end of the program', async () => {
  let aborted = 0;
  const part = running(
    `(local $call i32) ${start('$call', STARTED)} ${start('$call', STARTED)}
    (call $subtask.cancel (local.get $call))`,
    calling('host'),
  );
  assert.equal(await run(part, { f: () => never(() => aborted++) }), GAVE_UP);
  assert.equal(aborted, 2);
});

test('the cancellation of a promise waits for its result', async () => {
  const part = running(
    `(local $call i32) ${start('$call', STARTED)}
    (call $expect (call $subtask.cancel (local.get $call)) (i32.const ${RETURNED}))
    (i32.load (i32.const 8))`,
    calling('host'),
  );
  assert.equal(await run(part, { f: () => new Promise((resolve) => setImmediate(resolve, 9)) }), 9);
});

test('a loop that only polls still sees what the event loop brings', async () => {
  const part = running(
    `(local $set i32) ${start('$set', STARTED)}
    (local.set $set (call $set-of (local.get $set)))
    (loop (br_if 0 (i32.eqz (call $waitable-set.poll (local.get $set) (i32.const 0)))))
    (i32.load (i32.const 8))`,
    calling('host'),
  );
  assert.equal(
    await run(part, { f: () => new Promise((resolve) => setTimeout(resolve, 1, 3)) }),
    3,
  );
});

test('threads switch as told, each with its own context', async () => {
  const part = running(
    `(local $other i32)
    (call $context.set (i32.const 100))
    (local.set $other (call $thread.new (i32.const 0) (call $thread.index)))
    (call $note (i32.const 1))
    (drop (call $thread.suspend-then-resume (local.get $other)))
    (call $note (i32.const 3))
    (drop (call $thread.suspend-then-promote (local.get $other)))
    (call $note (i32.const 5))
    (call $expect (call $context.get) (i32.const 100))
    (global.get $notes)`,
    {
      code: `(global $notes (mut i32) (i32.const 0))
        (func $note (param i32)
          (global.set $notes (i32.add (i32.mul (global.get $notes) (i32.const 10)) (local.get 0))))
        (func $helper (param $main i32)
          (call $expect (call $context.get) (i32.const 0))
          (call $context.set (i32.const 200))
          (call $note (i32.const 2))
          (drop (call $thread.yield-then-resume (local.get $main)))
          (call $expect (call $context.get) (i32.const 200))
          (call $note (i32.const 4))
          (call $thread.resume-later (local.get $main)))
        (elem (table $table) (i32.const 0) func $helper)`,
    },
  );
  assert.equal(await run(part), 12345);
});

test('a resource cannot be dropped until the call that borrows it is over', async () => {
  const using = (beforeDrop: string): Part =>
    running(
      `(local $thing i32) (local $call i32)
      (local.set $call (call $handle-of (call $use (local.tee $thing (call $make)))))
      ${beforeDrop} (call $drop (local.get $thing)) (i32.const 1)`,
      {
        declarations: `(import "host" (instance $host
            (export "thing" (type $thing (sub resource)))
            (export "make" (func (result (own $thing))))
            (export "use" (func async (param "thing" (borrow $thing))))))
          (alias export $host "thing" (type $thing))`,
        functions: {
          make: ['lower (func $host "make")', returning(0)],
          use: ['lower (func $host "use") async MEMORY', returning(1)],
          drop: ['resource.drop $thing', taking(1)],
        },
      },
    );
  let disposed = 0;
  const host = { make: () => ({ [Symbol.dispose]: () => disposed++ }), use: () => never() };
  assert.equal(await run(using('(drop (call $subtask.cancel (local.get $call)))'), host), 1);
  assert.match(String(await run(using(''), host)), /while a call borrows it/);
  assert.equal(disposed, 2);
});

test('what the specification forbids a task traps', async () => {
  const host = { f: () => never() };
  const stackful = (body: string): Part => ({
    code: `(func (export "run") ${body})`,
    exports: lifted('run', 'stackful'),
    functions: { 'return-nothing': ['task.return', taking(0)] },
  });
  const blocking = (body: string): Part =>
    running(`(local $call i32) ${body} (i32.const 0)`, calling('host'));
  const started = start('$call', STARTED);
  const cancel = '(drop (call $subtask.cancel (local.get $call)))';
  const cases: [Part, RegExp][] = [
    [stackful(''), /without calling task.return/],
    [stackful('(call $task.return (i32.const 0))'.repeat(2)), /after it had returned/],
    [stackful('(call $return-nothing)'), /another result type/],
    [stackful('(call $task.cancel)'), /without a cancellation/],
    [blocking('(call $task.return (i32.const 0))'), /without the async option/],
    [blocking('(call $backpressure.dec)'), /backpressure counter/],
    [blocking('(drop (call $thread.suspend))'), /deadlock/],
    [blocking('(call $thread.resume-later (call $thread.index))'), /not suspended/],
    [blocking('(drop (call $thread.new (i32.const 0) (i32.const 0)))'), /table entry 0/],
    [blocking(`${started} (call $subtask.drop (local.get $call))`), /before it had ended/],
    [blocking(`${started} ${cancel} ${cancel}`), /after it had ended/],
    [blocking(`${started} (drop (call $set-of (local.get $call))) ${cancel}`), /synchronously/],
    [blocking(`${started} (call $waitable-set.drop (call $set-of (local.get $call)))`), /members/],
    [
      blocking('(drop (call $waitable-set.poll (call $waitable-set.new) (i32.const 1)))'),
      /aligned/,
    ],
    [
      {
        code: `(func (export "run") (result i32) (i32.const 3))
          (func (export "run-callback") (param i32 i32 i32) (result i32) unreachable)`,
        exports: lifted('run', 'callback'),
      },
      /3 is not a valid callback code/,
    ],
    [
      {
        ...calling('host'),
        code: '(func (export "run") (result i32) (call $f-sync))',
        exports: '(func (export "run") (result u32) (canon lift (core func $main "run")))',
      },
      /not async blocked/,
    ],
    [
      {
        code: '(func (export "run")) (func (export "after") (drop (call $waitable-set.new)))',
        exports: `(func (export "run")
          (canon lift (core func $main "run") (post-return (core func $main "after"))))`,
      },
      /during realloc or post-return/,
    ],
  ];
  for (const [part, reason] of cases) assert.match(String(await run(part, host)), reason);
});

test('neither a trap nor the end of the program runs the handlers of a blocked stack', async () => {
  let handled = 0;
  const guarded = (body: string): Part =>
    running(
      `(block (try_table (catch_all 0) ${body})) (call $g) (i32.const 0)`,
      calling('host', '(export "g" (func))'),
    );
  const waiting = Promise.withResolvers<undefined>();
  const host = { f: () => (waiting.resolve(undefined), never()), g: () => handled++ };
  assert.match(String(await run(guarded('(call $subtask.drop (i32.const 9))'), host)), /^trap/);
  const store = await instantiate(await assemble(guarded('(drop (call $f-sync))')), host);
  const call = store.call('run');
  await waiting.promise;
  store.end();
  await assert.rejects(call, /has ended/);
  await new Promise(setImmediate);
  assert.equal(handled, 0);
});

test('a result is not stored while a thread runs, which may be in its allocator', async () => {
  // The allocator of these parts grows the memory.
  const part = running(
    `(local $pages i32)
     (drop (call $list (i32.const 8)))
     (local.set $pages (memory.size))
     (loop $again (br_if $again (i32.eqz (call $is-done))))
     (i32.sub (memory.size) (local.get $pages))`,
    {
      declarations: `(import "host" (instance $host
        (export "list" (func async (result (list u8))))
        (export "is-done" (func (result bool)))))`,
      functions: {
        list: ['lower (func $host "list") async MEMORY', returning(1)],
        'is-done': ['lower (func $host "is-done")', returning(0)],
      },
    },
  );
  const turn = () => new Promise((resolve) => setTimeout(resolve));
  const list = () => turn().then(() => new Uint8Array(4));
  const isDone = () =>
    turn()
      .then(turn)
      .then(() => true);
  assert.equal(await run(part, { list, 'is-done': isDone }), 0);
});

test('a result that is ready while a thread runs is taken then, and outlives a cancellation', async () => {
  const RETURNED = 2;
  const part = running(
    `(local $call i32)
     (local.set $call (call $handle-of (call $receive (i32.const 8))))
     (call $pause)
     (call $expect (call $subtask.cancel (local.get $call)) (i32.const ${RETURNED}))
     (i32.load (i32.const 8))`,
    {
      declarations: `(import "host" (instance $host
        (export "receive" (func async (result u32)))
        (export "pause" (func))))`,
      functions: {
        receive: ['lower (func $host "receive") async MEMORY', returning(1)],
        pause: ['lower (func $host "pause")', taking(0)],
      },
    },
  );
  const queue: number[] = [];
  let notify = (): void => undefined;
  const arrival = {
    ready: () => queue.length > 0,
    watch: (callback: () => void) => ((notify = callback), () => undefined),
  };
  const receive = () => Pending.when(arrival, () => queue.shift() ?? 0);
  const pause = async (): Promise<void> => {
    queue.push(7);
    notify();
    await new Promise(setImmediate);
    // Another receiver takes what is left.
    queue.length = 0;
  };
  assert.equal(await run(part, { receive, pause }), 7);
});

test('a cleared program has lent nothing', async () => {
  const part: Part = {
    declarations: `(import "host" (instance $host
        (export "thing" (type $thing (sub resource)))
        (export "make" (func (result (own $thing))))
        (export "use" (func async (param "it" (borrow $thing))))
        (export "nap" (func async))))
      (alias export $host "thing" (type $thing))`,
    functions: {
      make: ['lower (func $host "make")', returning(0)],
      use: ['lower (func $host "use") async', returning(1)],
      nap: ['lower (func $host "nap")', taking(0)],
      remove: ['resource.drop $thing', taking(1)],
    },
    code: `(func (export "lend") (result i32) (drop (call $use (call $make))) (call $nap) (i32.const 1))
      (func (export "drop") (result i32) (call $remove (call $make)) (i32.const 2))`,
    exports: lifted('lend') + lifted('drop'),
  };
  const store = await instantiate(await assemble(part), {
    make: () => ({}),
    use: () => Promise.resolve(),
    nap: () => new Promise((resolve) => setTimeout(resolve)),
  });
  await store.call('lend');
  await store.finished();
  assert(store.clear());
  assert.equal(await store.call('drop'), 2);
});
