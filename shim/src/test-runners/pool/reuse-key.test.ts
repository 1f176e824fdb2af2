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

function keyOf(changes: Partial<ServerPlan> = {}, caller?: Caller): string {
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
  return reuseKey([{ plan, file: join(root, 'package/node.js') }], root, caller);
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

test('a variable changes the key if the command, a watched file or a calling file names it', () => {
  put('config.js', 'const { IN_CONFIG, JEST_WORKER_ID, PGPORT } = process.env;');
  put('tool/run.py', 'os.environ["IN_WATCHED"]');
  const key = () =>
    keyOf({ migrate: 'a $IN_COMMAND' }, { name: '', files: [join(root, 'config.js')] });
  const changing = [
    'IN_COMMAND',
    'IN_WATCHED',
    'IN_CONFIG',
    'UNNAMED',
    'JEST_WORKER_ID',
    'PGPORT',
  ].filter((name) => {
    const before = key();
    process.env[name] = '1';
    return key() !== before;
  });
  assert.deepEqual(changing, ['IN_COMMAND', 'IN_WATCHED', 'IN_CONFIG']);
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
