/**
 * Builds the docs as HTML in build/docs/: Eleventy renders the pages and Pagefind indexes them. All
 * links are relative, so the result works below any path.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import Eleventy from '@11ty/eleventy';
import syntaxHighlight from '@11ty/eleventy-plugin-syntaxhighlight';
import * as pagefind from 'pagefind';
import { bundle, root } from '../bundling/bundle.ts';
import { siteHeader } from '../../site/header.ts';
import { markdownRenderer, outlineOf } from '../../site/docs/markdown.ts';
import { addressOf, findDocs } from '../../site/docs/pages.ts';

process.chdir(root);
const output = 'build/docs';
const renderer = markdownRenderer(root);
const { groups, pages, images } = findDocs(root);
const listed = groups.flatMap((group) => group.pages);
rmSync(output, { recursive: true, force: true });

const eleventy = new Eleventy('site/docs', output, {
  quietMode: true,
  configPath: false,
  config(config) {
    config.setTemplateFormats(['md']);
    config.setIncludesDirectory('.');
    config.setLibrary('md', renderer);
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
        outline: outlineOf(renderer, page),
        currentGroup: groups.find((group) => group.pages.includes(page))?.title,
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
  entryPoints: ['site/docs/docs.css', 'site/docs/navigation.ts'],
  format: 'iife',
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
