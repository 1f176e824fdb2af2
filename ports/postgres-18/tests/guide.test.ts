/** Builds the modules of the guide "In your front-end project" with Vite, and releases them twice. */
import assert from 'node:assert/strict';
import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import type { Page } from 'puppeteer-core';
import example from '../../../examples/react/package.json' with { type: 'json' };
import { ServerProject } from '../../../release/servers/packed.ts';
import { StaticHost } from '../../../tests/browser/hosting/static-host.ts';
import { run, untilIn } from '../../../tests/browser/sharing/site.ts';
import { write } from '../../../tests/packages/databases/project.ts';
import { blocksOf } from '../../../tests/packages/docs/blocks.ts';
import { startFreshBrowser } from '../../../tests/support/browser.ts';
import { runOk } from '../../../tests/support/sdk.ts';
import { browserSetting } from '../../../tests/support/settings.ts';

const project = new ServerProject();
after(() => project[Symbol.dispose]());
const cwd = project.directory;
await project.install('postgres-18');
const libraries = [`vite@${example.devDependencies.vite}`, 'drizzle-orm@0.45.4', 'kysely@0.29.10'];
await runOk('npm', ['install', '--no-audit', '--no-fund', '--prefix', 'libraries', ...libraries], {
  cwd,
});
for (const name of readdirSync(join(cwd, 'libraries/node_modules')))
  renameSync(join(cwd, 'libraries/node_modules', name), join(cwd, 'node_modules', name));
for (const { file, text } of blocksOf('docs/guide/front-end.md')) if (file) write(cwd, file, text);
write(
  cwd,
  'index.html',
  `<ul></ul><script type="module">
  window.load = { db: () => import('./db.js'), list: () => import('./list.js'),
    kysely: () => import('./kysely.js'), rescue: () => import('./rescue.js') };
</script>`,
);

const MIGRATIONS = [
  'CREATE TABLE "notes" (body text)',
  "SELECT pg_sleep(1); ALTER TABLE notes ADD done bool; INSERT INTO notes VALUES ('second')",
];

/** Builds the site with the first migrations, for both tools. */
async function release(count: number): Promise<void> {
  const entries = MIGRATIONS.slice(0, count).map((text, index) => {
    write(cwd, `drizzle/000${index}_a.sql`, text);
    const module = `import { sql } from 'kysely'; export const up = (db) => sql.raw(${JSON.stringify(text)}).execute(db);`;
    write(cwd, `migrations/${index}.js`, module);
    return { tag: `000${index}_a`, when: index + 1 };
  });
  write(cwd, 'drizzle/meta/_journal.json', JSON.stringify({ entries }));
  await runOk(
    process.execPath,
    ['node_modules/vite/bin/vite.js', 'build', '--base', './', '--outDir', `dist-${count}`],
    { cwd },
  );
}
await release(1);
await release(2);

async function visitor(t: TestContext): Promise<(release: number) => Promise<Page>> {
  const host = await StaticHost.start(cwd);
  const fresh = await startFreshBrowser(browserSetting());
  t.after(() => fresh.close().finally(() => host[Symbol.dispose]()));
  return async (count) => {
    const page = await fresh.browser.newPage();
    await page.goto(`${host.origin}/dist-${count}/index.html`);
    return page;
  };
}

test('two new tabs migrate once beside an old one, stay current, and replace their disk', async (t) => {
  const open = await visitor(t);
  const old = await open(1);
  await run(
    old,
    `await load.list(); await (await load.db()).server.query("INSERT INTO notes VALUES ('first')")`,
  );
  const [second, third] = [await open(2), await open(2)];
  await Promise.all(
    [second, third].map((tab) => run(tab, 'await load.list(); ({ server } = await load.db())')),
  );
  const shows = (tab: Page, text: string) =>
    untilIn(tab, `document.querySelector('ul').textContent === '${text}'`);
  await shows(second, 'firstsecond');
  await run(third, `await server.query("INSERT INTO notes VALUES ('third', true); NOTIFY notes")`);
  await shows(old, 'firstsecondthird');
  // Only the takeover tells the other tab of this row.
  await run(third, `await server.query("INSERT INTO notes VALUES ('unheard')")`);
  await old.close();
  await shows(second, 'firstsecondthirdunheard');

  await run(third, `await server.query("INSERT INTO notes VALUES (repeat('x', 200000))")`);
  await Promise.all([second.close(), third.close()]);
  const last = await open(2);
  await run(
    last,
    'const { dumpWhatMatters, replaceDisk } = await load.rescue(); await replaceDisk(await dumpWhatMatters()); await load.list()',
  );
  await shows(last, 'firstsecondthirdunheard');
});

test("Kysely's migrator runs once from two new tabs beside an old one", async (t) => {
  const open = await visitor(t);
  await run(await open(1), 'await load.kysely()');
  const read = "return (await load.kysely()).db.selectFrom('notes').selectAll().execute()";
  const results = await Promise.all([await open(2), await open(2)].map((tab) => run(tab, read)));
  assert.deepEqual(results, Array(2).fill([{ body: 'second', done: null }]));
});
