import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { inspect } from 'node:util';
import { JsonValue } from '../json.ts';
import { fetchUrl, hideCredentials, nameOfUrl, parseUrl } from '../urls.ts';

/** @returns its host and port */
async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  // cast: a server that listens on TCP has an AddressInfo.
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function hasNoSecret(error: unknown): true {
  assert.doesNotMatch(inspect(error, { depth: null }), /hunter2/);
  return true;
}

test('passwords, tokens and queries are hidden in a text', () => {
  for (const [text, hidden] of [
    ['https://me:hunter2@a/x?token=hunter2: no', 'https://***@a/x?***: no'],
    ['"/usr=HTTP://hunter2@a:80/x?a=1,b=hunter2"', '"/usr=HTTP://***@a:80/x?***"'],
    ['ftp://me:a/b#c?d e@hunter2@a/x', 'ftp://***@a/x'],
    ['https://:hunter2@a https://me:1234@b', 'https://***@a https://***@b'],
    ['wss://a?hunter2,wss://b/?next=https://hunter2', 'wss://a?***,wss://b/?***'],
  ] as const) {
    assert.equal(hideCredentials(text), hidden);
  }
  for (const text of [
    'cannot mount https://cdn.example/pkg@1/x.img: ask a@b',
    'http://localhost:8080/@fs/x, http://[::1]:80/@x, file:///c:/a@b',
    'http://a.example: did you mean a@b or http://b?',
  ]) {
    assert.equal(hideCredentials(text), text);
  }
  assert.equal(nameOfUrl('https://me:hunter2@a:1/x@1?hunter2#hunter2'), 'https://a:1/x@1');
});

test('a value that is refused is quoted without its secrets', () => {
  const url = 'https://me:hunter2/x@a/?hunter2';
  assert.throws(() => parseUrl(url), hasNoSecret);
  hasNoSecret(new JsonValue(url).wrong('something else'));
});

test("a URL's credentials go to its origin, and to no other", async (t) => {
  const other = await serve(t, ({ headers }, response) => response.end(headers.authorization));
  const own = await serve(t, ({ url = '', headers }, response) => {
    const location = { '/near': '/', '/far': `http://${other}/` }[url];
    response.writeHead(
      location === undefined ? 200 : 302,
      location === undefined ? {} : { location },
    );
    response.end(headers.authorization);
  });
  const sent = async (login: string, path: string): Promise<string> => {
    const header = await (await fetchUrl(`http://${login}${own}${path}`)).text();
    return Buffer.from(header.replace(/^Basic /, ''), 'base64').toString();
  };
  assert.equal(await sent('me:é%40%2F:100%@', '/'), 'me:é@/:100%');
  assert.equal(await sent('token@', '/near'), 'token:');
  assert.equal(await sent(':secret@', '/far'), '');
  assert.equal(await sent('', '/'), '');
});

test('a request that fails has no secret in its error', async (t) => {
  const own = await serve(t, ({ url = '' }, response) => {
    if (url.startsWith('/reset')) response.destroy();
    else response.writeHead(302, { location: 'http://[' }).end();
  });
  for (const path of ['/reset', '/bad-redirect']) {
    await assert.rejects(fetchUrl(`http://me:hunter2@${own}${path}?hunter2`), hasNoSecret);
  }
});
