import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../../host/testing/hosts.ts';
import { opfs, supportsLogs } from './opfs.ts';
import { takeFile } from './pool.ts';

test('without navigator.storage, a disk has no write-ahead log', async () => {
  // Node's navigator lacks it, like that of some WebKit builds.
  assert.equal('storage' in navigator, false);
  assert.equal(supportsLogs(), false);
  assert.equal(await takeFile(opfs, testHost), undefined);
  assert.equal(await opfs.logs.read('1-a'), 'missing');
  assert.equal(await opfs.logs.isOpen('1-a'), false);
});
