import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, suite } from 'node:test';
import { CookieJar } from 'tough-cookie';
import { timeout } from '../net/testing/sockets.ts';
import { gatewayTest, type Servers } from './testing/gateway.ts';

/** Starts a server; the result sends it a request that sets cookies, and returns the cookies sent. */
async function echo({ ask, http }: Servers) {
  await http('web', ({ headers }, response) => {
    response.setHeader('set-cookie', String(headers['x-set']).split('|').filter(Boolean));
    response.end(headers.cookie);
  });
  return async (set = '', init: RequestInit = {}): Promise<string> =>
    (await ask('/', { ...init, headers: { 'x-set': set } })).text();
}

suite('Cookies of nodes', { timeout }, () => {
  beforeEach(() => mock.timers.enable({ apis: ['Date'], now: Date.UTC(2030, 0) }));
  afterEach(() => mock.timers.reset());

  gatewayTest('Max-Age counts from when the cookie was set', async (servers) => {
    const visit = await echo(servers);
    await visit('a=1; Max-Age=10; Expires=Fri, 01 Jan 2100 00:00:00 GMT|b=1; Max-Age=10');
    mock.timers.tick(6000);
    assert.equal(await visit('b=2; Max-Age=10|c=1; Max-Age=99999999999999999999'), 'a=1; b=1');
    servers.restart();
    mock.timers.tick(6000);
    assert.equal(await visit(), 'b=2; c=1');
    mock.timers.tick(6000);
    assert.equal(await visit(), 'c=1');
    mock.timers.tick(400 * 86_400_000);
    assert.equal(await visit(), '');
  });

  gatewayTest('a server can delete a cookie, and cannot set a huge one', async (servers) => {
    const visit = await echo(servers);
    await visit(`a=1|b=1; Max-Age=10|nameless|huge=${'x'.repeat(4093)}`);
    assert.equal(await visit('a=; Max-Age=0|b=; Max-Age=-1'), 'a=1; b=1; nameless');
    servers.restart();
    assert.equal(await visit(), 'nameless');
  });

  gatewayTest('a cookie for another domain, or a huge one, causes a warning', async (servers) => {
    const warn = mock.method(console, 'warn', () => undefined);
    try {
      const visit = await echo(servers);
      await visit(`a=1; Domain=.WEB|b=1; Domain=.example.com|c=${'x'.repeat(4096)}`);
      assert.equal(await visit(), 'a=1');
      const warnings = warn.mock.calls.map((call) => String(call.arguments[0]));
      assert.equal(warnings.length, 2);
      assert.match(warnings[0] ?? '', /“b”.*“example\.com”.*“web”.*hostname/);
      assert.match(warnings[1] ?? '', /“c”.*4096 bytes/);
    } finally {
      warn.mock.restore();
    }
  });

  gatewayTest('a malformed domain does not fail the response', async (servers) => {
    const visit = await echo(servers);
    assert.equal(await visit('a=1; Domain=é x|b=1'), '');
    assert.equal(await visit(), 'b=1');
  });

  gatewayTest('cookies keep their order when the service worker restarts', async (servers) => {
    const visit = await echo(servers);
    await visit('a=1|b=1; Max-Age=10|c=1');
    servers.restart();
    assert.equal(await visit(), 'a=1; b=1; c=1');
  });

  gatewayTest("credentials: 'omit' neither sends nor stores cookies", async (servers) => {
    const visit = await echo(servers);
    await visit('a=1');
    assert.equal(await visit('b=1', { credentials: 'omit' }), '');
    assert.equal(await visit(), 'a=1');
  });

  gatewayTest('a jar of an earlier release loads, and its cookies expire', async (servers) => {
    const jar = new CookieJar(undefined, { rejectPublicSuffixes: false });
    for (const cookie of ['session=1', 'short=1; Max-Age=10', 'long=1; Max-Age=100']) {
      await jar.setCookie(cookie, 'https://web:8080/');
    }
    servers.stores.persistent.set('demo/web', JSON.stringify(await jar.serialize()));
    const visit = await echo(servers);
    mock.timers.tick(6000);
    assert.equal(await visit(), 'session=1; short=1; long=1');
    mock.timers.tick(6000);
    assert.equal(await visit(), 'session=1; long=1');
    servers.stores.session.clear();
    servers.restart();
    assert.equal(await visit(), 'long=1');
  });
});
