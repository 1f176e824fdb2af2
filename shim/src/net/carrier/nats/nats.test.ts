import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { randomId } from '../../../host/random.ts';
import { testHost } from '../../../host/testing/hosts.ts';
import { formatAddress, wildcards } from '../../address.ts';
import { MemoryLocks } from '../../../host/locks.ts';
import { NetError } from '../../errors.ts';
import { untilReady } from '../../readiness.ts';
import { Stack } from '../../stack.ts';
import { permissionsFor } from '../../testing/nats-permissions.ts';
import { Line } from '../../testing/line.ts';
import { Machines } from '../../testing/machines.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import {
  accepted,
  at,
  bytesOf,
  connected,
  limited,
  listening,
  netError,
  receiveAll,
  receiveExactly,
  sendAll,
  textOf,
  timeout,
  turns,
} from '../../testing/sockets.ts';
import { MemoryCarrier } from '../memory.ts';
import type { Reach } from '../reach.ts';
import { reachByNats } from './index.ts';
import { connectByWebSocket } from './web-connection.ts';

// The tests mostly wait for reconnections.
suite('a network across machines', { timeout, concurrency: 4 }, () => {
  /** Runs a test with a server of its own. */
  const inNetwork =
    (run: (machines: Machines, server: NatsServer) => Promise<void>) => async () => {
      const server = await NatsServer.start();
      const machines = new Machines(server);
      try {
        await limited(() => run(machines, server));
      } finally {
        await machines.close();
        await server.remove();
      }
    };

  test(
    'names, TCP and refusals are those of one machine',
    inNetwork(async (machines) => {
      const near = await machines.node('a', { name: 'near' });
      const far = await machines.node('b', { name: 'far' });
      assert.deepEqual(far.inspect().addresses, ['10.0.0.2', 'fd00:b7ab::2']);
      const [address] = await near.resolve('far');
      assert(address);
      await assert.rejects(connected(near, { address, port: 7000 }), netError('ECONNREFUSED'));
      await assert.rejects(connected(near, at('10.0.9.9', 7000)), netError('EHOSTUNREACH'));
      const listener = await listening(far, 'ipv4', 7000);
      const client = await connected(near, { address, port: 7000 });
      const other = await accepted(listener);
      await sendAll(client, bytesOf('hello'));
      client.connection.shutdownSend();
      assert.equal(textOf(await receiveAll(other)), 'hello');
      await sendAll(other, bytesOf('and good-bye'));
      other.socket.close();
      assert.equal(textOf(await receiveAll(client)), 'and good-bye');
      client.socket.close();
    }),
  );

  test(
    'the link limits datagrams to another machine, and probes limit those to this one',
    inNetwork(async (machines) => {
      const far = await machines.node('b');
      const sender = await machines.node('a');
      await machines.node('a');
      const [socket, receiver] = [sender.udpSocket('ipv4'), far.udpSocket('ipv4')];
      for (const each of [socket, receiver]) each.bind({ address: wildcards.ipv4, port: 7000 });
      receiver.receiveBufferSize = 4 << 20;
      const burst = (to: string): boolean => {
        for (let i = 0; i < 100; i++) socket.send(new Uint8Array(60_000), at(to, 7000));
        return sender.datagramsNeedTurn;
      };
      assert.deepEqual([burst('10.0.0.1'), burst('10.0.0.3')], [false, true]);
      let bytes = 0;
      for (let isLast = false; !isLast;) {
        await turns(1);
        socket.send(new Uint8Array(0), at('10.0.0.1', 7000));
        for (let next = receiver.receive(); next !== undefined; next = receiver.receive()) {
          bytes += next.payload.length;
          isLast ||= next.payload.length === 0;
        }
      }
      assert.equal(bytes, 60_000 * Math.ceil(2 ** 20 / 60_000));
    }),
  );

  test(
    'datagrams arrive once, from this machine and another',
    inNetwork(async (machines) => {
      const here = await machines.node('a');
      const beside = await machines.node('a');
      const far = await machines.node('b');
      for (const [index, node] of [beside, far].entries()) {
        const receiver = node.udpSocket('ipv4');
        receiver.bind({ address: wildcards.ipv4, port: 53 });
        const sender = here.udpSocket('ipv4');
        sender.bind({ address: wildcards.ipv4, port: 0 });
        const to = at(`10.0.0.${index + 2}`, 53);
        for (const text of ['one', 'two']) sender.send(bytesOf(text), to);
        const texts: string[] = [];
        while (texts.length < 2) {
          await untilReady(receiver.readable);
          const datagram = receiver.receive();
          if (datagram !== undefined) texts.push(textOf(datagram.payload));
        }
        assert.deepEqual(texts, ['one', 'two']);
      }
    }),
  );

  test(
    'many nodes that join at once get addresses and names of their own',
    inNetwork(async (machines) => {
      const nodes = await Promise.all(
        Array.from({ length: 12 }, (_, index) => machines.node(`machine-${index % 4}`)),
      );
      assert.equal(new Set(nodes.map((node) => node.name)).size, 12);
      assert.equal(new Set(nodes.map((node) => node.inspect().addresses[0])).size, 12);
      const same = await Promise.allSettled(
        ['x', 'y', 'z'].map((machine) => machines.node(machine, { name: 'leader' })),
      );
      assert.equal(same.filter(({ status }) => status === 'fulfilled').length, 1);
      for (const result of same) {
        if (result.status === 'rejected') assert(netError('EADDRINUSE')(result.reason));
      }
    }),
  );

  test(
    'a killed node resets its connections, and its name and address are free at once',
    inNetwork(async (machines) => {
      const near = await machines.node('a');
      const far = await machines.node('b', { name: 'far' });
      const listener = await listening(far, 'ipv4', 7000);
      const client = await connected(near, at('10.0.0.2', 7000));
      await accepted(listener);
      await machines.end(far, 'kill');
      await untilReady(client.connection.readable);
      assert.throws(() => client.connection.available(), netError('ECONNRESET'));
      const next = await machines.node('c', { name: 'far', ip: '10.0.0.2' });
      await listening(next, 'ipv4', 7000);
      await connected(near, at('10.0.0.2', 7000));
    }),
  );

  test(
    'a tab that dies is missed at once while its browser has another',
    inNetwork(async (machines) => {
      await machines.node('a');
      const far = await machines.node('a', { name: 'far' });
      const near = await machines.node('b');
      await listening(far, 'ipv4', 7000);
      const client = await connected(near, at('10.0.0.2', 7000));
      machines.crash(far);
      await untilReady(client.connection.readable);
      assert.throws(() => client.connection.available(), netError('ECONNRESET'));
      await machines.node('c', { name: 'far', ip: '10.0.0.2' });
    }),
  );

  test(
    'a machine that is started again has its names and addresses back at once',
    inNetwork(async (machines) => {
      const near = await machines.node('b');
      const first = await machines.node('a', { name: 'far' });
      await listening(first, 'ipv4', 7000);
      const client = await connected(near, at('10.0.0.2', 7000));
      machines.fail('a');
      const second = await machines.node('a', { name: 'far' });
      assert.deepEqual(second.inspect().addresses, first.inspect().addresses);
      await untilReady(client.connection.readable);
      assert.throws(() => client.connection.available(), netError('ECONNRESET'));
      await listening(second, 'ipv4', 7000);
      await connected(near, at('10.0.0.2', 7000));
    }),
  );

  test(
    'names are looked up, and ports are listened on, while the server starts again',
    inNetwork(async (machines, server) => {
      const near = await machines.node('a');
      await machines.node('b', { name: 'far' });
      await server.kill();
      const address = near.resolve('far');
      const listener = listening(near, 'ipv4', 7000);
      assert.equal(await Promise.race([listener, turns(50)]), undefined);
      await server.start();
      assert.deepEqual((await address)[0], at('10.0.0.2', 0).address);
      await listener;
    }),
  );

  /** Sends 8 MB one way; calls `disturb` after each of them. */
  const streamThrough = async (machines: Machines, disturb: () => Promise<void>): Promise<void> => {
    const near = await machines.node('a');
    const far = await machines.node('b');
    const listener = await listening(far, 'ipv4', 7000);
    const client = await connected(near, at('10.0.0.2', 7000));
    const other = await accepted(listener);
    const part = new Uint8Array(1_000_000).map((_, index) => (index * 7) ^ (index >> 8));
    const sending = (async () => {
      for (let count = 0; count < 8; count++) await sendAll(client, part);
      client.connection.shutdownSend();
    })();
    for (let count = 0; count < 8; count++) {
      assert.deepEqual(await receiveExactly(other, part.length), part);
      await disturb();
    }
    await sending;
    assert.equal((await receiveAll(other)).length, 0);
    // The way back was as lossy.
    await sendAll(other, part);
    assert.deepEqual(await receiveExactly(client, part.length), part);
  };

  test(
    'a server that crashes and comes back costs no byte',
    inNetwork((machines, server) => {
      let crashes = 2;
      return streamThrough(machines, async () => {
        if (crashes-- <= 0) return;
        await server.kill();
        await server.start();
      });
    }),
  );

  test(
    'a line that is lost for a moment costs no byte',
    inNetwork((machines) => {
      let turn = 0;
      return streamThrough(machines, async () => {
        const machine = turn++ % 2 === 0 ? 'a' : 'b';
        machines.cut(machine);
        await turns(5);
        machines.mend(machine);
      });
    }),
  );

  test(
    'a line that is dead without a word is left at once for a new one',
    inNetwork(async (_, server) => {
      const line = await Line.to(server.url);
      const connection = await connectByWebSocket({
        ...{ servers: line.url, reconnectTimeWait: 10, maxReconnectAttempts: -1 },
        ...{ pingInterval: 100, maxPingOut: 2 },
      });
      try {
        line.hush();
        // More than the system takes: the rest waits in the socket.
        for (let count = 0; count < 16; count++) connection.publish('lost', new Uint8Array(1e6));
        for await (const { type } of connection.status()) if (type === 'reconnect') break;
      } finally {
        await connection.close();
        await line.close();
      }
    }),
  );

  test(
    'a node that was seen is found while the line is lost',
    inNetwork(async (machines) => {
      const near = await machines.node('a', { name: 'near' });
      const far = await machines.node('b', { name: 'far' });
      // Looking for one shows all.
      await near.resolve('near');
      machines.cut('a');
      const found = await near.resolve('far');
      assert.deepEqual(found.map(formatAddress), far.inspect().addresses);
    }),
  );

  test(
    'a line that is lost for long ends connections by ETIMEDOUT on both ends; then the node is back',
    // It waits for the server's own expiry.
    inNetwork(async (machines) => {
      const near = await machines.node('a');
      const far = await machines.node('b', { name: 'far' });
      const listener = await listening(far, 'ipv4', 7000);
      const client = await connected(near, at('10.0.0.2', 7000));
      const other = await accepted(listener);
      machines.cut('b');
      await untilReady(client.connection.readable);
      assert.throws(() => client.connection.available(), netError('ETIMEDOUT'));
      machines.mend('b');
      await untilReady(other.connection.readable);
      assert.throws(() => other.connection.available(), netError('ETIMEDOUT'));
      // The leases on its name, its address and its port come back one by one, in any order.
      const onceBack = async <Result>(attempt: () => Promise<Result>): Promise<Result> => {
        for (;;) {
          try {
            return await attempt();
          } catch (error) {
            assert(error instanceof NetError);
            assert.match(error.code, /^(ENOTFOUND|EHOSTUNREACH|ECONNREFUSED)$/);
            await turns(10);
          }
        }
      };
      await onceBack(() => near.resolve('far'));
      const again = await onceBack(() => connected(near, at('10.0.0.2', 7000)));
      await sendAll(again, bytesOf('again'));
      // The listener may also have taken attempts that the client gave up.
      let taken = await accepted(listener);
      while (taken.socket.remote?.port !== again.socket.local?.port)
        taken = await accepted(listener);
      assert.equal(textOf(await receiveExactly(taken, 5)), 'again');
    }),
  );

  test(
    'nodes work with permissions for one network, and what cannot work says why',
    { timeout },
    () =>
      limited(async () => {
        const guarded = await NatsServer.start(permissionsFor('one', 'two'));
        const join = (network: string, user: string, password = 'secret'): Promise<Reach> => {
          const machine = {
            host: testHost,
            id: randomId(testHost),
            carrier: new MemoryCarrier(testHost),
            locks: new MemoryLocks(testHost).holder(),
          };
          return reachByNats(network, machine, { nats: guarded.url, user, password });
        };
        const reaches: Reach[] = [];
        const stacks: Stack[] = [];
        try {
          for (const network of ['one', 'one', 'two']) {
            const reach = await join(network, network);
            reaches.push(reach);
            stacks.push(
              await Stack.create({
                host: testHost,
                network,
                carrier: reach.carrier,
                locks: reach.locks,
              }),
            );
          }
          await assert.rejects(
            join('two', 'one'),
            /cannot store the leases of the network "two" .*permission/,
          );
          await assert.rejects(join('one', 'one', 'wrong'), /refused the credentials .*password/);
        } finally {
          await Promise.all(stacks.map((stack) => stack.close('kill')));
          await Promise.all(reaches.map((reach) => reach.close()));
          await guarded.remove();
        }
        await assert.rejects(join('one', 'one'), /the NATS server ws:.* cannot be reached/);
      }),
  );
});
