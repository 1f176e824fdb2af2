/** The guide "Test databases in any language", from the packed packages. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { useCompiler } from '../../support/languages.ts';
import { root } from '../../support/sdk.ts';
import { blocksOf, edition } from '../docs/blocks.ts';
import { Project } from '../npm/project.ts';
import { copyTarballs, runOffline, write } from './project.ts';

const blocks = blocksOf(join(root, 'docs/guide/any-language.md'));

const project = new Project();
after(() => project.remove());

before(async () => {
  useCompiler('go');
  useCompiler('rust');
  const packed = Object.values(await copyTarballs(project));
  await project.install(...packed, 'pg@8', '@playwright/test@1.66.1');
});

/** Its result is `1 2031` only on a fresh database whose clock was set. */
const SQL = "INSERT INTO users DEFAULT VALUES RETURNING id || to_char(now(), ' YYYY')";
const SET_CLOCK = '/clock/set?time=2031-06-01';

/** The conftest.py of 0.3.0 did not keep what fixtures of a wider scope create. */
const keepsFixtures = !edition || blocks.some(({ text }) => text.includes('/seed'));
const DISCARDED = /backtab: postgres-18: the first reset of a lease discarded writes/;

const python = `import os, psycopg2, pytest
URL = os.environ["DATABASE_URL"]

def execute(sql):
    with psycopg2.connect(URL) as connection, connection.cursor() as cursor:
        cursor.execute(sql)

@pytest.fixture(scope="session", autouse=True)
def roles():
    execute("CREATE TABLE roles ()")

@pytest.fixture(scope="module", params=[1, 2])
def teams():
    execute("CREATE TABLE teams ()")
    yield
    execute("DROP TABLE ${keepsFixtures ? '' : 'IF EXISTS '}teams")

@pytest.mark.parametrize("n", range(4))
def test_fresh(backtab, teams, n):
    ${keepsFixtures ? 'execute("TABLE roles; TABLE teams")' : ''}
    backtab("clock/set", time="2031-06-01")
    with psycopg2.connect(URL) as connection, connection.cursor() as cursor:
        cursor.execute("${SQL}")
        assert cursor.fetchone() == ("1 2031",)
`;

const go = `package app
import ("database/sql"; "net/http"; "testing"; _ "github.com/lib/pq")
func TestFresh(t *testing.T) {
  for i := 0; i < 16; i++ {
    t.Run("", func(t *testing.T) {
      t.Parallel()
      own, row := lease(t), ""
      http.PostForm(own.Lease+"${SET_CLOCK}", nil)
      db, _ := sql.Open("postgres", own.URL)
      if err := db.QueryRow("${SQL}").Scan(&row); row != "1 2031" { t.Fatal(row, err) }
    })
  }
}`;

const rustTest = (name: string): string => `#[test] fn ${name}() {
  let (env, _lease) = common::lease();
  common::post(&format!("{}${SET_CLOCK}", env["BACKTAB_LEASE"]));
  let args = [&env["DATABASE_URL"], "-qAtc", "${SQL}"];
  assert_eq!(std::process::Command::new("psql").args(args).output().unwrap().stdout, b"1 2031\\n");
}`;

const application = `import { createServer } from 'node:http';
  import pg from 'pg';
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  const server = createServer(async ({ url }, response) =>
    response.end(url === '/' ? (await pool.query("${SQL} AS text")).rows[0].text : ''));
  console.log('starting');
  server.listen(process.env.PORT, '127.0.0.1', () => console.log('at http://127.0.0.1:' + server.address().port));`;

const playwright = `import { expect } from '@playwright/test';
  import { test } from './fixtures.mjs';
  test.use({ launchOptions: { executablePath: '/usr/lib/chromium/chromium-headless-shell' } });
  for (const name of 'abcd') test(name, async ({ page, request, lease }) => {
    await request.post(lease.lease + '/seed');
    for (const resets of [false, true]) {
      if (resets) await request.post(lease.lease + '/reset');
      await request.post(lease.lease + '${SET_CLOCK}');
      await page.goto('/');
      await expect(page.locator('body')).toHaveText('1 2031');
    }
    const send = (url) => fetch(url, { method: 'POST', mode: 'no-cors' });
    const url = lease.lease + '/reset';
    const [answer] = await Promise.all([page.waitForResponse(url), page.evaluate(send, url)]);
    expect(answer.status()).toBe(403);
  });`;

interface Reader {
  readonly files?: Record<string, string>;
  readonly variables?: string;
  readonly flags?: string;
  readonly prints: RegExp;
}

/** What the reader adds, by the command's first word. */
const readers: Record<string, Reader> = {
  make: {
    files: {
      Makefile: `migrate:\n\tpsql -f migrations/001_users.sql\ntest:\n\tpsql -c 'TABLE users'\n`,
    },
    prints: /0 rows/,
  },
  pytest: { files: { 'test_fresh.py': python }, prints: /8 passed/ },
  go: {
    files: { 'fresh_test.go': go },
    variables: 'GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0',
    flags: '-parallel=16 -vet=off',
    prints: /^ok /m,
  },
  cargo: {
    files: {
      'Cargo.toml': '[package]\nname = "app"\nedition = "2021"',
      'tests/fresh.rs': `mod common; ${['a', 'b', 'c', 'd'].map(rustTest).join('\n')}`,
    },
    prints: /4 passed/,
  },
  npx: {
    files: { 'app.mjs': application, 'fresh.spec.mjs': playwright },
    flags: '--workers=2 --fully-parallel --timeout=300000',
    prints: /4 passed/,
  },
  sh: { prints: /^2030-01-01$/m },
};

// A released page may lack a command.
const shown = Object.entries(readers).filter(
  ([name]) => !edition || blocks.some(({ text }) => text.includes(` -- ${name} `)),
);
for (const [name, { files = {}, variables = '', flags = '', prints }] of shown) {
  test(`backtab with … -- ${name}`, async () => {
    const index = blocks.findIndex(({ text }) => text.includes(` -- ${name} `));
    const [fixture, command] = [blocks[index - 1], blocks[index]];
    assert(command);
    const directory = join(project.directory, name);
    write(directory, 'migrations/001_users.sql', 'CREATE TABLE users (id serial);');
    for (const [file, text] of Object.entries(files)) write(directory, file, text);
    if (fixture?.file !== undefined) {
      assert(fixture.text.trimEnd().split('\n').length <= 20, 'a fixture has at most 20 lines');
      write(directory, fixture.file, fixture.text);
    }
    const printed = await runOffline(directory, `${variables} ${command.text.trim()} ${flags}`);
    assert.match(printed, prints);
    const isLossy = name === 'pytest' && !keepsFixtures;
    assert.equal(DISCARDED.test(printed), isLossy, printed);
    assert.doesNotMatch(printed.replace(DISCARDED, ''), /warning: |backtab: /);
  });
}

test('every command of the page is run', () =>
  assert.equal(blocks.filter(({ file }) => !file).length, shown.length));
