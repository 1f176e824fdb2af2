/** Programs that print with our libraries what they print with glibc and libstdc++. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  driverFor,
  programs,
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
      const unset = Object.keys(process.env).map((key) => [key, undefined]);
      const env = Object.fromEntries(unset);
      const expected = await runOk(join(cwd, 'native'), [], { cwd, env });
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
