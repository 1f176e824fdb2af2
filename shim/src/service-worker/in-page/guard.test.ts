import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardOf } from './guard.ts';
import { sourcesOf } from './policies.ts';

test('the guard allows what cannot be the own address', () => {
  const text = 'http://127.0.0.1:8000/ https:\\/\\/wiki.test\\/';
  // A source without a scheme would get `about:` in Firefox.
  const all = 'https: http://* http://*.org:* http://127.0.0.1:8000 https://wiki.test'.split(' ');
  for (const [scheme, site, missing] of [
    ['https', '80~wiki.test', 'https: http://* https://wiki.test'],
    ['https', '8000~wiki.org', 'https: http://*.org:* http://127.0.0.1:8000'],
    ['https', '8000~127.0.0.1', 'http://127.0.0.1:8000'],
    ['http', '80', 'http://*'],
  ]) {
    const scope = `${scheme}://host.test/node/`;
    const sources = sourcesOf(guardOf({ scope, siteUrl: `${scope}n/web:${site}/` }, text), 'img');
    assert.equal(all.filter((source) => !sources?.includes(source)).join(' '), missing);
  }
});
