/** A command with imports of its own and with processes. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { print } from '@bytecodealliance/jco-transpile/wasm-tools';
import { ComponentError, type SpawnOptions } from 'backtab';
import { drivers, runOk } from '../../support/sdk.ts';
import { directory, start, worldObject } from './support.ts';

const world = await worldObject('world', 'processes.wit', 'command');
const object = join(directory, 'processes.o');
const source = join(import.meta.dirname, 'processes.c');
await runOk(drivers.cc, ['-O1', '-Wall', '-Werror', '-D_GNU_SOURCE', '-c', source, '-o', object]);

async function link(name: string, ...flags: string[]): Promise<string> {
  const output = join(directory, `${name}.wasm`);
  const { stderr } = await runOk(drivers.cc, [...flags, object, world, '-o', output]);
  assert.equal(stderr, '');
  return output;
}

const [program, other] = await Promise.all([
  link('barriers', '-fwrite-barriers'),
  link('explicit', '-fprocesses', '-fno-write-barriers'),
]);

async function run(t: TestContext, options: Partial<SpawnOptions>, given: object = {}) {
  const events: string[] = [];
  const [held, released] = [Promise.withResolvers<null>(), Promise.withResolvers<null>()];
  class Label {
    readonly words: string;
    constructor(words: string) {
      this.words = words;
    }
    text(): string {
      return this.words;
    }
    [Symbol.dispose](): void {
      events.push(`disposed of ${this.words}`);
    }
  }
  const hold = (): Promise<null> => (held.resolve(null), released.promise);
  const repeated = (count: number, size: number): string[] =>
    Array.from({ length: count }, () => String.fromCharCode(97 + (size % 26)).repeat(size));
  const page = {
    Label,
    async echo(words: string): Promise<string> {
      if (words === '') throw new ComponentError(7);
      if (words === 'hold') await hold();
      else await (words === 'is held' ? held.promise : setImmediate());
      return words;
    },
    words: repeated,
    holdWords: (count: number, size: number) => hold().then(() => repeated(count, size)),
    holdLabels: (words: string) => hold().then(() => [new Label(words)]),
    sum: (numbers: Uint32Array) => numbers.reduce((sum, each) => sum + each, 0),
    keep: ({ words }: Label) => void events.push(`kept ${words}`),
    note(words: string): void {
      events.push(words);
      if (words === 'release') released.resolve(null);
    },
    ...given,
  };
  const node = start(t, { program, imports: { 'test:processes/page': page }, ...options });
  const [exit, stderr] = await Promise.all([node.exited, text(node.stderr)]);
  return { status: exit.status, message: exit.message, stderr, events };
}

test('three generations and their threads get their own strings, lists and results', async (t) => {
  for (const each of [program, other]) {
    for (const args of [['generations'], ['generations', 'in one instance']]) {
      const { status, stderr, message } = await run(t, { program: each, args });
      assert.deepEqual([status, stderr], [0, ''], message ?? '');
    }
  }
});

test('a result from before the fork is private to each process', async (t) => {
  const { status, stderr } = await run(t, { args: ['inherit', 'in one instance'] });
  assert.deepEqual([status, stderr], [0, '']);
});

test('a process runs while another waits for an import', async (t) => {
  const { status, events } = await run(t, { args: ['block'] });
  assert.deepEqual([status, events], [0, ['release']]);
});

test('a signal ends a process that waits for an import, and frees its resources', async (t) => {
  const { status, events } = await run(t, { args: ['kill'] });
  assert.deepEqual([status, events], [0, ['disposed of victim', 'release']]);
});

test('the objects in a result for a killed process are disposed of', async (t) => {
  for (const what of ['abandon', 'abandon after vfork']) {
    const { status, events } = await run(t, { args: [what] });
    assert.deepEqual([status, events], [0, ['release', 'disposed of late', 'parent ends']], what);
  }
});

for (const size of ['10', '4000000']) {
  test(`a handler can fork after a signal during an import of ${size} bytes`, async (t) => {
    const { status, stderr, events } = await run(t, { args: ['signal', size] });
    assert.deepEqual([status, stderr, events], [0, '', ['release', 'child']]);
  });
}

test('fork copies handles, and an object lives until the last process drops it', async (t) => {
  const { status, events, stderr } = await run(t, { args: ['resources'] });
  assert.deepEqual(events, [
    ...['kept gift', 'child ends', 'disposed of last', 'child has ended'],
    ...['disposed of both', 'disposed of later'],
  ]);
  assert.match(stderr, /^process \d+ .* trapped: another process has given away the resource 3\n/);
  assert.equal(status, 0);
});

test('after exec, the same program has the imports, and another one traps', async (t) => {
  const files = { '/copy': readFileSync(program), '/other': readFileSync(other) };
  for (const path of ['/proc/self/exe', '/copy']) {
    const { events } = await run(t, { args: ['execute', path], files });
    assert.deepEqual(events, ['started', 'success']);
  }
  const { events, stderr } = await run(t, { args: ['execute', '/other'], files });
  assert.deepEqual(events, ['failure']);
  assert.match(stderr, /only the node's first program can call imports of its own/);
});

test('an import that throws is a trap of the calling process', async (t) => {
  const note = (): never => assert.fail('on purpose');
  const { message } = await run(t, { args: ['note'] }, { note });
  assert.match(message ?? '', /the import note of test:processes\/page has thrown: on purpose/);
});

test('without its shared kernel, as in other hosts, mapped files work and fork fails', async (t) => {
  const bytes = readFileSync(program);
  bytes.write('another:kernel', bytes.lastIndexOf('backtab:kernel'));
  const options = { program: new Uint8Array(bytes), args: ['try'] };
  const { status, stderr, events } = await run(t, options);
  assert.deepEqual([status, stderr, events], [0, '', ['no fork']]);
});

/** Compiles a command without threads. It has a tail call, and a series of nop that never runs. */
async function compileSmall(name: string): Promise<string> {
  const file = join(directory, `${name}.c`);
  writeFileSync(
    file,
    `#include <unistd.h>
    __attribute__((import_module("test:processes/page"), import_name("note")))
    void Note(const char *text, size_t size);
    __attribute__((noinline)) int Close(int file) { __attribute__((musttail)) return close(file); }
    int main(int count, char **arguments) {
      if (count > 1) __asm__ volatile("${'nop\\n'.repeat(12)}");
      Close(count + 9);
      fork() < 0 ? Note("no fork", 7) : Note("fork", 4);
    }`,
  );
  await runOk(drivers.cc, ['-O1', '-c', file, '-o', `${file}.o`]);
  return `${file}.o`;
}

/** Checks that the command links and runs without processes, and resolves to its path. */
async function expectFallback(t: TestContext, args: string[], reason: string): Promise<string> {
  const output = join(directory, 'fallback.wasm');
  const { stderr } = await runOk(drivers.cc, [...args, world, '-o', output]);
  assert.ok(stderr.includes(`fork(), which always fails here (ENOSYS), because ${reason}`), stderr);
  const { status, events } = await run(t, { program: new Uint8Array(readFileSync(output)) });
  assert.deepEqual([status, events], [0, ['no fork']]);
  return output;
}

test('--plain-exit gives up processes, which need tail calls', async (t) => {
  const args = ['--plain-exit', await compileSmall('plain')];
  const output = await expectFallback(
    t,
    args,
    'it has imports of its own and is linked with --plain',
  );
  assert.ok(!(await print(readFileSync(output))).includes('return_call'));
});

test('a command with an instruction that the rewriter does not know links without fork', async (t) => {
  const small = await compileSmall('unknown');
  const bytes = readFileSync(small);
  // ref.null extern, ref.as_non_null, drop
  bytes.set([0xd0, 0x6f, 0xd4, 0x1a], bytes.indexOf(Buffer.alloc(12, 1)));
  writeFileSync(small, bytes);
  await expectFallback(t, [small], 'it has an instruction that');
});

test('a program that cannot fork still links, and the note says why', async () => {
  const file = join(directory, 'forks.c');
  writeFileSync(
    file,
    `#include <unistd.h>
    __attribute__((import_module("wasi:random/random@0.2.0"), import_name("get-random-u64")))
    unsigned long long Random(void);
    int main(void) { return fork() + Random(); }`,
  );
  const cases: [string[], string][] = [
    [[], 'it imports get-random-u64 of wasi:random/random@0.2.0, which'],
    [['-mexec-model=reactor'], 'a library (-mexec-model=reactor) cannot'],
    [['--no-component'], 'a core module (--no-component) cannot'],
  ];
  for (const [flags, reason] of cases) {
    const args = [...flags, '-fprocesses', file, '-o', `${file}.wasm`];
    const { stderr } = await runOk(drivers.cc, args);
    assert.ok(stderr.includes(`-fprocesses has no effect, because ${reason}`), stderr);
    assert.ok(
      stderr.includes(`fork(), which always fails here (ENOSYS), because ${reason}`),
      stderr,
    );
  }
});
