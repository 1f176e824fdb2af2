import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutDocComments } from './doc-comments.ts';

test('doc comments go, and all code keeps its position and its hints for bundlers', () => {
  const kept = '/** Inline. */ import(\n  /* webpackIgnore: true */\n  url);\n';
  const code = `  /**\n   * Two * three.\n   */\n${kept}/** Last. */\n`;
  assert.equal(withoutDocComments(code), `\n\n\n${kept}\n`);
});

test('a string or a license is never changed', () => {
  for (const code of ['print(`\n/** Text. */\n`);', '/** @license MIT */\nprint();'])
    assert.throws(() => withoutDocComments(code), /looks like a doc comment/);
});
