import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { findDocs, siteLink } from './pages.ts';

/** Creates a checkout with the given files. */
function checkout(t: TestContext, files: Record<string, string>): string {
  const root = mkdtempSync(join(tmpdir(), 'backtab-docs-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

const files = {
  'README.md': '# Top\n\n[a](docs/guide/a.md) ![picture](docs/p.png)',
  'docs/README.md': '# Index\n\n[c](guide/c.md), [b](guide/b.md#x)',
  'docs/p.png': '',
  'docs/guide/a.md': '# A\n\n[code](../../src) `[no link](nowhere)` [example](../../examples/x)',
  'docs/guide/b.md': '# `B`',
  'docs/guide/c.md': '# C',
  'examples/x/README.md': '# X',
  'src/main.cc': '// ```\n// [no link](nowhere)\n',
};

test('the guide has the order of the index, then the unlisted pages', (t) => {
  const guide = findDocs(checkout(t, files)).groups.find(({ title }) => title === 'Guide');
  assert.deepEqual(
    guide?.pages.map(({ title }) => title),
    ['C', 'B', 'A'],
  );
});

test('each subsection of the index is a group', (t) => {
  const index =
    '## Guide\n### Start\n[c](guide/c.md)\n### Test\r\n[b](guide/b.md)\n## More\n[a](guide/a.md)';
  const { groups } = findDocs(checkout(t, { ...files, 'docs/README.md': index }));
  assert.deepEqual(
    groups
      .slice(1)
      .map(({ title, pages }) => `${title}: ${pages.map((page) => page.title).join()}`),
    ['Start: C', 'Test: B', 'Guide: A', 'Examples: X'],
  );
});

test('linked directories and source files get pages, and images are collected', (t) => {
  const { pages, images } = findDocs(checkout(t, files));
  const sources = pages.filter(({ isProse }) => !isProse).map(({ source }) => source);
  assert.deepEqual([sources, images], [['src', 'src/main.cc'], ['docs/p.png']]);
});

test('links become relative links between pages', (t) => {
  const root = checkout(t, files);
  for (const [link, expected] of [
    ['b.md#x', 'b.html#x'],
    ['../../README.md', '../index.html'],
    ['../README.md', '../contents.html'],
    ['../../examples/x/', '../examples/x/index.html'],
    ['../../src/main.cc', '../source/src/main.cc.html'],
    ['../p.png', '../p.png'],
    ['#here', '#here'],
    ['https://example.org/a.md', 'https://example.org/a.md'],
  ] as const) {
    assert.equal(siteLink(root, 'docs/guide/a.md', link), expected);
  }
});

test('a link to a missing file fails the build and names the page', (t) => {
  const root = checkout(t, { ...files, 'docs/guide/c.md': '[gone](gone.md)' });
  assert.throws(() => findDocs(root), /docs\/guide\/c\.md links to gone\.md/);
});
