import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asObject, reportStrays } from './strays.ts';
import { unusedWarning } from './unused.ts';
import type { Target, Templates } from './variables.ts';

const url = 'postgres://me@127.0.0.1:7/shop';
const postgres: Target = {
  name: 'postgres-18',
  url,
  env: { PGHOST: '127.0.0.1', PGPORT: '7', DATABASE_URL: url },
};

const settingsOf = (env: Record<string, string>) =>
  Object.entries(env).map(([name, value]) => ({ name, value }));

function warningsFor(env: Record<string, string>, variables?: Templates): string {
  const warnings: string[] = [];
  reportStrays([{ ...postgres, variables }], settingsOf(env), asObject, (each) =>
    warnings.push(each),
  );
  return warnings.join('\n');
}

test('a variable with another server gets the templates that replace it', () => {
  const cases: [Record<string, string>, string][] = [
    [
      { DB_HOST: 'own', DB_NAME: 'dev' },
      `DB_HOST: '{host}', DB_PORT: '{port}', DB_NAME: '{database}'`,
    ],
    [{ store_host: 'own', store_port: '5432' }, `store_host: '{host}', store_port: '{port}'`],
    [{ DB_HOST_READ: 'own' }, `DB_HOST_READ: '{host}', DB_PORT_READ: '{port}'`],
    [{ STORE: 'own:5432' }, `STORE: '{host}:{port}'`],
    [{ REPORTS: 'postgres://a:secret@own:1/x' }, `REPORTS: '{url}'`],
    [
      { REPORTS: 'jdbc:postgresql://own:1/x' },
      `REPORTS: 'jdbc:postgresql://{host}:{port}/{database}?user={user}&password={password}'`,
    ],
    [{ Main: 'Host=own;Password=secret' }, `Main: 'Host={host};Password={password};port={port}'`],
  ];
  for (const [env, fix] of cases)
    assert.equal(/replace that with variables: \{ (.*) \}, or/.exec(warningsFor(env))?.[1], fix);
});

test('other kinds of servers, and variables that are replaced or kept, get no warning', () => {
  const others = {
    HOST: 'a',
    PORT: '80',
    REDIS_DB_HOST: 'a',
    MYSQL_HOST: 'a',
    POSTGRES_HOST_AUTH_METHOD: 'trust',
  };
  assert.equal(
    warningsFor({ ...others, DATABASE_URL: 'postgres://own', DIRECT_URL: 'postgres://own' }),
    '',
  );
  assert.equal(warningsFor({ DB_HOST: 'localhost', DB_PORT: '1' }, { DB_PORT: '{port}' }), '');
  assert.equal(warningsFor({ OLD: 'postgres://own:1' }, { OLD: false }), '');
});

test('a URL that would follow PGPORT is named even if it is kept', () => {
  assert.match(
    warningsFor({ OLD: 'postgres://own/x' }, { OLD: false }),
    /^.*without a port in OLD.*PGPORT.*$/,
  );
});

test('beside a used server, an unused one is reported only if a setting names its kind', () => {
  const targets = [postgres, { name: 'redis', url: 'redis://127.0.0.1:9', env: { REDIS_URL: '' } }];
  const warning = (env = {}) => unusedWarning(targets, (name) => name === 'redis', settingsOf(env));
  assert.equal(warning(), undefined);
  assert.match(warning({ DB_HOST: 'own' }) ?? '', /of postgres-18, so .* DB_HOST;/);
});
