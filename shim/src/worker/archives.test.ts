import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { packTar } from 'modern-tar';
import { testHost } from '../host/testing/hosts.ts';
import { keepArchive, mountArchive } from './archives.ts';

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/image.tar`;
}

test('the download of a large archive without Content-Length is cancelled', async (t) => {
  let closed: Promise<unknown> | undefined;
  const url = await serve(t, (_request, response) => {
    closed = once(response, 'close');
    // The response never ends.
    response.write(new Uint8Array(5 << 20));
  });
  await keepArchive(testHost, url);
  await closed;
});

test('a small archive without Content-Length is kept', async (t) => {
  const archive = await packTar([{ header: { name: 'file', size: 4 }, body: 'data' }]);
  let isOnline = true;
  const url = await serve(t, (request, response) => {
    if (isOnline) response.write(archive, () => response.end());
    else request.destroy();
  });
  await keepArchive(testHost, url);
  isOnline = false;
  const mounting = mountArchive(url, {
    ...{ host: testHost, cacheSize: undefined, openFile: undefined, signal: t.signal },
    ...{ progress: () => undefined, warn: assert.fail },
  });
  await assert.doesNotReject(mounting);
});
