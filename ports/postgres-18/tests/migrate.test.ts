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

const TEMP = 'CREATE TEMP TABLE scratch (n int)';
const FAIL = 'SELECT 1 / 0';

const notes = async (): Promise<string> =>
  (await valuesOf(server, "SELECT id || ':' || status FROM notes ORDER BY id")).join(' ');
const recorded = async (): Promise<unknown> =>
  (await valuesOf(server, 'SELECT count(*) FROM drizzle.__drizzle_migrations'))[0];
const KEPT = "SELECT 1 / (current_setting('application_name') = 'kept')::int";
const OWN_TABLES = "SELECT tablename FROM pg_tables WHERE schemaname = 'drizzle' ORDER BY 1";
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
    await assert.rejects(migrate([CREATE, TEMP, TEMP, OPEN, 'SELECT 1 / 0']), failure('22012'));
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
    await assert.rejects(migrate([CREATE, OPEN, `${ADD};\n${USE}; ${FAIL}`], 1), failure('22012'));
    await migrate([CREATE, OPEN, `${ADD};\n${USE}`, 'SELECT'], 1);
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

  test(`${drizzle}: migrations that allow no transaction run from each prefix`, async () => {
    const steps = [
      CREATE,
      `${OPEN}; CREATE INDEX CONCURRENTLY a ON notes (status);\nVACUUM notes; REINDEX INDEX CONCURRENTLY a`,
      `DO $$ BEGIN ${OPEN}; COMMIT; ${OPEN}; END $$`,
      `${ADD}; ALTER TABLE notes ALTER status SET DEFAULT 'inbox';\nINSERT INTO notes DEFAULT VALUES`,
      `BEGIN; SET LOCAL search_path = drizzle; ${add('late').replace('status', 'public.status')};
        CREATE TABLE kept AS SELECT 'late'::public.status; COMMIT`,
      `${note('late')}; COMMIT; DROP INDEX CONCURRENTLY a; BEGIN`,
    ];
    for (let count = 0; count < steps.length; count++) {
      await reset();
      if (count > 0) await migrate(steps.slice(0, count));
      await Promise.all([migrate(steps), migrate(steps)]);
      assert.deepEqual(
        [await notes(), await recorded(), await valuesOf(server, OWN_TABLES)],
        ['1:open 2:open 3:open 4:inbox 5:late', 6, ['__drizzle_migrations', 'kept']],
      );
    }
  });

  test(`${drizzle}: a migration in parts continues after a crash, and after a correction`, async () => {
    await server.query('SELECT pg_advisory_lock(1)');
    const begin = `CREATE SCHEMA other; ${CREATE}; ${OPEN}; SET search_path = other, public; VACUUM notes;
      SELECT pg_advisory_xact_lock(1); ${ADD}; INSERT INTO notes (status) VALUES ('inbox')`;
    const index = (kind: string) => `CREATE ${kind} INDEX CONCURRENTLY a ON notes ((id > 0))`;
    const failed = assert.rejects(migrate([`${begin}; ${index('UNIQUE')}`], 0), failure('23505'));
    await untilWaiting('advisory');
    await server.faults.crash();
    await failed;
    await migrate([`${begin}; ${index('')}; CREATE TABLE last AS TABLE notes`], 0);
    assert.deepEqual(await valuesOf(server, 'SELECT status FROM other.last'), ['open', 'inbox']);
    assert.deepEqual(await valuesOf(server, OWN_TABLES), ['__drizzle_migrations']);
  });

  test(`${drizzle}: a migration's state does not disturb the next, in one transaction`, async () => {
    for (const steps of [
      [`${TEMP} ON COMMIT DROP`, `${TEMP} ON COMMIT DROP`],
      [`${TEMP}; PREPARE p AS SELECT`, `${TEMP}; PREPARE p AS SELECT`],
      [
        'SET CONSTRAINTS ALL IMMEDIATE',
        'INSERT INTO notes (id, parent) VALUES (7, 8); DELETE FROM notes',
      ],
      ['SET LOCAL search_path = drizzle'],
      // These succeed as they are, so the setting must reach the last one, as in Drizzle.
      ['SET application_name = kept', "SELECT set_config('a.b', '', true)", KEPT],
      // These work only together.
      [`${TEMP} ON COMMIT DROP`, 'TABLE scratch'],
    ]) {
      await reset();
      await migrate([CREATE]);
      await migrate([CREATE, ...steps, OPEN]);
      const commits = 'SELECT count(DISTINCT xmin::text) FROM drizzle.__drizzle_migrations';
      assert.deepEqual(
        [await notes(), await valuesOf(server, commits), await valuesOf(server, OWN_TABLES)],
        ['1:open', [2], ['__drizzle_migrations']],
      );
    }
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

test('with Drizzle 0, a migration with an earlier time stays due after a failure', async (t) => {
  const warnings = linesOf(t, 'warn');
  await old.migrate(server, [CREATE]);
  await assert.rejects(
    old.migrate(server, [CREATE, [ADD, 5], [`${USE}; ${FAIL}`, 3]]),
    failure('22012'),
  );
  // A tab of the earlier release starts meanwhile.
  await old.migrate(server, [CREATE]);
  for (let start = 0; start < 2; start++) await old.migrate(server, [CREATE, [ADD, 5], [USE, 3]]);
  assert.deepEqual([await notes(), warnings], ['1:inbox', []]);
});

test('a refused attempt leaves each kind of sequence as it was', async () => {
  const names = ['notes_id_seq', 'free', 'cached', 'cyclic'];
  const first = `${CREATE}; CREATE TABLE drawn (n int8); CREATE SEQUENCE free;
    CREATE SEQUENCE cached CACHE 10 OWNED BY drawn.n; CREATE SEQUENCE cyclic MAXVALUE 5 CYCLE`;
  const draw = names.map((name) => `INSERT INTO drawn VALUES (nextval('${name}'))`).join(';');
  await old.migrate(server, [first]);
  await old.migrate(server, [
    first,
    `${draw}; SELECT setval('notes_id_seq', 100, false)`,
    ADD,
    "SELECT 'inbox'::status",
  ]);
  assert.deepEqual(await valuesOf(server, 'SELECT n::int FROM drawn'), [1, 1, 1, 1]);
});

test('a call waits for another under fake timers, and leaves no lock', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  await Promise.all([1, 2].map(() => old.migrate(server, [CREATE, 'SELECT pg_sleep(0.3)'])));
  assert.deepEqual(
    await valuesOf(server, "SELECT pid FROM pg_locks WHERE locktype = 'advisory'"),
    [],
  );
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
