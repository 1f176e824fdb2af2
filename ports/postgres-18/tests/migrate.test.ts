/** Drizzle's `migrate`, and the guide's module for Kysely, for visitors who have skipped releases. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, beforeEach, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Random } from '../../../shim/src/disk/testing/random.ts';
import { testSeeds } from '../../../shim/src/host/testing/seeds.ts';
import { blocksOf } from '../../../tests/packages/docs/blocks.ts';
import {
  installOrms,
  testMigrate,
  valuesOf,
  type Orms,
  type Step,
} from '../../../tests/support/migrate.ts';
import { linesOf } from '../../../tests/support/mistakes.ts';
import { until } from '../../../tests/support/until.ts';
import type * as Postgres from '../server.ts';

const [old, newest] = await installOrms('postgres-18');
assert(old && newest);
const { start } = await old.project.load<typeof Postgres>('postgres-18');
const server = await start({ settings: { max_locks_per_transaction: 10, max_connections: 20 } });
after(() => server.stop());
const reset = () =>
  server.query('DROP SCHEMA IF EXISTS public, drizzle, other CASCADE; CREATE SCHEMA public');
beforeEach(reset);

const CREATE = `CREATE TYPE status AS ENUM ('open');
  CREATE TABLE "notes" (id serial PRIMARY KEY, status status, parent int REFERENCES notes INITIALLY DEFERRED)`;
const note = (status: string): string =>
  `INSERT INTO notes (status, parent) VALUES ('${status}', 1)`;
const add = (status: string): string => `ALTER TYPE status ADD VALUE '${status}'`;
const [OPEN, ADD, USE] = [note('open'), add('inbox'), note('inbox')];

const notes = async (): Promise<string> =>
  (await valuesOf(server, "SELECT id || ':' || status FROM notes ORDER BY id")).join(' ');
const recorded = async (): Promise<unknown> =>
  (await valuesOf(server, 'SELECT count(*) FROM drizzle.__drizzle_migrations'))[0];
const failure = (code: string) => (error: Error) => {
  assert.equal(Reflect.get(Object(error.cause ?? error), 'code'), code);
  return true;
};
const untilWaiting = (event: string) =>
  until(event, async () => {
    const waiting = `SELECT 1 FROM pg_stat_activity WHERE wait_event = '${event}'`;
    return (await valuesOf(server, waiting)).length > 0;
  });

/** A history in which PostgreSQL accepts each migration, and the rows that it makes. */
function historyOf(seed: number): { steps: string[]; rows: string } {
  const random = new Random(seed);
  const [steps, rows] = [[CREATE], [] as string[]];
  let status = 'open';
  const kinds = ['value', 'row', 'column', 'row', 'value', 'row', 'column'];
  while (kinds.length > 0) {
    const [kind] = kinds.splice(random.below(Math.min(kinds.length, 3)), 1);
    if (kind === 'value') steps.push(add((status = `s${steps.length}`)));
    else if (kind === 'column')
      steps.push(`ALTER TABLE notes ADD c${steps.length} status DEFAULT '${status}'`);
    else {
      steps.push(note(status));
      rows.push(`${rows.length + 1}:${status}`);
    }
  }
  return { steps, rows: rows.join(' ') };
}

let modules = 0;

/** Runs the guide's module, with this file's server, and with a stand-in for Vite's `import.meta.glob`. */
async function runGuide({ project, isVersion1 }: Orms, steps: readonly string[]): Promise<void> {
  const block = blocksOf('docs/guide/front-end.md').find(({ file }) => file === 'kysely.js');
  const text = block?.text
    .replace(/^import \{ start \}.*/, 'const start = () => globalThis.guideServer;')
    .replace("'kysely/migration'", isVersion1 ? '$&' : "'kysely'");
  const glob = `import { sql } from 'kysely';
    import.meta.glob = () => Object.fromEntries(${JSON.stringify(steps)}.map(
      (text, index) => [index, { up: (db) => sql.raw(text).execute(db) }]));`;
  const path = join(project.directory, `kysely-${modules++}.js`);
  writeFileSync(path, `${glob}\n${text}`);
  Reflect.set(globalThis, 'guideServer', server);
  const { db } = (await import(pathToFileURL(path).href)) as { db: { destroy(): Promise<void> } };
  await db.destroy();
}

for (const orms of [old, newest]) {
  const migrate = (steps: readonly Step[], baseline?: number) =>
    orms.migrate(server, steps, baseline);
  const [drizzle, kysely] = orms.versions;

  for (const seed of testSeeds(1)) {
    const { steps, rows } = historyOf(seed);
    const fromEachPrefix = async (
      run: (some: string[]) => Promise<void>,
      check: () => Promise<void>,
    ) => {
      for (let count = 0; count <= steps.length; count++) {
        await reset();
        if (count > 0) await run(steps.slice(0, count));
        await Promise.all([run(steps), run(steps)]);
        await check();
      }
    };

    test(`${drizzle}: two tabs reach the newest from each prefix of a history, seed ${seed}`, () =>
      fromEachPrefix(migrate, async () =>
        assert.deepEqual([await notes(), await recorded()], [rows, steps.length]),
      ));

    test(`${kysely}: two tabs reach the newest from each prefix of a history, seed ${seed}`, async () => {
      // Kysely's refused attempt uses up numbers, so the first row may not be 1.
      const own = (some: string[]) =>
        some.map((sql) => sql.replace(', 1)', ", currval('notes_id_seq'))"));
      await fromEachPrefix(
        (some) => runGuide(orms, own(some)),
        async () =>
          assert.equal((await notes()).replaceAll(/\d+:/g, ''), rows.replaceAll(/\d+:/g, '')),
      );
    });
  }

  test(`${kysely}: another error undoes all pending migrations`, async () => {
    await runGuide(orms, [CREATE]);
    await assert.rejects(runGuide(orms, [CREATE, OPEN, 'SELECT 1 / 0']), { code: '22012' });
    assert.equal(await notes(), '');
  });

  test(`${drizzle}: another error undoes all pending migrations`, async () => {
    await migrate([CREATE]);
    await assert.rejects(migrate([CREATE, OPEN, 'SELECT 1 / 0']), failure('22012'));
    await assert.rejects(migrate([CREATE, ADD, 'VACUUM']), failure('25001'));
    await assert.rejects(migrate([CREATE, `${OPEN};\n${ADD};\n${USE}`]), failure('55P04'));
    await assert.rejects(migrate([CREATE, OPEN, 'ROLLBACK', OPEN]), /ROLLBACK/);
    assert.deepEqual([await notes(), await recorded()], ['', 1]);
  });

  test(`${drizzle}: after an error in a single migration, the next call continues there`, async () => {
    await migrate([CREATE]);
    const steps = [CREATE, `PREPARE p AS SELECT;\n${ADD}`, USE];
    await assert.rejects(migrate([...steps, 'DELETE FROM notes;\nSELECT 1 / 0']), failure('22012'));
    assert.deepEqual([await notes(), await recorded()], ['1:inbox', 3]);
    await migrate([...steps, OPEN]);
    assert.equal(await notes(), '1:inbox 2:open');
  });

  test(`${drizzle}: single migrations continue after a crash, beside another tab`, async () => {
    await migrate([CREATE]);
    await server.query('SELECT pg_advisory_lock(1)');
    const steps = [CREATE, ADD, USE, 'SELECT pg_advisory_xact_lock(1)', OPEN];
    const migrated = Promise.all([migrate(steps), migrate(steps)]);
    await untilWaiting('advisory');
    assert.equal(await recorded(), 3);
    await server.faults.crash();
    await migrated;
    assert.match(`${await notes()} ${String(await recorded())}`, /^1:inbox \d+:open 5$/);
  });

  test(`${drizzle}: single migrations include those with an earlier time`, async () => {
    await migrate([CREATE]);
    const steps: Step[] = [CREATE, [ADD, 3], [USE, 4], [OPEN, 2], [OPEN, 9]];
    // Recording the first of these two alone would hide the second from Drizzle 0.
    await assert.rejects(migrate([...steps, ['SELECT 1 / 0', 8]]), failure('22012'));
    await migrate([...steps, [OPEN, 8]]);
    assert.equal(await recorded(), 6);
  });

  test(`${drizzle}: the migrations of baseline are recorded together`, async () => {
    await server.query(`${CREATE}; ${OPEN}`);
    await assert.rejects(migrate([CREATE, OPEN, `${ADD};\n${USE}`, OPEN], 1), failure('55P04'));
    await migrate([CREATE, OPEN, ADD, USE], 1);
    assert.deepEqual([await notes(), await recorded()], ['1:open 2:inbox', 4]);
  });

  test(`${drizzle}: what a migration commits itself does not run twice`, async () => {
    await migrate([CREATE]);
    const steps = [
      CREATE,
      `${OPEN};\nCOMMIT;\nCREATE INDEX CONCURRENTLY ON notes (status);\nBEGIN`,
      ADD,
      USE,
    ];
    await Promise.all([migrate(steps), migrate(steps)]);
    assert.equal(await notes(), '1:open 2:inbox');
    const refused = `${OPEN};\nCOMMIT;\n${add('late')}; ${note('late')}`;
    await assert.rejects(migrate([...steps, refused, OPEN]), failure('55P04'));
    assert.equal(await notes(), '1:open 2:inbox 3:open');
  });

  testMigrate('postgres-18', server, orms);
}

test('migrations that together take too many locks run one at a time', async () => {
  const locks = (from: number): string =>
    `SELECT count(pg_advisory_xact_lock(n)) FROM generate_series(${from}, ${from + 199}) n`;
  const steps = Array.from({ length: 30 }, (_, index) => locks(index * 200));
  await assert.rejects(server.query(steps.join(';')), { code: '53200' });
  await old.migrate(server, steps);
  assert.equal(await recorded(), 30);
});

test("Drizzle 1 takes over Drizzle 0's table in single migrations", async () => {
  await old.migrate(server, [CREATE, [OPEN, 5]]);
  await newest.migrate(server, [CREATE, ADD, USE, [OPEN, 5], [USE, 6]]);
  assert.equal(await notes(), '1:open 2:inbox 3:inbox');
});

test('a sequence that another connection has used is not rewound', async () => {
  await old.migrate(server, [CREATE, OPEN]);
  await server.query('SELECT pg_advisory_lock(1)');
  const migrated = old.migrate(server, [
    CREATE,
    OPEN,
    `SELECT pg_advisory_xact_lock(1);\n${OPEN}`,
    ADD,
    USE,
  ]);
  await untilWaiting('advisory');
  await server.query(OPEN);
  await server.query('SELECT pg_advisory_unlock(1)');
  await migrated;
  assert.equal(await notes(), '1:open 2:open 4:open 5:inbox');
});

test("an old tab's query behind a migration is told to end its transaction", async (t) => {
  linesOf(t, 'warn');
  await old.migrate(server, [CREATE]);
  let migrated: Promise<void> | undefined;
  await server.transaction(async ({ query }) => {
    await query('TABLE notes');
    migrated = old.migrate(server, [CREATE, 'ALTER TABLE notes ADD body text']);
    await untilWaiting('relation');
    await assert.rejects(notes(), { code: '40P01', message: /migration.*; end that transaction/ });
  });
  await migrated;
});
