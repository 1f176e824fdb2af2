/** Nodes of earlier releases answer no probes, and exchange datagrams with today's without a limit. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { WebLocks } from '../../shim/src/host/locks.ts';
import { testHost } from '../../shim/src/host/testing/hosts.ts';
import { wildcards } from '../../shim/src/net/address.ts';
import { untilReady } from '../../shim/src/net/readiness.ts';
import type { Stack } from '../../shim/src/net/stack.ts';
import { webNetwork } from '../../shim/src/net/testing/placements.ts';
import { timeout } from '../../shim/src/net/testing/sockets.ts';
import { releasedShim } from '../support/releases.ts';

for (const commit of ['8d9be2d', '94ea105e'] as const) {
  test(`datagrams flow from and to a node of ${commit}`, { timeout }, async (t) => {
    const url = pathToFileURL(join(releasedShim(commit), 'net/stack.ts')).href;
    // cast: the parts of the stack that this test uses have not changed.
    const released = (await import(url)) as { Stack: typeof Stack };
    const network = webNetwork();
    t.after(() => network.close());
    const old = await released.Stack.create({
      ...{ host: testHost, network: network.name, name: 'old', carrier: network.carrier },
      locks: new WebLocks(navigator.locks),
    });
    t.after(() => old.close('kill'));
    const today = await network.node({ name: 'today' });
    for (const [from, to] of [
      [today, old],
      [old, today],
    ] as const) {
      const [address = assert.fail()] = await from.resolve(to.name ?? '');
      const [sender, receiver] = [from.udpSocket('ipv4'), to.udpSocket('ipv4')];
      sender.bind({ address: wildcards.ipv4, port: 0 });
      receiver.bind({ address: wildcards.ipv4, port: 7000 });
      for (let count = 0; count < 1500; count++) {
        sender.send(new Uint8Array(60_000), { address, port: 7000 });
        assert.equal(from.inspect().counters.datagramsDropped, 0);
        await untilReady(receiver.readable);
        assert.equal(receiver.receive()?.payload.length, 60_000);
      }
      assert.equal(to.inspect().counters.badFrames, 0);
    }
  });
}
