import assert from 'node:assert/strict';
import { test } from 'node:test';
import { socketConstructors } from '../direct-sockets/direct-sockets.ts';
import { memoryNetwork } from '../testing/placements.ts';

test('a loop of writes to a UDPSocket learns that its receiver takes nothing', async (t) => {
  const network = memoryNetwork();
  t.after(() => network.close());
  await network.silentNode('busy');
  const page = await network.node();
  const { UDPSocket } = socketConstructors(() => Promise.resolve(page));
  const { writable } = await new UDPSocket({ remoteAddress: 'busy', remotePort: 7000 }).opened;
  const writer = writable.getWriter();
  for (let count = 0; page.inspect().counters.datagramsDropped === 0; count++) {
    assert(count < 2000, 'all datagrams were sent');
    await writer.write({ data: new Uint8Array(60_000) });
  }
});
