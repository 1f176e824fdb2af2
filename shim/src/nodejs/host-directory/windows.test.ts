/** The rules for Windows, on this machine's files with the modes that libuv reports there. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DescriptorFlags } from '../../generated/filesystem.ts';
import { mountScratch } from './testing/scratch.ts';

test('only the owner has permissions, as PostgreSQL demands', async (t) => {
  const { root, inside } = mountScratch(t, { system: 'win32' });
  const shown = async (name: string, mode: number): Promise<bigint> => {
    fs.chmodSync(join(inside, name), mode);
    return ((await root.metadataHashAt(0, name)).upper >> 16n) & 0o7777n;
  };
  fs.mkdirSync(join(inside, 'data'));
  fs.writeFileSync(join(inside, 'key'), '');
  assert.equal(await shown('data', 0o666), 0o700n);
  assert.equal(await shown('key', 0o666), 0o700n);
  assert.equal(await shown('key', 0o444), 0o500n);
});

test('a file that is open for reading is flushed through a writable handle', async (t) => {
  const { root, inside } = mountScratch(t, { system: 'win32' });
  fs.writeFileSync(join(inside, 'log'), '');
  const fsync = t.mock.method(fs, 'fsync', (fd: number, done: () => void) => {
    // Like FlushFileBuffers, this needs write access.
    fs.ftruncateSync(fd);
    done();
  });
  await (await root.openAt(0, 'log', 0, DescriptorFlags.read)).sync();
  await root.sync();
  assert.equal(fsync.mock.callCount(), 1);
});
