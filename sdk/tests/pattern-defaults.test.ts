/** What wordexp, regexec and fnmatch return without -fglibc-behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { build, runProgram } from '../../tests/support/sdk.ts';

test('by default, patterns and words keep the results that were usable', async (t) => {
  const { stdout } = await runProgram(await build(t, 'pattern_defaults.c'));
  assert.deepEqual(stdout.trimEnd().split('\n'), [
    'no PWD 0 </here>',
    'stale PWD 0 </here>',
    'lenient 0 </{id}> <b>',
    'two lines 2',
    'comment 0 <a#b>',
    'special 0 <0> <$[1+2]>',
    'assigned 0 <1> <3> <3> <3> <3>',
    'environment 0',
    'IFS 0 <a:b> <c>',
    'closers 0 <end>',
    'quotes 0 1..4',
    'long 1 -1..-1',
    'backslash 0 0 0',
    'groups 1',
  ]);
});
