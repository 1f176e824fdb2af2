/**
 * Two clusters of libraries without threads share three hidden tabs, which the browser throttles. The guide's
 * `keepTicking` drives one, and the page's `setInterval` the other, as a control.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { browserNames } from '../../../cli/src/browser/browsers.ts';
import type * as backtab from '../../../shim/src/index.ts';
import { blocksOf } from '../../packages/docs/blocks.ts';
import { KillableBrowser } from '../../support/killable-browser.ts';
import { useCompiler } from '../../support/languages.ts';
import { root, runOk, temporaryDirectory } from '../../support/sdk.ts';
import { polling, until } from '../../support/until.ts';

const TICK_MS = 50;
/** Chromium throttles fully after five minutes at most, and then needs a minute to show it. */
const HIDDEN_MS = 370_000;
/** The pause that each browser's throttling puts between a page's timers, less a margin. */
const throttledPauseMs = { chromium: 50_000, firefox: 900 };

type Driver = 'guide' | 'control';

/** The exports of elector.wit. */
interface Elector {
  readonly tick: () => void;
  readonly term: () => number;
  readonly leader: () => number;
}

/** The guide's module. */
interface Recipe {
  readonly keepTicking: (node: backtab.Node, tick: () => unknown, ms: number) => void;
}

/** What a tab keeps. */
interface Member {
  readonly nodes: Record<Driver, backtab.Node<Elector>>;
  /** The pause before the latest call of the page's `setInterval`. */
  pauseMs: number;
  /** How often the recipe has called `tick` while the tab was hidden. */
  hiddenTicks: number;
  /** Uncaught errors, and those that the recipe has logged. */
  readonly errors: string[];
}

declare global {
  var member: Member;
}

const guide = blocksOf(join(root, 'docs/guide/interfaces.md'));
const recipe = guide.find(({ file }) => file === 'keep-ticking.js')?.text ?? assert.fail();

/** Resolves to the component in base64. */
async function buildElector(directory: string): Promise<string> {
  useCompiler('rust');
  const output = join(directory, 'elector.wasm');
  const options = '--edition=2021 --target=wasm32-wasip2 --crate-type=cdylib -O -Cstrip=symbols';
  const world = '-Clink-arg=--component-type=elector.wit';
  await runOk('rustc', [...options.split(' '), world, 'elector.rs', '-o', output], {
    cwd: import.meta.dirname,
  });
  return readFileSync(output, 'base64');
}

async function startMember(tab: Page, base64: string, id: number): Promise<void> {
  await tab.evaluate(
    async (url, source, encoded, place, ms) => {
      const { spawn } = (await import(url)) as typeof backtab;
      const { keepTicking } = (await import(
        `data:text/javascript,${encodeURIComponent(source)}`
      )) as Recipe;
      const program = Uint8Array.from(atob(encoded), (byte) => byte.charCodeAt(0));
      const options = { ...place, program };
      const nodes = {
        guide: spawn<Elector>({ ...options, network: 'guide' }),
        control: spawn<Elector>({ ...options, network: 'control' }),
      };
      globalThis.member = { nodes, pauseMs: 0, hiddenTicks: 0, errors: [] };
      console.error = (error) => member.errors.push(String(error));
      addEventListener('unhandledrejection', ({ reason }) => console.error(reason));
      const library = await nodes.guide.exports;
      const counted = (): unknown => (
        (member.hiddenTicks += Number(document.hidden)),
        library.tick()
      );
      keepTicking(nodes.guide, counted, ms);
      const { tick } = await nodes.control.exports;
      let last = performance.now();
      setInterval(() => {
        [member.pauseMs, last] = [performance.now() - last, performance.now()];
        void tick();
      }, ms);
    },
    '/shim/dist/index.js',
    recipe,
    base64,
    { name: `node-${id}`, env: { ID: `${id}` } },
    TICK_MS,
  );
}

/** The term and the leader that each node knows. */
const viewsOf = (tabs: Page[], driver: Driver): Promise<{ term: number; leader: number }[]> =>
  Promise.all(
    tabs.map((tab) =>
      tab.evaluate(async (key) => {
        const { term, leader } = await member.nodes[key].exports;
        return { term: await term(), leader: await leader() };
      }, driver),
    ),
  );

const elected = (tabs: Page[], driver: Driver): ReturnType<typeof viewsOf> =>
  until('all nodes know one leader', async () => {
    const views = await viewsOf(tabs, driver);
    return views.every(({ leader }) => leader !== 0 && leader === views[0]?.leader) && views;
  });

describe('in hidden tabs', { concurrency: true, timeout: 3 * HIDDEN_MS }, () => {
  for (const name of browserNames) {
    test(`the guide's ticks keep a cluster's leader for over five minutes, ${name}`, async (t) => {
      const program = await buildElector(temporaryDirectory(t));
      const browser = await KillableBrowser.start(name, { throttled: true });
      t.after(() => browser.stop());
      const tabs = [await browser.open(), await browser.open(), await browser.open()];
      await Promise.all(tabs.map((tab, i) => startMember(tab, program, i + 1)));
      const before = await elected(tabs, 'guide');

      await (await browser.open()).bringToFront();
      for (const tab of tabs) await until(() => tab.evaluate(() => document.hidden));
      const end = performance.now() + HIDDEN_MS;
      const pauses = () => Promise.all(tabs.map((tab) => tab.evaluate(() => member.pauseMs)));
      await polling(10_000, 2 * HIDDEN_MS)("the pages' timers are throttled", async () => {
        assert.deepEqual(await viewsOf(tabs, 'guide'), before);
        return performance.now() > end && Math.min(...(await pauses())) > throttledPauseMs[name];
      });
      const control = await viewsOf(tabs, 'control');
      const ticks = await Promise.all(tabs.map((tab) => tab.evaluate(() => member.hiddenTicks)));
      t.diagnostic(JSON.stringify({ pausesMs: await pauses(), ticks, guide: before, control }));
      // A busy machine skips some. The mildest throttling would leave one in twenty.
      assert.ok(Math.min(...ticks) > HIDDEN_MS / TICK_MS / 4);
      // Firefox's pauses can be shorter than the election timeout.
      if (name === 'chromium') {
        const termOf = async () => (await viewsOf(tabs, 'control'))[0]?.term ?? 0;
        const term = await termOf();
        await until('the control has another election', async () => (await termOf()) > term);
      }
      assert.deepEqual(await viewsOf(tabs, 'guide'), before);

      // The followers' ticks have kept their pace too, if they notice the leader's end.
      const [leader = assert.fail()] = tabs.splice((before[0]?.leader ?? 0) - 1, 1);
      const workers = leader.workers().length;
      await leader.evaluate(() => member.nodes.guide.kill());
      await until('a follower leads', async () =>
        (await viewsOf(tabs, 'guide')).every(
          (view) => ![0, before[0]?.leader].includes(view.leader),
        ),
      );
      assert.deepEqual(await leader.evaluate(() => member.errors), []);
      if (name === 'chromium')
        await until(
          'the node and its timer are gone',
          () => leader.workers().length <= workers - 2,
        );
    });
  }
});
