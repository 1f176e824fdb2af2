import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markdownRenderer, outlineOf } from './markdown.ts';

const renderer = markdownRenderer(import.meta.dirname);
const source = 'page.md';
const render = (markdown: string): string => renderer.render(markdown, { source });

test('a code block shows its file name, in any language', () => {
  for (const [markdown, caption] of [
    ['```sql migrations/001_users.sql\nx\n```', 'migrations/001_users.sql'],
    ['```unknown <a> b.txt\r\nx\r\n```', '&lt;a&gt; b.txt'],
    ['- item\n\n  ~~~ go\tmain.go\n  x\n  ~~~', 'main.go'],
    ['```sh\nx\n```', undefined],
  ] as const) {
    assert.equal(/<figcaption>(.*)<\/figcaption>/.exec(render(markdown))?.[1], caption);
  }
});

test('the outline has the sections and subsections, with the anchors of the page', () => {
  const markdown = '# Title\n## The `a<b>` *type*\n### Use\n#### Deep\n```sh\n## no\n```\n## Use';
  const outline = outlineOf(renderer, { source, markdown });
  assert.deepEqual(outline, [
    { tag: 'h2', id: 'the-ab-type', text: 'The a<b> type' },
    { tag: 'h3', id: 'use', text: 'Use' },
    { tag: 'h2', id: 'use-1', text: 'Use' },
  ]);
  for (const { tag, id } of outline) assert.ok(render(markdown).includes(`<${tag} id="${id}"`));
});
