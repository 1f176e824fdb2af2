/**
 * The suite `applications`: how long a visitor waits for the first page of each application of the gallery, and
 * how much the host sends until then. The host is on this machine. Arguments choose applications and browsers,
 * and `--built` takes the sites as they are.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type BrowserName, browserTitle } from '../../cli/src/browsers.ts';
import { bundleOf } from '../../site/applications.ts';
import { Visitor } from '../../tests/support/visitor.ts';
import { buildApplication } from '../../release/applications.ts';
import { root } from '../../release/dist/files.ts';
import { ports, portsWith } from '../../builder/gallery.ts';
import { browsers } from '../support/in-browsers.ts';
import { median } from '../support/report.ts';
import { report } from '../support/rows.ts';

/** Each round has a new profile. */
const rounds = Number(process.env['BACKTAB_ROUNDS'] ?? 3);

/** The first page of an application has more text than the error pages of its web server. */
const FIRST_PAGE = /^(?![^]*(Bad Gateway|Unavailable))[^]{100}/;

/** A browser that has just started is busy with itself for this long. */
const SETTLE_MS = 3000;

interface Visit {
  readonly seconds: number;
  readonly megabytes: number;
}

/** Resolves to a first visit, and to one after a restart of the browser. */
async function visits(browser: BrowserName, site: string): Promise<[Visit, Visit]> {
  await using visitor = await Visitor.start(browser, site);
  const visit = async (): Promise<Visit> => {
    await visitor.startBrowser();
    await delay(SETTLE_MS);
    const tab = await visitor.visit(FIRST_PAGE);
    const status = await tab.evaluate(
      async (page) => (await page.fetch(page.location.href)).status,
    );
    if (status !== 200) throw new Error(`the first page of ${site} has the status ${status}`);
    await tab.page.waitForFunction(
      async () =>
        (await (await caches.open(`backtab/bundle${location.pathname}`)).keys()).length ===
        document.querySelector('#manifest')?.textContent.match(/\.bin/g)?.length,
      { polling: 50 },
    );
    await visitor.killBrowser();
    return { seconds: tab.ms / 1000, megabytes: tab.bytes / 1e6 };
  };
  return [await visit(), await visit()];
}

function chosen<Name extends string>(all: readonly Name[]): readonly Name[] {
  const named = all.filter((name) => process.argv.includes(name));
  return named.length > 0 ? named : all;
}

for (const name of chosen(portsWith('stack.json').map((each) => each.name))) {
  const { title } = ports.recipes.get(name);
  const site = process.argv.includes('--built')
    ? bundleOf(root, name)
    : await buildApplication(name);
  for (const browser of chosen(browsers)) {
    const pairs: [Visit, Visit][] = [];
    while (pairs.length < rounds) pairs.push(await visits(browser, site));
    for (const [work, unit, figures] of [
      ['the first visit', 's', pairs.map(([first]) => first.seconds)],
      ['a later visit', 's', pairs.map(([, later]) => later.seconds)],
      ['the download of the first visit', 'MB', pairs.map(([first]) => first.megabytes)],
    ] as const) {
      const [what, where] = [`${title}: ${work}`, browserTitle(browser)];
      report({ table: 'applications', what, where, unit, value: median(figures) });
    }
  }
}
