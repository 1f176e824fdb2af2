import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPLACED } from '../guard/guard.ts';
import { refuseLateStrays } from './late-strays.ts';
import { variablesOf, type Target } from './variables.ts';

const kinds = [
  ['postgres-18', 'postgres', 'POSTGRES', { PGHOST: '127.0.0.1', PGPORT: '7' }, 'DATABASE_URL'],
  [
    'mariadb-11',
    'mysql',
    'MARIADB',
    { MYSQL_HOST: '127.0.0.1', MYSQL_TCP_PORT: '7' },
    'DATABASE_URL',
  ],
  ['valkey-9', 'redis', 'VALKEY', {}, 'REDIS_URL'],
] as const;

for (const [name, scheme, word, parts, main] of kinds) {
  const [url, other] = [`${scheme}://127.0.0.1:7/0`, `${scheme}://own:1/0`];
  const check = (loaded: NodeJS.ProcessEnv, changes: Partial<Target> = {}): void => {
    const targets = [{ name, url, env: { ...parts, [main]: url }, strict: true, ...changes }];
    const env = variablesOf(targets, []).variables;
    refuseLateStrays({ targets, env }, { ...env, ...loaded });
  };

  test(`${name}: a set-up file's variable with another server is refused, also a well-known one`, () => {
    for (const [variable, value] of [
      ['REPORTS', other],
      [`TEST_${word}_URL`, other],
      [`${word}_HOST`, 'own'],
    ] as const) {
      const loaded = { [variable]: value };
      assert.throws(() => check(loaded), new RegExp(`through ${variable}; replace that with`));
      check(loaded, { variables: { [variable]: false } });
      check(loaded, { strict: false });
    }
  });

  test(`${name}: a variable that a set-up file has overwritten is refused, unless it is kept`, () => {
    assert.throws(() => check({ [main]: other }), new RegExp(`has pointed ${main} at`));
    assert.throws(() => check({ A: other }, { variables: { A: '{url}' } }), /has pointed A at/);
    check({ [main]: other }, { variables: { [main]: false } });
  });

  test(`${name}: an overwritten template is refused, whatever its name`, () => {
    const variables = { STORE_HOST: '{host}', STORE_AT: '{port}', STORE_USER: '{user}' };
    assert.throws(() => check({ STORE_HOST: 'own' }, { variables }), /has pointed STORE_HOST at/);
    assert.throws(() => check({ STORE_AT: '1' }, { variables }), /has pointed STORE_AT at/);
    check({ STORE_HOST: 'localhost', STORE_USER: 'other' }, { variables });
  });

  test(`${name}: a copy of our host is accepted if its readers can have our port`, () => {
    const [host, port] = [`MY_${word}_HOST`, `MY_${word}_PORT`];
    for (const value of ['127.0.0.1', 'localhost']) {
      check({ [`MY_${word}_READ_HOST`]: value, [port]: '7' });
      assert.throws(() => check({ [host]: value, [port]: '1' }), /another server/);
    }
    assert.throws(() => check({ [host]: 'localhost' }), /another server/);
    // No variable has the port of Valkey.
    if (scheme === 'redis') assert.throws(() => check({ [host]: '127.0.0.1' }), /another server/);
    else check({ [host]: '127.0.0.1' });
  });

  test(`${name}: addresses of the test server and of the guard are accepted`, () => {
    check({ [main]: `${url}?a=b`, [`MY_${word}_ADDR`]: 'localhost:7' });
    check({ [`MY_${word}_HOST`]: 'localhost', [`MY_${word}_PORT`]: '7' });
    check({ OUTER_URL: other, [REPLACED]: 'HOLDER', HOLDER: '[["OUTER_URL",null]]' });
  });
}
