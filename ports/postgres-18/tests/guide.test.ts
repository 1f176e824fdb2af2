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
import { blocksOf, edition } from '../../../tests/packages/docs/blocks.ts';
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
// Releases up to 0.4.0 have a rescue without roles and checks, and no backup.
const hasBackup = edition?.startsWith('94ea105e') !== true;
write(
  cwd,
  'index.html',
  `<ul></ul><script type="module">
  window.load = { db: () => import('./db.js'), list: () => import('./list.js'),
    kysely: () => import('./kysely.js'), rescue: () => import('./rescue.js'),
    ${hasBackup ? "backup: () => import('./backup.js')" : ''} };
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

const ROLES = `CREATE ROLE "Read'er" NOINHERIT;
  CREATE ROLE ada LOGIN BYPASSRLS REPLICATION CONNECTION LIMIT 3 VALID UNTIL '2100-01-02' PASSWORD 'secret';
  GRANT "Read'er" TO ada WITH SET false; GRANT pg_monitor TO ada; ALTER TABLE notes OWNER TO ada;
  GRANT SELECT ON notes TO "Read'er"; CREATE POLICY own ON notes TO "Read'er" USING (true);
  INSERT INTO notes VALUES ('keep me')`;

/** An expression for the rows, and all that names a role. */
const STATE = `server.psql(['-Atc', ${JSON.stringify(`TABLE notes; TABLE pg_policies;
  SELECT to_jsonb(a) - 'oid' FROM pg_authid a ORDER BY rolname;
  SELECT roleid::regrole::text, member::regrole::text, set_option FROM pg_auth_members ORDER BY 1, 2;
  SELECT relowner::regrole, relacl FROM pg_class WHERE relname = 'notes'`)}])`;

if (hasBackup) {
  test('the rescue keeps roles, and keeps the disk if the dump does not load', async (t) => {
    const open = await visitor(t);
    const tab = await open(1);
    const stateOfDisk = async (): Promise<unknown> =>
      await run(
        await open(1),
        `const { server } = await load.db(); return await ${STATE}.finally(() => server.stop())`,
      );
    const before = await run(
      tab,
      `const { server } = await load.db(); await server.query(${JSON.stringify(ROLES)});
    return await ${STATE}.finally(() => server.stop())`,
    );
    const errors = await run(
      tab,
      `rescue = await load.rescue(); dump = await rescue.dumpWhatMatters();
    const [text, errors] = [await dump.text(), []];
    for (const bad of [text.replace(/^CREATE ROLE ada.*/m, ''), text.slice(0, text.indexOf('COPY public.notes')), '',
      text.replaceAll('notes', 'other'), text.replace('keep me\\n', '')])
      errors.push(await rescue.replaceDisk(new File([bad], 'bad.sql')).catch(String));
    return errors.join()`,
    );
    assert.match(
      String(errors),
      /"ada" does not.*incomplete.*incomplete.*"notes" does not.*no notes/s,
    );
    assert.equal(await stateOfDisk(), before);
    await run(tab, 'await rescue.replaceDisk(dump)');
    assert.equal(await stateOfDisk(), before);

    // The visitor can save even a dump that does not load.
    const saved = await run(
      await open(1),
      `const { server } = await load.db();
    await server.query(\`CREATE FUNCTION ok() RETURNS bool RETURN true; ALTER TABLE notes ADD CHECK (ok());
      CREATE OR REPLACE FUNCTION ok() RETURNS bool RETURN false\`).finally(() => server.stop());
    const { dumpWhatMatters, replaceDisk } = await load.rescue();
    const dump = await dumpWhatMatters();
    return await replaceDisk(dump).catch(String) + await dump.text()`,
    );
    assert.match(String(saved), /violates check constraint.*keep me/s);
  });

  test('an exported file replaces the data of all tabs, unless it is cut', async (t) => {
    const open = await visitor(t);
    const [owner, other] = [await open(1), await open(1)];
    for (const tab of [owner, other]) await run(tab, '({ server } = await load.db())');
    await run(owner, `await server.query(${JSON.stringify(ROLES)})`);
    const before = await run(owner, `return await ${STATE}`);
    const notes = await run(
      other,
      `backup = await load.backup();
    // The link's file, in place of its download.
    const href = new Promise((resolve) => (HTMLAnchorElement.prototype.click = function () { resolve(this.href); }));
    await backup.exportNotes(server);
    file = await (await fetch(await href)).blob();
    await server.query("UPDATE notes SET body = 'later'");
    const error = await backup.importNotes(server, file.slice(0, -200)).catch(String);
    return [error, (await server.query('TABLE notes')).rows]`,
    );
    assert.deepEqual(notes, ['Error: The backup is incomplete.', [{ body: 'later' }]]);
    await run(other, 'await backup.importNotes(server, file)');
    assert.equal(await run(owner, `return await ${STATE}`), before);
  });
}

test("Kysely's migrator runs once from two new tabs beside an old one", async (t) => {
  const open = await visitor(t);
  await run(await open(1), 'await load.kysely()');
  const read = "return (await load.kysely()).db.selectFrom('notes').selectAll().execute()";
  const results = await Promise.all([await open(2), await open(2)].map((tab) => run(tab, read)));
  assert.deepEqual(results, Array(2).fill([{ body: 'second', done: null }]));
});
