import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findInode, listTree, MemoryStore, openDisk, readFile, type Disk } from '../disk/index.ts';
import { testHost } from '../host/testing/hosts.ts';
import { Mounts } from './mounts.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const names = async (disk: Disk): Promise<string[]> =>
  (await listTree(disk, '/')).map(({ path }) => path);

test('files go to the disk that is mounted deepest above them, and come back from there', async () => {
  const [root, outer, inner] = await Promise.all([
    openDisk(testHost, new MemoryStore()),
    openDisk(testHost, new MemoryStore()),
    openDisk(testHost, new MemoryStore()),
  ]);
  const mounts = new Mounts([
    { path: '/', disk: root, readOnly: false },
    { path: '/data', disk: outer, readOnly: false },
    { path: '/data/cache', disk: inner, readOnly: false },
  ]);
  await mounts.makeMountPoints();
  await mounts.write({
    '/etc/motd': bytes('root'),
    '/data/file': bytes('outer'),
    '/data/cache/deep/file': bytes('inner'),
    '/database': bytes('a name that only begins alike'),
  });
  assert.deepEqual(await names(root), ['', 'data', 'etc', 'database', 'etc/motd']);
  assert.deepEqual(await names(outer), ['', 'cache', 'file']);
  assert.equal(new TextDecoder().decode(await readFile(inner, '/deep/file')), 'inner');
  const back = await mounts.read(['/data/cache', '/etc/motd', '/nothing']);
  assert.deepEqual(
    back.map(([path, contents]) => [path, new TextDecoder().decode(contents)]),
    [
      ['/data/cache/', ''],
      ['/data/cache/deep/', ''],
      ['/data/cache/deep/file', 'inner'],
      ['/etc/motd', 'root'],
    ],
  );
  await mounts.close();
});

test('programs and scripts become executable', async () => {
  const disk = await openDisk(testHost, new MemoryStore());
  const files = { '/program': bytes('\0asm\r'), '/script': bytes('#!sh'), '/text': bytes('# a') };
  await new Mounts([{ path: '/', disk, readOnly: false }]).write(files);
  assert.deepEqual(
    await Promise.all(Object.keys(files).map(async (path) => (await findInode(disk, path)).mode)),
    [0o755, 0o755, 0o644],
  );
});

test('nothing is made on a read-only disk', async () => {
  const root = await openDisk(testHost, new MemoryStore());
  const disk = await openDisk(testHost, new MemoryStore());
  const mounts = new Mounts([
    { path: '/', disk: root, readOnly: true },
    { path: '/mnt', disk, readOnly: false },
  ]);
  await mounts.makeMountPoints();
  assert.deepEqual(await names(root), ['']);
  await mounts.close();
});

test('files are written and read through absolute links, also between disks', async () => {
  const [root, data] = [
    await openDisk(testHost, new MemoryStore()),
    await openDisk(testHost, new MemoryStore()),
  ];
  const mounts = new Mounts([
    { path: '/', disk: root, readOnly: false },
    { path: '/data', disk: data, readOnly: false },
  ]);
  data.createSymlink(data.root, 'current', '/data/v2');
  data.createSymlink(data.root, 'conf', '/conf');
  const content = Uint8Array.of(1);
  await mounts.write({ '/data/current/result': content, '/data/conf': content });
  assert.deepEqual(await mounts.read(['/data/v2/result', '/data/current/result', '/conf']), [
    ['/data/v2/result', content],
    ['/data/current/result', content],
    ['/conf', content],
  ]);
  await mounts.close();
});
