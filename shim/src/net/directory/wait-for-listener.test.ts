import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { listen } from '../direct-sockets/streams.ts';
import { memoryNetwork } from '../testing/placements.ts';
import { limited, timeout } from '../testing/sockets.ts';

suite('Waiting for a listener', { timeout }, () => {
  test('ends with the listener, whichever way its host is written', { timeout }, async () => {
    const network = memoryNetwork();
    try {
      await limited(async () => {
        const server = await network.node({ name: 'server', ip: '10.0.0.7' });
        await listen(server, { port: 79 });
        const asked = Promise.withResolvers<undefined>();
        const clock = {
          now: () => testHost.now(),
          after(ms: number, callback: () => void) {
            asked.resolve(undefined);
            return testHost.after(ms, callback);
          },
        };
        let early = true;
        const waits = ['server', `server.${network.name}.internal`, '10.0.0.7'].map((host) =>
          network.waitForListener(host, 80, { clock }).then(() => early),
        );
        await asked.promise;
        early = false;
        await listen(server, { port: 80 });
        assert.deepEqual(await Promise.all(waits), [false, false, false]);
        await network.waitForListener('server', 80);
      });
    } finally {
      await network.close();
    }
  });

  test('ends when it is aborted, with the reason', { timeout }, async () => {
    const network = memoryNetwork();
    const { signal } = ((controller) => {
      controller.abort(new Error('enough'));
      return controller;
    })(new AbortController());
    await assert.rejects(network.waitForListener('server', 80, { signal }), /^Error: enough$/);
    await network.close();
  });

  test('refuses a host that nobody can be', { timeout }, async () => {
    const network = memoryNetwork();
    await assert.rejects(network.waitForListener('a server', 80), { code: 'EINVAL' });
    await network.close();
  });
});
