import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Aborts, REQUEST_MARK } from './aborts.ts';
import { findHostLinks } from './host-links.ts';
import { allowOwnAddress } from './policies.ts';
import { referrerOf } from './referrers.ts';
import { linkBelowSite } from './root-paths.ts';
import { Routes } from './routes.ts';
import { urlOf } from './sites.ts';

const root = 'https://example.org/';
const scope = `${root}app/node/`;
const site = { network: 'demo', host: 'web', port: 80, hostname: 'shop.test' };
const siteUrl = urlOf(scope, site);
const place = { scope, siteUrl };

test('a new service worker routes the own addresses of open pages, and no others', async () => {
  const routes = new Routes(scope, Promise.resolve([{ url: siteUrl }]));
  for (const origin of [
    'http://shop.test',
    'https://shop.test',
    'http://web',
    'http://127.0.0.1',
  ]) {
    const url = `${origin}/a?b#c`;
    assert.ok(routes.mayBeOwn(url));
    assert.deepEqual(await routes.find(undefined, { url, referrer: '' }), { site, path: '/a?b' });
  }
  for (const url of [
    'http://shop.test:81/',
    'http://shop.test.example/',
    'http://web@other.test/',
  ]) {
    assert.ok(!routes.mayBeOwn(url));
    assert.equal(await routes.find(undefined, { url, referrer: siteUrl }), undefined);
  }
});

test('a link to the hostname with HTTPS leads to the real site', () => {
  assert.equal(linkBelowSite(place, 'http://shop.test/a'), `${siteUrl}a`);
  assert.equal(linkBelowSite(place, 'https://shop.test/a'), 'https://shop.test/a');
});

test('a policy allows the other spellings of the server only where it allows the server', () => {
  const own = 'http://shop.test https://shop.test';
  for (const [policy, expected = policy] of [
    [
      "default-src 'self'; img-src 'none'",
      `default-src 'self' ${own}; img-src 'none'; frame-src 'self'; object-src 'self'`,
    ],
    [
      "default-src 'self'; child-src; object-src a",
      `default-src 'self' ${own}; child-src; object-src a`,
    ],
    ['img-src &#39;self&#39;', `img-src &#39;self&#39; ${own}`],
    ['script-src shop.test/js/', `script-src shop.test/js/ ${root}js/ ${siteUrl}js/`],
    ['report-uri http://shop.test/a', `report-uri ${siteUrl}a`],
    ["frame-ancestors 'self'; form-action 'self', sandbox allow-forms; img-src shop.test:81"],
  ] as const) {
    assert.equal(allowOwnAddress(place, policy), expected);
  }
});

test('the page around a site is not taken for one of its pages', () => {
  const request = { url: siteUrl, method: 'GET', mode: 'navigate', referrerPolicy: '' } as const;
  const from = (referrer: string): string =>
    referrerOf(scope, site, { ...request, referrer }, `${siteUrl}login#a`);
  for (const outer of [root, `${root}app/`]) assert.equal(from(outer), outer);
  assert.equal(from(`${root}login`), `${siteUrl}login`);
});

test('an abort may overtake its request', () => {
  const aborts = new Aborts();
  aborts.controllerOf(`${REQUEST_MARK}1`).abort();
  assert.ok(aborts.controllerOf(`${siteUrl}${REQUEST_MARK}1`).signal.aborted);
  assert.ok(!aborts.controllerOf(`${siteUrl}${REQUEST_MARK}2`).signal.aborted);
});

test("the web host's links are found, however the HTML arrives", async () => {
  const html = `ä <a href="${root}docs/?a"><a HREF=//example.org><a href="/b"><a href="${siteUrl}">`;
  const bytes = new ReadableStream<Uint8Array<ArrayBuffer>>({
    start(controller) {
      for (const byte of Buffer.from(html)) controller.enqueue(Uint8Array.of(byte));
      controller.close();
    },
  });
  const found: string[] = [];
  const passed = findHostLinks(bytes, scope, (urls) => Promise.resolve(void found.push(...urls)));
  assert.equal(await new Response(passed).text(), html);
  assert.deepEqual([...new Set(found)], [`${root}docs/`, root]);
});
