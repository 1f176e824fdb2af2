import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Caller } from '../caller.ts';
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

function keyOf(changes: Partial<ServerPlan> = {}, caller?: Omit<Caller, 'contents'>): string {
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
  const all = [{ plan, file: join(root, 'package/node.js') }];
  return reuseKey(all, root, caller && { ...caller, contents: '' });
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

test("the project, its files and a function's origin each change the key", () => {
  for (const path of ['config.js', 'helper.js']) put(path);
  const caller = { name: 'shop', files: [join(root, 'config.js'), join(root, 'helper.js')] };
  const migrate = { runner: 'node', execArgv: [], key: 'a', index: 0, source: 'f' } as const;
  const keys = [
    keyOf({ migrate }, caller),
    keyOf({ migrate }, { ...caller, name: 'billing' }),
    keyOf({ migrate }, { ...caller, files: caller.files.slice(1) }),
    ...[{ key: 'b' }, { index: 1 }, { source: 'g' }, { execArgv: ['--env-file=a'] }].map((change) =>
      keyOf({ migrate: { ...migrate, ...change } }, caller),
    ),
  ];
  for (const path of ['config.js', 'helper.js']) {
    put(path, 'y');
    keys.push(keyOf({ migrate }, caller));
  }
  assert.equal(new Set(keys).size, keys.length);
});

/** Those of the variables whose value changes the key. */
function counted(names: readonly string[], changes: Partial<ServerPlan>): string[] {
  const key = () => keyOf(changes, { name: '', files: [join(root, 'config.js')] });
  return names.filter((name) => {
    const before = key();
    process.env[name] = crypto.randomUUID();
    return key() !== before;
  });
}

test('with migrate, a variable counts if an input names it or tools read it, and with SQL alone none does', () => {
  put('config.js', 'const { IN_CONFIG, USER_POOL_ID, JEST_WORKER_ID, PGPORT } = process.env;');
  put('tool/run.py', 'os.environ["IN_WATCHED"]');
  put('package.json', '{ "scripts": { "migrate": "tool $IN_SCRIPT" } }');
  put('.env', 'SEED=$IN_DOTENV');
  const inputs = [
    ...['IN_COMMAND', 'IN_WATCHED', 'IN_CONFIG', 'IN_SCRIPT', 'IN_DOTENV', 'USER_POOL_ID'],
    ...['NODE_ENV', 'RAILS_ENV', 'TZ', 'PGOPTIONS', 'MYSQL_DATABASE', 'VALKEY_DB'],
  ];
  const all = [...inputs, 'UNNAMED', 'JEST_WORKER_ID', 'PGPORT', 'GITHUB_ENV'];
  assert.deepEqual(counted(all, { migrate: 'a $IN_COMMAND' }), inputs);
  assert.deepEqual(counted(all, {}), []);
});

test('a file of variables changes the key only with migrate', () => {
  for (const path of ['.env', '../.env.test', 'prisma/.env']) {
    const [withTool, withSql] = [keyOf({ migrate: 'a' }), keyOf()];
    put(path, 'SEED=2');
    assert.notEqual(keyOf({ migrate: 'a' }), withTool);
    assert.equal(keyOf(), withSql);
  }
});

test('tests, caches and the same contents do not', () => {
  const before = keyOf();
  for (const path of ['sql/1.sql', 'a.test.js', 'tool/__pycache__/b.pyc']) put(path, 'y');
  assert.equal(keyOf(), before);
});

test('inputs that no key covers are refused', () => {
  const init = new URL('https://example.invalid/schema.sql');
  assert.throws(() => keyOf({ options: { init } }), /would go unnoticed/);
  assert.throws(() => keyOf({}, { name: '', files: [] }), /is not known/);
  put('sql/3.sql', String.raw`\ir ../views.sql`);
  assert.throws(() => keyOf({ watch: [] }), /3\.sql reads other files/);
});
