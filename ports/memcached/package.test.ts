import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { setDiskDirectory } from 'backtab/node';
import type * as Memcached from './server.ts';
import { ServerProject } from '../../servers/testing.ts';
import { exchange } from '../../tests/nodejs/support.ts';
import { answerInPage } from '../package-in-page.ts';
import { buildProgram } from '../testing.ts';

buildProgram('memcached');

test('the package @backtab/memcached', async () => {
  using project = new ServerProject();
  const { start } = await project.load<typeof Memcached>('memcached');
  await using memcached = await start({ memoryMiB: 16 });
  const answer = await exchange(memcached, 'set key 0 0 2\r\nhi\r\nget key\r\nstats settings\r\n');
  assert.match(String(answer), /^STORED\r\nVALUE key 0 2\r\nhi\r\nEND\r\nSTAT maxbytes 16777216\r/);
});

test('@backtab/memcached restarts from a memory file on a disk', async () => {
  using project = new ServerProject();
  const { start } = await project.load<typeof Memcached>('memcached');
  setDiskDirectory(join(project.directory, 'disks'));
  const options = {
    memoryMiB: 40,
    mounts: { '/data': { disk: 'items' } },
    args: ['-e', '/data/items'],
  };
  await using first = await start(options);
  await exchange(first, 'set key 0 0 2\r\nhi\r\n');
  await first.stop();
  await using second = await start(options);
  assert.equal(String(await exchange(second, 'get key\r\n')), 'VALUE key 0 2\r\nhi\r\nEND\r\n');
});

test('@backtab/memcached runs in a page', async (t) => {
  const answer = await answerInPage(t, 'memcached', 'version\r\n');
  assert.match(answer, /^VERSION 1/);
});
