/** Runs what README.md and the pages below docs/ tell their readers to run, each page in order. */
import assert from 'node:assert/strict';
import { globSync, readFileSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { suite, test } from 'node:test';
import { ports } from '../../builder/gallery.ts';
import { jco } from '../http/components.ts';
import { tiers } from '../tiers.ts';
import { isLong } from '../support/settings.ts';
import { blockOf, blocksOf } from './blocks.ts';
import { deadLinks } from './links.ts';
import { checkTypes } from './modules.ts';
import { testPage } from './page.ts';
import { steps } from './steps.ts';

const pages = ['README.md', ...globSync('docs/**/*.md').sort()];
// The blocks of the generated API reference are signatures, which cannot be run.
// Those of "Databases in tests" need other packages, so the part `postgres` runs them.
// The tests of Python's port run those of its page, and of the guide to static sites.
const elsewhere = /^docs\/(reference\/api\/|guide\/(databases-in|static-site)|reference\/python)/;
const written = pages.filter((page) => !elsewhere.test(page));
const blocks = written.flatMap((page) => blocksOf(page));

// Pages are followed without a network, and one of them builds this port.
await ports.source(ports.recipes.get('zlib'));
if (isLong()) jco();

suite('pages', { concurrency: 2 }, () => {
  // They compile again what `make` has compiled. The other examples need more, and their own tests follow them.
  const examples = isLong() ? ['examples/http/README.md', 'examples/kv/README.md'] : [];
  for (const page of [...written, ...examples]) {
    // It needs other compilers, so the part `languages` follows it.
    if (page === 'docs/guide/languages.md') continue;
    // It builds every program, so `make gallery TEST=1` follows it.
    if (page === 'docs/guide/gallery.md') continue;
    if (blocksOf(page).some(({ language }) => language !== '')) testPage(page);
  }
});

// The part `postgres` runs the README's example of a server package.
test('the types in blocks of JavaScript are right', () =>
  checkTypes(
    blocks.filter(
      ({ language, text }) => language === 'js' && !text.includes("'@backtab/postgres-18'"),
    ),
  ));

test('no command hides in a block without a language', () => {
  const command =
    /^(\w+=\S+ )*(> |\$ )?(\.\/|npx )?(backtab|make|redis-cli|RAFT\.\w+|build\/\S+) /m;
  assert.deepEqual(
    blocks.filter(({ language, text }) => language === '' && command.test(text)),
    [],
  );
  const indented = /\n\n {4}(\.\/|sdk\/|make |cmake |cargo )/;
  const all = [...pages, ...globSync('{examples,ports}/*/README.md')];
  assert.deepEqual(
    all.filter((page) => indented.test(readFileSync(page, 'utf8'))),
    [],
  );
});

test('links between pages lead somewhere', () => {
  const all = [
    ...pages,
    ...globSync('{examples,ports,raft-*,sdk,tests}/**/*.md').filter(
      (page) => realpathSync(page) === resolve(page),
    ),
  ];
  const dead = all.map((page) => [page, deadLinks(page)] as const);
  assert.deepEqual(
    dead.filter(([, links]) => links.length > 0),
    [],
  );
});

test('the index leads to every page', () => {
  const index = readFileSync('docs/README.md', 'utf8');
  const missing = globSync('*/**/*.md', { cwd: 'docs' }).filter(
    (page) => !index.includes(`](${page})`),
  );
  assert.deepEqual(missing, []);
});

test('docs/internals/contributing.md has every tier and part', () => {
  const page = readFileSync('docs/internals/contributing.md', 'utf8');
  const names = Object.entries(tiers).flatMap(([tier, parts]) => [
    tier,
    ...parts.map(({ name }) => name),
  ]);
  const missing = names.filter((name) => !page.includes(`\`${name}\``));
  assert.deepEqual(missing, []);
});

test('each step is that of one block', () => {
  for (const [page, ofPage] of Object.entries(steps)) {
    for (const beginning of Object.keys(ofPage)) {
      const { language, file } = blockOf(page, beginning);
      assert(language === 'sh' || file !== undefined, `${page}: ${beginning}`);
    }
  }
});
