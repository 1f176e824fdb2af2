/** A command with imports of its own and with processes. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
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
  const page = {
    Label,
    async echo(words: string): Promise<string> {
      if (words === '') throw new ComponentError(7);
      if (words === 'hold') held.resolve(null);
      await ({ hold: released.promise, 'is held': held.promise }[words] ?? setImmediate());
      return words;
    },
    words: (count: number, size: number) =>
      Array.from({ length: count }, () => String.fromCharCode(97 + (size % 26)).repeat(size)),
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

test('without its shared kernel, as in other hosts, the component runs and fork fails', async (t) => {
  const bytes = readFileSync(program);
  bytes.write('another:kernel', bytes.lastIndexOf('backtab:kernel'));
  const { status, events } = await run(t, { program: new Uint8Array(bytes), args: ['try'] });
  assert.deepEqual([status, events], [0, ['no fork']]);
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
