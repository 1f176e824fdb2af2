import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { packTar } from 'modern-tar';
import { openArchive } from '../disk/archive/open-archive.ts';
import { readFile } from '../disk/index.ts';
import { testHost } from '../host/testing/hosts.ts';
import { FileSource } from './file-source.ts';

test('a mounted tar file may get another time, but no other contents', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-test-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'a.tar');
  const bodyOf = (byte: number): Uint8Array => new Uint8Array(1 << 20).fill(byte);
  const write = async (byte: number, seconds: number): Promise<void> => {
    const body = bodyOf(byte);
    const mtime = new Date(0);
    writeFileSync(
      path,
      await packTar(
        ['a', 'b'].map((name) => ({ header: { name, size: body.length, mtime }, body })),
      ),
    );
    utimesSync(path, seconds, seconds);
  };
  await write(1, 1);
  const disk = await openArchive(testHost, new FileSource(pathToFileURL(path).href), { name: 'x' });
  await write(1, 2);
  assert.deepEqual(await readFile(disk, 'a'), bodyOf(1));
  await write(2, 3);
  await assert.rejects(readFile(disk, 'b'), { code: 'EIO', message: /has changed/ });
});

test('the file is closed when its node ends', { skip: process.platform !== 'linux' }, async () => {
  const life = new AbortController();
  const source = new FileSource(import.meta.url, life.signal);
  await source.read(0, 1);
  const open = readdirSync('/proc/self/fd').length;
  life.abort();
  assert.equal(readdirSync('/proc/self/fd').length, open - 1);
  await assert.rejects(source.read(0, 1), { name: 'AbortError' });
});
