import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardOf, sourcesOf } from './policies.ts';

test("a written frame may load from public hosts by HTTPS, but not from the application's name", () => {
  const scope = 'https://example.com/node/';
  const sources = sourcesOf(guardOf({ scope, siteUrl: `${scope}n/web:80~wiki.test/` }), 'img');
  assert.deepEqual(
    sources?.filter((source) => /^https?:$|\.(com|test):/.test(source)),
    ['https://*.com:*'],
  );
});
