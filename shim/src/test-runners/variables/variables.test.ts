import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { rivalsOf } from './rivals.ts';
import { describeSettings, readSettings } from './settings.ts';
import { variablesOf, type Target } from './variables.ts';

const OURS = 'postgres://me:p%40ss@127.0.0.1:7/shop';
const postgres: Target = {
  name: 'postgres-18',
  url: OURS,
  env: { PGHOST: '127.0.0.1', DATABASE_URL: OURS },
};
const targets: Target[] = [
  postgres,
  { name: 'mariadb-11', url: 'mysql://root@127.0.0.1:8/test', env: { MYSQL_HOST: '127.0.0.1' } },
  { name: 'valkey-9', url: 'redis://127.0.0.1:9', env: { REDIS_URL: 'redis://127.0.0.1:9' } },
];

const settingsOf = (env: Record<string, string>) =>
  Object.entries(env).map(([name, value]) => ({ name, value }));

test('a well-known variable gets the server of its kind, in its own form', () => {
  const cases: [string, string, string?][] = [
    ['DIRECT_URL', 'postgres://a:b@own/x?pgbouncer=true', OURS],
    ['DIRECT_URL', 'encrypted:abc', OURS],
    ['DIRECT_URL', 'mysql://own/x', 'mysql://root@127.0.0.1:8/test'],
    ['DIRECT_URL', 'https://own/x'],
    ['POSTGRES_URL_NON_POOLING', 'postgres://own?sslmode=require', `${OURS}?sslmode=disable`],
    ['SHADOW_DATABASE_URL', 'postgres://own/x', `${OURS}_shadow`],
    [
      'SQLALCHEMY_DATABASE_URI',
      'postgresql+asyncpg:///x',
      OURS.replace('postgres', 'postgresql+asyncpg'),
    ],
    [
      'FLYWAY_URL',
      'jdbc:postgresql://own/x',
      'jdbc:postgresql://127.0.0.1:7/shop?user=me&password=p%40ss',
    ],
    ['GOOSE_DBSTRING', 'user=a host=own dbname=x', OURS],
    [
      'GOOSE_DBSTRING',
      'a:b@tcp(own)/x?parseTime=true',
      'root:@tcp(127.0.0.1:8)/test?parseTime=true',
    ],
    ['CELERY_BROKER_URL', 'rediss://own/2', 'redis://127.0.0.1:9/2'],
    ['TYPEORM_PORT', '5432', '7'],
    ['LEGACY_DATABASE_URL', 'postgres://own/x'],
    ['DB_PORT', '5432'],
  ];
  for (const [name, value, expected] of cases) {
    const { variables, redirected } = variablesOf(targets, [{ name, value }]);
    assert.deepEqual([variables[name], redirected.length], [expected, expected ? 1 : 0], value);
  }
});

test('the user can add variables, and keep others', () => {
  const settings = settingsOf({ DIRECT_URL: 'postgres://own', DATABASE_URL: 'postgres://own' });
  const named = { DIRECT_URL: false, LOGIN: '{user} {password} {host}:{port} {database}' } as const;
  const { variables, redirected } = variablesOf([{ ...postgres, variables: named }], settings);
  assert.equal(variables['LOGIN'], 'me p@ss 127.0.0.1:7 shop');
  assert.deepEqual(['DIRECT_URL' in variables, redirected], [false, []]);
});

test('any variable with an address of the same kind is a rival', () => {
  const env = {
    X: 'postgresql://own',
    DB_PORT: '1',
    PGHOST: 'own',
    PORT: '80',
    CACHE: 'redis://own',
    DB_EXPORT: 'a',
    DBUS_PORT: '1',
  };
  assert.equal(describeSettings(rivalsOf(postgres, settingsOf(env))), 'X, DB_PORT, PGHOST');
});

test('files are read in any encoding and spelling, up to the top of the repository', (t) => {
  const top = mkdtempSync(join(tmpdir(), 'backtab-settings-'));
  t.after(() => rmSync(top, { recursive: true }));
  const root = join(top, 'repository/app');
  for (const folder of ['../.git', 'prisma', 'packages/db', '.env'])
    mkdirSync(join(root, folder), { recursive: true });
  const files = {
    '../../.env': 'OUTSIDE=x',
    '.env.example': 'EXAMPLE=x',
    '../.env': '\ufeffA=x\r\n# B=y\r\nEMPTY=\r\n export C = "x" # "why"\r\n',
    '.env.test.local': Buffer.from("\ufeffD='x'\rE=${A}", 'utf16le'),
    'prisma/.env': Buffer.from('# caf\xe9\nF: x # why\nG=${UNSET:-x}', 'latin1'),
    '.env.production': 'I=($E)',
    'packages/db/.env': 'H=x',
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(root, name), content);
  const found = (isThorough: boolean) =>
    readSettings({}, root, isThorough)
      .map(({ name, value }) => name + value)
      .sort()
      .join();
  assert.equal(found(false), 'Ax,Cx,Dx,Ex,Fx,Gx');
  assert.equal(found(true), 'Ax,Cx,Dx,Ex,Fx,Gx,Hx,I(x)');
});
