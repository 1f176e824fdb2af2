/** Runs what README.md and the pages below docs/ tell their readers to run, each page in order. */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { suite, test } from 'node:test';
import { temporaryDirectory } from '../../sdk/tests/support.ts';
import { suites } from '../suites.ts';
import { isLong } from '../support/settings.ts';
import { blockOf, blocksOf } from './blocks.ts';
import { deadLinks } from './links.ts';
import { checkTypes } from './modules.ts';
import { steps } from './steps.ts';

const pages = ['README.md', ...globSync('docs/*.md').sort()];
const blocks = pages.flatMap((page) => blocksOf(page));

/** Follows a page on a machine of its own. @throws Error with the block that failed, and all it showed */
function follow(page: string, home: string): Promise<void> {
  const command = [process.execPath, 'tests/docs/follow.ts', page];
  // Sooner than the runner gives up, which would not say where a page hangs.
  const limit = { timeout: 600_000, killSignal: 'SIGKILL', maxBuffer: Infinity } as const;
  return new Promise((resolve, reject) => {
    execFile('tests/docs/machine.sh', [home, ...command], limit, (error, shown, said) => {
      // The end of a run repeats only the first lines of a message.
      const last = shown.slice(Math.max(shown.lastIndexOf(`# ${page}:`), 0));
      const why = error?.killed ? 'it hangs' : (/^\w*Error.*/m.exec(said)?.[0] ?? said);
      if (error) reject(new Error(`${why}\n${last}`, { cause: shown + said }));
      else resolve();
    });
  });
}

suite('pages', { concurrency: 2 }, () => {
  const namespaces = ['--map-root-user', '--net', '--pid', '--fork', '--mount-proc', 'true'];
  const skip = spawnSync('unshare', namespaces).status !== 0 && 'this machine allows no namespaces';
  // They compile again what `make` has compiled.
  const examples = isLong() ? globSync('examples/*/README.md') : [];
  for (const page of [...pages, ...examples]) {
    if (blocksOf(page).every(({ language }) => language === '')) continue;
    test(page, { skip }, (t) => follow(page, temporaryDirectory(t)));
  }
});

test('the types in blocks of JavaScript are right', () =>
  checkTypes(blocks.filter(({ language }) => language === 'js')));

test('no command hides in a block without a language', () => {
  const command =
    /^(\w+=\S+ )*(> |\$ )?(\.\/|npx )?(backtab|make|redis-cli|RAFT\.\w+|build\/\S+) /m;
  assert.deepEqual(
    blocks.filter(({ language, text }) => language === '' && command.test(text)),
    [],
  );
});

test('links between pages lead somewhere', () => {
  const all = [...pages, ...globSync('{examples,raft-*,sdk,tests}/**/*.md')];
  const dead = all.map((page) => [page, deadLinks(page)] as const);
  assert.deepEqual(
    dead.filter(([, links]) => links.length > 0),
    [],
  );
});

test('README.md leads to every page', () => {
  const readme = readFileSync('README.md', 'utf8');
  const missing = pages.slice(1).filter((page) => !readme.includes(`](${page})`));
  assert.deepEqual(missing, []);
});

test('docs/contributing.md has every suite', () => {
  const page = readFileSync('docs/contributing.md', 'utf8');
  const missing = suites.filter(({ name }) => !page.includes(`\`${name}\``));
  assert.deepEqual(missing, []);
});

test('each step is that of one block', () => {
  for (const [page, ofPage] of Object.entries(steps)) {
    for (const beginning of Object.keys(ofPage))
      assert.equal(blockOf(page, beginning).language, 'sh');
  }
});
