/** Suites for pytest with psycopg2, whose tests are those of vitest.ts. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { blocksOf } from '../../tests/packages/docs/blocks.ts';
import { root } from '../../tests/support/tool.ts';
import { PACKAGE, TABLES, type Suite } from './project.ts';

/** How a test keeps its rows from the next one. */
export type Isolation = 'database' | 'rollback';

export const pytestFile = (
  count: number,
  isolation: Isolation,
): string => `import os, psycopg2, pytest

@pytest.mark.parametrize("index", range(${count}))
def test(index):
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    connection.autocommit = ${isolation === 'database' ? 'True' : 'False'}
    cursor = connection.cursor()
    for step in range(5):
        table = f"t{(index + step) % ${TABLES}}"
        cursor.execute(f"insert into {table}(name, n) values (%s, %s)", ["name", step])
        cursor.execute(f"select * from {table}")
        [(key, _, _)] = cursor.fetchall()
        cursor.execute(f"update {table} set n = n + 1 where id = %s", [key])
        cursor.execute(f"select n from {table} where id = %s", [key])
        assert cursor.fetchall() == [(step + 1,)]
    connection.close()
`;

const migrating = (server: string): string => `import os, psycopg2, pytest

def connect(name):
    connection = psycopg2.connect("${server}/" + name)
    connection.autocommit = True
    return connection.cursor()

admin = connect("postgres")
admin.execute("create database migrated")
connect("migrated").execute(open("schema.sql").read())
os.environ["DATABASE_URL"] = "${server}/migrated"
`;

const copying = (server: string, strategy: string): string => `
os.environ["DATABASE_URL"] = "${server}/test"

@pytest.fixture(autouse=True)
def database():
    admin.execute("create database test template migrated strategy ${strategy}")
    yield
    # The drop would sleep for 100 ms if the test's backend had not exited yet.
    while admin.rowcount != 0:
        admin.execute("select from pg_stat_activity where datname = 'test'")
    admin.execute("drop database test")
`;

export function fixtureOfGuide(): string {
  const blocks = blocksOf(join(root, 'docs/guide/any-language.md'));
  return (
    blocks.find(({ file }) => file === 'conftest.py')?.text ??
    assert.fail('the guide has no conftest.py')
  );
}

/**
 * @param server - The URL of a server on Linux. Without it, the suite runs in `backtab with`.
 * @param strategy - How that server copies a template. The default is PostgreSQL's.
 */
export function pytestSuite(
  count: number,
  isolation: Isolation,
  server?: string,
  strategy = 'wal_log',
): Suite {
  const suite = (fixtures: string, ...wrapper: string[]): Suite => ({
    files: { 'test_all.py': pytestFile(count, isolation), 'conftest.py': fixtures },
    command: [...wrapper, '/usr/bin/python3', '-m', 'pytest', '-q'],
    success: new RegExp(`^${count} passed`, 'm'),
  });
  const isFresh = isolation === 'database';
  if (server !== undefined)
    return suite(migrating(server) + (isFresh ? copying(server, strategy) : ''));
  const tool = [process.execPath, '../node_modules/backtab/backtab'];
  const servers = [PACKAGE, 'scheme=postgresql', 'migrations=schema.sql'];
  return suite(isFresh ? fixtureOfGuide() : '', ...tool, 'with', ...servers, '--');
}
