import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { testHost } from '../../host/testing/hosts.ts';
import { Stack } from '../stack.ts';
import { connectSocket } from '../tcp/connect.ts';
import { bytesOf, limited, netError, until } from '../testing/sockets.ts';
import { Body } from './body.ts';
import type { Exchange } from './exchange.ts';
import { createFetch, type Fetch } from './fetch.ts';
import { valuesOf, type Field } from './message.ts';
import { HttpServer } from './server.ts';

/** `/302?/next` redirects, `/gzip` is compressed, and any other path is an echo. */
function handle(exchange: Exchange): void {
  const { method, path = '', headers: given, body } = exchange.request;
  const [, status, location = ''] = /^\/(\d+)\??(.*)/.exec(path) ?? [];
  const answer = (code: number, headers: Field[], content: Body): void => {
    if (content !== body) body.cancel();
    void exchange.respond({ status: code, headers, body: content });
  };
  const seen = [method, ...valuesOf(given, 'cookie')].join(' ');
  if (status !== undefined) answer(Number(status), [['Location', location]], Body.of());
  else if (path === '/gzip')
    answer(200, [['Content-Encoding', 'aws-chunked,gzip']], Body.of(gzipSync('plain')));
  else answer(200, [['Seen', seen]], body);
}

function fetchTest(name: string, run: (fetch: Fetch, seen: Exchange[]) => Promise<void>): void {
  test(name, async (context) => {
    const stack = Stack.loopback(testHost);
    context.after(() => stack.close('kill'));
    const seen: Exchange[] = [];
    const record = (exchange: Exchange): void => {
      seen.push(exchange);
      handle(exchange);
    };
    await HttpServer.listen(stack, { port: 80, handle: record });
    const fetch = createFetch(testHost, (origin, signal) => connectSocket(stack, origin, signal));
    await limited(() => run(fetch, seen));
  });
}

fetchTest('redirects follow the rules of the Fetch standard', async (fetch) => {
  const init = { method: 'POST', body: 'sent', headers: { cookie: 'a=b' } };
  for (const [path, url, seen, text] of [
    ['/307?/a#part', 'http://localhost/a', 'POST a=b', 'sent'],
    ['/302?/308?/b', 'http://localhost/b', 'GET a=b', ''],
    ['/303?http://127.0.0.1/c', 'http://127.0.0.1/c', 'GET', ''],
  ]) {
    const response = (await fetch(`http://localhost${path}`, init)).clone();
    const got = [
      response.redirected,
      response.url,
      response.headers.get('seen'),
      await response.text(),
    ];
    assert.deepEqual(got, [true, url, seen, text]);
  }
  assert.equal((await fetch('http://localhost/302?/', { redirect: 'manual' })).status, 302);
  await assert.rejects(fetch('http://localhost/302?/', { redirect: 'error' }), /redirects to \//);
  await assert.rejects(fetch('http://localhost/302'), /too many redirects/);
});

fetchTest('a request may be a Request, and a response may be compressed', async (fetch) => {
  const request = new Request('http://localhost/', { method: 'PUT', body: 'sent' });
  assert.equal(await (await fetch(request)).text(), 'sent');
  assert.equal(await (await fetch(new URL('http://localhost/gzip'))).text(), 'plain');
  assert.equal((await fetch('http://localhost/204')).body, null);
});

fetchTest('a form is sent as the global fetch sends it', async (fetch, seen) => {
  const form = new FormData();
  form.append('a"\nb', 'é\r1\n2\r\n');
  form.append('file', new File(['x\n'], 'c"\n.txt', { type: 'text/plain' }));
  form.append('file', new Blob([]));
  const neutral = (text: string, type: unknown): string =>
    text.replaceAll(String(type).replace('multipart/form-data; boundary=', ''), 'B').trimEnd();
  const text = await (await fetch('http://localhost/', { method: 'POST', body: form })).text();
  const reference = new Response(form);
  assert.equal(
    neutral(text, valuesOf(seen[0]?.request.headers ?? [], 'content-type')),
    neutral(await reference.text(), reference.headers.get('content-type')),
  );
});

fetchTest("a body replaces a Request's own, and GET can have none", async (fetch) => {
  const request = new Request('http://localhost/', { method: 'PUT', body: 'sent' });
  const body = await request.arrayBuffer();
  assert.equal(await (await fetch(request, { body })).text(), 'sent');
  await assert.rejects(fetch('http://localhost/', { body: new Blob().stream() }), TypeError);
});

fetchTest(
  'a response streams while its request does, until the signal ends both',
  async (fetch, seen) => {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const writer = writable.getWriter();
    const controller = new AbortController();
    const init = { method: 'POST', body: readable, signal: controller.signal };
    const reader = (await fetch('http://localhost/', init)).body?.getReader() ?? assert.fail();
    void writer.write(bytesOf('one'));
    assert.deepEqual((await reader.read()).value, bytesOf('one'));
    controller.abort();
    await assert.rejects(reader.read(), { name: 'AbortError' });
    await assert.rejects(writer.closed, (reason) => reason === undefined);
    await until(() => seen[0]?.isLost === true);
  },
);

fetchTest('the signal fails a response that has arrived but was not read', async (fetch, seen) => {
  const controller = new AbortController();
  const init = { method: 'POST', body: new Uint8Array(100_000), signal: controller.signal };
  const response = await fetch('http://localhost/', init);
  await seen[0]?.done;
  await setImmediate();
  controller.abort();
  await assert.rejects(response.arrayBuffer(), { name: 'AbortError' });
});

fetchTest('a failure is a TypeError that says why', async (fetch) => {
  await assert.rejects(fetch('/path'), /^TypeError: fetch needs a whole URL/);
  await assert.rejects(fetch('https://localhost/'), /^TypeError: .* by http: only/);
  await assert.rejects(fetch('http://localhost/999'), /^TypeError: .* 999 is not an HTTP status/);
  await assert.rejects(
    fetch('http://localhost:81/'),
    (error) => error instanceof TypeError && netError('ECONNREFUSED')(error.cause),
  );
});
