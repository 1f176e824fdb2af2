/** What the keys `exclude` and `gitignore` leave out. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { loadPlan } from './plan.ts';
import { machineSource } from './sources.ts';

const scratch = mkdtempSync(join(tmpdir(), 'backtab-exclusions-'));
after(() => rmSync(scratch, { recursive: true }));
process.env['XDG_CONFIG_HOME'] = process.env['HOME'] = scratch;

function put(root: string, paths: readonly string[], text = ''): void {
  for (const path of paths) {
    mkdirSync(dirname(join(scratch, root, path)), { recursive: true });
    writeFileSync(join(scratch, root, path), text);
  }
}

function git(root: string, ...args: string[]): void {
  const options = ['-c', 'user.name=test', '-c', 'user.email=', '-c', 'protocol.file.allow=always'];
  execFileSync('git', [...options, ...args], { cwd: join(scratch, root), stdio: 'pipe' });
}

async function load(folder: string, copied: string, keys: object) {
  mkdirSync(join(scratch, folder), { recursive: true });
  const nodes = [{ name: 'a', server: 'any', dir: [`/=${copied}`] }];
  const loaded = await loadPlan(join(scratch, folder, 'stack.json'), {
    source: machineSource,
    bytes: Buffer.from(JSON.stringify({ ...keys, nodes })),
    importServer: () => Promise.resolve({ module: { start: () => assert.fail() } }),
  });
  const paths = Object.keys(loaded.plan.nodes[0]?.files ?? {}).map((path) => path.slice(1));
  return { ...loaded, files: paths.filter((path) => !/(^|\/|\.gitignore)$/.test(path)) };
}

test('paths start at the cluster file, and at a project around it', async () => {
  put('paths', ['a.pem', 'new\nline/b.pem', 'key', 'app/key', 'app/a', 'app/cle\u0301']);
  const exclude = ['**/*.pem', '/key', 'app/cl\u00e9', './app', 'no/such', 'none', '../a.pem'];
  const { files, unmatched } = await load('paths/demo', '..', { exclude });
  assert.deepEqual(files, ['app/a', 'app/key']);
  assert.deepEqual(unmatched, [3, 4]);
  assert.deepEqual((await load('paths/demo', '../app', { exclude })).files, ['a']);
  const inside = await load('paths', 'app', { exclude: ['/key', 'app/cl*'] });
  assert.deepEqual(inside.files, ['a', 'key']);
});

test('a path that matches from the cluster file means only that, and either reading warns', async () => {
  put('both', ['vendor/a', 'demo/vendor/b', 'key', 'a.pem', 'demo/b.pem']);
  const vague = await load('both/demo', '..', { exclude: ['/vendor', '/key', '**/*.pem'] });
  assert.deepEqual(vague.files, ['vendor/a']);
  assert.match(
    vague.warnings.join('\n'),
    /^.*"\/vendor" .* not leave out .*both\/vendor; .*\n.*"\/key" .* leaves out .*both\/key; .*$/,
  );
  const exact = await load('both/demo', '..', { exclude: ['./vendor', '../key', '*.pem'] });
  assert.deepEqual([exact.files, exact.warnings], [['vendor/a'], []]);
});

test('gitignore follows all rules of git, also in submodules and worktrees', async () => {
  put('git', ['ignore'], 'global');
  put('library', ['.gitignore'], 'own');
  put('main', ['.gitignore'], '*.key\r\n!public.key\r\nvendor/\r\n');
  put('main', ['tracked.key']);
  for (const root of ['library', 'main']) {
    git(root, 'init');
    git(root, 'add', '--force', '.');
    git(root, 'commit', '--message=first');
  }
  git('main', 'submodule', 'add', join(scratch, 'library'));
  git('main', 'worktree', 'add', '../worktree');
  put('main', ['.git/info/exclude'], 'local');
  put('main', ['sub/.gitignore'], 'nested');
  const kept = ['library/a.key', 'nested', 'public.key', 'tracked.key'];
  put('main', [...kept, 'global', 'local', 'sub/nested', 'library/own', 'vendor/a', 'only/a.key']);
  put('main', [':(top) "é"\n*.key', '-.key']);
  symlinkSync('vendor/a', join(scratch, 'main/link'));
  symlinkSync('nowhere', join(scratch, 'main/broken.key'));
  symlinkSync('main', join(scratch, 'alias'));
  put('worktree', ['a.key', 'local']);
  for (const [folder, copied, files] of [
    ['main/demo', '..', ['.gitmodules', ...kept]],
    ['alias/demo', '../only', []],
    ['main', 'vendor', ['a']],
    ['worktree', '.', ['tracked.key']],
  ] as const)
    assert.deepEqual((await load(folder, copied, { gitignore: true })).files, files);
  assert.deepEqual((await load('main', 'only', {})).files, ['a.key']);
});

test('gitignore needs git, but no repository', async (t) => {
  const loadPlain = () => load('plain', 'app', { gitignore: true });
  put('plain', ['app/a', 'app/b']);
  assert.match((await loadPlain()).warnings.join(), /gitignore: .* is in no git repository/);
  put('plain', ['.gitignore'], '/app/b');
  assert.deepEqual((await loadPlain()).files, ['a']);
  put('plain', ['.git'], 'gitdir: gone');
  await assert.rejects(loadPlain(), /git cannot list what it ignores/);
  t.mock.property(process, 'env', { PATH: join(scratch, 'plain') });
  await assert.rejects(loadPlain(), /git is needed .*; install it/);
});
