import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { test } from 'node:test';
import { listen } from '../net/direct-sockets/streams.ts';
import { memoryNetwork } from '../net/testing/placements.ts';
import { timeout } from '../net/testing/sockets.ts';
import { joinSocket } from './socket-wire.ts';

test('waiting clients are accepted before the first is served', { timeout }, async (t) => {
  const network = memoryNetwork();
  const stack = await network.node({ name: 'server' });
  const listener = await listen(stack, { port: 80 });
  const joined: Socket[] = [];
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    joined.push(joinSocket(socket, stack, 80));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // cast: the server listens on an IP address.
  const { port } = server.address() as AddressInfo;
  const clients = Array.from({ length: 40 }, () => connect(port, '127.0.0.1'));
  t.after(async () => {
    for (const socket of [...clients, ...joined]) socket.destroy();
    server.close();
    await network.close();
  });
  // The system completes the handshakes, while the server has accepted only one or two.
  await Promise.all(clients.map((client) => once(client, 'connect')));
  for (const client of clients) client.on('error', () => undefined).write('request');

  for await (const { readable } of listener) {
    assert.equal((await readable.getReader().read()).done, false);
    assert.ok(joined.length > clients.length / 2, `only ${joined.length} were accepted`);
    break;
  }
});
