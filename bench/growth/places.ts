/** Node.js and the browsers, behind one interface. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import * as backtab from 'backtab';
import { setDiskDirectory } from 'backtab/node';
import { browserTitle, type BrowserName } from '../../cli/src/browser/browsers.ts';
import { PACKAGE } from '../../tests/support/spawned.ts';
import { bundleWorker, served } from '../support/build.ts';
import { output } from '../support/report.ts';
import type { Api } from './nodes.ts';
import * as tasks from './tasks.ts';

type Tasks = typeof tasks;
type Arguments<Name extends keyof Tasks> =
  Parameters<Tasks[Name]> extends [Api, ...infer Rest] ? Rest : never;
type Task = (api: unknown, ...args: unknown[]) => Promise<unknown>;

export interface Place {
  readonly title: string;
  /** How `spawn` finds a file of the checkout there. */
  readonly locate: (file: string) => string;
  readonly call: <Name extends keyof Tasks>(
    name: Name,
    ...args: Arguments<Name>
  ) => ReturnType<Tasks[Name]>;
}

function place(
  title: string,
  locate: Place['locate'],
  call: (name: keyof Tasks, ...args: unknown[]) => Promise<unknown>,
): Place {
  // cast: `call` passes the arguments to the task of that name, and returns its result.
  return { title, locate, call: call as Place['call'] };
}

export async function inNode(measure: (where: Place) => Promise<void>): Promise<void> {
  const disks = mkdtempSync(join(output, 'growth-'));
  setDiskDirectory(disks);
  // cast: `Place` has checked the arguments.
  const call = (name: keyof Tasks, ...args: unknown[]) =>
    (Reflect.get(tasks, name) as Task)(backtab, ...args);
  await measure(place('Node.js', (file) => file, call)).finally(() => {
    rmSync(disks, { recursive: true });
  });
}

declare global {
  var growthTask: Promise<{ result: unknown }>;
}

const bundle = await bundleWorker('growth/tasks');

export function inPage(page: Page, browser: BrowserName): Place {
  return place(browserTitle(browser), served, async (name, ...args) => {
    await page.evaluate(
      async (urls, task, given) => {
        const [api, all] = await Promise.all(urls.map((url): Promise<unknown> => import(url)));
        // cast: the bundle of tasks.ts.
        const running = (all as Record<typeof task, Task>)[task](api, ...given);
        globalThis.growthTask = running.then((result) => ({ result }));
      },
      [PACKAGE, bundle],
      name,
      args,
    );
    // A task may take longer than one command to the browser is allowed to.
    for (;;) {
      const done = await page.evaluate(() =>
        Promise.race([growthTask, new Promise<null>((end) => setTimeout(end, 10_000, null))]),
      );
      if (done !== null) return done.result;
    }
  });
}
