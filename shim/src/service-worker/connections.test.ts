import assert from 'node:assert/strict';
import { suite } from 'node:test';
import { timeout, until } from '../net/testing/sockets.ts';
import { gatewayTest, type Ask } from './testing/gateway.ts';

/** Asks eight times at once; `waiting` gets what answers each request that has arrived. */
async function assertSixAtMost(ask: Ask, waiting: (() => void)[]): Promise<void> {
  const responses = Array.from({ length: 8 }, async () => (await ask('/')).text());
  await until(() => waiting.length >= 6);
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(waiting.length, 6);
  for (const end of waiting.splice(0)) end();
  await until(() => waiting.length === 2);
  for (const end of waiting) end();
  assert.deepEqual(
    await Promise.all(responses),
    Array.from({ length: 8 }, () => 'x'),
  );
}

suite('The connections of the gateway', { timeout }, () => {
  gatewayTest('one connection serves several requests', async ({ ask, http }) => {
    let connections = 0;
    const sockets = new WeakSet();
    await http('web', ({ socket }, response) => {
      if (!sockets.has(socket)) connections++;
      sockets.add(socket);
      response.end('x');
    });
    for (let count = 0; count < 3; count++) await (await ask('/')).text();
    assert.equal(connections, 1);
  });

  gatewayTest('a connection that the server has ended is made anew', async ({ ask, raw }) => {
    let connections = 0;
    await raw('web', async ({ readable, writable }) => {
      connections++;
      const writer = writable.getWriter();
      const reader = readable.getReader();
      await reader.read();
      await writer.write(Buffer.from('HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx'));
      // The second request gets no answer.
      await reader.read();
      await writer.close();
    });
    assert.equal(await (await ask('/')).text(), 'x');
    assert.equal(await (await ask('/')).text(), 'x');
    assert.equal(connections, 2);
  });

  gatewayTest('only idempotent requests are retried, and only once', async ({ ask, http }) => {
    const seen: (string | undefined)[] = [];
    const waiting: (() => void)[] = [];
    await http('web', ({ method, url, socket }, response) => {
      if (url === '/') return void waiting.push(() => response.end());
      seen.push(method);
      socket.end();
    });
    for (const method of ['POST', 'PATCH', 'GET', 'PUT']) {
      // Six concurrent requests leave six idle connections.
      const responses = Array.from({ length: 6 }, async () => (await ask('/')).text());
      await until(() => waiting.length === 6);
      for (const end of waiting.splice(0)) end();
      await Promise.all(responses);
      await assert.rejects(ask('/crash', { method }), { name: 'GatewayError' });
    }
    assert.deepEqual(seen, ['POST', 'PATCH', 'GET', 'GET', 'PUT', 'PUT']);
  });

  gatewayTest('six connections at most', async ({ ask, http }) => {
    const waiting: (() => void)[] = [];
    await http('web', (_request, response) => void waiting.push(() => response.end('x')));
    await assertSixAtMost(ask, waiting);
  });

  gatewayTest('a response that has arrived whole holds no connection', async ({ ask, http }) => {
    await http('web', ({ url }, response) => response.end(url));
    const paths = Array.from({ length: 20 }, (_, index) => `/${index}`);
    const responses = await Promise.all(paths.map((path) => ask(path)));
    assert.deepEqual(await Promise.all(responses.map((response) => response.text())), paths);
  });

  gatewayTest('nobody reads the body of a redirect', async ({ ask, http }) => {
    await http('web', (_request, response) => {
      response.writeHead(302, { location: '/' }).end('moved');
    });
    for (let count = 0; count < 10; count++) assert.equal((await ask('/')).status, 302);
  });

  gatewayTest('requests that are given up hold no connection', async ({ ask, http }) => {
    let asked = 0;
    let ended = 0;
    await http('web', ({ url, socket }, response) => {
      if (url === '/') return void response.end('x');
      asked++;
      // It is never answered.
      socket.on('close', () => ended++);
    });
    const page = new AbortController();
    const { signal } = page;
    // More than there are connections: some still wait for theirs.
    const slow = Array.from({ length: 8 }, () => ask('/slow', { signal }));
    await until(() => asked === 6);
    page.abort();
    for (const one of slow) await assert.rejects(one, { name: 'AbortError' });
    assert.equal(await (await ask('/')).text(), 'x');
    await until(() => ended === 6);
    assert.equal(asked, 6);
  });

  gatewayTest('a body that is cancelled frees one connection, not two', async ({ ask, http }) => {
    const waiting: (() => void)[] = [];
    await http('web', ({ url }, response) => {
      if (url === '/events') response.write('first');
      else waiting.push(() => response.end('x'));
    });
    const reader = ((await ask('/events')).body ?? assert.fail()).getReader();
    await reader.read();
    // It waits for more, as an open page does.
    const next = reader.read();
    await reader.cancel();
    assert.equal((await next).done, true);
    await assertSixAtMost(ask, waiting);
  });

  gatewayTest('trailers are not headers of the next response', async ({ ask, http }) => {
    await http('web', ({ url }, response) => {
      if (url === '/trailer') {
        response.setHeader('trailer', 'x-sum');
        response.write('x');
        response.addTrailers({ 'x-sum': '1' });
      }
      response.end();
    });
    await (await ask('/trailer')).text();
    assert.equal((await ask('/')).headers.get('x-sum'), null);
  });
});
