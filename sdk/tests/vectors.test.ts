/** SIMD is on by default, and hides nothing from the checks. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  drivers,
  programs,
  root,
  run,
  runOk,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';
import { longOnly } from '../../tests/support/settings.ts';

const source = join(programs, 'vectors.c');
const runProgram = [join(root, 'backtab'), 'run', '--runtime=node', 'a.wasm'];

for (const [flags, hasVectors] of [
  ['-O2', true],
  ['-O2 -msimd128 -DEXPECTS_MACRO', true],
  ['-O2 -mcpu=bleeding-edge -DEXPECTS_MACRO', true],
  ['-mno-simd128 -O2', false],
  ['-fsimulation -O2', false],
  ['-fsanitize=address -O2', false],
] as const) {
  test(`${flags} vectorizes ${hasVectors ? 'a' : 'no'} loop`, async () => {
    const { stdout } = await runOk(drivers.cc, [...flags.split(' '), '-S', source, '-o', '-']);
    assert.match(stdout, hasVectors ? /f32x4\.mul/ : /f32\.mul/);
    assert.equal(stdout.includes('f32x4'), hasVectors);
  });
}

test('races between neighbors are found if only the link has -fsimulation', longOnly, async (t) => {
  const options = { cwd: temporaryDirectory(t) };
  await runOk(drivers.cc, ['-O2', '-c', source], options);
  await runOk(drivers.cc, ['-fsimulation', 'vectors.o', '-o', 'a.wasm'], options);
  for (const race of ['copy', 'pay']) {
    const search = [join(root, 'backtab'), 'sim', '--seeds=300', '--no-save', 'a.wasm', race];
    const { stdout, stderr } = await run(process.execPath, search, options);
    assert.match(stdout + stderr, /Assertion failed/, race);
  }
});

for (const [flags, level] of [
  ['-O2 -g', {}],
  ['-O0', longOnly],
  ['-O2 -fsimulation', longOnly],
  ['-O3 -flto -fwrite-barriers -fconservative-gc', longOnly],
] as const) {
  test(`vectors survive all passes: ${flags}`, level, async (t) => {
    const options = { cwd: temporaryDirectory(t) };
    const program = join(programs, 'live_vectors.cc');
    await runOk('c++', ['-O1', '-pthread', program], options);
    await runOk(drivers.cxx, [...flags.split(' '), program, '-o', 'a.wasm'], options);
    const expected = await runOk(join(options.cwd, 'a.out'), []);
    assert.equal((await runOk(process.execPath, runProgram, options)).stdout, expected.stdout);
  });
}

for (const [side, first, second] of [
  ['caller', '-DMAIN', '-UMAIN'],
  ['callee', '-UMAIN', '-DMAIN'],
] as const) {
  test(`a ${side} without SIMD passes one lane, and is refused with more`, longOnly, async (t) => {
    const options = { cwd: temporaryDirectory(t) };
    const link = async (lanes: number) => {
      const file = [`-DLANES=${lanes}`, join(programs, 'mixed_vectors.cc')];
      await runOk(drivers.cxx, [...file, first, '-mno-simd128', '-c', '-o', 'old.o'], options);
      return runOk(drivers.cxx, [...file, second, 'old.o', '-o', 'a.wasm'], options);
    };
    await link(1);
    await runOk(process.execPath, runProgram, options);
    await assert.rejects(link(4), /Sum.* with and without SIMD; recompile/);
  });
}
