/** The linker's note about functions that always fail, against what they do. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { drivers, root, runOk, runProgram, temporaryDirectory } from '../../tests/support/sdk.ts';

const nm = join(root, '.toolchain/bin/wasm32-unknown-linux-musl-nm');

async function functionsOf(archive: string): Promise<string[]> {
  const { stdout } = await runOk(nm, ['--defined-only', join(root, '.toolchain/runtime', archive)]);
  return [...new Set(Array.from(stdout.matchAll(/ [TW] (\w+)$/gm), ([, name = '']) => name))];
}

function named(stderr: string): string[] {
  return Array.from(
    stderr.matchAll(/calls (\w+)\(\), which always fails/g),
    ([, name = '']) => name,
  );
}

/** Arguments with which a function gets as far as its system call. The default is zeros. */
const calls: Readonly<Record<string, string>> = {
  clone: '(long)main, (long)(buffer + 128), 0',
  execl: 'text, text, 0',
  execle: 'text, text, 0, 0',
  execlp: 'text, text, 0',
  execvp: 'text, (long)buffer',
  execvpe: 'text, (long)buffer, (long)buffer',
  forkpty: '(long)buffer',
  popen: 'text, (long)"r"',
  posix_spawn: '(long)buffer, text',
  posix_spawnp: '(long)buffer, text',
  system: 'text',
};

test('each function that the note can name fails with ENOSYS', async (t) => {
  const cwd = temporaryDirectory(t);
  const compile = async (source: string): Promise<string[]> => {
    writeFileSync(join(cwd, 'x.c'), source);
    const all = ['-w', '-fno-builtin', '-fno-processes', 'x.c', '-o', 'x.wasm'];
    return named((await runOk(drivers.cc, all, { cwd })).stderr);
  };
  const table = (names: readonly string[]): string =>
    names.map((name, index) => `void f${index}() __asm__("${name}");\n`).join('') +
    `void *volatile all[] = {${names.map((_, index) => `f${index}`).join()}};\n`;
  // The note knows a function by the name of a missing system call, or by its own list.
  const stubs = [...(await functionsOf('libmissing.a')), ...(await functionsOf('libprocesses.a'))];
  const list = readFileSync(join(root, 'sdk/driver/failing_calls.cc'), 'utf8');
  let candidates = (await functionsOf('libc.a')).filter(
    (name) =>
      list.includes(`"${name}"`) || stubs.some((stub) => stub.startsWith(`__kernel_${name}`)),
  );
  // The linker reports one function of each object, so another may hide behind it.
  const failing: string[] = [];
  for (let count = -1; count < failing.length;) {
    count = failing.length;
    const source = `${table([...candidates, ...stubs])}int main(void) { return !all[0]; }`;
    failing.push(...(await compile(source)));
    candidates = candidates.filter((name) => !failing.includes(name));
  }
  for (const name of ['fork', 'ptrace', 'shmget']) assert.ok(failing.includes(name), name);

  // Calls through pointers may have too many arguments.
  const lines = failing.map(
    (name, index) =>
      `errno = 0; result = ((${name === 'fanotify_mark' ? 'WideCall' : 'Call'})all[${index}])(FIRST(${calls[name] ?? '0'}, 0, 0, 0, 0, 0, 0));\n` +
      `if (errno != ENOSYS && result != ENOSYS) printf("${name}: %ld, %m\\n", result);\n`,
  );
  await compile(
    `#include <errno.h>\n#include <stdio.h>\n${table(failing)}` +
      '#define FIRST(a, b, c, d, e, f, ...) a, b, c, d, e, f\n' +
      'typedef long (*Call)(long, long, long, long, long, long);\n' +
      'typedef long (*WideCall)(long, long, long long, long, long, long);\n' +
      `int main(void) { static long buffer[256]; long result, text = (long)"/x";\n${lines.join('')}}`,
  );
  const { stdout, outcome } = await runProgram(join(cwd, 'x.wasm'));
  assert.deepEqual([stdout, outcome], ['', { kind: 'exit', status: 0 }]);
});

test('setuid links no other system calls', async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'x.c'), '#include <unistd.h>\nint main(void) { return setuid(1000); }');
  await runOk(drivers.cc, ['x.c', '-o', 'x.wasm', '-Wl,-Map,map'], { cwd });
  const { stdout } = await runOk('grep', ['-cE', '__kernel_(clone|socket)$|^ *Addr', 'map'], {
    cwd,
  });
  assert.equal(stdout, '1\n');
});
