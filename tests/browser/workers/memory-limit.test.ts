/** The browser's limit on WebAssembly memories. Empty ones stand in for other nodes. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { assumption } from '../../support/assumption.ts';
import { Pages } from '../../support/pages.ts';
import { browserSetting } from '../../support/settings.ts';
import { build, openTab, patchedWorker, runIn } from './tab.ts';

const [plain, forking] = await Promise.all([build('plain'), build('forking', '-DPROCESSES')]);
const pages = await Pages.start(browserSetting());
after(() => pages.stop());

const limit = pages.browser === 'firefox' ? 999 : 125;
const named = new RegExp(`^the page has no WebAssembly memory left, .* at most ${limit} .*; stop`);

/** Takes all memories but `left`, and resolves to how many there were. An allocation provokes their collection. */
const takeAllBut = (left: number): string => `(async () => {
  memories = [];
  try {
    while (memories.length < 2000) memories.push(new WebAssembly.Memory({ initial: 0 }));
  } catch {}
  let [count, freed] = [memories.length, 0];
  registry = new FinalizationRegistry(() => freed++);
  memories.splice(0, ${left}).forEach((memory) => registry.register(memory));
  while (freed < ${left}) await new Promise((go) => setTimeout(go, 50, new ArrayBuffer(256 << 20)));
  return count;
})()`;

test(
  assumption(`a page gets at most ${limit} memories`, 'shim/src/host/memory-limit.ts'),
  async (t) => {
    const page = await openTab(t, pages, plain);
    // Chromium's number depends on the random layout of its address space.
    const count = Number(await page.evaluate(takeAllBut(0)));
    assert.ok(count <= limit && count >= limit - 2, String(count));
  },
);

for (const [what, program, left] of [
  ['a program', plain, 0],
  ['a shared kernel', forking, 0],
  ["a shared kernel's first process", forking, 1],
] as const) {
  test(`the error names the limit if ${what} gets no memory`, async (t) => {
    const page = await openTab(t, pages, program);
    await page.evaluate(takeAllBut(left));
    const { status, message = '' } = await runIn(page);
    assert.match(message, named);
    assert.equal(status, 125);
  });
}

test('fork succeeds at the limit', async (t) => {
  const page = await openTab(t, pages, forking);
  await page.evaluate(takeAllBut(2));
  assert.equal((await runIn(page, { args: ['fork', '5'] })).line, '5');
});

test('another failure to allocate is not blamed on the limit', async (t) => {
  const page = await openTab(t, pages, plain);
  // A test cannot exhaust the machine, so the engine's refusal is a stand-in.
  const patch = `WebAssembly.instantiate = () => Promise.reject(new RangeError('Out of memory'))`;
  const workerUrl = await patchedWorker(page, patch);
  assert.equal((await runIn(page, { workerUrl })).message, 'Out of memory');
});
