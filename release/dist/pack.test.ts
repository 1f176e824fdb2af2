import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { root, temporaryDirectory } from '../../sdk/tests/support.ts';
import { pack } from './pack.ts';

function packed(t: TestContext, files: Record<string, string>, mode = 0o644, time = 1): Buffer {
  const directory = join(temporaryDirectory(t), 'package');
  mkdirSync(directory);
  const all = { 'package.json': '{"name":"a","version":"1.0.0"}', LICENSE: '', ...files };
  for (const [name, text] of Object.entries(all)) {
    writeFileSync(join(directory, name), text, { mode });
    utimesSync(join(directory, name), time, time);
  }
  const destination = join(directory, '..');
  return readFileSync(join(destination, pack(directory, destination)));
}

test('a package depends neither on its directory nor on the times and modes of its files', (t) => {
  assert.ok(packed(t, {}, 0o600, 1).equals(packed(t, {}, 0o664, 2e9)));
});

test('a package is refused that names the checkout, or would not arrive whole', (t) => {
  assert.throws(() => packed(t, { 'a.pc': `prefix=${root}/build` }), /contains the path/);
  assert.throws(() => packed(t, { 'a.h': '', 'A.h': '' }), /one file on macOS and Windows/);
  assert.throws(() => packed(t, { 'aux.h': '' }), /Windows does not allow/);
  assert.throws(() => packed(t, { 'a.orig': '' }), /npm has left a\.orig out/);
});
