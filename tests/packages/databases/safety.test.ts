/** `backtab/test` and `backtab with` beside a database of the user's, and with clients that a reset surprises. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, afterEach, before, test, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import example from '../../../examples/databases/package.json' with { type: 'json' };
import type * as Postgres from '../../../ports/postgres/server.ts';
import { Project } from '../npm/project.ts';
import { copyTarballs } from './project.ts';
import { count, shellIn } from './shell.ts';

const SCHEMA = 'CREATE TABLE users (id int)';
const TEST = 'node --test --import ./servers.mjs';

const project = new Project();
let own: Postgres.PostgresServer;

before(async () => {
  const libraries = (['pg', 'drizzle-orm'] as const).map(
    (name) => `${name}@${example.dependencies[name]}`,
  );
  await project.install(...Object.values(await copyTarballs(project)), ...libraries, 'nock@15.0.7');
  const entry = join(project.directory, 'node_modules/@backtab/postgres-18/node.js');
  const { start } = (await import(pathToFileURL(entry).href)) as typeof Postgres;
  own = await start({ init: `${SCHEMA}; INSERT INTO users VALUES (7)` });
});
after(async () => {
  await own.stop();
  project.remove();
});
afterEach(async () => {
  const sql = 'TABLE users; DELETE FROM users; INSERT INTO users VALUES (7)';
  assert.equal(await own.psql(['-qAtc', sql]), '7\n', "the user's own database has changed");
});

/** Returns what runs a command in a project with these options of PostgreSQL, and one test file. */
function prepare(t: TestContext, options: string, tests: string, files = {}) {
  return shellIn(t, project.directory, {
    'servers.mjs': `import { readFileSync } from 'node:fs'; import { forNodeTest } from 'backtab/test';
      forNodeTest({ 'postgres-18': { init: '${SCHEMA}', ${options} } });`,
    'a.test.mjs': `import assert from 'node:assert/strict';
      import { execSync, spawn } from 'node:child_process';
      import { once } from 'node:events';
      import { after, before, describe, test } from 'node:test';
      import { server } from 'backtab/test';
      import pg from 'pg';
      ${tests}`,
    ...files,
  }).run;
}

const wipe = (url: string, load = 'process.loadEnvFile()'): string => `import pg from 'pg'; ${load};
  const client = await new pg.Client(${url}).connect();
  await client.query('DELETE FROM users').finally(() => client.end());`;

test("a test's psql ignores a .psqlrc that connects elsewhere", async (t) => {
  const tests = `test('deletes', () => void execSync('psql', { input: 'DELETE FROM users;' }));`;
  const run = prepare(t, '', tests, { '.psqlrc': `\\connect ${own.url}\n` });
  assert.equal(count(await run(TEST), /psqlrc connects to another database/), 1);
});

test('DIRECT_URL and named variables lead to the test server', async (t) => {
  const options = `migrate: 'node direct.mjs && node port.mjs', variables: { DB_PORT: '{port}' }`;
  const run = prepare(
    t,
    options,
    `test('wipes', () => void execSync('node direct.mjs && node port.mjs'));`,
    {
      '.env': `DIRECT_URL="${own.url}"\nDB_PORT=${own.port}\n`,
      'direct.mjs': wipe('process.env.DIRECT_URL'),
      'port.mjs': wipe('{ port: process.env.DB_PORT }'),
    },
  );
  assert.equal(count(await run(TEST), /replaces the one named by DIRECT_URL in \.env;/), 1);
  await run(
    `backtab with postgres-18 init='${SCHEMA}' variables.DB_PORT={port} -- sh -c 'node direct.mjs && node port.mjs'`,
  );
});

test('an address that is taken from .env behind our variables reaches no database', async (t) => {
  const parse = `import fs from 'node:fs'; import util from 'node:util';
    const file = util.parseEnv(fs.readFileSync('.env', 'utf8'))`;
  const override = `${parse}; Object.assign(process.env, file)`;
  for (const [options = '', settings, script] of [
    ['', `DATABASE_URL=${own.url}\nREPORTS=${own.url}`, wipe('process.env.DATABASE_URL', override)],
    ['', `P=${own.port}\nDATABASE_URL=postgres://localhost:$P`, wipe('{ port: file.P }', parse)],
    [`migrate: 'node wipe.mjs'`, `PGPORT=${own.port}`, wipe('', override)],
  ]) {
    const run = prepare(t, options, `test('wipes', () => import('./wipe.mjs'));`, {
      '.env': settings,
      'wipe.mjs': script,
    });
    assert.match(await run(TEST, 1), /leads to your own server, that of \w+ in \.env;/);
  }
});

test('variables that are left alone keep working', async (t) => {
  const tests = `test('reads', async () => {
    execSync('node --permission -e 0');
    const client = await new pg.Client(process.env.DIRECT_URL).connect();
    assert.equal((await client.query('TABLE users').finally(() => client.end())).rowCount, 1);
  });`;
  const run = prepare(t, 'variables: { DIRECT_URL: false, NODE_OPTIONS: false }', tests);
  await run(`DATABASE_URL=${own.url} DIRECT_URL=${own.url} ${TEST}`);
});

test("after Drizzle's own migrator, an application finds nothing to do at its start", async (t) => {
  const entries = [{ idx: 0, when: 1, tag: '0000_notes' }];
  const migrate = `() => import('./app.mjs').then((app) => app.start())`;
  const run = prepare(
    t,
    `migrate: ${migrate}`,
    `before(${migrate}); test('has it', () => server().psql(['-c', 'TABLE notes']));`,
    {
      'drizzle/0000_notes.sql': 'CREATE TABLE notes ()',
      'drizzle/meta/_journal.json': JSON.stringify({ entries }),
      'app.mjs': `import { drizzle } from 'drizzle-orm/node-postgres';
      import { migrate } from 'drizzle-orm/node-postgres/migrator';
      const db = drizzle(process.env.DATABASE_URL);
      export const start = () => migrate(db, { migrationsFolder: 'drizzle' });`,
    },
  );
  assert.doesNotMatch(await run(TEST), /backtab:/);
});

const TLS = `files: { '/crt': readFileSync('crt'), '/key': readFileSync('key') },
  settings: { ssl: 'on', ssl_cert_file: '/crt', ssl_key_file: '/key' }`;
const TEST_WITH_TLS = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost \
  -keyout key -out crt && PGSSLMODE=no-verify ${TEST}`;
const POOL = `const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });`;

for (const [what, hook, options = '', command = TEST] of [
  ['a write of psql()', `server().psql(['-c', 'INSERT INTO users VALUES (1)'])`],
  ['a write in a function', `pool.query('SELECT lo_create(0)')`],
  ['a LISTEN', `pool.query('LISTEN news').then(() => pool.query('SELECT 1'))`],
  ['a LISTEN in a seed', `server().seed(() => pool.query('listen "a b"'))`],
  ['a LISTEN over TLS', `pool.query('LISTEN news')`, TLS, TEST_WITH_TLS],
]) {
  test(`the reset that discards ${what} says so`, async (t) => {
    const run = prepare(t, options, `${POOL} before(() => ${hook}); test('first', () => {});`);
    assert.match(await run(command), /the reset before "first" discarded/);
  });
}

test('a pool over TLS gets through the resets', async (t) => {
  const tests = `${POOL} for (const name of ['a', 'b', 'c'])
    test(name, async () => assert.ok((await pool.query('TABLE pg_stat_ssl')).rows.some(({ ssl }) => ssl)));`;
  await prepare(t, TLS, tests)(TEST_WITH_TLS);
});

test('a pool in a child process gets through the resets, but sees a fault', async (t) => {
  const tests = `const app = spawn('node app.mjs', { shell: true });
    for (const name of ['a', 'b', 'c']) test(name, async () => {
      app.stdin.write('?');
      await once(app.stdout, 'data');
      if (name === 'c') await Promise.all([once(app, 'exit'), server().faults.dropConnections()]);
    });`;
  const app = `import pg from 'pg'; ${POOL} for await (const _ of process.stdin) console.log((await pool.query('SELECT 1')).rows);`;
  assert.match(await prepare(t, '', tests, { 'app.mjs': app })(TEST), /pass 3/);
});

test('the URL gets sslmode only when asked, or when PGSSLMODE needs it, which stays', async (t) => {
  const run = prepare(t, '', `${POOL} test('connects', () => pool.query('SELECT 1'));`);
  const show = `backtab with postgres-18 -- sh -c 'echo $DATABASE_URL $PGSSLMODE; psql -Atc "SELECT 1" $DATABASE_URL'`;
  assert.match(await run(show), /^postgres:[^?]+\/postgres\n1\n$/);
  assert.match(await run(`PGSSLMODE=require ${show}`), /\?sslmode=disable require\n1\n$/);
  await run(`PGSSLMODE=verify-full ${TEST}`);
});

test('with the option scheme, SQLAlchemy connects', async (t) => {
  const run = prepare(t, '', '', {
    'app.py': `import os, sqlalchemy
print(sqlalchemy.create_engine(os.environ['DATABASE_URL']).connect().scalar(sqlalchemy.text('SELECT 6 * 7')))`,
  });
  assert.equal(
    await run('backtab with postgres-18 scheme=postgresql -- /usr/bin/python3 app.py'),
    '42\n',
  );
});

test('pools get through the resets beside Nock, and in a worker thread', async (t) => {
  const tests = `import 'nock'; import { Worker } from 'node:worker_threads';
    ${POOL} const worker = new Worker('./worker.mjs', { execArgv: [] });
    after(() => Promise.all([worker.terminate(), pool.end()]));
    for (const name of ['a', 'b', 'c']) test(name, async () => {
      worker.postMessage(0);
      await Promise.all([once(worker, 'message'), pool.query('SELECT 1')]);
    });`;
  const worker = `import pg from 'pg'; import { parentPort } from 'node:worker_threads'; ${POOL}
    parentPort.on('message', async () => parentPort.postMessage((await pool.query('SELECT 1')).rows));`;
  assert.match(await prepare(t, '', tests, { 'worker.mjs': worker })(TEST), /pass 3/);
});

test('a directive does not hide that its tool sends several statements as one query', async (t) => {
  const index = 'CREATE INDEX CONCURRENTLY ON users (id);';
  const run = prepare(t, `migrations: 'db'`, `test('a', () => server().query('SELECT'));`, {
    'db/1_one.sql': `-- no-transaction\n${index}`,
    'db/2_two.sql': `-- no-transaction\n${index}${index}`,
  });
  const printed = await run(TEST);
  assert.match(
    printed,
    /2_two\.sql has CREATE INDEX CONCURRENTLY beside other statements, at which sqlx fails/,
  );
  assert.equal(count(printed, /backtab: /), 1);
});
