import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isForeignForm, linkOf, locationOf, originOf, siteAt, urlOf } from './sites.ts';

const scope = 'https://example.org/app/node/';

test('whose a URL is', () => {
  for (const [url, host, port, path] of [
    ['demo/web:8080/a%20b/?c=d#e', 'web', 8080, '/a%20b/?c=d'],
    ['demo/web/', 'web', 80, '/'],
    ['demo/web:80', 'web', 80, undefined],
    ['demo/web:80?x', 'web', 80, undefined],
    ['demo/10.0.0.7:81/', '10.0.0.7', 81, '/'],
    ['demo/[fd00:b7ab::1]:81/', 'fd00:b7ab::1', 81, '/'],
  ] as const) {
    assert.deepEqual(siteAt(scope, scope + url), { site: { network: 'demo', host, port }, path });
  }
  for (const url of ['', 'demo', 'demo/', 'DEMO/web:80/', 'demo/web:0/', 'demo/web:65536/']) {
    assert.equal(siteAt(scope, scope + url), undefined, url);
  }
  assert.equal(siteAt(scope, 'https://example.org/demo/web:80/'), undefined);
});

test('a site with a hostname is asked by that name, and its links lead back to it', () => {
  const site = { network: 'demo', host: 'web', port: 8000, hostname: 'shop.example' };
  const url = `${scope}demo/web:8000~shop.example/`;
  assert.deepEqual(siteAt(scope, `${url}a`), { site, path: '/a' });
  assert.equal(originOf(site), 'http://shop.example:8000');
  for (const link of ['/a', 'http://shop.example:8000/a', 'http://web:8000/a']) {
    assert.equal(new URL(linkOf(scope, site, link), scope).href, `${url}a`);
    assert.equal(locationOf(scope, site, '/', link), `${url}a`);
  }
  assert.equal(linkOf(scope, site, 'http://other/a'), `${scope}demo/other:80/a`);
  assert.equal(siteAt(scope, `${scope}demo/web:80~a'b/`), undefined);
});

test('the URL of a site leads back to it', () => {
  for (const host of ['web', 'web.demo.internal', '10.0.0.7', 'fd00:b7ab::1']) {
    const site = { network: 'demo', host, port: 80 };
    assert.deepEqual(siteAt(scope, urlOf(scope, site)), { site, path: '/' });
  }
});

test('a link or a redirect that is a node URL already stays as it is', () => {
  const site = { network: 'demo', host: 'web', port: 80 };
  for (const local of ['http://localhost:8000/node/', 'http://127.0.0.1/app/node/', scope]) {
    const url = `${urlOf(local, site)}a?b`;
    for (const link of [url, new URL(url).pathname]) {
      assert.equal(linkOf(local, site, link), link);
      assert.equal(locationOf(local, site, '/', link), link);
    }
    assert.equal(linkOf(local, site, '/node/1'), `${new URL(urlOf(local, site)).pathname}node/1`);
    const ofHost = new URL('/docs/', local.replace('.1/', '.1:81/')).href;
    assert.equal(linkOf(local.replace('.1/', '.1:81/'), site, ofHost), ofHost);
  }
});

test('forms of other sites are told from those of this origin', () => {
  const isForeign = (method: string, referrer: string, mode: RequestMode = 'navigate'): boolean =>
    isForeignForm(scope, { mode, method, referrer });
  assert.equal(isForeign('POST', 'https://example.org/app/node/demo/web:80/form'), false);
  for (const referrer of ['https://example.org.evil.example/', '', 'about:client']) {
    assert.equal(isForeign('POST', referrer), true, referrer);
    assert.equal(isForeign('GET', referrer), false, referrer);
    // Only pages of this origin reach the service worker otherwise.
    assert.equal(isForeign('POST', referrer, 'cors'), false, referrer);
  }
});
