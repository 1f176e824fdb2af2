/** The tests of `migrate` that PostgreSQL and MariaDB share, and their set-up. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { renameSync } from 'node:fs';
import type * as Driver from '../../ports/postgres/drizzle.ts';
import type { PostgresServer } from '../../ports/postgres/server.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { linesOf } from './mistakes.ts';
import { ormVersions } from './orms-in-page.ts';
import { runOk } from './sdk.ts';
import { until } from './until.ts';

/** The SQL of a migration. Its time is its position in seconds, unless it has its own. */
export type Step = string | readonly [sql: string, seconds: number];

/** A project with one version of Drizzle and of Kysely. */
export interface Orms {
  readonly project: ServerProject;
  readonly versions: readonly string[];
  readonly isVersion1: boolean;
  /** Calls `migrate` with the folder of that version. `baseline` is an index. */
  readonly migrate: (
    on: PostgresServer,
    steps: readonly Step[],
    baseline?: number,
  ) => Promise<void>;
}

function folderOf(steps: readonly Step[], isVersion1: boolean) {
  const entries = steps.map((step, index) => {
    const [sql, seconds] = typeof step === 'string' ? [step, index + 1] : step;
    const when = Date.UTC(2026, 0, 1, 0, 0, seconds);
    const time = new Date(when).toISOString().replaceAll(/\D/g, '').slice(0, 14);
    const text = sql.replaceAll(';\n', ';--> statement-breakpoint\n');
    // The journal has milliseconds, which the conversion to version 1 drops.
    return { tag: `${time}_step`, when: when + 7, text };
  });
  const files = Object.fromEntries(
    entries.map(({ tag, text }) => [isVersion1 ? `${tag}/migration.sql` : `${tag}.sql`, text]),
  );
  if (!isVersion1) files['meta/_journal.json'] = JSON.stringify({ entries });
  return { files, names: entries.map(({ tag }) => tag) };
}

/** Resolves to projects with a server's package, and by default the oldest and the newest ORMs. */
export async function installOrms(
  name: string,
  lists: readonly (readonly [drizzle: string, kysely: string])[] = ormVersions,
): Promise<Orms[]> {
  const all: Orms[] = [];
  for (const versions of lists) {
    const project = new ServerProject();
    after(() => project[Symbol.dispose]());
    const prefix = join(project.directory, 'libraries');
    const flags = ['--no-audit', '--no-fund', '--ignore-scripts', '--prefix', prefix];
    await runOk('npm', ['install', ...flags, ...versions]);
    for (const library of ['node_modules/drizzle-orm', 'node_modules/kysely'])
      renameSync(join(prefix, library), join(project.directory, library));
    await project.install(name);
    const load = createRequire(join(project.directory, 'index.js'));
    const driver = load(`@backtab/${name}/drizzle`) as typeof Driver;
    const isVersion1 = versions[0].includes('@1.');
    const migrate: Orms['migrate'] = (on, steps, baseline = -1) => {
      const { files, names } = folderOf(steps, isVersion1);
      return driver.migrate(driver.drizzle(on), { files, baseline: names[baseline] });
    };
    all.push({ project, versions, isVersion1, migrate });
  }
  return all;
}

/** Resolves to the values of a query's rows. */
export async function valuesOf(server: PostgresServer, sql: string): Promise<unknown[]> {
  return (await server.query<unknown[]>(sql, [], { rowMode: 'array' })).rows.flat();
}

/** @param running - A server whose database is empty in each test. */
export function testMigrate(name: string, running: object, orms: Orms): void {
  const server = running as PostgresServer;
  const { migrate, isVersion1, versions } = orms;
  const isPostgres = name.startsWith('postgres');
  const CREATE = `CREATE TABLE ${isPostgres ? '"notes"' : '`notes`'} (n int);\nINSERT INTO notes VALUES (1)`;
  const UPDATE = 'UPDATE notes SET n = n + 1';

  test(`${versions[0]}: a merged migration with an earlier time runs, or gets a warning`, async (t) => {
    const warnings = linesOf(t, 'warn');
    const released: Step[] = [CREATE, [UPDATE, 5]];
    await migrate(server, released);
    await migrate(server, [`${CREATE} -- edited`, [UPDATE, 5]]);
    await migrate(server, [CREATE]);
    assert.deepEqual(warnings, []);
    await migrate(server, [...released, [UPDATE, 3], [UPDATE, 6]]);
    assert.deepEqual(await valuesOf(server, 'SELECT n FROM notes'), [isVersion1 ? 4 : 3]);
    assert.match(
      warnings.join('\n'),
      isVersion1 ? /^$/ : /^backtab: migrate skips 20260101000003_step, because.*"when".*$/,
    );
    if (isVersion1) return;
    // This follows the warning's advice.
    for (let start = 0; start < 2; start++)
      await migrate(server, [...released, [UPDATE, 7], [UPDATE, 6]]);
    assert.deepEqual([await valuesOf(server, 'SELECT n FROM notes'), warnings.length], [[4], 1]);
  });

  test(`${versions[0]}: baseline recognizes a renamed table, and is ignored on a new database`, async () => {
    const renames = isPostgres
      ? [
          'ALTER TABLE "notes" RENAME TO "Old"',
          'CREATE SCHEMA other; ALTER TABLE "Old" SET SCHEMA other; ALTER TABLE other."Old" RENAME TO Memos',
        ]
      : ['RENAME TABLE `notes` TO `Old`', 'ALTER TABLE Old RENAME memos'];
    const table = isPostgres ? 'other.memos' : 'memos';
    const steps = [CREATE, ...renames, `UPDATE ${table} SET n = n + 1`];
    await migrate(server, steps.slice(0, 3), 2);
    await server.query(`DROP TABLE ${isPostgres ? 'drizzle.' : ''}__drizzle_migrations`);
    await assert.rejects(migrate(server, steps), /table "memos".*option baseline/);
    await migrate(server, steps, 2);
    assert.deepEqual(await valuesOf(server, `SELECT n FROM ${table}`), [2]);
  });

  // Each wait takes five seconds, and does not depend on the version.
  if (isVersion1) return;

  for (const [lock, held, change, expected] of [
    [
      'table',
      'SELECT * FROM notes',
      'ALTER TABLE notes ADD body text',
      isPostgres
        ? 'a lock on notes,.* after "SELECT'
        : 'a table metadata lock .*"ALTER TABLE notes',
    ],
    [
      'row',
      'SELECT * FROM notes FOR UPDATE',
      UPDATE,
      isPostgres ? 'a lock on notes,' : 'a row or table lock .*"UPDATE notes',
    ],
  ] as const) {
    test(`migrate says that it waits for a ${lock} lock, or for other migrations`, async (t) => {
      await migrate(server, [CREATE]);
      const warnings = linesOf(t, 'warn');
      const own = () => warnings.filter((line) => line.includes('migrate is waiting')).sort();
      let migrated: Promise<unknown> | undefined;
      await server.transaction(async ({ query }) => {
        await query(held);
        migrated = Promise.all([1, 2].map(() => migrate(server, [CREATE, change])));
        await until('both warnings', () => own().length >= 2);
        // The migration's statement waits on the transaction's own client, as a query of an old tab does.
        const advice = await until(() => warnings.find((line) => line.includes('five seconds')));
        assert.match(advice, /behind another tab's migration.*; end the transaction/);
      });
      await migrated;
      assert.match(
        own().join('\n'),
        new RegExp(`^.* for ${expected}.*close the tab.*\n.* for the migrations of another tab.*$`),
      );
    });
  }
}
