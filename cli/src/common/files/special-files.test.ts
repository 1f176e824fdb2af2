import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { newProfile, scratch, start, wasm } from '../../../tests/built-tool.ts';

const tree = join(scratch, 'tree');
mkdirSync(join(tree, 'sub'), { recursive: true });
writeFileSync(join(tree, 'sub/file'), 'data');
execFileSync('mkfifo', [join(tree, 'sub/pipe')]);
const server = createServer().listen(join(tree, 'socket'));
await once(server, 'listening');
after(() => server.close());

const inNode = ['--runtime', 'node', '--profile', newProfile()];

/** Runs a command that must succeed, and name the tree's special files and these others. */
async function assertNames(args: string[], ...others: string[]): Promise<void> {
  const { status, err } = await start(args).result;
  const expected = [...others, `"${tree}/socket" is a socket`, `"${tree}/sub/pipe" is a FIFO`];
  assert.deepEqual(
    err.trimEnd().split('\n').sort(),
    expected.map((text) => `backtab: ${text}, so it is left out`).sort(),
  );
  assert.equal(status, 0);
}

test('image names the special files that it leaves out', async () => {
  const image = join(scratch, 'tree.img');
  await assertNames(['image', tree, image]);
  assert.equal(execFileSync('tar', ['-tzf', image], { encoding: 'utf8' }), 'sub/\nsub/file\n');
});

test('disk cp names the special files that it leaves out', async () => {
  const args = ['disk', 'cp', ...inNode, '-r', tree, '/dev/null', 'data:'];
  await assertNames(args, '"/dev/null" is a device');
});

test('run --dir names them, follows links to them, and reads /dev/null as an empty file', async () => {
  const [links, copy] = [join(scratch, 'links'), join(scratch, 'copy')];
  mkdirSync(links);
  symlinkSync('/dev/null', join(links, 'empty'));
  symlinkSync(join(tree, 'sub/pipe'), join(links, 'pipe'));
  const copied = ['--dir', `/in=${tree}`, '--dir', `/in=${links}`, '--out', `/in=${copy}`];
  await assertNames(['run', ...inNode, ...copied, wasm('ends')], `"${links}/pipe" is a FIFO`);
  assert.deepEqual(readdirSync(copy, { recursive: true, encoding: 'utf8' }).sort(), [
    'empty',
    'sub',
    'sub/file',
  ]);
});

const cluster = join(scratch, 'cluster.json');
const node = { name: 'a', program: wasm('ends'), dir: [`/in=${tree}`] };

test('up names them', async () => {
  writeFileSync(cluster, JSON.stringify({ nodes: [node] }));
  await assertNames(['up', ...inNode, cluster]);
});

test('bundle names them, unless they are excluded', async () => {
  writeFileSync(cluster, JSON.stringify({ nodes: [node], exclude: ['socket'] }));
  const { status, err } = await start(['bundle', cluster, join(scratch, 'site')]).result;
  assert.deepEqual(err.match(/.*left out/g), [
    `backtab: "${tree}/sub/pipe" is a FIFO, so it is left out`,
  ]);
  assert.equal(status, 0);
});
