/** `run --watch` with builds, and with programs that behave badly. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { toolchain } from '../../builder/checkout.ts';
import { backtabCommand } from '../../release/installed.ts';
import { freePort } from '../../shim/src/net/testing/ports.ts';
import { save, Watching } from '../../tests/support/watching.ts';
import { scratch, start, wasm } from './built-tool.ts';

function watch(context: TestContext, files: Record<string, string>, ...args: string[]) {
  const folder = join(mkdtempSync(join(scratch, 'watch-')), 'my app');
  save(folder, files);
  return {
    folder,
    tool: new Watching(context, folder, ['run', '--watch', '--runtime=node', ...args]),
  };
}

test('sources and headers are rebuilt, and failures wait for the next change', async (context) => {
  const main = String.raw`#include <stdio.h>
    #include "../shared/word.h"
    int main() {
      setbuf(stdout, 0);
      puts(WORD " is ready");
      for (char line[99]; fgets(line, 99, stdin);) {
        if (*line == '!') __builtin_trap();
        printf(WORD " got %s", line);
        while (*line == '*') __asm__ volatile("");
      }
    }`;
  const word = (text: string) => ({ '../shared/word.h': `#define WORD "${text}"` });
  const build = `--build=BACKTAB_TOOLCHAIN='${toolchain}' '${backtabCommand}' cc app.c -o app.wasm`;
  const { tool } = watch(
    context,
    { 'app.c': 'oops', ...word('one') },
    build,
    '--watch-path=../shared',
    'app.wasm',
  );
  const { stdin } = tool.process;
  await tool.says('error:', 'the build failed with status 1');
  await tool.edit({ 'app.c': main }, 'one is ready');
  await tool.edit(word('"'), 'the build failed');
  stdin.write('a\n!\n');
  await tool.says('one got a', 'trapped', 'status 134; waiting');
  stdin.write('*\n');
  await tool.edit(word('two'), 'two got *');
  await tool.edit(word('three'), 'killed', 'three is ready');
  stdin.end();
  await tool.says('status 0; waiting');
  await tool.edit(word('four'), 'four is ready', 'status 0; waiting');
  assert.equal(await tool.end('SIGINT'), 130);
});

test('an edit during a build is built next, and Ctrl-C ends a build', async (context) => {
  const build = '--build=cp a.c a; cat a; (until rm go 2>/dev/null; do sleep 0.05; done); true';
  const { tool } = watch(context, { 'a.c': 'one' }, build, '--file=/www/a=a', wasm('watched'));
  await tool.says('one');
  await tool.edit({ 'a.c': 'two', go: '' }, 'two');
  await tool.edit({ go: '' }, ': two');
  await tool.edit({ 'a.c': 'three' }, 'three');
  assert.equal(await tool.end('SIGINT'), 130);
});

test('what a build or the program writes causes no loop', async (context) => {
  const options = [
    '--build=echo >>version.h; wc -l version.h',
    '--dir=/www=www',
    '--out=/starts=www/b',
  ];
  const { tool } = watch(context, { 'www/a': 'a' }, ...options, wasm('watched'));
  await tool.says('every build seems to write version.h', 'start 1');
  await tool.edit({ 'www/a': 'b', 'node_modules/a.c': '', '.git/a.c': '' }, 'start 2: b');
  await tool.edit({ 'www/a': 'c' }, 'start 3: c');
  await tool.edit({ 'new/a.c': '' }, '4 version.h', 'start 4');
  await tool.edit({ 'version.h': '' }, 'every build seems to write version.h');
});

test('a directory can be replaced, and a program that stays loses no data', async (context) => {
  const { tool, folder } = watch(
    context,
    { 'out/www/a': 'a' },
    '--dir=/www=out/www',
    wasm('watched'),
    'stay',
  );
  await tool.says('start 1: a');
  rmSync(join(folder, 'out'), { recursive: true });
  await tool.says('there is no such file');
  await tool.edit({ 'out/www/a': 'b' }, 'start 2: b');
});

test('a client that does not read cannot prevent a restart', async (context) => {
  const port = await freePort();
  const { tool } = watch(
    context,
    { a: 'a' },
    '--file=/www/a=a',
    `--publish=${port}:80`,
    wasm('watched'),
    'flood',
  );
  await tool.says('start 1');
  const client = connect(port, '127.0.0.1').on('error', () => undefined);
  context.after(() => client.destroy());
  await tool.says('blocked');
  await tool.edit({ a: 'b' }, 'start 2: b');
});

test('options that would have no effect are refused', async () => {
  for (const [words, remedy] of [
    ['run --build make', /add --watch/],
    ['up --watch --watch-path .', /add --build/],
    ['run --watch --build make --watch-path missing', /no such file/],
  ] as const) {
    const { status, err } = await start([...words.split(' '), 'file']).result;
    assert.equal(status, 125);
    assert.match(err, remedy);
  }
});
