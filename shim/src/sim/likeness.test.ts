import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameFailure, lostInShrinking } from './likeness.ts';
import type { Failure } from './result.ts';

const exit = (text: string): Failure => ({
  ...{ kind: 'status', node: 'n', message: 'exited with status 1' },
  ...{ stacks: [], output: { n: text } },
});

test('values do not tell two failures apart, but quoted sentences do', () => {
  for (const [one, other, isSame] of [
    ['record 12 at 0x1f is cut', 'record 7 at 0xa0 is cut', true],
    [`"pear" is not 'fig'`, `"plum" is not 'date'`, true],
    [`${'long '.repeat(600)}\n`, '', true],
    ['records are lost', 'the log needs a repair', false],
    ['Error: "records are lost"', 'Error: "the log needs a repair"', false],
    ['{"msg":"records are lost"}', '{"msg":"the log needs a repair"}', false],
  ] as const) {
    assert.equal(isSameFailure(exit(one), exit(other)), isSame, one);
  }
});

test('a report gets what shrinking has changed, apart from numbers', () => {
  assert.deepEqual(lostInShrinking(exit('Error: "Lost"'), exit('Error: "Cut"')), ['Error: "Lost"']);
  assert.deepEqual(lostInShrinking(exit('record 1 is cut'), exit('record 22 is cut')), []);
});
