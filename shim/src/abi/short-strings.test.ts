import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShortStrings } from './short-strings.ts';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

test('each string is loaded correctly, though there are more than can be remembered', () => {
  const strings = new ShortStrings();
  const names = ['', '\0', '\0\0', ...Array.from({ length: 2000 }, (_, i) => `file-${i}`)];
  for (const name of [...names, ...names]) {
    assert.equal(strings.load(encode(`é${name}é`), 2, name.length), name);
  }
});

test('strings that are long, not ASCII or out of bounds are left to the caller', () => {
  const strings = new ShortStrings();
  assert.equal(strings.load(encode('a'.repeat(65)), 0, 65), undefined);
  assert.equal(strings.load(encode('aé'), 0, 3), undefined);
  assert.equal(strings.load(encode('abc'), 1, 3), undefined);
});
