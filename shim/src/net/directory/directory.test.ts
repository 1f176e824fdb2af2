import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryLocks } from '../../host/locks.ts';
import { turns } from '../testing/sockets.ts';
import { Directory, readDirectory } from './directory.ts';

test('a node is listed under a name only once the name is its own', async () => {
  // The clock stands still, so the second node waits for as long as the first one stays.
  const locks = new MemoryLocks({ now: () => 0, after: () => () => undefined });
  const join = (digit: string): Promise<Directory> =>
    Directory.join(locks.holder(), 'net', 'server', 'first', digit.repeat(32));
  const owner = await join('1');
  const joining = join('2');
  await turns(2);
  const { nodes, leases } = await readDirectory(locks.holder(), 'net');
  assert.equal(leases.size, 2);
  assert.deepEqual(nodes, [owner.node]);
  owner.leave();
  const successor = await joining;
  assert.deepEqual((await successor.snapshot()).nodes, [successor.node]);
});
