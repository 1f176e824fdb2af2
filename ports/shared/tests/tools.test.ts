/** The rules of migration tools, without a server. tests/packages/databases/migration-tools.test.ts runs the tools. */
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { textOf, type Files } from 'backtab/server';
import { stepsOf } from '../scripts.ts';

const warn = mock.method(console, 'warn', () => undefined);

const folderOf = (paths: string, text = ''): Record<string, string> =>
  Object.fromEntries(paths.split(/\s+/).map((path) => [path, text]));

const journal = (...tags: string[]): Record<string, string> => ({
  'meta/_journal.json': JSON.stringify({ entries: tags.map((tag) => ({ tag })) }),
});

/** The names in order, in brackets if they get a transaction. */
async function order(files: Files, skipUnnumbered = false): Promise<string> {
  warn.mock.resetCalls();
  const steps = await stepsOf('PostgreSQL', files, skipUnnumbered);
  return steps
    .map(({ scripts, transaction }) => {
      const names = scripts.map(({ place }) => place.name).join('+');
      return transaction ? `[${names}]` : names;
    })
    .join(' ');
}

const warnings = (): string => warn.mock.calls.map((call) => String(call.arguments)).join('\n');

const textsOf = async (files: Files): Promise<string[]> =>
  (await stepsOf('It', files)).map(({ scripts }) => textOf(scripts[0]?.bytes ?? ''));

const DBMATE = '-- migrate:up\n-- migrate:down\n';
const CHANGESET = '--liquibase formatted sql\n--changeset me:1';

/** A folder, what runs of it, and its warnings. */
const cases: Record<string, [Record<string, string>, string, RegExp?]> = {
  "Drizzle's journal": [
    {
      ...folderOf('1_a.sql 1_cool_down.sql 2_lost.sql named.sql'),
      ...journal('named', '1_cool_down', '1_a'),
    },
    '[named.sql] [1_cool_down.sql] [1_a.sql]',
    /^.* has 2_lost\.sql, which Drizzle would not run.*$/,
  ],
  'Drizzle without numbers': [
    { ...folderOf('a.sql b.sql'), ...journal('b') },
    '[b.sql]',
    /has a\.sql/,
  ],
  'Drizzle 1': [
    folderOf('10_b/migration.sql 1_a/migration.sql 9_c/migration.sql 1_a/snapshot.json'),
    '[1_a/migration.sql] [10_b/migration.sql] [9_c/migration.sql]',
  ],
  Prisma: [
    {
      ...folderOf('migration_lock.toml 1_b/migration.sql 2_flat.sql'),
      '10_a/migration.sql': 'SET LOCAL a = 1',
    },
    '[10_a/migration.sql] [1_b/migration.sql]',
    /1_b.*versions of Prisma.*\n.*SET LOCAL in 10_a.*\n.*has 2_flat\.sql/,
  ],
  dbmate: [
    {
      ...folderOf('9_b.sql 2024/1_old.sql', DBMATE),
      '10_a.sql': '-- migrate:up transaction:false\n-- migrate:down\n',
    },
    '10_a.sql [9_b.sql]',
    /has 2024\/1_old\.sql/,
  ],
  'what dbmate refuses': [
    { '1_a.sql': '-- migrate:up\n', '2_b.sql': `-- a\nx;\n${DBMATE}` },
    '[1_a.sql] [2_b.sql]',
    /1_a\.sql, but no -- migrate:down.*\n.*SQL before the up section of 2_b\.sql, which dbmate refuses/,
  ],
  'what goose refuses': [{ '1_a.sql': 'x;\n-- +goose Up\n' }, '[1_a.sql]', /goose refuses/],
  'down migrations that the tool takes for a repeated version': [
    {
      ...folderOf(
        'migrations/1_a.sql migrations/1_a_rollback.sql migrations/2_b.sql migrations/2_b.down.sql',
      ),
      'config.toml': 'project_id = "a"',
    },
    '[migrations/1_a.sql] [migrations/2_b.sql]',
    /1_a\.sql and 1_a_rollback\.sql with the same version/,
  ],
  'a down section that the tool does not know': [
    {
      'migrations/1_a.sql': '-- Up\na;\n-- Down\n-- b;\n/*\nc;\n*/',
      'migrations/2_b.sql': '-- Up\na;\n-- Down\nb;',
      'Cargo.toml': 'sqlx = "0.8"',
    },
    '[migrations/1_a.sql] [migrations/2_b.sql]',
    /^.*down section in 2_b\.sql, which sqlx and init run.*$/,
  ],
  'a heading that resembles a marker of yoyo': [
    { '9_a.sql': '', '10_b.sql': '-- Depends:\n--   users\n-- Transactional: true\n' },
    '9_a.sql 10_b.sql',
  ],
  'dependencies beside down migrations that yoyo does not know': [
    { ...folderOf('9_a.sql 9_a_down.sql'), '10_b.sql': '-- depends: 9_a\n' },
    '9_a.sql 10_b.sql',
    /^.*has 9_a_down\.sql, which init skips.*$/,
  ],
  'changesets that exclude other servers': [
    { '1.sql': `${CHANGESET} dbms:!h2,!oracle\n--changeset me:2 dbms:"!h2, postgresql"\n` },
    '[1.sql] [1.sql]',
  ],
  'a missing marker': [
    { '9_a.sql': DBMATE, '10_b.sql': '' },
    '9_a.sql 10_b.sql',
    /10_b\.sql lacks the marker/,
  ],
  'a repeated version': [
    folderOf('1_a.sql 1_b.sql', DBMATE),
    '[1_a.sql] [1_b.sql]',
    /the same version/,
  ],
  goose: [
    {
      ...folderOf('20240101090000_c.sql 20250101_b.sql 3-x.sql', '-- +goose Up\n'),
      '9_a.sql': '-- +goose NO TRANSACTION\n-- +goose Up\n',
    },
    '9_a.sql [20250101_b.sql] [20240101090000_c.sql]',
    /has 3-x\.sql/,
  ],
  'sql-migrate': [
    {
      ...folderOf('a.sql 10.sql', '-- +migrate Up\n'),
      '9.sql': 'x;\n-- +migrate Up notransaction\n',
    },
    '9.sql [10.sql] [a.sql]',
    /^.*SQL before the up section of 9\.sql.*$/,
  ],
  tern: [{ '1_a.sql': '', '2_b.sql': '---- tern: disable-tx ----\n' }, '[1_a.sql] 2_b.sql'],
  Flyway: [
    {
      ...folderOf('V1__a.sql V2_email.sql v3__c.sql V4__d.sql U1__a.sql'),
      'V5.sql': "select '${owner}'",
      'V1__a.sql.conf': 'executeInTransaction=false\n',
      'V4__d.sql.conf': 'shouldExecute=false\n',
    },
    'V1__a.sql [V5.sql]',
    /\$\{owner\} in V5\.sql.*\n.*has V2_email\.sql, v3__c\.sql, V4__d\.sql, which Flyway/,
  ],
  Diesel: [
    {
      ...folderOf('9_b/up.sql 10_a/up.sql 9_b/down.sql'),
      '9_b/metadata.toml': 'run_in_transaction = false\n',
    },
    '[10_a/up.sql] 9_b/up.sql',
  ],
  Hasura: [folderOf('default/1700000000000_a/up.sql'), '[default/1700000000000_a/up.sql]'],
  Supabase: [
    {
      ...folderOf('migrations/1_b.sql migrations/10_a.sql migrations/2-c.sql'),
      'config.toml': 'project_id = "a"',
    },
    '[migrations/10_a.sql] [migrations/1_b.sql]',
    /1_b.*versions of Supabase.*\n.*has 2-c\.sql, which Supabase/,
  ],
  sqlx: [
    { '9_a.sql': '-- no-transaction\n', ...folderOf('10_b.up.sql 10_b.down.sql') },
    '9_a.sql [10_b.up.sql]',
  ],
  'golang-migrate': [
    folderOf('9_a.up.sql 10_b.sql 11-c.up.sql'),
    '[9_a.up.sql] [10_b.sql]',
    /10_b\.sql, .* golang-migrate ignores.*\n.*has 11-c\.up\.sql/,
  ],
  Atlas: [
    { '9_b.sql': '-- atlas:txmode none\n\n', '10_a.sql': '', 'atlas.sum': 'h1:a\n10_a.sql h1:b\n' },
    '[10_a.sql] 9_b.sql',
    /atlas\.sum in 9_b\.sql/,
  ],
  postgrator: [
    folderOf('9.do.sql 10.do.a.sql 11_b.sql'),
    '[9.do.sql] [10.do.a.sql]',
    /has 11_b\.sql/,
  ],
  'node-pg-migrate': [{ '9_a.sql': '-- Up Migration\n', '10_b.sql': '' }, '[9_a.sql] [10_b.sql]'],
  yoyo: [
    {
      ...folderOf('post-apply.sql z.sql 10.sql'),
      '9.sql': '-- depends: 10\n-- transactional: false\n',
    },
    '[10.sql] 9.sql [z.sql] [post-apply.sql]',
  ],
  'graphile-migrate': [
    { 'committed/1.sql': '--! no-transaction\n', ...folderOf('current.sql afterReset.sql') },
    'committed/1.sql [current.sql]',
  ],
  Sqitch: [
    {
      ...folderOf(
        'deploy/z/a.sql deploy/fee.sql deploy/fee@v1.sql deploy/lost.sql verify/fee.sql revert/fee.sql',
      ),
      'sqitch.plan':
        '%project=a\n\n# note\nz/a 2025\n+fee [z/a] 2025\n@v1 2025\n@v2 2025\nfee [fee@v1] 2025\n',
    },
    'deploy/z/a.sql deploy/fee@v1.sql deploy/fee.sql',
    /has deploy\/lost\.sql, which Sqitch/,
  ],
  Liquibase: [
    {
      'main.xml':
        '<?xml version="1.0"?>\n<databaseChangeLog a="b"><include file="db/z.sql"/><!-- <include file="1.sql"/> --><include file="more.yml"/></databaseChangeLog>',
      'more.yml': 'databaseChangeLog:\n  - includeAll:\n      path: all/ # sorted\n',
      'z.sql': `${CHANGESET} dbms:h2,postgresql\n--changeset me:2 runInTransaction:false\n`,
      ...folderOf('1.sql all/9.sql all/10.sql'),
    },
    '[z.sql] z.sql [all/10.sql] [all/9.sql]',
    /has 1\.sql, which Liquibase/,
  ],
  'Liquibase without its changelog': [
    folderOf('9.sql 10.sql', CHANGESET),
    '[9.sql] [10.sql]',
    /without the changelog/,
  ],
  'only repeatable migrations': [folderOf('R__a.sql'), '[R__a.sql]'],
  'no markers': [
    folderOf('10_b.sql 9_a.sql 11_c/migration.sql seed.sql 3.yaml'),
    '9_a.sql 10_b.sql 11_c/migration.sql seed.sql',
  ],
};

for (const [name, [files, expected, warned = /^$/]] of Object.entries(cases)) {
  test(`a folder gets the files, order and transactions of its tool: ${name}`, async () => {
    assert.equal(await order(files), expected);
    assert.match(warnings(), warned);
    const ofWindows = Object.entries(files).map(
      ([path, text]) =>
        [path, Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')] as const,
    );
    assert.equal(await order(Object.fromEntries(ofWindows.toReversed())), expected);
  });
}

test('a file without a number runs with a warning, unless the option skips it', async () => {
  for (const [path, files] of [
    ['1.sql.gz', { '1.sql.gz': gzipSync(DBMATE) }],
    ['1.sql', { '1.sql': '', ...journal('1') }],
    ['1.sql', { '1.sql': CHANGESET }],
  ] as const) {
    assert.equal(await order({ ...files, 'wipe.sql': '' }, true), `[${path}]`);
    assert.equal(warnings(), '');
    assert.equal(await order({ ...files, 'wipe.sql': '' }), `[${path}] wipe.sql`);
    assert.match(warnings(), /has wipe\.sql, which init runs .* option skipUnnumbered/);
  }
  assert.equal(await order(folderOf('1.sql wipe.sql'), true), '1.sql');
  assert.equal(await order(folderOf('seed.sql'), true), 'seed.sql');
  assert.equal(
    await order(folderOf('V1__a.sql afterMigrate.sql'), true),
    '[V1__a.sql] [afterMigrate.sql]',
  );
});

const changelog = (changes: string): string =>
  `<databaseChangeLog><changeSet id="1" author="me">${changes}</changeSet></databaseChangeLog>`;

test('a folder that 0.2.0 could load correctly loads, with a warning of what is ignored', async () => {
  const two = folderOf('1.sql 2.sql');
  const files = '<sqlFile path="2.sql"/><sqlFile path="1.sql" dbms="!h2"/>';
  const forTwoServers =
    '<sqlFile path="1.sql" dbms="PostgreSQL"/></changeSet><changeSet id="update all" dbms="h2"><sql/>';
  const yaml = `databaseChangeLog:
- preConditions:
  - dbms:
      type: h2
- changeSet:
    id: create-table
    rollback:
    - sql: drop
    changes:
    - sqlFile:
        path: 1.sql`;
  const json = { changeSet: { changes: [{ sqlFile: { path: '1.sql' } }], rollback: { sql: '' } } };
  for (const [folder, expected, warning] of [
    [
      { ...two, 'a.xml': changelog(`${files}<rollback><dropTable/></rollback>`) },
      '[2.sql] [1.sql]',
      /^$/,
    ],
    [{ '1.sql': '', 'a.xml': changelog(forTwoServers) }, '[1.sql]', /^$/],
    [{ '1.sql': '', 'a.yaml': yaml }, '[1.sql]', /whose preConditions init ignores/],
    [{ '1.sql': '', 'a.json': JSON.stringify({ databaseChangeLog: [json] }) }, '[1.sql]', /^$/],
    [
      { '1.sql': '', 'a.xml': '<databaseChangeLog><include file="1.sql" context="a"/>' },
      '[1.sql]',
      /context/,
    ],
    [
      { ...two, 'a.xml': changelog(files), 'b.xml': changelog(files) },
      '[1.sql] [2.sql]',
      /no changelog/,
    ],
    [{ '1.sql': `${CHANGESET}\n--precondition-sql-check` }, '[1.sql]', /precondition/],
    [{ '1.sql': `${CHANGESET}\n--property name:a value:b` }, '[1.sql]', /^$/],
    [
      { '1_a.sql': '-- +goose Up\n-- +goose ENVSUB ON\n-- $A\n-- +goose ENVSUB OFF\n$B' },
      '[1_a.sql]',
      /^$/,
    ],
    [{ '1_a.sql': '-- {{.name}}', 'tern.conf': '[data]' }, '[1_a.sql]', /^$/],
    [
      { 'V1__a.sql': '', 'V1__a.sql.conf': 'shouldExecute=${a}==b' },
      '[V1__a.sql]',
      /shouldExecute/,
    ],
    [{ '1.sql': '-- depends: 2', '2.sql': '' }, '[1.sql] [2.sql]', /the later 2.sql/],
    [folderOf('fee.sql fee@v1.0.sql'), 'fee.sql fee@v1.0.sql', /sqitch.plan/],
  ] as const) {
    assert.equal(await order(folder), expected);
    assert.match(warnings(), warning);
  }
});

test('what only the tool can apply is refused, and the error names migrate', async () => {
  for (const [files, cause] of [
    [journal('1_a'), 'lacks 1_a.sql'],
    [
      {
        '1.sql': '',
        '2.yaml': 'databaseChangeLog:\n- changeSet:\n    changes:\n    - createTable:',
      },
      '2.yaml, whose createTable',
    ],
    [
      {
        'a/1.sql': '',
        'a/2.json': '{"databaseChangeLog": [{"changeSet": {"changes": [{"sql": {}}]}}]}',
      },
      '2.json, whose sql',
    ],
    [{ '1.sql': '', 'a.xml': changelog('<sqlFile path="1.sql" dbms="h2"/>') }, 'whose dbms'],
    [{ '1.sql': '', 'a.xml': changelog('<sqlFile path="1.sql"/><addColumn/>') }, 'whose addColumn'],
    [
      { '1.sql': '', 'a.xml': changelog('<sqlFile path="1.sql"/><pro:createFunction/>') },
      'createFunction',
    ],
    [
      { '1.sql': '${v}', 'a.xml': changelog('<property name="v"/><sqlFile path="1.sql"/>') },
      'property v',
    ],
    [
      { '1.sql': '', 'a.yml': 'databaseChangeLog: [{sqlFile: {path: 1.sql}}, {createTable: {}}]' },
      'createTable',
    ],
    [{ '1.sql': `${CHANGESET} dbms:oracle` }, 'whose dbms'],
    [{ '1.sql': `${CHANGESET}\n  --changeset me:2 dbms:!postgresql` }, 'whose dbms'],
    [{ '1.sql': `${CHANGESET}\n  --  changeset me:2 ignore:true` }, 'ignore:true'],
    [{ '1_a.sql': '-- +goose Up\n-- +goose ENVSUB ON\nselect ${A};' }, 'ENVSUB'],
    [{ '1_a.sql': "select '{{.name}}'", 'tern.conf': '[data]' }, 'only tern'],
    [folderOf('1.js'), 'code such as'],
  ] as const)
    await assert.rejects(order(files), new RegExp(`${cause}.* option migrate`));
  await assert.rejects(order({ 'meta/_journal.json': '<<<<<<< HEAD' }), /not valid JSON/);
});

test("only a tool's own directives apply, and lines keep their numbers", async () => {
  const drizzle = { ...journal('1'), '1.sql': '-- up\na\n--> statement-breakpoint\n-- down\nb' };
  assert.deepEqual(await textsOf(drizzle), ['-- up\na\n;\n-- down\nb']);
  const liquibase = { '1.sql': `${CHANGESET}\né\n--changeset me:2\nb` };
  assert.deepEqual(await textsOf(liquibase), [
    '\n--changeset me:1\né\n',
    '\n\n\n--changeset me:2\nb',
  ]);
});

test("SQL outside Liquibase's changesets runs only in a file without its header", async () => {
  const files = {
    '1.sql': '--liquibase formatted sql\na;\n--changeset me:1\nb;',
    '2.sql': '--liquibase formatted sql\nc;',
    '3.sql': 'd;\n--changeset me:1\ne;\n--changeset me:2\nf;',
  };
  assert.deepEqual(await textsOf(files), ['\n\n--changeset me:1\nb;', '\n', files['3.sql']]);
  assert.match(warnings(), /SQL before the first changeset of 2\.sql/);
});

test("graphile-migrate's includes apply before its first commit", async () => {
  const files = { 'current.sql': '--!include a.sql', 'fixtures/a.sql': '' };
  assert.deepEqual(await textsOf(files), ['\\ir fixtures/a.sql']);
});

test('a folder loads with a warning where its tool would fail or differ', async () => {
  const dbmate = (sql: string) => ({
    '1_a.sql': `-- migrate:up\n${sql}\n-- migrate:down\n`,
    '2_b.sql': DBMATE,
  });
  const body =
    'CREATE FUNCTION f() RETURNS int AS $$\nBEGIN\n  RETURN 1;\nEND;\n$$ LANGUAGE plpgsql;\n';
  const folders: [Record<string, string>, RegExp?][] = [
    [
      folderOf('1_add_comments.sql 1_add_thumbs_down.sql'),
      /1_add_thumbs_down\.sql, which init skips/,
    ],
    [{ '1_a.sql': `-- +goose Up\n${body}` }, /goose would cut/],
    [{ '1_a.sql': "-- +migrate Up\nSELECT 'a;\nb';" }, /sql-migrate would cut/],
    [
      {
        '1_a.sql': `-- +goose Up\n-- it's;\n-- +goose StatementBegin\n${body}-- +goose StatementEnd\n-- +goose Down\n${body}`,
      },
    ],
    [dbmate('ALTER DATABASE app SET search_path = app;'), /get its default of search_path/],
    [
      dbmate("SELECT pg_catalog.set_config('search_path', '', false);"),
      /do not keep its search_path/,
    ],
    [dbmate('SET ROLE app;'), /do not keep its role/],
    [
      dbmate(
        "SET lock_timeout = '1s'; SET LOCAL ROLE a; SET search_path = a; UPDATE t SET b = 1; RESET search_path;",
      ),
    ],
    [{ '1_a.sql': `${CHANGESET} endDelimiter:/\n` }, /whose endDelimiter/],
    [{ '1_a.sql': `${CHANGESET} endDelimiter:;\n` }],
    [{ '1_a.sql': '-- atlas:delimiter //\n' }, /whose atlas:delimiter/],
    [folderOf('V1__a.sql beforeValidate.sql afterClean.sql'), /has beforeValidate\.sql, which/],
  ];
  for (const [files, warned] of folders) {
    await order(files);
    assert.match(warnings(), warned ? new RegExp(`^.*${warned.source}.*option migrate.*$`) : /^$/);
  }
});
