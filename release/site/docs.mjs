/**
 * Builds the docs as HTML in build/docs/: Eleventy renders the pages and Pagefind indexes them. All
 * links are relative, so the result works below any path.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import Eleventy from '@11ty/eleventy';
import syntaxHighlight from '@11ty/eleventy-plugin-syntaxhighlight';
import { slug } from 'github-slugger';
import MarkdownIt from 'markdown-it';
import anchor from 'markdown-it-anchor';
import * as pagefind from 'pagefind';
import { bundle, root } from '../bundling/bundle.ts';
import { siteHeader } from '../../site/header.ts';
import { addressOf, findDocs, siteLink } from '../../site/docs/pages.ts';

process.chdir(root);
const output = 'build/docs';
const HIGHLIGHTED = /^(bash|c|cmake|cpp|css|html|js|json|lua|rust|sh|sql|toml|ts)( |$)/;

/** Renders Markdown as GitHub does, with links that lead to pages instead of files. */
function markdownRenderer() {
  const markdown = new MarkdownIt({ html: true }).use(anchor, {
    slugify: slug,
    permalink: anchor.permalink.headerLink(),
  });
  markdown.core.ruler.push('site-links', ({ tokens, env }) => {
    for (const token of tokens.flatMap((block) => block.children ?? [])) {
      for (const name of ['href', 'src']) {
        const link = token.attrGet(name);
        if (link !== null) token.attrSet(name, siteLink(root, env.source, link));
      }
    }
  });
  // The highlighter does not escape the text of a language that it does not know.
  markdown.core.ruler.push('plain-fences', ({ tokens }) => {
    for (const token of tokens) {
      if (token.type === 'fence' && !HIGHLIGHTED.test(token.info)) token.info = '';
    }
  });
  // A wide table scrolls by itself, so that the page does not.
  markdown.renderer.rules.table_open = () => '<div class="table" tabindex="0"><table>';
  markdown.renderer.rules.table_close = () => '</table></div>';
  return markdown;
}

const { groups, pages, images } = findDocs(root);
const listed = groups.flatMap((group) => group.pages);
rmSync(output, { recursive: true, force: true });

const eleventy = new Eleventy('site/docs', output, {
  quietMode: true,
  configPath: false,
  config(config) {
    config.setTemplateFormats(['md']);
    config.setIncludesDirectory('.');
    config.setLibrary('md', markdownRenderer());
    config.addPlugin(syntaxHighlight, { preAttributes: { tabindex: 0 } });
    config.addFilter('address', addressOf);
    config.addGlobalData('groups', groups);
    config.addGlobalData('head', readFileSync('site/src/head.html', 'utf8'));
    for (const image of images) config.addPassthroughCopy({ [image]: addressOf(image) });
    for (const [number, page] of pages.entries()) {
      const permalink = addressOf(page.source);
      const top = '../'.repeat(permalink.split('/').length - 1);
      const place = listed.indexOf(page);
      config.addTemplate(`page-${number}.md`, page.markdown, {
        ...page,
        ...(place >= 0 && { previous: listed[place - 1], next: listed[place + 1] }),
        permalink,
        top,
        header: siteHeader(`${top}../`, 'Docs'),
        layout: 'layout.njk',
        // Braces in the docs are text, not a template language.
        templateEngineOverride: 'md',
      });
    }
  },
});
await eleventy.write();

await bundle({
  entryPoints: ['site/docs/docs.css'],
  outdir: output,
  minify: true,
});

const { index, errors } = await pagefind.createIndex();
if (index !== undefined) {
  errors.push(...(await index.addDirectory({ path: output })).errors);
  errors.push(...(await index.writeFiles({ outputPath: join(output, 'pagefind') })).errors);
}
await pagefind.close();
if (errors.length > 0) throw new Error(`the docs could not be indexed: ${errors.join('; ')}`);
