import assert from 'node:assert/strict';
import { test } from 'node:test';
import { network } from '../../../shim/src/nodejs/index.ts';
import { follow } from './follow.ts';

test('a lookup that fails immediately does not starve the event loop', async () => {
  let [tries, hasTurned] = [0, false];
  setTimeout(() => (hasTurned = true));
  await follow(network(), 'no name', {
    isInterested: () => !hasTurned && tries < 100,
    listen: () => assert.fail('nothing listens'),
    isSilent: () => tries++,
  });
  assert.equal(tries, 1);
});
