/**
 * The suite `disk`: cached file operations in a tab beside Linux, and durable writes and cold reads beside
 * bare IndexedDB. `LONG=1` or `BACKTAB_PARTS` runs details.ts instead.
 */
import { browserTitle } from '../../cli/src/browser/browsers.ts';
import type { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { isLong, isSet } from '../../tests/support/settings.ts';
import { runInMemory } from '../support/build.ts';
import { Figures, ROUNDS } from '../support/figures.ts';
import { browsers, inIsolatedBrowser, inTab, mainBrowsers } from '../support/in-browsers.ts';
import { median } from '../support/report.ts';
import { report } from '../support/rows.ts';
import {
  askBare,
  askBareIn,
  native,
  numbers,
  runFiles,
  runFilesIn,
  runLogged,
  timeStarts,
} from './program.ts';

const table = 'files';

/** By their names in files.cc. */
const calls = {
  'pwrite-4096': '`pwrite` of 4 KiB, cached',
  'pread-4096': '`pread` of 4 KiB, cached',
  'create+unlink': 'Create and unlink a file',
};

const APPEND = { size: 100, milliseconds: 700 };

/** A source tree, and about as many bytes in records of a block's size. */
const TREE = { files: 3000, perDirectory: 15, rounds: 11 };
const BARE_TREE = { database: 'bare-tree', recordSize: 16 << 10, bytes: 40 << 20 };

async function measureCalls(browser: KillableBrowser, where: string): Promise<void> {
  const times = new Figures();
  // Each run needs an empty disk.
  let runs = 0;
  for (const [name, what] of Object.entries(calls)) {
    for (let round = 0; round < ROUNDS; round++) {
      times.addLines(where, await runFiles(browser, `calls-${++runs}`, 'calls', name));
      times.addLines('Linux', runInMemory(native, ['calls', name]));
    }
    const baseline = { name: 'Linux, tmpfs', value: times.median(name, 'Linux') };
    report({ table, what, where, unit: 'ns', value: times.median(name, where), baseline });
  }
}

async function measureAppends(browser: KillableBrowser, where: string): Promise<void> {
  const args = ['appends', String(APPEND.size), String(APPEND.milliseconds)];
  const times = { bare: [] as number[], indexeddb: [] as number[], opfs: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    times.bare.push(
      ...(await askBare(browser, { measure: 'commits', database: 'bare', ...APPEND })),
    );
    times.indexeddb.push(...numbers(await runFiles(browser, 'indexeddb', ...args)));
    times.opfs.push(...numbers(await runLogged(browser, 'opfs', ...args)));
  }
  const row = {
    table,
    what: `Append ${APPEND.size} B and \`fsync\``,
    unit: 'ms',
    baseline: { name: 'A bare IndexedDB commit', value: median(times.bare) / 1000 },
  } as const;
  report(
    { ...row, where, value: median(times.indexeddb) / 1000 },
    { ...row, where: `${where}, with \`opfs\``, value: median(times.opfs) / 1000 },
  );
}

async function measureStart(browser: KillableBrowser, where: string): Promise<void> {
  const [value = NaN] = await timeStarts(browser, ['empty']);
  report({ table, what: 'From `spawn()` to `main()`, with a disk', where, unit: 'ms', value });
}

async function measureTree(browser: KillableBrowser, where: string): Promise<void> {
  const args = [TREE.files, 0, TREE.perDirectory].map(String);
  await runFiles(browser, 'tree', 'fill', ...args);
  await askBare(browser, { measure: 'write', durability: 'strict', ...BARE_TREE });
  await browser.kill();
  const times = { disk: [] as number[], bare: [] as number[] };
  await inTab(browser, async (page) => {
    for (let round = 0; round <= TREE.rounds; round++) {
      const microseconds = Number(await runFilesIn(page, 'tree', 'scan', ...args));
      const bare = await askBareIn(page, { measure: 'read', ...BARE_TREE });
      // The first round warms up.
      if (round === 0) continue;
      times.disk.push((microseconds * TREE.files) / 1000);
      times.bare.push(...bare);
    }
  });
  report({
    table,
    what: `Read ${TREE.files.toLocaleString('en')} files after a restart`,
    where,
    unit: 'ms',
    value: median(times.disk),
    baseline: { name: `40 MiB from bare IndexedDB in ${where}`, value: median(times.bare) },
  });
}

if (isLong() || isSet('BACKTAB_PARTS')) {
  await import('./details.ts');
} else {
  for (const name of mainBrowsers) {
    await inIsolatedBrowser(name, async (browser) => {
      for (const measure of [measureCalls, measureAppends, measureStart]) {
        await measure(browser, browserTitle(name));
      }
    });
  }
  for (const name of browsers) {
    await inIsolatedBrowser(name, (browser) => measureTree(browser, browserTitle(name)));
  }
}
