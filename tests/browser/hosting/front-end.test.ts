/** Runs examples/react and the blocks of its guide from the packages, in Vite's development server and as a build. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, suite, test, type TestContext } from 'node:test';
import type { Page } from 'puppeteer-core';
import { browserNames } from '../../../cli/src/browser/browsers.ts';
import { tarballs } from '../../../release/installed.ts';
import { tarballOf } from '../../../release/servers/packed.ts';
import { blockOf } from '../../packages/docs/blocks.ts';
import { Project } from '../../packages/npm/project.ts';
import { startFreshBrowser, type FreshBrowser } from '../../support/browser.ts';
import { root, runOk } from '../../support/sdk.ts';
import { StaticHost } from './static-host.ts';
import { serveWithVite } from './vite.ts';

const GUIDE = join(root, 'docs/guide/front-end.md');

const project = new Project();
after(() => project.remove());
const { directory: cwd, env } = project;
const read = (path: string): string => readFileSync(join(cwd, path), 'utf8');
const write = (path: string, text: string): void => writeFileSync(join(cwd, path), text);

cpSync(join(root, 'examples/react'), cwd, {
  recursive: true,
  filter: (path) => !path.endsWith('node_modules'),
});
for (const name of ['backtab', 'sdk', 'postgres-18']) await tarballOf(name);
write('package.json', read('package.json').replaceAll('../../build/dist', tarballs));
await project.install();
// Tests build no ports, and the store has this one for the checkout's toolchain.
env['BACKTAB_PREFIX'] = join(cwd, 'node_modules/.prefix');
await runOk(join(root, 'backtab'), ['port', 'add', 'libpq'], { cwd, env });
env['BACKTAB_TOOLCHAIN'] = join(cwd, 'node_modules/.toolchain');
await project.run('backtab', 'setup');
await runOk('npm', ['run', 'api'], { cwd, env });
await runOk('npm', ['run', 'build'], { cwd, env });

write(
  'src/Visits.jsx',
  blockOf(GUIDE, "import { start } from '@backtab/postgres-18';\nimport { useEffect").text,
);
/** The component of 0.3.0 counted with a sequence, which a reload can advance by 32. */
const afterReload = read('src/Visits.jsx').includes('serial') ? [2, 34] : [2];
write('src/guide.jsx', read('src/main.jsx').replaceAll('App', 'Visits'));
write('guide.html', read('index.html').replace('main.jsx', 'guide.jsx'));

/** Changes a source for the rest of a test. */
function edit(t: TestContext, path: string, from: string, to: string): void {
  const text = read(path);
  write(path, text.replace(from, to));
  t.after(() => write(path, text));
}

/** Waits for a text. An error that the page shows fails the test. */
async function shows(page: Page, text: string): Promise<void> {
  const found = await page.waitForFunction(
    (wanted) =>
      document.querySelector('[role=alert]')?.textContent ??
      (document.body.innerText.replaceAll(/\s+/g, ' ').includes(wanted) && wanted),
    { polling: 200, timeout: 150_000 },
    text,
  );
  assert.equal(await found.jsonValue(), text);
}

async function vote(page: Page, title: string): Promise<void> {
  await page.bringToFront();
  await page.locator(`[aria-label^="Vote for ${title}"]`).setTimeout(150_000).click();
}

for (const name of browserNames) {
  suite(name, () => {
    let fresh: FreshBrowser;
    before(async () => void (fresh = await startFreshBrowser(name)));
    after(() => fresh.close());

    async function open(t: TestContext, url: string, text: string): Promise<Page> {
      const page = await fresh.browser.newPage();
      const errors: unknown[] = [];
      page.on('pageerror', (error) => errors.push(error));
      t.after(() => page.isClosed() || page.close());
      await page.goto(url, { timeout: 0 });
      await shows(page, text);
      assert.deepEqual(errors, []);
      return page;
    }

    /** Writes in two tabs, and closes the one with the servers. Resolves to the other. */
    async function useTwoTabs(t: TestContext, url: string): Promise<Page> {
      const first = await open(t, url, '12 Full-text search');
      await first.type('input', 'Café mode\n');
      await shows(first, '1 Café mode');
      const second = await open(t, url, '1 Café mode');
      await vote(second, 'Café');
      for (const page of [first, second]) await shows(page, '2 Café mode');
      await first.close();
      await vote(second, 'Café');
      await shows(second, '3 Café mode');
      return second;
    }

    test('the example survives a closed tab and a hot reload in the development server', async (t) => {
      const page = await useTwoTabs(t, await serveWithVite(t, 'node_modules/vite', cwd));
      await page.evaluate('window.isSameDocument = true');
      edit(t, 'src/App.jsx', 'build next', 'build first');
      await shows(page, 'build first');
      edit(
        t,
        'src/backend.js',
        'response.json()',
        "JSON.parse((await response.text()).replace('CSV', 'TSV'))",
      );
      await shows(page, 'Export to TSV');
      await vote(page, 'Café');
      await shows(page, '4 Café mode');
      assert.equal(await page.evaluate('window.isSameDocument'), true);
    });

    test('its build survives a closed tab and a reload', async (t) => {
      using host = await StaticHost.start(join(cwd, 'dist'));
      const page = await useTwoTabs(t, host.origin);
      await page.reload();
      await shows(page, '3 Café mode');
    });

    test("the guide's component runs its statement once under StrictMode", async (t) => {
      const url = `${await serveWithVite(t, 'node_modules/vite', cwd)}guide.html`;
      const first = await open(t, url, 'Visit 1');
      await first.reload();
      await shows(first, 'Visit ');
      const text = await first.evaluate(() => document.body.innerText);
      const visit = Number(/Visit (\d+)/.exec(text)?.[1]);
      assert(afterReload.includes(visit), text);
      await open(t, url, `Visit ${visit + 1}`);
    });

    test("the guide's page runs from a CDN, and reports an HTML page in place of a script", async (t) => {
      using cdn = await StaticHost.start(join(cwd, 'node_modules'), 'localhost');
      using site = await StaticHost.start(join(cwd, 'src'));
      site.page = blockOf(GUIDE, '<script').text.replaceAll('https://cdn.example', cdn.origin);
      const page = await open(t, site.origin, 'PostgreSQL 18');
      const message = await page.evaluate(`import('@backtab/postgres-18')
        .then(({ start }) => start({ init: new URL('/none.sql', location.href) })).catch(String)`);
      assert.match(String(message), /none\.sql .*HTML page/);
    });
  });
}
