import assert from 'node:assert/strict';
import { test } from 'node:test';
import type * as Nginx from '../../../servers/src/nginx.ts';
import { ServerProject } from '../../../servers/testing.ts';
import { buildProgram } from '../testing.ts';

test('the package @backtab/nginx', { skip: buildProgram('nginx') ?? false }, async () => {
  using project = new ServerProject();
  const { start } = await project.load<typeof Nginx>('nginx');
  await using nginx = await start({
    site: { 'index.html': 'home', '/js/app.js': '' },
    server: 'location /hello { return 200 hi; }',
  });
  assert.equal(await (await fetch(nginx.url)).text(), 'home');
  assert.equal(await (await fetch(`${nginx.url}hello`)).text(), 'hi');
  assert.match(
    (await fetch(`${nginx.url}js/app.js`)).headers.get('content-type') ?? '',
    /javascript/,
  );
  assert.equal(
    (await fetch(`${nginx.url}js`, { redirect: 'manual' })).headers.get('location'),
    '/js/',
  );
  await assert.rejects(start({ server: 'nonsense;' }), /unknown directive "nonsense"/);
});
