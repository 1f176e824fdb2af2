import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ports } from '../../builder/gallery.ts';
import { checkLinkedLicenses, portsToDisclose } from './licenses.ts';

const port = (name: string) => ports.recipes.get(name);

test('no port links GPL-2.0-only with an incompatible license', () => {
  for (const recipe of ports.recipes.all()) checkLinkedLicenses(recipe);
});

test('a conflict is found in any linked port, unless a license leaves a choice', () => {
  const link = (name: string, ...others: string[]) =>
    checkLinkedLicenses({ ...port(name), depends: others.map(port) });
  assert.throws(() => link('mariadb-11', 'openssl-small'), /with openssl-small \(Apache-2\.0\)/);
  assert.throws(() => link('mariadb-11', 'https'), /with mbedtls/);
  assert.throws(() => link('zeromq', 'busybox'), /links busybox .* with zeromq/);
  link('mariadb-11', 'mosquitto');
  link('dnsmasq', 'openssl');
  link('haproxy', 'openssl');
  for (const license of ['', 'MIT OR ISC AND Zlib', '(MIT AND ISC) OR Zlib'])
    assert.throws(() => checkLinkedLicenses({ ...port('zlib'), license }), /cannot be read/);
});

test('the source of a copyleft program includes all that it links, and no other program', () => {
  const names = (...programs: string[]) =>
    portsToDisclose(programs.map(port)).map(({ name }) => name);
  assert.deepEqual(names('mariadb-11'), ['fmt', 'pcre2', 'wolfssl', 'zlib', 'mariadb-11']);
  assert.deepEqual(names('postgres', 'busybox', 'zstd'), ['busybox']);
  for (const name of ['postgres-18-postgis', 'postgis', 'pgvector', 'sqlite'])
    assert.ok(names('postgres-18-postgis').includes(name), name);
});
