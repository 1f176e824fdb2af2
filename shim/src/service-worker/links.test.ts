import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeLinks, changeRefresh, type Additions } from './links.ts';
import { linkOf } from './sites.ts';

const scope = 'https://example.org/app/node/';
const site = { network: 'demo', host: 'web', port: 8080 };
const home = `${scope}demo/web:8080`;
const homePath = new URL(home).pathname;
const change = (link: string): string => linkOf(scope, site, link);

/** What becomes of a page that arrives in pieces of this length. */
async function changed(page: Buffer, length: number, additions?: Additions): Promise<Buffer> {
  const keptOrigin = additions && 'http://web:8080';
  const changes = { link: change, policy: (policy: string) => policy, keptOrigin };
  const pieces = new ReadableStream<Uint8Array<ArrayBuffer>>({
    start(controller) {
      for (let at = 0; at < page.length; at += length) {
        controller.enqueue(Uint8Array.from(page.subarray(at, at + length)));
      }
      controller.close();
    },
  });
  return Buffer.from(await new Response(changeLinks(pieces, changes, additions)).arrayBuffer());
}

test('links from the top lead to the site, others where they say', () => {
  for (const [link, expected] of [
    ['/', `${homePath}/`],
    ['/a?b=1&amp;c#d', `${homePath}/a?b=1&amp;c#d`],
    ['http://web:8080', `${home}/`],
    ['http://localhost:8080/a', `${home}/a`],
    ['//web:8080/a', `${home}/a`],
    [`http://web:8080${homePath}/a`, `${homePath}/a`],
    ['http://api/a', `${scope}demo/api:80/a`],
  ] as const) {
    assert.equal(change(link), expected);
  }
  for (const link of ['', 'a', './a', '#a', '?a', '//example.com/', 'https://web/', 'mailto:a@b']) {
    assert.equal(change(link), link);
  }
});

test('a page is the same but for its links, however it arrives', async () => {
  const page = Buffer.concat([
    Buffer.from(`<!doctype html><!-- <a href="/no"> --><title><a href="/no"></title>
      <base href=/ ><A class="/no" HREF = '/yes?a&amp;b' disabled>Müller < /a></A>
      <script>document.write('<a href="/no">')</script><a href=yes>/no</a>
      <meta http-equiv=refresh content="0; url=/yes"><meta name=a content="/no">
      <form action="/yes"><input value='action="/no"' formaction="http://web:8080/yes"></form>`),
    Buffer.from([0x80, 0xff, 0x00, 0x3c]),
  ]);
  const expected = page
    .toString('latin1')
    .replaceAll('/yes', `${homePath}/yes`)
    .replace('http://web:8080', 'https://example.org')
    .replace('href=/ ', `href=${homePath}/ `);
  for (const length of [1, 2, 7, 64, 10_000]) {
    assert.equal((await changed(page, length)).toString('latin1'), expected, `${length} bytes`);
  }
});

test('the script precedes those of the page, and each module has one URL', async () => {
  for (const expected of [
    '<!doctype html><html><meta charset=utf-8><title>a</title>[script]<p>',
    '<title>a</title>[script]',
    'text[script]',
    '<title>a',
    '[script]<meta http-equiv=Content-Security-Policy content=x><script src=/a.js></script>',
    '[script]<script src=/a.js type=module></script><link rel=modulepreload href=/b.js />',
    `[script][map]<script type=module></script><script src="${homePath}/a.js" type=module></script>`,
    '[script]<script type=importmap>{}</script><script type=module src=a.js></script>',
  ]) {
    const page = Buffer.from(expected.replace(/\[\w+\]/g, '').replaceAll(homePath, ''));
    for (const length of [1, 7, 1000]) {
      const result = await changed(page, length, { script: '[script]', importMap: '[map]' });
      assert.equal(result.toString(), expected);
    }
  }
});

test('with scripts, only what the service worker would not receive is changed', async () => {
  const kept = `<link href=@/a rel=stylesheet><img src=@/a srcset=@/b><script src=@/a></script>
    <my-part src=@/a></my-part><textarea><a href=@/a></textarea><meta name=a content="1, @/a">`;
  const moved = `<a href=@/a ping="@/b @/c"><svg><a xlink:href=@/a></svg><iframe src=@/a></iframe>
    <link href=@/a rel=icon><meta content="0 url=&#39;@/a&#39;" http-equiv=Refresh>`;
  for (const [written, expected] of [
    ['', homePath],
    ['http://web:8080', home],
    ['http&#x3A;&#x2F;&#47;web:8080', home],
  ] as const) {
    const page = Buffer.from((kept + moved).replaceAll('@', written));
    const result = await changed(page, 7, { script: '', importMap: '' });
    assert.equal(String(result), kept.replaceAll('@', written) + moved.replaceAll('@', expected));
  }
});

test('root paths below the base of another server stay', async () => {
  const page = Buffer.from('<base href="https://example.com/"><a href="/a">');
  assert.deepEqual(await changed(page, 7), page);
});

test('nothing is added to a page in UTF-16', async () => {
  // In little-endian order, the bytes of this character spell `<P`.
  const page = Buffer.from('\ufeff<p>\u503c</p>', 'utf16le');
  for (const length of [1, 1000]) {
    assert.deepEqual(await changed(page, length, { script: '[script]', importMap: '' }), page);
  }
});

test('the header Refresh has a link, too', () => {
  assert.equal(changeRefresh('5; URL=/a', change), `5; URL=${homePath}/a`);
  assert.equal(changeRefresh('5', change), '5');
});

test('a page that hides its referrer still sends it with its own forms', async () => {
  const others =
    '<meta name=a content=never><meta name=referrer content=no-referrer-when-downgrade>';
  for (const policy of ['no-referrer', 'Never', 'none']) {
    const page = `<META content="${policy}" name=Referrer>`;
    for (const length of [1, 1000]) {
      const result = await changed(Buffer.from(page + others), length);
      assert.equal(result.toString(), page.replace(policy, 'same-origin') + others);
    }
  }
});
