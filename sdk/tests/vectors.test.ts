/** SIMD is on by default, loops are vectorized only on request, and neither hides anything from the checks. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { toolchain } from '../../builder/checkout.ts';
import { configured } from '../../builder/ports/keys.ts';
import {
  drivers,
  programs,
  root,
  run,
  runOk,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const source = join(programs, 'vectors.c');
const runProgram = [join(root, 'backtab'), 'run', '--runtime=node', 'a.wasm'];

for (const [flags, hasVectors] of [
  ['-O2', false],
  ['-O3 -msimd128 -DEXPECTS_MACRO', false],
  ['-Os -mcpu=bleeding-edge -DEXPECTS_MACRO', false],
  ['-fvectorize -O2', true],
  ['-O2 -ftree-vectorize -msimd128 -DEXPECTS_MACRO', true],
  ['-O2 -DPRAGMA', true],
  ['-fvectorize -fno-tree-vectorize -O2', false],
  ['-ftree-vectorize -fno-tree-loop-vectorize -O2', false],
  ['-O2 -ftree-loop-vectorize', false],
  ['-mno-simd128 -O2 -fvectorize', false],
  ['-fsimulation -O2 -fvectorize', false],
  ['-fsanitize=address -O2 -fvectorize', false],
] as const) {
  test(`${flags} vectorizes ${hasVectors ? 'a' : 'no'} loop`, async () => {
    const { stdout } = await runOk(drivers.cc, [...flags.split(' '), '-S', source, '-o', '-']);
    assert.match(stdout, hasVectors ? /f32x4\.mul/ : /f32\.mul/);
    assert.equal(stdout.includes('f32x4'), hasVectors);
  });
}

/** The names of the functions of a core module that multiply vectors. */
async function vectorizedFunctions(cwd: string, module: string): Promise<string[]> {
  const objdump = join(dirname(configured(toolchain, 'clang')), 'llvm-objdump');
  const { stdout } = await runOk(objdump, ['--disassemble-symbols=First,Second', module], { cwd });
  const functions = [...stdout.matchAll(/<(\w+)>:([^<]*)/g)];
  assert.equal(functions.length, 2);
  return functions.flatMap(([, name = '', code]) => (code?.includes('f32x4.mul') ? name : []));
}

for (const [lto, first, link, expected] of [
  ['-flto=thin', '-O2', '-O3 -msimd128', []],
  ['-flto=thin', '-fvectorize', '-O2', ['First']],
  ['-flto=thin', '-DPRAGMA', '-O2', ['First']],
  ['-flto=thin', '-O2', '-fvectorize', ['First', 'Second']],
  ['-flto', '-O2', '-O3 -msimd128', []],
  ['-flto', '-fvectorize', '-O2', ['First']],
  ['-flto', '-DPRAGMA', '-O2', ['First']],
] as const) {
  test(`${lto} with ${first} for one file and ${link} for the link vectorizes [${expected.join()}]`, async (t) => {
    const cwd = temporaryDirectory(t);
    const cc = (...args: string[]) => runOk(drivers.cc, ['-O2', lto, ...args], { cwd });
    await cc('-c', source, '-DScale=First', first, '-o', 'first.o');
    await cc('-c', '-xc', join(programs, 'vector_loop.h'), '-DScale=Second', '-o', 'second.o');
    const exports = '-Wl,--export=First,--export=Second';
    await cc(...link.split(' '), 'first.o', 'second.o', exports, '--no-component', '-oa.wasm');
    assert.deepEqual((await vectorizedFunctions(cwd, 'a.wasm')).sort(), expected);
  });
}

test('races between neighbors are found if only the link has -fsimulation', async (t) => {
  const options = { cwd: temporaryDirectory(t) };
  await runOk(drivers.cc, ['-O2', '-c', source], options);
  await runOk(drivers.cc, ['-fsimulation', 'vectors.o', '-o', 'a.wasm'], options);
  for (const race of ['copy', 'pay']) {
    const search = [join(root, 'backtab'), 'sim', '--seeds=300', '--no-save', 'a.wasm', race];
    const { stdout, stderr } = await run(process.execPath, search, options);
    assert.match(stdout + stderr, /Assertion failed/, race);
  }
});

for (const flags of [
  '-O2 -g',
  '-O0',
  '-O2 -fsimulation',
  '-O3 -flto -fwrite-barriers -fconservative-gc',
]) {
  test(`vectors survive all passes: ${flags}`, async (t) => {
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
  test(`a ${side} without SIMD passes one lane, and is refused with more`, async (t) => {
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
