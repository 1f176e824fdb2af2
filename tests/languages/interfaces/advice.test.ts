/** Programs that are neither a command nor a library. Each test follows the advice that it gets. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { componentEmbed, parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { drivers, root, run, runOk } from '../../support/sdk.ts';
import { component, directory, start, worldObject } from './support.ts';

const witSource = 'package test:sums; world sums { export add: func(a: s32, b: s32) -> s32; }';
const BOTH_WAYS = /declare its functions in a WIT world .* with a main function/;

function write(name: string, content: string | Uint8Array): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

/** Resolves to the message of `spawn`. The tool must give the same. */
async function adviceFor(t: TestContext, program: string, ...commands: string[][]) {
  const { message = '' } = await start(t, { program }).exited;
  for (const command of commands) {
    const { status, stderr } = await run(join(root, 'backtab'), [...command, program]);
    assert.equal(status, 125);
    assert.ok(stderr.includes(message), stderr);
  }
  return message;
}

async function add(t: TestContext, program: string, imports = {}): Promise<unknown> {
  const exports = await start(t, { program, imports }).exports;
  return await exports.add(40, 2);
}

/** Runs the command that the advice quotes. */
async function follow(advice: string, module: string): Promise<string> {
  const [, command = ''] = /"jco (.*)"/.exec(advice) ?? assert.fail(advice);
  const files: Record<string, string> = { MODULE: module, COMPONENT: `${module}.component` };
  const args = command.split(' ').map((word) => files[word] ?? word);
  await runOk(process.execPath, [join(root, 'node_modules/.bin/jco'), ...args]);
  return `${module}.component`;
}

test('a reactor without a world is told of both ways, and each of them works', async (t) => {
  const source = write(
    'add.c',
    `__attribute__((export_name("add"))) int Add(int a, int b) { return a + b; }
    int main(void) { return Add(40, 2); }`,
  );
  const program = join(directory, 'add.wasm');
  const link = async (...flags: string[]) =>
    (await runOk(drivers.cc, [...flags, source, '-o', program])).stderr;
  assert.match(await link('-mexec-model=reactor'), /note: this library exports nothing; .*WIT/);
  assert.match(await adviceFor(t, program, ['run', '--runtime=node'], ['check']), BOTH_WAYS);
  await link('-mexec-model=reactor', '--no-component');
  assert.match(await adviceFor(t, program), BOTH_WAYS);

  await link();
  assert.equal((await start(t, { program }).exited).status, 42);
  const { stderr } = await run(join(root, 'backtab'), ['check', program]);
  assert.match(stderr, /is a program, and this command checks only the libraries of Python/);

  const world = await worldObject('sums-world', write('sums.wit', witSource), 'sums');
  // The exports of a library begin while `main` runs, and the node ends when that returns.
  const library = ['-mexec-model=reactor', '-Dmain=unused', world];
  assert.equal(await link(...library), '');
  assert.equal(await add(t, program), 42);
  await link(...library, '--no-component');
  assert.equal(await add(t, await follow(await adviceFor(t, program), program)), 42);
});

test("the types of WASI are no world for a program's own imports and exports", async (t) => {
  const program = join(directory, 'own.wasm');
  const adviceAfter = async (code: string, ...flags: string[]): Promise<string> => {
    await runOk(drivers.cc, ['--no-component', ...flags, write('own.c', code), '-o', program]);
    return adviceFor(t, program);
  };
  const calling = (module: string): string =>
    `__attribute__((import_module("${module}"), import_name("log"))) void Log(void);
    int main(void) { Log(); }`;
  assert.match(await adviceAfter(calling('host')), /imports host\.log, which is not part of WASI/);
  const exporting = '__attribute__((export_name("a:b/c#f"))) void F(void) {}';
  assert.match(await adviceAfter(exporting, '-mexec-model=reactor'), BOTH_WAYS);

  // WASI's interfaces have functions of these names.
  for (const name of ['now', 'poll']) {
    const plain = exporting.replace('a:b/c#f', name);
    assert.match(await adviceAfter(plain, '-mexec-model=reactor'), BOTH_WAYS);
  }

  const world = (item: string): Promise<string> => {
    const interfaces = 'interface c { f: func(); } interface host { log: func(); }';
    return worldObject(
      'own',
      write('own.wit', `package a:b; ${interfaces} world w { ${item} }`),
      'w',
    );
  };
  const command = await world('import host;');
  assert.match(await adviceAfter(calling('a:b/host'), command), /with a WIT world/);
  const library = await world('export c;');
  assert.match(await adviceAfter(exporting, '-mexec-model=reactor', library), /with a WIT world/);
});

const core = (imports: string): Promise<Uint8Array> =>
  parse(`(module ${imports} (memory (export "memory") 1) (func (export "_initialize"))
    (func (export "add") (param i32 i32) (result i32) (i32.add (local.get 0) (local.get 1))))`);
const preview1 = '(import "wasi_snapshot_preview1" "sched_yield" (func (result i32)))';

test("another compiler's module without a world is told of both ways", async (t) => {
  for (const imports of ['', preview1, '(import "env" "log" (func))'])
    assert.match(await adviceFor(t, write('plain.wasm', await core(imports))), BOTH_WAYS);
  const empty = write('empty.wasm', await component('package test:empty; world empty {}'));
  assert.match(await adviceFor(t, empty), BOTH_WAYS);
});

test('a core module with a world is told the command that makes it a component', async (t) => {
  const binary = await core(`${preview1} (import "$root" "log" (func))`);
  const withLog = witSource.replace('export', 'import log: func(); export');
  const module = write('typed.wasm', await componentEmbed({ witSource: withLog, binary }));
  assert.equal(await add(t, await follow(await adviceFor(t, module), module), { log() {} }), 42);
});

test('component-type.mjs embeds the named one of several worlds', async (t) => {
  const wit = write('several.wit', `${witSource} world other { export other: func(); }`);
  const source = write(
    'several.c',
    '__attribute__((export_name("add"))) int Add(int a, int b) { return a + b; }',
  );
  const [world, program] = [await worldObject('several', wit, 'sums'), `${source}.wasm`];
  await runOk(drivers.cc, ['-mexec-model=reactor', world, source, '-o', program]);
  assert.equal(await add(t, program), 42);
  await assert.rejects(worldObject('missing', write('one.wit', witSource), 'missing'), /missing/);
});
