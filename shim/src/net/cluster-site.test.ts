import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Policy } from './policy.ts';
import { connectSocket } from './tcp/connect.ts';
import { memoryNetwork } from './testing/placements.ts';
import { at, listening, netError } from './testing/sockets.ts';

async function cluster(t: TestContext, hostname: string, policy?: Policy) {
  const network = memoryNetwork();
  t.after(() => network.close());
  const clusterSite = { hostname, node: 'web', port: 80 };
  const web = await network.node({ name: 'web', ip: '10.0.0.7', clusterSite });
  const app = await network.node({ name: 'app', clusterSite, policy });
  const listener = await listening(web, 'ipv4', 80);
  const connect = (from = app, port = 80) => connectSocket(from, { host: hostname, port });
  return { web, app, listener, connect };
}

for (const hostname of ['shop.test', 'localhost', 'a.localhost', '127.0.0.1', '192.0.2.1']) {
  test(`each node reaches the site at ${hostname}, within its policy`, async (t) => {
    const { web, listener, connect } = await cluster(t, hostname);
    assert.deepEqual((await connect()).connection.remote, at('10.0.0.7', 80));
    await connect(web);
    assert.equal(listener.waiting, 2);
    listener.close();
    await assert.rejects(connect(), netError('ECONNREFUSED'));
    await assert.rejects(connect(web), netError('ECONNREFUSED'));
    const confined = await cluster(t, hostname, { connect: [] });
    await assert.rejects(confined.connect(), netError('EACCES'));
  });
}

test("loopback stays in the node for other ports, and for the node's own listener", async (t) => {
  const { web, app, connect } = await cluster(t, '127.0.0.1');
  await listening(web, 'ipv4', 81);
  await assert.rejects(connect(app, 81), netError('ECONNREFUSED'));
  const own = await listening(app, 'ipv4', 80);
  await connect();
  assert.equal(own.waiting, 1);
});

test('a socket that closes while the site is looked up does not connect', async (t) => {
  const { app, listener, connect } = await cluster(t, '127.0.0.1');
  const socket = app.tcpSocket('ipv4');
  socket.connect(at('127.0.0.1', 80));
  socket.close();
  await connect();
  assert.equal(listener.waiting, 1);
});
