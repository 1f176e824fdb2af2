/** Generated loops over mixed integer widths and repeating keys, compared with gcc. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { isLong, numberSetting, roundsSetting } from '../../tests/support/settings.ts';
import { generateLoops } from './loops.ts';
import {
  drivers,
  programs,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const seed = numberSetting('BACKTAB_SEED', 1);
const files = roundsSetting(1, 10);
const loopsPerFile = isLong() ? 200 : 40;
const levels = ['-O2', '-O3 -flto'];
/** Each file of a long run is also built in one of these ways. */
const others = ['-O3 -msimd128', '-O1', '-Os', '-O2 -mno-simd128', '-O2 -flto=thin'];

test('generated loops compute what they compute with gcc', async (t) => {
  const cwd = temporaryDirectory(t);
  const build = (compiler: string, flags: string): Promise<unknown> => {
    const options = ['-w', `-I${join(programs, 'loops')}`, ...flags.split(' ')];
    return runOk(compiler, [...options, 'main.c', '-o', 'main'], { cwd });
  };
  for (let file = 0; file < files; file++) {
    const first = seed + file * loopsPerFile;
    const other = others.filter((_, index) => isLong() && index === file % others.length);
    await t.test(`${loopsPerFile} loops from seed ${first} on`, async () => {
      writeFileSync(join(cwd, 'main.c'), generateLoops(first, loopsPerFile));
      await build('gcc', '-O0');
      const expected = (await runOk('./main', [], { cwd })).stdout;
      assert.equal(expected.split('\n').length, loopsPerFile + 1);
      for (const flags of [...levels, ...other]) {
        await build(drivers.cc, flags);
        const { stdout, stderr } = await runProgram(join(cwd, 'main'));
        assert.equal(`${flags}\n${stdout}${stderr}`, `${flags}\n${expected}`);
      }
    });
  }
});
