/** Programs that print with our libraries what they print with glibc and libstdc++. */
import assert from 'node:assert/strict';
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  build,
  driverFor,
  drivers,
  programs,
  root,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const flags = ['-O1', '-D_GNU_SOURCE', '-fno-builtin', '-Wall', '-Wextra', '-Werror'];

for (const folder of ['always', 'with_option']) {
  for (const name of globSync('*.{c,cc}', { cwd: join(programs, 'like_glibc', folder) })) {
    test(`${folder}/${name} prints what it prints with glibc`, async (t) => {
      const cwd = temporaryDirectory(t);
      const isCpp = name.endsWith('.cc');
      const args = [...flags, join(programs, 'like_glibc', folder, name), '-lm'];
      if (isCpp) args.push('-std=c++20');
      await runOk(isCpp ? 'g++' : 'gcc', [...args, '-o', 'native'], { cwd });
      const expected = await runOk('env', ['-i', './native'], { cwd });
      assert.notEqual(expected.stdout, '');

      await runOk(driverFor(name), [...args, '-c', '-o', 'a.o'], { cwd });
      const outputWith = async (...options: string[]) => {
        await runOk(driverFor(name), [...options, 'a.o', '-o', 'a.wasm'], { cwd });
        const { stdout, stderr, outcome } = await runProgram(join(cwd, 'a.wasm'));
        assert.deepEqual(outcome, { kind: 'exit', status: 0 }, stderr);
        return stdout;
      };
      assert.equal(await outputWith('-fglibc-behavior'), expected.stdout);
      if (folder === 'always') assert.equal(await outputWith(), expected.stdout);
      else assert.notEqual(await outputWith(), expected.stdout);
    });
  }
}

const zone = `#include <stdio.h>
#include <time.h>
void show(void) { puts(gmtime(&(time_t){0})->tm_zone); }
`;

test('-fglibc-behavior works if only the compiler or only the linker gets it', async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'zone.c'), zone);
  writeFileSync(join(cwd, 'main.c'), 'void show(void);\nint main(void) { show(); }\n');
  for (const [compiling, linking, expected] of [
    ['', 'zone.o', 'UTC'],
    ['-fglibc-behavior -fno-glibc-behavior', 'zone.o', 'UTC'],
    ['-fglibc-behavior', 'zone.o', 'GMT'],
    ['-fglibc-behavior -g', '-L. -lzone', 'GMT'],
    ['-fglibc-behavior -flto', 'zone.o -O2 -s', 'GMT'],
    ['', '-c && "$0" -shared -fglibc-behavior zone.o -o libown.so && "$0" main.o -L. -lown', 'GMT'],
    ['', 'zone.o -lc -fglibc-behavior', 'GMT'],
    ['', 'zone.o -fsimulation -fglibc-behavior', 'GMT'],
  ] as const) {
    const script = `"$0" ${compiling} -c zone.c && "$1" rcs libzone.a zone.o && "$0" main.c ${linking}`;
    await runOk('sh', ['-c', script, drivers.cc, join(root, '.toolchain/llvm/bin/llvm-ar')], {
      cwd,
    });
    const { stdout } = await runProgram(join(cwd, 'a.out'));
    assert.equal(stdout, `${expected}\n`, script);
  }
});

test('by default, results that were usable stay as they were', async (t) => {
  const { stdout } = await runProgram(await build(t, 'musl_defaults.c'));
  assert.deepEqual(stdout.trimEnd().split('\n'), [
    'getopt -1 1',
    'printf 0 (nu 0x1p-1074 Operation timed out',
    'scanf 0 1 -1',
    'strftime UTC 0987 +12345 000987-01-01 - 0',
    'strptime 1 12 15 -5 12345 1',
    'rand 0, locale de_DE.UTF-8, isinf 1',
  ]);
});

test('isinf gives the sign in C with -fglibc-behavior', async () => {
  const stdin = '#include <math.h>\n_Static_assert(isinf(-INFINITY) == -1, "");\n';
  await runOk(drivers.cc, ['-fglibc-behavior', '-fsyntax-only', '-xc', '-'], { stdin });
});

test('math_errhandling promises neither errno nor exception flags', async () => {
  const stdin = '#include <math.h>\n_Static_assert(math_errhandling == 0, "");\n';
  await runOk(drivers.cc, ['-fsyntax-only', '-xc', '-'], { stdin });
});
