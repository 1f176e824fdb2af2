/** A node joins a network although the server restarts during any one of its round trips. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { assertReaches, natsNode, type NatsNode } from '../../testing/nats-nodes.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout } from '../../testing/sockets.ts';
import type { Connect } from './engine.ts';
import { connectByWebSocket } from './web-connection.ts';

/** Connects as usual, and calls `before` ahead of each round trip with the server. */
function observed(before: (what: string) => void): Connect {
  return async (options) => {
    const connection = await connectByWebSocket(options);
    const [request, flush] = [
      connection.request.bind(connection),
      connection.flush.bind(connection),
    ];
    connection.request = (subject, ...rest) => {
      before(subject.replace(/\.(KV_)?backtab.*/, ''));
      return request(subject, ...rest);
    };
    connection.flush = () => {
      before('flush');
      return flush();
    };
    return connection;
  };
}

/** Starts a server and a node, whose round trip number `lost` ends in a crash of the server. */
async function join(t: TestContext, lost?: number) {
  const server = await NatsServer.start();
  const nodes: NatsNode[] = [];
  const trips: string[] = [];
  let restart: Promise<void> | undefined;
  t.after(async () => {
    await restart;
    await Promise.all(nodes.map((node) => node.leave()));
    await server.remove();
  });
  const connect = observed((what) => {
    const hasJoined = nodes.length > 0;
    if (hasJoined || trips.push(what) - 1 !== lost) return;
    // The server is killed before this returns, so it never answers.
    restart = server.kill().then(() => server.start());
  });
  const add = async (name: string, how?: Connect): Promise<NatsNode> => {
    const node = await natsNode(t, 'demo', { nats: server.url }, name, { connect: how });
    nodes.push(node);
    return node;
  };
  const node = await add('first', connect);
  return { node, add, trips, restart };
}

test('a node joins through a restart of the server', { timeout, concurrency: 6 }, async (t) => {
  const { trips } = await join(t);
  assert.ok(trips.includes('flush'), trips.join());
  await Promise.all(
    trips.map((what, lost) =>
      t.test(`in round trip ${lost + 1}, ${what}`, async (each) => {
        const { node, add, restart } = await join(each, lost);
        await restart;
        const other = await add('second');
        await assertReaches(node, other);
        await assertReaches(other, node);
      }),
    ),
  );
});
