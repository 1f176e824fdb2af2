import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { ServerPlan } from '../configuration.ts';
import { reuseKey } from './reuse-key.ts';

const top = mkdtempSync(join(tmpdir(), 'backtab-key-'));
after(() => rmSync(top, { recursive: true }));
const root = join(top, 'app');

function put(path: string, text = 'x'): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

const options = { init: [pathToFileURL(join(root, 'sql'))] };

function keyOf(changes: Partial<ServerPlan> = {}): string {
  const watch = [join(root, 'tool')];
  const plan: ServerPlan = {
    name: 'postgres-18',
    options,
    inputs: [],
    fresh: 'test',
    reuse: true,
    watch,
    ...changes,
  };
  return reuseKey([{ plan, file: join(root, 'package/node.js') }], root);
}

for (const path of ['../.git/HEAD', 'sql/1.sql', 'package/node.js']) put(path);

test('each input changes the key', () => {
  const keys = [keyOf(), keyOf({ migrate: 'a' }), keyOf({ options: { ...options, user: 'a' } })];
  for (const path of [
    'sql/1.sql',
    'sql/2.sql',
    'tool/a/b.py',
    'package/a.wasm',
    'uv.lock',
    '../pnpm-lock.yaml',
  ]) {
    put(path, 'y');
    keys.push(keyOf());
  }
  renameSync(join(root, 'sql/2.sql'), join(root, 'sql/0.sql'));
  keys.push(keyOf());
  assert.equal(new Set(keys).size, keys.length);
});

test('tests, caches and the same contents do not', () => {
  const before = keyOf();
  for (const path of ['sql/1.sql', 'a.test.js', 'tool/__pycache__/b.pyc']) put(path, 'y');
  assert.equal(keyOf(), before);
});

test('inputs that no key covers are refused', () => {
  const init = new URL('https://example.invalid/schema.sql');
  assert.throws(() => keyOf({ options: { init } }), /would go unnoticed/);
  put('sql/3.sql', String.raw`\ir ../views.sql`);
  assert.throws(() => keyOf({ watch: [] }), /3\.sql reads other files/);
});
