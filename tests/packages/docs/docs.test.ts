/** Checks README.md and the pages below docs/ without running them. */
import assert from 'node:assert/strict';
import { globSync, readFileSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { blockOf, blocksOf } from './blocks.ts';
import { deadLinks } from './links.ts';
import { checkTypes } from './modules.ts';
import { steps } from './steps.ts';
import { followedPages, pages } from './pages.ts';

const blocks = followedPages.flatMap((page) => blocksOf(page));

// The group `postgres` runs the README's example of a server package.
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
  const all = [...pages, ...globSync('{examples/*,ports/!(shared)}/README.md')];
  assert.deepEqual(
    all.filter((page) => indented.test(readFileSync(page, 'utf8'))),
    [],
  );
});

test('links between pages lead somewhere', () => {
  const all = [
    ...pages,
    'CHANGELOG.md',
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

test('each step is that of one block', () => {
  for (const [page, ofPage] of Object.entries(steps)) {
    for (const beginning of Object.keys(ofPage)) {
      const { language, file } = blockOf(page, beginning);
      // A fragment of C needs a step that completes it.
      assert(['sh', 'c'].includes(language) || file !== undefined, `${page}: ${beginning}`);
    }
  }
});

test('pages for users name releases by version, not by commit', () => {
  // Other lengths are checksums, unless the word before says otherwise.
  const hash = /\b([\da-f]{7}|[\da-f]{40}|(?<=(commit|release) `?)[\da-f]{8,})\b/gi;
  const isCommit = (word: string) => /\d/.test(word) && !/^(\d+|ed25519)$/i.test(word);
  const commits = pages
    .filter((page) => !page.startsWith('docs/internals/'))
    .flatMap((page) => {
      const words = readFileSync(page, 'utf8').match(hash) ?? [];
      return words.filter(isCommit).map((commit) => `${page}: ${commit}`);
    });
  assert.deepEqual(commits, []);
});

test('a release in the changelog says how to upgrade, and then has at most fifteen entries', () => {
  const releases = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m).slice(1);
  assert.notEqual(releases.length, 0);
  for (const release of releases) {
    assert.match(release, /^\S+\n\n### Upgrading\n\n[^#]/);
    const [version = '', , ...groups] = release.split(/\n+### .*\n+/);
    const entries = groups.flatMap((group) => group.trim().split(/\n+(?=- )/));
    assert(entries.length <= 15, `${version} has ${entries.length} entries: merge or drop some`);
    // A headline, and one paragraph.
    for (const entry of entries) assert.match(entry, /^- \*\*.+\*\*\n\n {2}\S.*$/);
  }
});

test('an upgrade brings only corrections, closed hazards and the six listed exceptions', () => {
  const changelog = readFileSync('CHANGELOG.md', 'utf8');
  assert.doesNotMatch(changelog, /breaking change/i);
  const sections = changelog.split(/^#+ /m).filter((text) => text.startsWith('Upgrading\n'));
  const entries = sections.flatMap((text) => text.match(/^- .*/gm) ?? []);
  const others = entries.filter((entry) => !/^- \*\*(Corrected|Closed hazard):\*\* /.test(entry));
  for (const entry of others)
    assert.match(entry, /^- \*\*Exception:\*\* .*stability\.md#exceptions/);
  assert.equal(others.length, 6);
});
