/** A stack can be killed in the middle of its own work, and then holds nothing and sends nothing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryLocks } from '../host/locks.ts';
import { ManualHost, testHost } from '../host/testing/hosts.ts';
import { timeSliceOf } from '../host/time-slice.ts';
import { carrierOver } from './carrier/broadcastchannel.ts';
import type { Carrier } from './carrier/carrier.ts';
import { FaultyCarrier } from './carrier/faulty.ts';
import { MemoryCarrier } from './carrier/memory.ts';
import { Uplink } from './carrier/uplink.ts';
import { newCounters } from './counters.ts';
import { Directory } from './directory/directory.ts';
import { Stack } from './stack.ts';
import { memoryNetwork } from './testing/placements.ts';
import { at, bytesOf, connected, listening, netError } from './testing/sockets.ts';

const network = 'kill';

/** As in a browser, the clock is also read when a message arrives. */
class BrowserHost extends ManualHost {
  override readonly hasTaskPerMessage = true;
}

/** Repeats each call on a real BroadcastChannel, whose own deliveries would come in no fixed order. */
function withBroadcast(base: Carrier): Carrier {
  return {
    open(name, receive) {
      const channels = [
        base.open(name, receive),
        carrierOver(testHost).open(name, () => undefined),
      ];
      return {
        post: (frame) => channels.forEach((each) => each.post(frame.slice(0))),
        close: () => channels.forEach((each) => each.close()),
      };
    },
  };
}

/**
 * Two nodes connect to each other, and one is killed in its `nth` reading of the clock.
 *
 * @returns what is left of that node, or undefined if it reads the clock less often
 */
async function leftAfterKill(nth: number, hasFaults: boolean): Promise<object | undefined> {
  const [base, allLocks] = [new MemoryCarrier(testHost), new MemoryLocks(testHost)];
  const settle = async (): Promise<void> => {
    do {
      await testHost.nextTask();
    } while (base.isBusy);
  };
  const [host, locks, watches] = [new BrowserHost(), allLocks.holder(), new Set()];
  const watch = locks.watch.bind(locks);
  locks.watch = (...args) => {
    const unwatch = watch(...args);
    watches.add(unwatch);
    return () => {
      watches.delete(unwatch);
      unwatch();
    };
  };
  const carrier = withBroadcast(base);
  const faulty = hasFaults ? new FaultyCarrier(host, carrier, network) : undefined;
  const victim = await Stack.create({ host, network, locks, carrier: faulty ?? carrier });
  const peer = await Stack.create({
    ...{ host: new ManualHost(), network },
    ...{ locks: allLocks.holder(), carrier: base },
  });
  await listening(victim, 'ipv4', 7000);
  await listening(peer, 'ipv4', 7000, (socket) => (socket.options.backlog = 1));
  // A node's program has made it before it uses a socket.
  timeSliceOf(host);

  let readings = 0;
  const now = host.now.bind(host);
  host.now = () => {
    if (++readings === nth) {
      void victim.close('kill');
      faulty?.close();
    }
    return now();
  };
  // The backlog has no room for the third, so its handshake is repeated.
  for (let count = 0; count < 3; count++) {
    if (readings >= nth) break;
    const socket = victim.tcpSocket('ipv4');
    socket.connect(at('10.0.0.2', 7000));
    await settle();
    if (readings < nth) socket.connection?.send(bytesOf('hello'));
  }
  peer.tcpSocket('ipv4').connect(at('10.0.0.1', 7000));
  await settle();
  await host.advance(200, settle);
  const wasKilled = readings >= nth;
  if (!wasKilled) {
    assert.ok(victim.inspect().counters.handshakesRepeated > 0);
    host.now = now;
    await victim.close('kill');
    faulty?.close();
  }
  await peer.close('kill');
  return wasKilled ? { channels: base.channels, watches: watches.size } : undefined;
}

for (const hasFaults of [false, true]) {
  const kind = hasFaults ? 'with' : 'without';
  test(`a kill at any reading of the clock leaves nothing, ${kind} fault injection`, async () => {
    let nth = 1;
    for (; ; nth++) {
      const left = await leftAfterKill(nth, hasFaults);
      if (left === undefined) break;
      assert.deepEqual({ nth, ...left }, { nth, channels: 0, watches: 0 });
    }
    assert.ok(nth > 1);
  });
}

// The program of a node that has lost its locks goes on.
test('a stack that has left its network reaches no other node', async (t) => {
  const carrier = new MemoryCarrier(testHost);
  const nodes = memoryNetwork(carrier);
  t.after(() => nodes.close());
  const server = await nodes.node();
  await listening(server, 'ipv4', 7000);
  const { channels } = carrier;
  const client = await nodes.node();
  await client.close('kill');

  await assert.rejects(connected(client, at('10.0.0.1', 7000)), netError('ENETDOWN'));
  const socket = client.udpSocket('ipv4');
  socket.bind(at('0.0.0.0', 0));
  for (const address of ['10.0.0.1', '255.255.255.255'])
    assert.throws(() => socket.send(bytesOf('hello'), at(address, 7000)), netError('ENETDOWN'));
  assert.equal(carrier.channels, channels);
});

// A kill can come between a check and the frame that follows it.
test('a closed uplink opens no channel for a frame', async (t) => {
  const [carrier, locks] = [new MemoryCarrier(testHost), new MemoryLocks(testHost).holder()];
  const directory = await Directory.join(locks, network, 'node', 'first', '1'.repeat(32));
  t.after(() => directory.leave());
  const events = { receive: () => assert.fail(), expired: () => assert.fail() };
  const uplink = new Uplink(new ManualHost(), directory, carrier, newCounters(), events);
  uplink.close();
  uplink.post(at('10.0.0.2', 7000).address, new ArrayBuffer(1));
  assert.equal(carrier.channels, 0);
});
