import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { connect, listen } from '../direct-sockets/streams.ts';
import { memoryNetwork } from '../testing/placements.ts';
import { bytesOf, limited, timeout } from '../testing/sockets.ts';

suite('Looking at a network', { timeout }, () => {
  test('shows nodes, listeners, connections and counters', { timeout }, async () => {
    const network = memoryNetwork();
    try {
      await limited(async () => {
        const server = await network.node({ name: 'server' });
        const client = await network.node({ name: 'client' });
        await listen(server, { port: 7000, options: { backlog: 5 } });
        const connection = await connect(client, { host: 'server', port: 7000 });
        await connection.writable.getWriter().write(bytesOf('12345'));
        const nodes = await network.inspect();
        assert.deepEqual(
          nodes.map(({ name, addresses, listening }) => [name, addresses, listening]),
          [
            ['server', ['10.0.0.1', 'fd00:b7ab::1'], ['10.0.0.1:7000']],
            ['client', ['10.0.0.2', 'fd00:b7ab::2'], []],
          ],
        );
        const [there, here] = nodes.map(({ stack }) => stack);
        assert.deepEqual(there?.listeners, [{ local: '0.0.0.0:7000', backlog: 5, waiting: 1 }]);
        assert.deepEqual(
          here?.connections.map(({ remote, state, sent }) => [remote, state, sent]),
          [['10.0.0.1:7000', 'established', 5]],
        );
        assert.equal(here.counters.handshakesRefused, 0);
      });
    } finally {
      await network.close();
    }
  });

  test('shows a node that does not answer by what it holds', { timeout }, async () => {
    const network = memoryNetwork();
    try {
      await limited(async () => {
        await network.node({ name: 'server' });
        const frozen = await network.silentNode('frozen');
        const nodes = await network.inspect();
        assert.deepEqual(
          nodes.map(({ name, stack }) => [name, stack?.name]),
          [
            ['server', 'server'],
            ['frozen', undefined],
          ],
        );
        frozen.leave();
      });
    } finally {
      await network.close();
    }
  });

  test('takes nothing for an answer that is none', { timeout }, async () => {
    const network = memoryNetwork();
    const question = `backtab/1/inspect/${network.name}`;
    // Another script of the origin, which answers everything wrongly.
    const forger = network.open(question, (message) => {
      if (!(message instanceof ArrayBuffer)) return;
      const channel = `backtab/1/inspection/${network.name}/${new TextDecoder().decode(message)}`;
      for (const answer of ['', '{', 'null', '{"node":"x","stack":{"connections":[1]}}']) {
        network.open(channel).post(new TextEncoder().encode(answer).buffer);
      }
    });
    try {
      await limited(async () => {
        await network.silentNode('frozen');
        forger.post(new TextEncoder().encode('no token').buffer);
        const nodes = await network.inspect();
        assert.deepEqual(
          nodes.map(({ name, stack }) => [name, stack]),
          [['frozen', undefined]],
        );
      });
    } finally {
      await network.close();
    }
  });
});
