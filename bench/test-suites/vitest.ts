/** A whole Vitest suite with a fresh database for each test: on `backtab/test`, on PGlite and on Linux. */
import { PACKAGE, TABLES, type Files, type Suite } from './project.ts';

const [FILES, TESTS] = [30, 10];

/** Each test has 20 statements, and fails unless its tables are empty. */
export const TEST_BODY = `import { deepEqual } from 'node:assert/strict';
import { open } from './database.mjs';

async function body(index) {
  const { query, close } = await open();
  for (let step = 0; step < 5; step++) {
    const table = 't' + ((index + step) % ${TABLES});
    await query('insert into ' + table + '(name, n) values ($1, $2)', ['name', step]);
    deepEqual((await query('select * from ' + table)).rows, [{ id: 1, name: 'name', n: step }]);
    await query('update ' + table + ' set n = n + 1 where id = $1', [1]);
    deepEqual((await query('select n from ' + table + ' where id = $1', [1])).rows, [{ n: step + 1 }]);
  }
  await close();
}`;

const TEST_FILE = `import { test } from 'vitest';
${TEST_BODY}
for (let index = 0; index < ${TESTS}; index++) test('test ' + index, () => body(index));`;

const CONNECT = `import pg from 'pg';
async function connect(url) {
  const client = await new pg.Client(url).connect();
  return { query: (text, values) => client.query(text, values), close: () => client.end() };
}`;

export const OWN_DATABASE = `${CONNECT}\nexport const open = () => connect(process.env.DATABASE_URL);`;

const ours: Files = {
  'vitest.config.mjs': `import { forVitest } from 'backtab/test';
    export default { plugins: [forVitest({ '${PACKAGE}': { migrations: 'schema.sql' } })], test: { testTimeout: 60_000 } };`,
  'database.mjs': OWN_DATABASE,
};

const WITH_SETUP = `export default { test: { globalSetup: 'migrate.mjs', testTimeout: 60_000 } };`;

/** It migrates once too, and each file loads the result. */
const pglite: Files = {
  'vitest.config.mjs': WITH_SETUP,
  'migrate.mjs': `import { readFileSync, writeFileSync } from 'node:fs';
    import { PGlite } from '@electric-sql/pglite';
    export default async () => {
      const database = await PGlite.create();
      await database.exec(readFileSync('schema.sql', 'utf8'));
      writeFileSync('migrated.tar', await (await database.dumpDataDir('none')).bytes());
      await database.close();
    };`,
  'database.mjs': `import { readFileSync } from 'node:fs';
    import { PGlite } from '@electric-sql/pglite';
    const migrated = await PGlite.create({ loadDataDir: new Blob([readFileSync('migrated.tar')]) });
    export async function open() {
      const copy = await migrated.clone();
      return { query: (text, values) => copy.query(text, values), close: () => copy.close() };
    }`,
};

const linux = (server: string): Files => ({
  'vitest.config.mjs': WITH_SETUP,
  'migrate.mjs': `import { readFileSync } from 'node:fs';\n${CONNECT}
    export default async () => {
      const admin = await connect('${server}/postgres');
      await admin.query('create database migrated');
      const migrated = await connect('${server}/migrated');
      await migrated.query(readFileSync('schema.sql', 'utf8'));
      await Promise.all([admin.close(), migrated.close()]);
    };`,
  'database.mjs': `${CONNECT}
    const admin = await connect('${server}/postgres');
    const name = 'test_' + process.pid;
    export async function open() {
      await admin.query('create database ' + name + ' template migrated');
      const { query, close } = await connect('${server}/' + name);
      return { query, close: () => close().then(() => admin.query('drop database ' + name)) };
    }`,
});

function suiteOf(files: Files): Suite {
  const tests = Array.from(
    { length: FILES },
    (_, index) => [`${index}.test.mjs`, TEST_FILE] as const,
  );
  return {
    files: { ...files, ...Object.fromEntries(tests) },
    command: [process.execPath, '../node_modules/vitest/vitest.mjs', 'run'],
    success: new RegExp(`Tests +${FILES * TESTS} passed`),
  };
}

/** @param server - The URL of a server on Linux. Without it, the suite uses `backtab/test`. */
export const vitestSuite = (server?: string): Suite =>
  suiteOf(server === undefined ? ours : linux(server));

export const pgliteSuite: Suite = suiteOf(pglite);
