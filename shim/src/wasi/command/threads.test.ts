/** Commands with several threads: stacks of one instance that take turns. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { testHost } from '../../host/testing/hosts.ts';
import type { InputSource, OutputSink } from '../standard-streams.ts';
import { compose, makeComponent } from '../testing/components.ts';
import { runGuest, type GuestOptions, type GuestResult } from '../testing/run-guest.ts';
import { watCommand, type WatGuest } from '../testing/wat.ts';

const imports = `
  (import "$root" "[thread-new-indirect-v0]" (func $new (param i32 i32) (result i32)))
  (import "$root" "[thread-index]" (func $index (result i32)))
  (import "$root" "[thread-suspend]" (func $suspend (result i32)))
  (import "$root" "[thread-resume-later]" (func $resume (param i32)))
  (import "$root" "[thread-yield]" (func $yield (result i32)))
  (import "wasi:cli/exit@0.2.0" "exit" (func $exit (param i32)))
  (import "wasi:cli/stdin@0.2.0" "get-stdin" (func $get-stdin (result i32)))
  (import "wasi:io/streams@0.2.0" "[method]input-stream.blocking-read"
    (func $blocking-read (param i32 i64 i32)))
  (import "wasi:clocks/monotonic-clock@0.2.0" "subscribe-duration"
    (func $timer (param i64) (result i32)))
  (import "wasi:io/poll@0.2.0" "[method]pollable.block" (func $block (param i32)))`;

/**
 * The context of a program: its stack pointer, the base of its thread-local storage, `errno`. And
 * `$say`, which prints a character; `$start`, for threads that end with `$finish`, the last of which
 * resumes the main thread.
 */
const definitions = `
  (global $stack (export "__stack_pointer") (mut i32) (i32.const 65536))
  (global $tls (export "__tls_base") (mut i32) (i32.const 100))
  (func (export "backtab:errno") (result i32) (i32.const 64))
  (type $start (func (param i32)))
  (func $say (param $character i32)
    (global.set $stack (i32.sub (global.get $stack) (i32.const 16)))
    (i32.store8 (global.get $stack) (local.get $character))
    (call $print (global.get $stack) (i32.const 1))
    (global.set $stack (i32.add (global.get $stack) (i32.const 16))))
  (global $running (mut i32) (i32.const 0))
  (func $start (param $fn i32) (param $argument i32)
    (global.set $running (i32.add (global.get $running) (i32.const 1)))
    (call $resume (call $new (local.get $fn) (local.get $argument))))
  (func $finish
    (global.set $running (i32.sub (global.get $running) (i32.const 1)))
    (if (i32.eqz (global.get $running)) (then (call $resume (i32.const 1)))))
  (func $sleep (param $milliseconds i64)
    (call $block (call $timer (i64.mul (local.get $milliseconds) (i64.const 1000000)))))`;

/** Standard streams: there is something to read when the test says so. */
class Terminal implements InputSource, OutputSink {
  written = '';
  #hasInput = false;
  #callbacks: (() => void)[] = [];

  /** Gives the program its input. */
  type(): void {
    this.#hasInput = true;
    for (const callback of this.#callbacks.splice(0)) callback();
  }

  ready(): boolean {
    return this.#hasInput;
  }

  watch(callback: () => void): () => void {
    this.#callbacks.push(callback);
    return () => undefined;
  }

  take(): Uint8Array {
    return new TextEncoder().encode('late');
  }

  room(): number {
    return 65536;
  }

  write(bytes: Uint8Array): void {
    this.written += new TextDecoder().decode(bytes);
  }
}

interface ThreadGuest extends WatGuest {
  /** The functions in which threads start, by their places in the table from 1 on. */
  readonly starts: string;
}

const command = {
  imports: [
    ...['wasi:cli/stdin', 'wasi:cli/stdout', 'wasi:cli/exit'],
    ...['wasi:io/streams', 'wasi:io/poll', 'wasi:clocks/monotonic-clock'],
  ],
  exports: ['wasi:cli/run'],
};

async function threadCommand(guest: ThreadGuest): Promise<Uint8Array<ArrayBuffer>> {
  return await watCommand({
    ...guest,
    imports: `${imports} ${guest.imports ?? ''}`,
    definitions: `${definitions} ${guest.definitions ?? ''}
      (table (export "__indirect_function_table") 8 funcref)
      (elem (i32.const 1) ${guest.starts})`,
  });
}

async function runThreads(guest: ThreadGuest, options?: GuestOptions): Promise<GuestResult> {
  return await runGuest(await makeComponent(await threadCommand(guest), command), options);
}

test('threads take turns when they suspend', async () => {
  const { stdout, outcome } = await runThreads({
    starts: '$work',
    definitions: `(func $work (param $argument i32)
      (call $say (local.get $argument))
      (drop (call $yield))
      (call $say (i32.add (local.get $argument) (i32.const 1)))
      (call $finish))`,
    body: `
      (call $start (i32.const 1) (i32.const 0x41))
      (call $start (i32.const 1) (i32.const 0x61))
      (call $say (i32.const 0x2e))
      (drop (call $suspend))
      (call $say (i32.const 0x2e))`,
  });
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
  assert.equal(stdout, '.AaBb.');
});

test('each thread has a stack pointer, thread-local storage and errno of its own', async () => {
  const context = `(i32.add (i32.add (global.get $stack) (global.get $tls)) (i32.load (i32.const 64)))`;
  const { stdout, outcome } = await runThreads({
    starts: '$work',
    definitions: `(func $work (param $argument i32) (local $before i32)
      (global.set $stack (i32.mul (local.get $argument) (i32.const 8192)))
      (global.set $tls (local.get $argument))
      (i32.store (i32.const 64) (i32.mul (local.get $argument) (i32.const 10)))
      (local.set $before ${context})
      (call $sleep (i64.sub (i64.const 6) (i64.extend_i32_u (local.get $argument))))
      (call $say (i32.add (i32.const 48) (local.get $argument)))
      (drop (call $yield))
      (if (i32.ne (local.get $before) ${context}) (then (unreachable)))
      (call $finish))`,
    body: `(local $before i32)
      (i32.store (i32.const 64) (i32.const 7))
      (local.set $before ${context})
      ${[1, 2, 3, 4, 5].map((thread) => `(call $start (i32.const 1) (i32.const ${thread}))`).join('')}
      (drop (call $suspend))
      (if (i32.ne (local.get $before) ${context}) (then (unreachable)))`,
  });
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
  assert.equal(Array.from(stdout).sort().join(''), '12345');
});

const names = `
  (data (i32.const 200) "worker\\00") (data (i32.const 210) "waits for a lock\\00")
  (func (export "backtab:thread-name") (param i32) (result i32)
    (select (i32.const 200) (i32.const 0) (i32.eq (local.get 0) (i32.const 2))))
  (func (export "backtab:thread-wait") (param i32) (result i32)
    (select (i32.const 210) (i32.const 0) (i32.eq (local.get 0) (i32.const 2))))`;

test('the host asks for memory on a stack that is not in use', async () => {
  const terminal = new Terminal();
  const running = runThreads(
    {
      starts: '$work',
      definitions: `(global $used (mut i32) (i32.const 0))
        (func $work (param i32)
          (global.set $stack (i32.const 8192))
          (call $sleep (i64.const 1))
          (call $say (i32.const 0x2e)))`,
      // Nobody's: the thread has ended, and its stack is free.
      allocating: '(global.set $used (global.get $stack)) (drop (call $yield))',
      body: `
        (global.set $stack (i32.const 65000))
        (call $resume (call $new (i32.const 1) (i32.const 0)))
        (call $blocking-read (call $get-stdin) (i64.const 10) (i32.const 300))
        (if (i32.ne (global.get $used) (i32.const 65000)) (then (unreachable)))
        (call $print (i32.load (i32.const 304)) (i32.load (i32.const 308)))`,
    },
    { stdin: terminal, stdout: terminal },
  );
  while (terminal.written === '') await turn();
  terminal.type();
  assert.deepEqual((await running).outcome, { kind: 'exit', status: 0 });
  assert.equal(terminal.written, '.late');
});

test('a program whose threads all wait for each other ends and says so', async () => {
  const { outcome } = await runThreads({
    starts: '$work',
    definitions: `${names} (func $work (param i32) (drop (call $suspend)))`,
    body: `
      (call $start (i32.const 1) (i32.const 0))
      (call $start (i32.const 1) (i32.const 0))
      (drop (call $suspend))`,
  });
  assert.deepEqual(outcome, {
    kind: 'trap',
    message: `deadlock: every thread waits, and nothing is left to wake one
    the main thread is suspended
    thread 2 (worker) waits for a lock`,
    stack: '',
  });
});

test('a trap names its thread', async () => {
  const { outcome } = await runThreads({
    starts: '$work $nap',
    definitions: `${names}
      (func $work (param i32) (drop (call $yield)) (unreachable))
      (func $nap (param i32) (call $sleep (i64.const 1000)))`,
    body: `
      (call $start (i32.const 1) (i32.const 0))
      (call $start (i32.const 2) (i32.const 0))
      (drop (call $suspend))`,
  });
  assert.ok(outcome.kind === 'trap');
  assert.match(outcome.stack, /^ {4}at work .*\n {4}in thread 2 \(worker\)$/);
});

for (const [name, end] of Object.entries({
  'the main function returns': '(call $last)',
  'a thread exits': '(call $resume (call $new (i32.const 3) (i32.const 0))) (drop (call $suspend))',
})) {
  test(`no thread runs on when ${name}`, async () => {
    const terminal = new Terminal();
    const { outcome } = await runThreads(
      {
        starts: '$ready $waiting $exiting $new-born',
        definitions: `
          (func $ready (param i32)
            (call $say (i32.const 0x41)) (drop (call $suspend)) (call $say (i32.const 0x42)))
          (func $waiting (param i32)
            (call $blocking-read (call $get-stdin) (i64.const 1) (i32.const 300))
            (call $say (i32.const 0x43)))
          (func $exiting (param i32) (call $last) (call $exit (i32.const 0)))
          (func $new-born (param i32) (call $say (i32.const 0x44)))
          (func $last
            (call $resume (i32.const 2))
            (call $resume (call $new (i32.const 4) (i32.const 0))))`,
        body: `
          (call $resume (call $new (i32.const 1) (i32.const 0)))
          (call $resume (call $new (i32.const 2) (i32.const 0)))
          (drop (call $yield))
          ${end}`,
      },
      { stdin: terminal, stdout: terminal },
    );
    assert.deepEqual(outcome, { kind: 'exit', status: 0 });
    terminal.type();
    for (let turns = 0; turns < 10; turns++) await turn();
    assert.equal(terminal.written, 'A');
  });
}

test('--trace names the thread', async () => {
  const lines: string[] = [];
  await runThreads(
    {
      starts: '$work $look',
      definitions: `${names}
        (func $work (param i32) (call $sleep (i64.const 1)) (call $finish))
        (func $look (param i32) (drop (call $timer (i64.const 0))) (call $finish))`,
      body: `
        (call $start (i32.const 1) (i32.const 0))
        (call $start (i32.const 2) (i32.const 0))
        (drop (call $suspend))
        (call $say (i32.const 0x2e))`,
    },
    {
      trace: {
        clock: testHost,
        packages: [],
        write: (line) => lines.push(line.replace(/ <.*>$/, '')),
      },
    },
  );
  // Sorted, as nobody knows how long a millisecond takes.
  assert.deepEqual(lines.sort(), [
    '[thread 2 (worker)] monotonic-clock.subscribe-duration(1000000) = pollable#1',
    '[thread 2 (worker)] pollable#1.block()',
    '[thread 3] monotonic-clock.subscribe-duration(0) = pollable#2',
    'output-stream#1.blocking-write-and-flush(".")',
    'stdout.get-stdout() = output-stream#1',
  ]);
});

for (const [name, work] of Object.entries({
  yields: '(drop (call $yield))',
  'resumes another': `
    (call $resume (i32.xor (call $index) (i32.const 1)))
    (drop (call $suspend))`,
  'calls the host': '(call $say (i32.const 0x2e))',
})) {
  test(`a thread that ${name} for ever does not keep the others from their timers`, async () => {
    const { outcome } = await runThreads({
      starts: '$work',
      definitions: `
        (func $work (param i32) (if (i32.const 1) (then (loop $again ${work} (br $again)))))`,
      body: `
        (drop (call $new (i32.const 1) (i32.const 0)))
        (call $resume (call $new (i32.const 1) (i32.const 0)))
        ${'(call $sleep (i64.const 1))'.repeat(10)}`,
    });
    assert.deepEqual(outcome, { kind: 'exit', status: 0 });
  });
}

test('threads call other components, which have threads of their own', async () => {
  // Each thread gets a number, from a thread of the library that sleeps before.
  const library = await parse(`(module ${imports} ${definitions}
    (func $print (param i32 i32))
    (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32) (unreachable))
    (memory (export "memory") 1)
    (table (export "__indirect_function_table") 8 funcref)
    (elem (i32.const 1) $count)
    (global $asked (mut i32) (i32.const 48))
    (func $count (param i32)
      (global.set $stack (i32.const 4096))
      (call $sleep (i64.const 1))
      (global.set $asked (i32.add (global.get $asked) (i32.const 1)))
      (call $resume (i32.const 1)))
    (func (export "test:parts/ask@0.1.0#ask") (result i32) (local $before i32)
      (local.set $before (global.get $stack))
      (call $resume (call $new (i32.const 1) (i32.const 0)))
      (drop (call $suspend))
      (if (i32.ne (local.get $before) (i32.const 65536)) (then (unreachable)))
      (if (i32.ne (local.get $before) (global.get $stack)) (then (unreachable)))
      (global.get $asked)))`);
  const client = await threadCommand({
    imports: '(import "test:parts/ask@0.1.0" "ask" (func $ask (result i32)))',
    starts: '$work',
    definitions: `(func $work (param $argument i32)
      (global.set $stack (local.get $argument))
      (call $say (call $ask))
      (if (i32.ne (global.get $stack) (local.get $argument)) (then (unreachable)))
      (call $finish))`,
    body: `
      ${[8192, 16384, 24576].map((stack) => `(call $start (i32.const 1) (i32.const ${stack}))`).join('')}
      (drop (call $suspend))
      (call $say (call $ask))`,
  });
  const ask = ['test:parts/ask'];
  const composed = await compose(
    [
      {
        name: 'library',
        component: await makeComponent(library, { ...command, exports: ask }),
      },
      {
        name: 'client',
        component: await makeComponent(client, {
          imports: [...command.imports, ...ask],
          exports: command.exports,
        }),
        from: { 'test:parts/ask': 'library' },
      },
    ],
    'client',
  );
  const { stdout, outcome } = await runGuest(composed);
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
  assert.equal(stdout, '1234');
});

test('a call that waits for a busy component keeps the arguments that it was made with', async () => {
  // The library sleeps, and then prints the text to the stream that it has borrowed.
  const library = await threadCommand({
    starts: '',
    definitions: `(func (export "test:parts/printer@0.1.0#print")
      (param $to i32) (param $text i32) (param $length i32) (result i32)
      (call $sleep (i64.const 1))
      (call $write-and-flush (local.get $to) (local.get $text) (local.get $length) (i32.const 0))
      (call $drop-output-stream (local.get $to))
      (i32.const 0))`,
    body: '',
  });
  // The third thread changes the text of the queued call, and gives its handle's number to a timer.
  const client = await threadCommand({
    imports: `(import "test:parts/printer@0.1.0" "print"
      (func $lend (param i32 i32 i32) (result i32)))`,
    starts: '$work $reuse',
    definitions: `(data (i32.const 201) "ab")
      (func $work (param $handle i32)
        (drop (call $lend (local.get $handle) (i32.add (i32.const 200) (local.get $handle)) (i32.const 1)))
        (call $finish))
      (func $reuse (param $handle i32)
        (i32.store8 (i32.const 202) (i32.const 0x3f))
        (call $drop-output-stream (local.get $handle))
        (if (i32.ne (call $timer (i64.const 0)) (local.get $handle)) (then (unreachable)))
        (call $finish))`,
    body: `
      (call $start (i32.const 1) (call $get-stdout))
      (call $start (i32.const 1) (call $get-stdout))
      (call $start (i32.const 2) (i32.const 2))
      (drop (call $suspend))`,
  });
  const printer = ['test:parts/printer'];
  const clientWorld = { ...command, imports: [...command.imports, ...printer] };
  const parts = [
    { name: 'library', component: await makeComponent(library, { ...command, exports: printer }) },
    {
      name: 'client',
      component: await makeComponent(client, clientWorld),
      from: { 'test:parts/printer': 'library' },
    },
  ];
  const { stdout, outcome } = await runGuest(await compose(parts, 'client'));
  assert.deepEqual([stdout, outcome], ['ab', { kind: 'exit', status: 0 }]);
});

test('a destructor that waits runs on the stack of the thread that drops', async () => {
  const types = 'wasi:filesystem/types@0.2.0';
  const module = await threadCommand({
    imports: `
      (import "[export]${types}" "[resource-new]descriptor" (func $make (param i32) (result i32)))
      (import "[export]${types}" "[resource-drop]descriptor" (func $drop (param i32)))`,
    starts: '$work $begin',
    definitions: `
      (func (export "${types}#[dtor]descriptor") (param $letter i32)
        (global.set $stack (i32.sub (global.get $stack) (i32.const 64)))
        (call $sleep (i64.const 1))
        (call $say (local.get $letter))
        (call $say (i32.add (i32.const 48) (call $index)))
        (global.set $stack (i32.add (global.get $stack) (i32.const 64))))
      (func (export "${types}#[method]descriptor.open-at")
        (param i32 i32 i32 i32 i32 i32) (result i32) unreachable)
      (func (export "${types}#[method]descriptor.read") (param i32 i64 i64) (result i32)
        unreachable)
      (func (export "${types}#[method]descriptor.readlink-at") (param i32 i32 i32) (result i32)
        unreachable)
      (func $work (param $argument i32)
        (global.set $stack (i32.const 8192))
        (call $drop (call $make (local.get $argument)))
        (if (i32.ne (global.get $stack) (i32.const 8192)) (then (unreachable)))
        (if (i32.ne (call $index) (i32.const 2)) (then (unreachable)))
        (call $start (i32.const 2) (i32.const 0))
        (call $finish))
      (func $begin (param i32)
        (if (i32.ne (global.get $stack) (i32.const 65536)) (then (unreachable)))
        (call $finish))`,
    body: `
      (call $start (i32.const 1) (i32.const 0x61))
      (drop (call $suspend))
      (call $drop (call $make (i32.const 0x62)))
      (if (i32.ne (global.get $stack) (i32.const 65536)) (then (unreachable)))`,
  });
  const component = await makeComponent(module, {
    imports: command.imports,
    exports: [...command.exports, 'wasi:filesystem/types'],
  });
  const { stdout, outcome } = await runGuest(component);
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
  assert.equal(stdout, 'a2b1');
});

test('a program with too many threads is told so', async () => {
  const { outcome } = await runThreads({
    starts: '$work',
    definitions: '(func $work (param i32))',
    body: '(loop $again (drop (call $new (i32.const 1) (i32.const 0))) (br $again))',
  });
  assert.ok(outcome.kind === 'trap');
  assert.equal(outcome.message, 'the program has more than 16000 threads; use a thread pool');
});
