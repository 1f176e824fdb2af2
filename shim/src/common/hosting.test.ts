import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { remedyFor } from '../hosting.ts';
import { readWhole } from '../server/locations.ts';

/** Reads the only file of a host, which answers other requests with `fallback`, or else with status 404. */
async function read(path: string, type: string, text: string, fallback?: string): Promise<string> {
  await using server = createServer(({ url }, response) => {
    const body = url === `/${path}` ? text : fallback;
    const headers = { 'content-type': type, connection: 'close' };
    response.writeHead(body === undefined ? 404 : 200, headers).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // cast: a server that listens on TCP has an AddressInfo.
  const { port } = server.address() as AddressInfo;
  return new TextDecoder().decode(await readWhole(new URL(`http://127.0.0.1:${port}/${path}`), ''));
}

test('a page in place of another file is recognized, however it begins', async () => {
  const refusal = { code: 'EINVAL', message: /with an HTML page/ };
  for (const page of [
    '<!DOCTYPE html>',
    '\ufeff\r\n <html lang=en>',
    '<!-- built today -->',
    '<?xml version="1.0"?>\n<html>',
    '<script type="module" src="/@vite/client"></script>',
    '<h1>Not found</h1>',
  ]) {
    await assert.rejects(read('Procfile?a.html', 'text/html; charset=utf-8', page, page), refusal);
    await assert.rejects(read('a.snapshot', 'text/html', page), refusal);
  }
});

test('pages, templates, and files with a wrong type are accepted', async () => {
  for (const [path, type, text] of [
    ['index.HTML?v=1', 'text/html', '<!doctype html>'],
    ['base.j2', 'application/octet-stream', '<!doctype html>'],
    ['index.php', 'text/html', '<?php echo 1;'],
    ['view.php', 'text/html', '<!doctype html><?= 1 ?>'],
    ['about', 'text/html', '<h1>About</h1>'],
    ['config.xml', 'text/html', '<?xml version="1.0"?><!-- a --><a/>'],
    ['old.js', 'text/javascript', '<!--\nalert(1)'],
    ['a.sql', 'text/html', "SELECT '<html>'"],
    ['a.tar', 'text/html', '<html>\0\0'],
  ] as const)
    for (const fallback of [undefined, '<title>An application</title>'])
      assert.equal(await read(path, type, text, fallback), text);
});

test('only a file among the pre-bundled dependencies of Vite gets its remedy', () => {
  assert.match(remedyFor('http://localhost/a/node_modules/.vite/deps/a.wasm', ''), /optimizeDeps/);
  assert.equal(remedyFor('https://vite.example/invite/deps/a.wasm', 'usual'), 'usual');
});
