/** Every fenced block of every released manual runs, repeats one that runs, or has a reason why it cannot. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { blocksOf, type Block } from '../packages/docs/blocks.ts';
import { pages } from '../packages/docs/pages.ts';
import { stepOf } from '../packages/docs/steps.ts';
import { releasedEditions, releases, type Edition } from './manuals/editions.ts';
import { essenceOf, planOf } from './manuals/plan.ts';
import { frozenScript, quick, slower, whyNotRunnable } from './manuals/runners.ts';
import { inTodaysWords, releasedStepOf, releasedSteps } from './manuals/steps.ts';
import { frozenReleases } from './releases.ts';
import { frozenScripts } from './scripts.ts';

const editions = releasedEditions();
const { runs, repeats } = planOf(editions);

/** The runs in which a block is done as follow.ts does it. */
const followed = runs.filter(
  ({ runner }) => runner === quick || runner === slower || runner.file.endsWith('/follow.test.ts'),
);

test('each release has a manual, and each of its fences belongs to a block', () => {
  assert.deepEqual([...new Set(editions.map(({ commit }) => commit))], releases);
  for (const { name, markdown, blocks } of editions)
    assert.equal(markdown.match(/^ *(```|~~~)/gm)?.length, 2 * blocks.length, name);
});

test('each block is accounted for once', (t) => {
  const fates = [
    ...runs.flatMap(({ blocks, runner }) =>
      blocks.map((block) => ({ block, fate: `run by ${runner.file}` })),
    ),
    ...repeats.flatMap(({ blocks, of }) =>
      blocks.map((block) => ({ block, fate: `run as part of the manual of ${of}` })),
    ),
  ];
  const all = editions.flatMap(({ blocks }) => blocks);
  for (const block of all) {
    const reason = whyNotRunnable(block);
    if (reason !== undefined) fates.push({ block, fate: `not runnable: ${reason}` });
  }
  assert.equal(fates.length, all.length);
  assert.equal(new Set(fates.map(({ block }) => block)).size, all.length);
  for (const [fate, blocks] of Map.groupBy(fates, (each) => each.fate))
    t.diagnostic(`${blocks.length} ${fate}`);
});

test('the test of each example exists, and can run its language', () => {
  for (const { edition, runner } of [...runs, ...repeats])
    assert(
      existsSync(runner.file),
      `${runner.file} of ${edition.name} is gone; correct runners.ts`,
    );
  for (const { edition, blocks } of followed) {
    for (const { language, file, line } of blocks)
      assert(
        file ?? /^(sh|js)$/.test(language),
        `nothing runs ${edition.name}:${line}; add it to runners.ts`,
      );
  }
});

test('a frozen script takes each example that is left to one', () => {
  const taken = frozenScripts.flatMap(({ version, path }) =>
    [...readFileSync(path, 'utf8').matchAll(/^manual (\S+) (\S+)$/gm)].flatMap(
      ([, page, file]) =>
        editions
          .find(({ name }) => name === `${frozenReleases[version]}:docs/${page}.md`)
          ?.blocks.filter((block) => block.file === file) ?? [],
    ),
  );
  for (const { edition, blocks } of runs.filter(({ runner }) => runner === frozenScript)) {
    for (const block of blocks)
      assert(taken.map(essenceOf).includes(essenceOf(block)), `${edition.name}:${block.line}`);
  }
});

// When a page changes, its steps change too, and an old example would lose its expected output.
test("commands that today's manual no longer has keep a step", () => {
  const others = followed.map(({ edition }) => edition.page).filter(existsSync);
  const today = new Set([...pages, ...others].flatMap((page) => blocksOf(page)).map(essenceOf));
  const stepless = followed.flatMap(({ edition, blocks }) =>
    blocks
      .filter((block) => block.language === 'sh' && !today.has(essenceOf(inTodaysWords(block))))
      .filter((block) => releasedStepOf(block) === undefined)
      .map(({ line }) => `${edition.name}:${line}`),
  );
  assert.deepEqual(stepless, [], `add steps for ${stepless.join(', ')} to manuals/steps.ts`);
});

test('each step for released manuals is that of a block', () => {
  const used = new Set(
    followed.flatMap(({ blocks }) => blocks.map((block) => stepOf(block, releasedSteps))),
  );
  for (const [page, steps] of Object.entries(releasedSteps)) {
    for (const [beginning, step] of Object.entries(steps))
      assert(used.has(step), `${page}: ${beginning}`);
  }
});

test("a released page is left to today's only while that begins with the same blocks", () => {
  const page = 'docs/reference/cli.md';
  const blocks = (...texts: string[]): Block[] =>
    texts.map((text, line) => ({ page, line, language: 'sh', file: undefined, text }));
  const released = (commit: string): Edition => ({
    commit,
    name: commit,
    page,
    markdown: '',
    blocks: blocks('a', 'b'),
  });
  const runsWith = (...today: string[]): string[] =>
    planOf([released('new'), released('old')], () => blocks(...today)).runs.map(
      ({ edition }) => edition.name,
    );
  assert.deepEqual(runsWith('a', 'b  # a comment', 'c'), []);
  assert.deepEqual(runsWith('a', 'b --flag'), ['new']);
  assert.deepEqual(runsWith('a', 'prepare', 'b'), ['new']);
  assert.deepEqual(runsWith('a'), ['new']);
});
