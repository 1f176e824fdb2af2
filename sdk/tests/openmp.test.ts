/** OpenMP's runtime, beside g++'s. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { drivers, root, runOk, runProgram, temporaryDirectory } from '../../tests/support/sdk.ts';

const source = ['-std=c++20', '-w', join(root, 'sdk/tests/programs/openmp.cc')];

test("the test's program is right for g++ and its library", async (t) => {
  const program = join(temporaryDirectory(t), 'native');
  await runOk('g++', [...source, '-fopenmp', '-o', program]);
  assert.equal((await runOk(program, [])).stdout, 'done\n');
});

for (const options of ['-O0 -fopenmp', '-O2 -flto -fopenmp=libgomp -lgomp']) {
  test(`the constructs give the right results with ${options}`, async (t) => {
    const program = join(temporaryDirectory(t), 'openmp.wasm');
    await runOk(drivers.cxx, [...source, ...options.split(' '), '-o', program]);
    assert.equal((await runProgram(program)).stdout, 'done\n');
  });
}

test("a project's own library can be named like OpenMP's", async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(
    join(cwd, 'own.c'),
    '#include <stdio.h>\nint own(void) { return puts("own") < 0; }',
  );
  writeFileSync(join(cwd, 'main.c'), 'int own(void); int main(void) { return own(); }');
  await runOk(drivers.cc, ['-c', 'own.c'], { cwd });
  await runOk(join(root, '.toolchain/llvm/bin/llvm-ar'), ['rcs', 'libomp.a', 'own.o'], { cwd });
  await runOk(drivers.cc, ['main.c', '-L.', '-lomp', '-o', 'main.wasm'], { cwd });
  assert.equal((await runProgram(join(cwd, 'main.wasm'))).stdout, 'own\n');
});
