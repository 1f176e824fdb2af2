import assert from 'node:assert/strict';
import { test } from 'node:test';
import type * as Memcached from '../../../servers/src/memcached.ts';
import { ServerProject } from '../../../servers/testing.ts';
import { exchange } from '../../../tests/nodejs/support.ts';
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

test('@backtab/memcached runs in a page', async (t) => {
  const answer = await answerInPage(t, 'memcached', 'version\r\n');
  assert.match(answer, /^VERSION 1/);
});
