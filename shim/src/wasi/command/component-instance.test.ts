import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { preview1AdapterReactorPath } from '@bytecodealliance/jco';
import { componentNew, parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { MemoryStore, openDisk } from '../../disk/index.ts';
import { testHost } from '../../host/testing/hosts.ts';
import { adapt } from '../adapt.ts';
import type { OutputSink } from '../standard-streams.ts';
import { createFilesystem } from '../filesystem.ts';
import { ClosedFiles } from '../filesystem/closed-files.ts';
import { compose, embedWorld, makeComponent, type TestWorld } from '../testing/components.ts';
import { runGuest, type GuestOptions, type GuestResult } from '../testing/run-guest.ts';
import { watCommand, type WatGuest } from '../testing/wat.ts';

const unused = (): Promise<never> => Promise.reject(new Error('it is no preview 1 command'));

/** Runs a program as it is and adapted, which has to make no difference. */
async function runBoth(
  binary: Uint8Array<ArrayBuffer>,
  options?: GuestOptions,
): Promise<GuestResult> {
  const straight = await runGuest(binary, options);
  assert.deepEqual(await runGuest(await adapt(binary, unused), options), straight);
  return straight;
}

/** A component that is a command; it can print. */
async function command(
  guest: WatGuest,
  imports: readonly string[] = [],
): Promise<Uint8Array<ArrayBuffer>> {
  return await makeComponent(await watCommand(guest), {
    imports: ['wasi:cli/stdout', 'wasi:io/streams', ...imports],
    exports: ['wasi:cli/run'],
  });
}

/** A component that provides something, from a module in the text format. */
async function provider(world: TestWorld, text: string): Promise<Uint8Array<ArrayBuffer>> {
  const realloc = `(memory (export "memory") 1)
    (global $heap (mut i32) (i32.const 4096))
    (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32)
      (global.set $heap (i32.and (i32.add (global.get $heap) (i32.const 7)) (i32.const -8)))
      (global.get $heap)
      (global.set $heap (i32.add (global.get $heap) (local.get 3))))`;
  return await makeComponent(
    await parse(`(module ${text.replace('$DEFINITIONS', realloc)})`),
    world,
  );
}

const succeeded = { kind: 'exit', status: 0 } as const;

const printRandom = {
  imports: `(import "wasi:random/random@0.2.0" "get-random-bytes" (func $random (param i64 i32)))`,
  body: `(call $random (i64.const 5) (i32.const 0))
    (call $print (i32.load (i32.const 0)) (i32.load (i32.const 4)))`,
};

test('a component gets what its composition gives it, not what the host has', async () => {
  const fixed = await provider(
    { exports: ['wasi:random/random'] },
    `$DEFINITIONS (data (i32.const 8) "\\10\\00\\00\\00\\05\\00\\00\\00fixed")
    (func (export "wasi:random/random@0.2.0#get-random-bytes") (param i64) (result i32)
      (i32.const 8))`,
  );
  const program = await command(printRandom, ['wasi:random/random']);
  const parts = [
    { name: 'fixed', component: fixed },
    { name: 'program', component: program, from: { 'wasi:random/random': 'fixed' } },
  ];
  const virtual = await runBoth(await compose(parts, 'program'));
  assert.deepEqual(virtual, { ...virtual, stdout: 'fixed', stderr: '', outcome: succeeded });
  const real = await runGuest(await compose([{ name: 'program', component: program }], 'program'));
  assert.equal(real.stdoutBytes.length, 5);
  assert.notEqual(real.stdout, 'fixed');
});

const countDirectories = {
  imports: `(import "wasi:filesystem/preopens@0.2.0" "get-directories" (func $list (param i32)))`,
  body: `(call $list (i32.const 0))
    (i32.store8 (i32.const 0) (i32.add (i32.const 48) (i32.load (i32.const 4))))
    (call $print (i32.const 0) (i32.const 1))`,
};

test('a file system that a composition denies stays out of reach', async () => {
  const denied = await provider(
    { imports: ['wasi:filesystem/types'], exports: ['wasi:filesystem/preopens'] },
    `$DEFINITIONS
    (func (export "wasi:filesystem/preopens@0.2.0#get-directories") (result i32) (i32.const 8))`,
  );
  const program = await command(countDirectories, [
    'wasi:filesystem/types',
    'wasi:filesystem/preopens',
  ]);
  const disk = await openDisk(testHost, new MemoryStore());
  const filesystem = createFilesystem({ host: testHost, mounts: [{ path: '/', disk }] });
  assert.notEqual((await runBoth(program, { filesystem })).stdout, '0');
  const from = { 'wasi:filesystem/preopens': 'denied' };
  const parts = [
    { name: 'denied', component: denied },
    { name: 'program', component: program, from },
  ];
  assert.equal((await runBoth(await compose(parts, 'program'), { filesystem })).stdout, '0');
  await disk.close();
});

test('what one component holds cannot be guessed by another', async () => {
  // It opens the host's directories for itself, and shows none.
  const jail = await provider(
    { imports: ['wasi:filesystem/types', 'wasi:filesystem/preopens'], exports: ['test:parts/ask'] },
    `(import "wasi:filesystem/preopens@0.2.0" "get-directories" (func $list (param i32)))
    $DEFINITIONS
    (func (export "test:parts/ask@0.1.0#ask") (result i32)
      (call $list (i32.const 0))
      (i32.load (i32.load (i32.const 0))))`,
  );
  const program = await command(
    {
      imports: `(import "test:parts/ask@0.1.0" "ask" (func $ask (result i32)))
        (import "wasi:filesystem/types@0.2.0" "[method]descriptor.read"
          (func $read (param i32 i64 i64 i32)))`,
      body: '(call $read (call $ask) (i64.const 1) (i64.const 0) (i32.const 0))',
    },
    ['wasi:filesystem/types', 'test:parts/ask'],
  );
  const disk = await openDisk(testHost, new MemoryStore());
  const filesystem = createFilesystem({ host: testHost, mounts: [{ path: '/', disk }] });
  const parts = [
    { name: 'jail', component: jail },
    { name: 'program', component: program, from: { 'test:parts/ask': 'jail' } },
  ];
  const { outcome } = await runBoth(await compose(parts, 'program'), { filesystem });
  assert.equal(outcome.kind, 'trap');
  assert.match(outcome.message, /^unknown descriptor handle \d+$/);
  await disk.close();
});

test('a virtual file system has descriptors of its own, and hears when they are dropped', async () => {
  const types = 'wasi:filesystem/types@0.2.0';
  // A descriptor stands for the first byte of its path. It says so where it is dropped, on the
  // host's standard output, which can make it wait.
  const virtual = await provider(
    {
      imports: ['wasi:cli/stdout', 'wasi:io/streams'],
      exports: ['wasi:filesystem/types', 'wasi:filesystem/preopens'],
    },
    `(import "wasi:cli/stdout@0.2.0" "get-stdout" (func $stdout (result i32)))
    (import "wasi:io/streams@0.2.0" "[method]output-stream.blocking-write-and-flush"
      (func $write (param i32 i32 i32 i32)))
    (import "[export]${types}" "[resource-new]descriptor" (func $new (param i32) (result i32)))
    $DEFINITIONS
    (data (i32.const 16) "/virtual")
    (func (export "wasi:filesystem/preopens@0.2.0#get-directories") (result i32)
      (i32.store (i32.const 0) (i32.const 32))
      (i32.store (i32.const 4) (i32.const 1))
      (i32.store (i32.const 32) (call $new (i32.const 47)))
      (i32.store (i32.const 36) (i32.const 16))
      (i32.store (i32.const 40) (i32.const 8))
      (i32.const 0))
    (func (export "${types}#[method]descriptor.open-at")
      (param $self i32) (param i32) (param $path i32) (param $length i32) (param i32 i32)
      (result i32)
      (i32.store (i32.const 64) (i32.const 0))
      (i32.store (i32.const 68) (call $new (i32.load8_u (local.get $path))))
      (i32.const 64))
    (func (export "${types}#[method]descriptor.read")
      (param $self i32) (param i64 i64) (result i32)
      (i32.store8 (i32.const 96) (local.get $self))
      (i32.store8 (i32.const 97) (i32.const 33))
      (i32.store (i32.const 64) (i32.const 0))
      (i32.store (i32.const 68) (i32.const 96))
      (i32.store (i32.const 72) (i32.const 2))
      (i32.store (i32.const 76) (i32.const 1))
      (i32.const 64))
    (func (export "${types}#[method]descriptor.readlink-at") (param i32 i32 i32) (result i32)
      unreachable)
    (func (export "${types}#[dtor]descriptor") (param $self i32)
      (i32.store8 (i32.const 96) (i32.const 45))
      (i32.store8 (i32.const 97) (local.get $self))
      (call $write (call $stdout) (i32.const 96) (i32.const 2) (i32.const 112)))`,
  );
  const program = await command(
    {
      imports: `${countDirectories.imports}
        (import "${types}" "[method]descriptor.open-at"
          (func $open (param i32 i32 i32 i32 i32 i32 i32)))
        (import "${types}" "[method]descriptor.read" (func $read (param i32 i64 i64 i32)))
        (import "${types}" "[resource-drop]descriptor" (func $drop (param i32)))`,
      definitions: '(data (i32.const 200) "xyz")',
      body: `(local $root i32) (local $file i32)
        (call $list (i32.const 0))
        (local.set $root (i32.load (i32.load (i32.const 0))))
        (call $print (i32.load offset=4 (i32.load (i32.const 0)))
          (i32.load offset=8 (i32.load (i32.const 0))))
        (call $open (local.get $root) (i32.const 0) (i32.const 200) (i32.const 3) (i32.const 0)
          (i32.const 1) (i32.const 16))
        (local.set $file (i32.load (i32.const 20)))
        (call $read (local.get $file) (i64.const 9) (i64.const 0) (i32.const 32))
        (call $print (i32.load (i32.const 36)) (i32.load (i32.const 40)))
        (call $drop (local.get $file))
        (call $read (local.get $root) (i64.const 9) (i64.const 0) (i32.const 32))
        (call $print (i32.load (i32.const 36)) (i32.load (i32.const 40)))`,
    },
    ['wasi:filesystem/types', 'wasi:filesystem/preopens'],
  );
  const from = { 'wasi:filesystem/types': 'virtual', 'wasi:filesystem/preopens': 'virtual' };
  const parts = [
    { name: 'virtual', component: virtual },
    { name: 'program', component: program, from },
  ];
  const { stdout, outcome } = await runBoth(await compose(parts, 'program'));
  assert.deepEqual([stdout, outcome], ['/virtualx!-x/!', succeeded]);
});

/** Has `$save`, which creates /saved and closes it. Address 192 must hold the handle of the root. */
const saving = {
  world: ['wasi:filesystem/types', 'wasi:filesystem/preopens'],
  imports: `${countDirectories.imports}
    (import "wasi:filesystem/types@0.2.0" "[method]descriptor.open-at"
      (func $open (param i32 i32 i32 i32 i32 i32 i32)))
    (import "wasi:filesystem/types@0.2.0" "[resource-drop]descriptor" (func $close (param i32)))`,
  definitions: `(data (i32.const 200) "saved")
    (func $find-root
      (call $list (i32.const 0))
      (i32.store (i32.const 192) (i32.load (i32.load (i32.const 0)))))
    (func $save
      (call $open (i32.load (i32.const 192)) (i32.const 0) (i32.const 200) (i32.const 5)
        (i32.const 1) (i32.const 2) (i32.const 16))
      (call $close (i32.load (i32.const 20))))`,
};

async function assertSaves(program: Uint8Array<ArrayBuffer>): Promise<void> {
  const disk = await openDisk(testHost, new MemoryStore());
  const closedFiles = new ClosedFiles(testHost);
  const mounts = [{ path: '/', disk }];
  const filesystem = createFilesystem({ host: testHost, mounts, closedFiles });
  assert.deepEqual((await runGuest(program, { filesystem, closedFiles })).outcome, succeeded);
  assert.ok(disk.lookup(disk.root, 'saved'));
  await disk.close();
}

/** Composes a command that calls `ask` of a library. */
async function asking(library: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
  const imports = '(import "test:parts/ask@0.1.0" "ask" (func $ask (result i32)))';
  const program = await command({ imports, body: '(drop (call $ask))' }, ['test:parts/ask']);
  const parts = [
    { name: 'library', component: library },
    { name: 'program', component: program, from: { 'test:parts/ask': 'library' } },
  ];
  return await compose(parts, 'program');
}

test('post-return can close a written file', async () => {
  const library = await provider(
    { imports: saving.world, exports: ['test:parts/ask'] },
    `${saving.imports} $DEFINITIONS ${saving.definitions}
    (func (export "test:parts/ask@0.1.0#ask") (result i32) (call $find-root) (i32.const 0))
    (func (export "cabi_post_test:parts/ask@0.1.0#ask") (param i32) (call $save))`,
  );
  await assertSaves(await asking(library));
});

test('realloc can close a written file', async () => {
  const guest = {
    ...saving,
    allocating: '(if (i32.load (i32.const 192)) (then (call $save)))',
    body: '(call $find-root) (call $list (i32.const 0))',
  };
  await assertSaves(await watCommand(guest));
  await assertSaves(await command(guest, saving.world));
});

test('post-return can call imports after its time slice has ended', async () => {
  const library = await provider(
    { imports: ['wasi:cli/stdout', 'wasi:io/streams'], exports: ['test:parts/ask'] },
    `(import "wasi:cli/stdout@0.2.0" "get-stdout" (func $stdout (result i32)))
    (import "wasi:io/streams@0.2.0" "[method]output-stream.check-write" (func $check (param i32 i32)))
    $DEFINITIONS
    (func (export "test:parts/ask@0.1.0#ask") (result i32) (call $stdout))
    (func (export "cabi_post_test:parts/ask@0.1.0#ask") (param $stream i32) (local $calls i32)
      (loop $again
        (call $check (local.get $stream) (i32.const 0))
        (local.set $calls (i32.add (local.get $calls) (i32.const 1)))
        (br_if $again (i32.lt_u (local.get $calls) (i32.const 2000000)))))`,
  );
  assert.deepEqual((await runGuest(await asking(library))).outcome, succeeded);
});

const printerWorld = {
  imports: ['wasi:io/streams'],
  exports: ['test:parts/printer'],
};
const importPrinter = `
  (import "test:parts/printer@0.1.0" "print" (func $say (param i32 i32 i32) (result i32)))`;
const sayText = {
  imports: importPrinter,
  definitions: '(data (i32.const 200) "h\\c3\\a9llo")',
  body: `(local $stdout i32)
    (local.set $stdout (call $get-stdout))
    (i32.store8 (i32.const 0) (i32.add (i32.const 48)
      (call $say (local.get $stdout) (i32.const 200) (i32.const 6))))
    (call $print (i32.const 0) (i32.const 1))`,
};

test('components lend each other resources of the host', async () => {
  const printer = (drop: string): Promise<Uint8Array<ArrayBuffer>> =>
    provider(
      printerWorld,
      `(import "wasi:io/streams@0.2.0" "[method]output-stream.blocking-write-and-flush"
        (func $write (param i32 i32 i32 i32)))
      (import "wasi:io/streams@0.2.0" "[resource-drop]output-stream" (func $drop (param i32)))
      $DEFINITIONS
      (func (export "test:parts/printer@0.1.0#print")
        (param $to i32) (param $text i32) (param $length i32) (result i32)
        (call $write (local.get $to) (local.get $text) (local.get $length) (i32.const 0))
        ${drop}
        (local.get $length))`,
    );
  const program = await command(sayText, ['test:parts/printer']);
  const composed = async (drop: string): Promise<Uint8Array<ArrayBuffer>> =>
    await compose(
      [
        { name: 'printer', component: await printer(drop) },
        { name: 'program', component: program, from: { 'test:parts/printer': 'printer' } },
      ],
      'program',
    );
  const polite = await runBoth(await composed('(call $drop (local.get $to))'));
  assert.deepEqual([polite.stdout, polite.outcome], ['héllo6', succeeded]);
  const { outcome } = await runBoth(await composed('(drop (i32.const 0))'));
  assert.equal(outcome.kind, 'trap');
  assert.equal(outcome.message, 'a borrowed resource was not dropped before the call returned');
});

test('a trap in a component ends the program, past the handlers of its caller', async () => {
  const trapping = await provider(
    printerWorld,
    `$DEFINITIONS
    (func $culprit (export "test:parts/printer@0.1.0#print") (param i32 i32 i32) (result i32)
      unreachable)`,
  );
  const program = await command(
    {
      ...sayText,
      body: `(block $caught (try_table (catch_all $caught)
          (drop (call $say (call $get-stdout) (i32.const 200) (i32.const 6)))))
        (call $print (i32.const 200) (i32.const 1))`,
    },
    ['test:parts/printer'],
  );
  const parts = [
    { name: 'trapping', component: trapping },
    { name: 'program', component: program, from: { 'test:parts/printer': 'trapping' } },
  ];
  const { stdout, outcome } = await runBoth(await compose(parts, 'program'));
  assert.equal(stdout, '');
  assert.equal(outcome.kind, 'trap');
  assert.match(outcome.message, /unreachable/);
  assert.match(outcome.stack, /at (main\.)?culprit/);
});

test('of several commands inside, the one that is exported runs', async () => {
  const saying = (text: string): Promise<Uint8Array<ArrayBuffer>> =>
    command({
      definitions: `(data (i32.const 8) "${text}")`,
      body: '(call $print (i32.const 8) (i32.const 1))',
    });
  const parts = [
    { name: 'first', component: await saying('1') },
    { name: 'second', component: await saying('2') },
    { name: 'third', component: await saying('3') },
  ];
  for (const [index, { name }] of parts.entries()) {
    assert.equal((await runBoth(await compose(parts, name))).stdout, String(index + 1));
  }
});

/** Standard output that takes nothing until it was waited for. */
class HesitantSink implements OutputSink {
  text = '';
  #open = false;

  ready(): boolean {
    return this.#open;
  }

  room(): number {
    return this.#open ? 100 : 0;
  }

  write(bytes: Uint8Array): void {
    this.text += new TextDecoder().decode(bytes);
    this.#open = false;
  }

  watch(callback: () => void): () => void {
    const turn = setImmediate(() => {
      this.#open = true;
      callback();
    });
    return () => clearImmediate(turn);
  }
}

test('a library is initialized once, and may wait then', async () => {
  const guest = {
    definitions: `(data (i32.const 200) "ir")
      (func (export "_initialize") (call $print (i32.const 200) (i32.const 1)))`,
    body: '(call $print (i32.const 201) (i32.const 1))',
  };
  for (const binary of [await watCommand(guest), await command(guest)]) {
    for (const program of [binary, await adapt(binary, unused)]) {
      const stdout = new HesitantSink();
      const { outcome } = await runGuest(program, { stdout });
      assert.deepEqual([stdout.text, outcome], ['ir', succeeded]);
    }
  }
});

test('a library that knows preview 1 is initialized once, and may print then', async () => {
  const module = await parse(`(module
    (import "wasi_snapshot_preview1" "fd_write"
      (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (data (i32.const 100) "ir")
    (func $print (param $at i32)
      (i32.store (i32.const 0) (local.get $at))
      (i32.store (i32.const 4) (i32.const 1))
      (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8))))
    (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32)
      (i32.mul (i32.const 65536) (memory.grow (i32.const 2))))
    (func (export "_initialize") (call $print (i32.const 100)))
    (func (export "wasi:cli/run@0.2.0#run") (result i32)
      (call $print (i32.const 101))
      (i32.const 0)))`);
  const embedded = await embedWorld(module, { exports: ['wasi:cli/run'] });
  const adapter = await readFile(preview1AdapterReactorPath());
  const component = await componentNew(embedded, [['wasi_snapshot_preview1', adapter]]);
  const { stdout, outcome } = await runBoth(new Uint8Array(component));
  assert.deepEqual([stdout, outcome], ['ir', succeeded]);
});

for (const [encoding, text, path] of [
  ['utf16', 'a\\00\\e9\\00\\ac\\20', 'd\\00\\e4\\00\\ac\\20'],
  ['compact-utf16', 'a\\00\\e9\\00\\ac\\20', 'd\\e4'],
] as const) {
  test(`strings as ${encoding} are read and written`, async () => {
    // The length of a compact string is tagged if it is UTF-16.
    const isCompact = encoding === 'compact-utf16';
    const tag = isCompact ? 0x80000000 : 0;
    const name = isCompact ? 'dä' : 'dä€';
    const world = {
      imports: [
        ...['wasi:cli/stdout', 'wasi:io/streams', 'wasi:cli/environment'],
        ...['wasi:filesystem/types', 'wasi:filesystem/preopens'],
      ],
      exports: ['wasi:cli/run'],
    };
    const module = await watCommand({
      imports: `
        (import "wasi:cli/environment@0.2.0" "get-arguments" (func $arguments (param i32)))
        (import "wasi:filesystem/preopens@0.2.0" "get-directories" (func $list (param i32)))
        (import "wasi:filesystem/types@0.2.0" "[method]descriptor.open-at"
          (func $open (param i32 i32 i32 i32 i32 i32 i32)))
        (import "wasi:filesystem/types@0.2.0" "[method]descriptor.read"
          (func $read (param i32 i64 i64 i32)))`,
      definitions: `(data (i32.const 200) "${text}") (data (i32.const 220) "${path}")`,
      body: `(local $i i32) (local $at i32)
        (call $arguments (i32.const 0))
        (local.set $at (i32.load (i32.const 0)))
        ${/* The second argument, and the third, which is Latin-1. */ ''}
        (if (i32.ne (i32.load offset=12 (local.get $at)) (i32.const ${3 + tag}))
          (then unreachable))
        (call $print (i32.load offset=8 (local.get $at)) (i32.const 6))
        (if (i32.ne (i32.load offset=20 (local.get $at)) (i32.const 2)) (then unreachable))
        (call $print (i32.load offset=16 (local.get $at)) (i32.const ${isCompact ? 2 : 4}))
        (call $list (i32.const 0))
        (call $open (i32.load (i32.load (i32.const 0))) (i32.const 0) (i32.const 220)
          (i32.const ${name.length}) (i32.const 0) (i32.const 1) (i32.const 16))
        (call $read (i32.load (i32.const 20)) (i64.const 9) (i64.const 0) (i32.const 32))
        (call $print (i32.load (i32.const 36)) (i32.load (i32.const 40)))`,
    });
    const disk = await openDisk(testHost, new MemoryStore());
    const filesystem = createFilesystem({ host: testHost, mounts: [{ path: '/', disk }] });
    await disk.write(disk.createFile(disk.root, name), 0, new TextEncoder().encode('found'));
    const options = { args: ['aé€', 'bü'], filesystem };
    const expected = isCompact
      ? [0x61, 0, 0xe9, 0, 0xac, 0x20, 0x62, 0xfc]
      : [0x61, 0, 0xe9, 0, 0xac, 0x20, 0x62, 0, 0xfc, 0];
    for (const binary of [
      await embedWorld(module, world, encoding),
      await makeComponent(module, world, encoding),
    ]) {
      const { stdoutBytes, outcome } = await runBoth(binary, options);
      assert.deepEqual(outcome, succeeded);
      assert.deepEqual([...stdoutBytes], [...expected, ...new TextEncoder().encode('found')]);
    }
    await disk.close();
  });
}

test('memory and realloc are those that the component names, whatever they are called', async () => {
  const binary = new Uint8Array(
    await parse(`(component
      (type $streams (instance
        (export "output-stream" (type (sub resource)))
        (type $error (variant (case "failed" u32) (case "closed")))
        (export "stream-error" (type $e (eq $error)))
        (type $write (func (param "self" (borrow 0)) (param "contents" (list u8))
          (result (result (error $e)))))
        (export "[method]output-stream.blocking-write-and-flush" (func (type $write)))))
      (import "wasi:io/streams@0.2.0" (instance $streams (type $streams)))
      (alias export $streams "output-stream" (type $output-stream))
      (type $stdout (instance
        (alias outer 1 $output-stream (type $stream))
        (export "output-stream" (type $o (eq $stream)))
        (type $get (func (result (own $o))))
        (export "get-stdout" (func (type $get)))))
      (import "wasi:cli/stdout@0.2.0" (instance $stdout (type $stdout)))
      (import "wasi:cli/environment@0.2.0" (instance $environment
        (type $get (func (result (list string))))
        (export "get-arguments" (func (type $get)))))
      (core module $libc
        (memory (export "heap") 1)
        (global $next (mut i32) (i32.const 4096))
        (func (export "grow") (param i32 i32 i32 i32) (result i32)
          (global.set $next (i32.and (i32.add (global.get $next) (i32.const 7)) (i32.const -8)))
          (global.get $next)
          (global.set $next (i32.add (global.get $next) (local.get 3)))))
      (core instance $libc (instantiate $libc))
      (alias core export $libc "heap" (core memory $memory))
      (alias core export $libc "grow" (core func $realloc))
      (core func $get-stdout (canon lower (func $stdout "get-stdout")))
      (core func $write (canon lower
        (func $streams "[method]output-stream.blocking-write-and-flush") (memory $memory)))
      (core func $arguments (canon lower (func $environment "get-arguments")
        (memory $memory) (realloc $realloc)))
      (core module $main
        (import "libc" "heap" (memory 1))
        (import "host" "stdout" (func $get-stdout (result i32)))
        (import "host" "write" (func $write (param i32 i32 i32 i32)))
        (import "host" "arguments" (func $arguments (param i32)))
        (memory $decoy (export "memory") 1)
        (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32) unreachable)
        (data (i32.const 100) "ready, ")
        (func (export "prepare")
          (call $write (call $get-stdout) (i32.const 100) (i32.const 7) (i32.const 16)))
        (func (export "main") (result i32)
          (call $arguments (i32.const 0))
          (call $write (call $get-stdout) (i32.load offset=8 (i32.load (i32.const 0)))
            (i32.load offset=12 (i32.load (i32.const 0))) (i32.const 16))
          (i32.const 0)))
      (core instance $main (instantiate $main
        (with "libc" (instance $libc))
        (with "host" (instance
          (export "stdout" (func $get-stdout))
          (export "write" (func $write))
          (export "arguments" (func $arguments))))))
      (core module $init (import "main" "prepare" (func $prepare)) (start $prepare))
      (core instance (instantiate $init (with "main" (instance $main))))
      (func $run (result (result)) (canon lift (core func $main "main")))
      (instance $command (export "run" (func $run)))
      (export "wasi:cli/run@0.2.0" (instance $command)))`),
  );
  const { stdout, outcome } = await runBoth(binary, { args: ['shared'] });
  assert.deepEqual([stdout, outcome], ['ready, shared', succeeded]);
});

test("modules may give their imports the names of JavaScript's own properties", async () => {
  const binary = new Uint8Array(
    await parse(`(component
      (core module $library (func (export "constructor") (result i32) (i32.const 1)))
      (core instance $library (instantiate $library))
      (core module $main
        (import "__proto__" "constructor" (func $one (result i32)))
        (func (export "main") (result i32) (call $one)))
      (core instance $main (instantiate $main (with "__proto__" (instance $library))))
      (func $run (result (result)) (canon lift (core func $main "main")))
      (instance $command (export "run" (func $run)))
      (export "wasi:cli/run@0.2.0" (instance $command)))`),
  );
  const { outcome } = await runBoth(binary);
  assert.equal({}.constructor, Object);
  assert.deepEqual(outcome, { kind: 'exit', status: 1 });
});

test('a module that the engine refuses is no trap of the program', async () => {
  const binary = new Uint8Array(
    await parse(`(component
      (core module $library (func (export "f") (param i64)))
      (core instance $library (instantiate $library))
      (core module $main
        (import "library" "f" (func))
        (func (export "main") (result i32) (i32.const 0)))
      (core instance $main (instantiate $main (with "library" (instance $library))))
      (func $run (result (result)) (canon lift (core func $main "main")))
      (instance $command (export "run" (func $run)))
      (export "wasi:cli/run@0.2.0" (instance $command)))`),
  );
  await assert.rejects(runGuest(binary), WebAssembly.LinkError);
});
