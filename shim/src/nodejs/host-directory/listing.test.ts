import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { list, mountScratch, outcome, systems } from './testing/scratch.ts';

function mountFiles(t: TestContext, count: number, system: NodeJS.Platform = 'linux') {
  const scratch = mountScratch(t, { system });
  const names = Array.from({ length: count }, (_, i) => `job${i}`);
  for (const name of names) fs.writeFileSync(join(scratch.inside, name), '');
  return { ...scratch, names: names.sort() };
}

const openDescriptors = (): number => fs.readdirSync('/proc/self/fd').length;

test('a small directory is listed in order of its names', async (t) => {
  const { root, names } = mountFiles(t, 1000);
  const stream = await root.readDirectory();
  for (const name of names) assert.equal((await stream.readDirectoryEntry())?.name, name);
  assert.equal(await stream.readDirectoryEntry(), undefined);
});

test('a large directory is read on demand, and its stream is closed', async (t) => {
  const { root, directory, names } = mountFiles(t, 2500);
  const before = openDescriptors();
  assert.deepEqual(await list(root), names);
  const reads = t.mock.method(fs.Dir.prototype, 'readSync');
  const stream = await root.readDirectory();
  assert.equal((await stream.readDirectoryEntry())?.type, 'regular-file');
  assert.equal(reads.mock.callCount(), 1001);
  stream[Symbol.dispose]?.();
  assert.equal(openDescriptors(), before);
  await root.readDirectory();
  directory.close();
  assert.equal(openDescriptors(), before - 1);
});

test('an error of the host is reported by every later read', async (t) => {
  const { root } = mountFiles(t, 1500);
  const stream = await root.readDirectory();
  t.mock.method(fs.Dir.prototype, 'readSync').mock.mockImplementationOnce(() => {
    throw Object.assign(new Error('EIO'), { code: 'EIO', errno: -5, syscall: 'readdir' });
  });
  for (let i = 0; i < 1001; i++) assert.ok(await stream.readDirectoryEntry());
  for (let i = 0; i < 2; i++) assert.equal(await outcome(() => stream.readDirectoryEntry()), 'io');
});

for (const system of systems) {
  test(`a listing leaves out the names that the program adds meanwhile (${system})`, async (t) => {
    const { root, names } = mountFiles(t, 2500, system);
    const stream = await root.readDirectory();
    const seen = [];
    for (let entry; (entry = await stream.readDirectoryEntry());) {
      seen.push(entry.name);
      await root.renameAt(entry.name, root, `${entry.name}.done`);
    }
    assert.deepEqual(seen.sort(), names);
  });
}
