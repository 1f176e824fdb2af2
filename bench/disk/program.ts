/** Runs files.cc on a disk in a tab, and its baseline bare.ts. */
import type { Page } from 'puppeteer-core';
import type * as backtab from '../../shim/src/index.ts';
import type { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { settleLog } from '../../tests/support/settled-log.ts';
import { bundleWorker, compileBoth, served } from '../support/build.ts';
import { askWorker, inTab, runInPage, runInTab } from '../support/in-browsers.ts';
import { median } from '../support/report.ts';
import type { BareRequest } from './bare.ts';

export const { native, wasm } = compileBoth('disk/files');
const program = served(wasm);
const bareWorker = await bundleWorker('disk/bare');
const starts = 7;

/** Runs the program in a tab of its own. */
export function runFiles(
  browser: KillableBrowser,
  disk: string,
  ...args: string[]
): Promise<string> {
  return runInTab(browser, { program, args, disk });
}

/** Runs the program in a tab that is open. */
export function runFilesIn(page: Page, disk: string, ...args: string[]): Promise<string> {
  return runInPage(page, { program, args, disk });
}

/** As {@link runFiles} with a log for what has to last, as if that had been there for long. */
export async function runLogged(
  browser: KillableBrowser,
  disk: string,
  ...args: string[]
): Promise<string> {
  await inTab(browser, (page) => settleLog(page, disk));
  return runInTab(browser, { program, args, disk, storage: 'opfs' });
}

export function askBare(browser: KillableBrowser, request: BareRequest): Promise<number[]> {
  return inTab(browser, (page) => askBareIn(page, request));
}

export function askBareIn(page: Page, request: BareRequest): Promise<number[]> {
  return askWorker<number[]>(page, bareWorker, request);
}

export function numbers(lines: string): number[] {
  return lines.trim().split('\n').map(Number);
}

/** Milliseconds from `spawn()` to the program's main() on each disk, taking turns. */
export async function timeStarts(
  browser: KillableBrowser,
  disks: readonly string[],
): Promise<number[]> {
  const page = await browser.open();
  const times = await page.evaluate(
    async (url, options, names, count) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const { spawn } = (await import(url)) as typeof backtab;
      const measured = names.map((disk) => ({ disk, times: [] as number[] }));
      for (let i = 0; i < count; i++) {
        for (const each of measured) {
          const before = performance.now();
          const node = spawn({ ...options, disk: each.disk });
          await node.started;
          each.times.push(performance.now() - before);
          await node.exited;
        }
      }
      return measured;
    },
    '/shim/dist/index.js',
    { program, args: ['start'] },
    disks,
    starts,
  );
  await page.close();
  return times.map((each) => median(each.times));
}
