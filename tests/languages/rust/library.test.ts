/** Libraries and commands from Rust's own targets: their panics, and their files after a signal. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { Node } from 'backtab';
import { useCompiler } from '../../support/languages.ts';
import { runOk } from '../../support/sdk.ts';
import { checkLibrary, filesAfter } from '../interfaces/closed-files.ts';
import { directory, start, worldObject, type Endings } from '../interfaces/support.ts';

useCompiler('rust');

async function build(name: string, ...flags: string[]): Promise<string> {
  const source = join(import.meta.dirname, '../interfaces/endings.rs');
  const output = join(directory, `${name}.wasm`);
  await runOk('rustc', [
    '--edition=2021',
    '--target=wasm32-wasip2',
    ...flags,
    source,
    '-o',
    output,
  ]);
  return output;
}

const world = await worldObject('world', 'endings.wit', 'endings');
const library = ['--crate-type=cdylib', `-Clink-arg=${world}`];
const plain = await build('plain', ...library);
const stripped = await build('stripped', ...library, '-O', '-Clto', '-Cstrip=symbols');

/** Resolves to the message with which the last of the calls rejects. */
async function rejection(t: TestContext, program: string, ...calls: string[]): Promise<string> {
  const node = start(t, { program });
  void node.stderr.pipeTo(new WritableStream());
  // cast: the program implements endings.wit.
  const { fail } = await (node as Node<Endings>).exports;
  const message = await Promise.all(calls.map((how) => fail(how))).then(() => '', String);
  assert.ok(message.endsWith((await node.exited).message ?? '?'), message);
  return message;
}

test("a panic's rejection has its whole message, and no other output", async (t) => {
  for (const program of [plain, stripped, await build('lto', ...library, '-O', '-Clto')]) {
    assert.match(
      await rejection(t, program, 'log', 'panic'),
      /unreachable: thread '.*panicked at .*endings\.rs:\d+:\d+:\ngröße\n\nx{10000}\.\n {4}at /,
    );
    assert.match(await rejection(t, program, 'memory'), /allocation of 123 bytes failed/);
    for (const how of ['abort', 'silent'])
      assert.match(await rejection(t, program, 'log', how), /unreachable\n/);
  }
  assert.match(await rejection(t, plain, 'log and abort'), /unreachable\n/);
});

test("a library's closed files survive a signal during a call that computes", (t) =>
  checkLibrary(t, stripped));

test("a command's closed files survive a signal while it computes", async (t) => {
  const program = await build('command', '--cfg=command');
  assert.deepEqual(await filesAfter(t, program, 'SIGINT'), [3, true]);
});
