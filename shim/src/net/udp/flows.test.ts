import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { ManualHost, testHost } from '../../host/testing/hosts.ts';
import { wildcards } from '../address.ts';
import type { Carrier, Channel } from '../carrier/carrier.ts';
import { MemoryCarrier } from '../carrier/memory.ts';
import { decodeFlowFrame, encodeFlowFrame } from '../frame.ts';
import type { Stack } from '../stack.ts';
import { FaultyNetwork } from '../testing/faults.ts';
import { memoryNetwork } from '../testing/placements.ts';
import { at } from '../testing/sockets.ts';
import type { UdpSocket } from './udp.ts';

const MIB = 1024 * 1024;
const LARGE = 60_000;

/** One node's carrier, which queues messages while the node computes, as a browser does. */
class QueuingCarrier implements Carrier {
  /** Whether a message has to wait. */
  holds: (channel: string) => boolean = () => false;
  /** Whether a message is lost. */
  loses: (message: unknown) => boolean = () => false;
  /** Collects the node's posts instead of the carrier, while it is set. */
  unsent: (() => void)[] | undefined;
  queuedBytes = 0;
  readonly queue: (() => void)[] = [];
  readonly #base: Carrier;

  constructor(base: Carrier) {
    this.#base = base;
  }

  queuesWithoutLimit(host: number): boolean {
    return this.#base.queuesWithoutLimit?.(host) === true;
  }

  open(name: string, receive: (message: unknown) => void): Channel {
    const channel = this.#base.open(name, (message) => {
      if (this.loses(message)) return;
      if (!this.holds(name)) {
        receive(message);
        return;
      }
      if (message instanceof ArrayBuffer) this.queuedBytes += message.byteLength;
      this.queue.push(() => receive(message));
    });
    return {
      post: (frame) => {
        if (this.unsent === undefined) channel.post(frame);
        else this.unsent.push(() => channel.post(frame));
      },
      close: () => channel.close(),
    };
  }

  compute(): void {
    this.holds = () => true;
  }

  resume(): void {
    this.holds = () => false;
    this.queuedBytes = 0;
    for (const deliver of this.queue.splice(0)) deliver();
  }
}

/** A node that numbers the datagrams that it sends, and reads each one as it arrives. */
class Node {
  readonly stack: Stack;
  readonly received: number[] = [];
  sent = 0;
  readonly #socket: UdpSocket;

  constructor(stack: Stack) {
    this.stack = stack;
    const socket = (this.#socket = stack.udpSocket('ipv4'));
    socket.bind({ address: wildcards.ipv4, port: 7000 });
    const read = (): void => {
      const payload = socket.receive()?.payload;
      if (payload) this.received.push(new DataView(payload.buffer).getUint32(payload.byteOffset));
      socket.readable.watch(read);
    };
    read();
  }

  get dropped(): number {
    return this.stack.inspect().counters.datagramsDropped;
  }

  send(count: number, size: number, to = '10.0.0.1', port = 7000): void {
    const payload = new Uint8Array(size);
    for (let i = 0; i < count; i++) {
      new DataView(payload.buffer).setUint32(0, this.sent++);
      this.#socket.send(payload, at(to, port));
    }
  }
}

function setUp(t: TestContext) {
  const base = new MemoryCarrier(testHost);
  const network = memoryNetwork(base);
  const clock = new ManualHost();
  t.after(() => network.close());
  const settle = async (): Promise<void> => {
    do await new Promise(setImmediate);
    while (base.isBusy);
  };
  const pass = async (ms: number): Promise<void> => {
    await settle();
    await clock.advance(ms, settle);
  };
  return {
    base,
    pass,
    async node(ip?: string, host = clock) {
      const carrier = new QueuingCarrier(base);
      return Object.assign(new Node(await network.node({ carrier, host, ip })), { carrier });
    },
    /** Calls `send` every 10 ms. */
    async repeat(times: number, send: () => void) {
      for (let i = 0; i < times; i++) {
        send();
        await pass(10);
      }
    },
  };
}

function assertAll(receiver: Node, sender: Node): void {
  assert.equal(receiver.received.length, sender.sent);
  assert(receiver.received.every((number, index) => number === index));
}

for (const [kind, count, size, most] of [
  ['large', 5, LARGE, 12 * MIB],
  ['small', 500, 4, 2 * MIB],
  ['fast', 50, LARGE, 40 * MIB],
] as const) {
  test(`${kind} datagrams for a computing node are dropped until it resumes`, async (t) => {
    const it = setUp(t);
    const [receiver, sender] = [await it.node(), await it.node('10.0.0.2')];
    receiver.carrier.compute();
    await it.repeat(80, () => sender.send(count, size));
    await it.pass(60_000);
    await it.repeat(5, () => sender.send(count, size));
    assert(receiver.carrier.queuedBytes < most, `${receiver.carrier.queuedBytes} bytes wait`);
    receiver.carrier.resume();
    await it.pass(0);
    sender.send(1, 4);
    await it.pass(0);
    assert.equal(receiver.received.at(-1), sender.sent - 1);
    assert(sender.dropped > 0);
    assert.equal(receiver.received.length + sender.dropped, sender.sent);
  });
}

for (const [kind, ip] of [
  ['has', undefined],
  ['has not', '10.0.0.2'],
] as const) {
  test(`a node that keeps up loses nothing of a sender that ${kind} read the directory`, async (t) => {
    const it = setUp(t);
    const [receiver, sender] = [await it.node(), await it.node(ip)];
    await it.repeat(2, () => sender.send(700, LARGE));
    await it.repeat(30, () => sender.send(100, 4));
    assertAll(receiver, sender);
  });
}

test('a node that is slower than a burst loses nothing of it', async (t) => {
  const it = setUp(t);
  const [receiver, sender] = [await it.node(), await it.node()];
  receiver.carrier.compute();
  await it.repeat(30, () => {
    sender.send(50, LARGE);
    for (const deliver of receiver.carrier.queue.splice(0, 20)) deliver();
  });
  assert.equal(sender.dropped, 0);
});

test('a computing member of a broadcast neither queues all nor starves the others', async (t) => {
  const it = setUp(t);
  const [busy, idle, sender] = [await it.node(), await it.node(), await it.node()];
  busy.carrier.compute();
  await it.repeat(80, () => sender.send(5, LARGE, '10.0.255.255'));
  assert(busy.carrier.queuedBytes < 12 * MIB);
  assertAll(idle, sender);
});

for (const [to, most] of [
  ['10.0.0.1', 4 * MIB],
  ['10.0.0.99', 36 * MIB],
] as const) {
  test(`a computing sender does not queue all that another sends to ${to}`, async (t) => {
    const it = setUp(t);
    const [, bystander, sender] = [await it.node(), await it.node(), await it.node()];
    bystander.send(1, 4, to);
    bystander.carrier.compute();
    await it.repeat(50, () => sender.send(20, LARGE, to));
    assert(bystander.carrier.queuedBytes < most);
    const late = await it.node('10.0.0.99');
    sender.send(1, 4, '10.0.0.99');
    await it.pass(0);
    assert.deepEqual(late.received, [sender.sent - 1]);
  });
}

test('datagrams stay in order when the channel of their flow overtakes', async (t) => {
  const it = setUp(t);
  const [receiver, sender] = [await it.node(), await it.node()];
  receiver.carrier.holds = (channel) => channel.includes('/node/');
  sender.send(300, 4);
  await it.pass(0);
  for (const deliver of receiver.carrier.queue.splice(0, 257)) deliver();
  await it.pass(0);
  sender.send(3, 4);
  await it.pass(0);
  receiver.carrier.resume();
  while (receiver.received.length < sender.sent) await it.pass(0);
  assertAll(receiver, sender);
});

test('lost probes and reports do not silence a flow', async (t) => {
  const it = setUp(t);
  const [receiver, sender] = [await it.node(), await it.node()];
  sender.carrier.loses = () => true;
  await it.repeat(50, () => sender.send(5, LARGE));
  assert(sender.dropped > 0);
  sender.carrier.loses = () => false;
  await it.pass(990);
  // The probe that goes with the switch is lost too.
  receiver.carrier.loses = (message) => decodeFlowFrame(message)?.type === 'probe';
  sender.send(1, 4);
  await it.pass(4000);
  assert.equal(receiver.received.at(-1), sender.sent - 1);
});

test('a report of bytes that were never sent is ignored', async (t) => {
  const it = setUp(t);
  const [receiver, sender] = [await it.node(), await it.node()];
  const names = new Set<string>();
  sender.carrier.holds = (channel) => {
    names.add(channel);
    return false;
  };
  await it.repeat(1, () => sender.send(300, 4));
  const name = [...names].find((each) => each.includes('/flow/')) ?? assert.fail();
  const node = name.slice(-32);
  it.base
    .open(name, () => undefined)
    .post(encodeFlowFrame({ type: 'taken', node, count: 2 ** 50 }));
  receiver.carrier.compute();
  await it.repeat(50, () => sender.send(5, LARGE));
  assert(sender.dropped > 0);
});

test('the successor of a computing node gets the next datagram', async (t) => {
  const it = setUp(t);
  const [receiver, sender] = [await it.node(), await it.node()];
  await it.repeat(5, () => sender.send(5, LARGE));
  receiver.carrier.compute();
  await it.repeat(50, () => sender.send(5, LARGE));
  assert(sender.dropped > 0);
  await receiver.stack.close('kill');
  const successor = await it.node('10.0.0.1');
  sender.send(1, 4);
  await it.pass(0);
  assert.deepEqual(successor.received, [sender.sent - 1]);
  successor.carrier.compute();
  await it.repeat(80, () => sender.send(5, LARGE));
  assert(successor.carrier.queuedBytes < 12 * MIB);
});

test('a sender that computes between heartbeats reaches a successor', async (t) => {
  const it = setUp(t);
  const host = new ManualHost();
  const [receiver, sender] = [await it.node(), await it.node(undefined, host)];
  await it.repeat(1, () => sender.send(300, 4));
  // The sender's frames are in flight during the restart, so it posts them without that news.
  sender.carrier.unsent = [];
  for (let second = 1; second <= 4; second++) {
    host.now = () => second * 1000;
    sender.send(1, 4);
  }
  await receiver.stack.close('kill');
  const successor = await it.node('10.0.0.1');
  for (const post of sender.carrier.unsent) post();
  await it.pass(0);
  assert.deepEqual(successor.received, [302, 303]);
});

test("datagrams stay in order when their flow returns to the node's channel", async (t) => {
  const it = setUp(t);
  const host = new ManualHost();
  const [receiver, sender] = [await it.node(), await it.node(undefined, host)];
  await it.repeat(1, () => sender.send(300, 4));
  for (const now of [3000, 6000]) {
    receiver.carrier.holds = (channel) => channel.includes('/flow/');
    await it.repeat(1, () => sender.send(3, 4));
    assert(receiver.carrier.queue.length > 0);
    host.now = () => now;
    await it.repeat(1, () => sender.send(3, 4));
    receiver.carrier.resume();
    await it.repeat(1, () => sender.send(300, 4));
    while (receiver.received.length < sender.sent) await it.pass(0);
  }
  assertAll(receiver, sender);
});

test('a node at an address that was empty loses nothing of its first burst', async (t) => {
  const it = setUp(t);
  const sender = await it.node();
  await it.repeat(40, () => sender.send(20, LARGE, '10.0.0.99'));
  const late = await it.node('10.0.0.99');
  sender.sent = 0;
  await it.repeat(1, () => sender.send(700, LARGE, '10.0.0.99'));
  assertAll(late, sender);
});

test('datagrams stay in order when a delay ends', async (t) => {
  const network = new FaultyNetwork();
  t.after(() => network.close());
  const [receiver, sender] = [new Node(await network.node()), new Node(await network.node())];
  network.faults.delay('10.0.0.2', '10.0.0.1', 500);
  for (const count of [256, 256, 2]) {
    sender.send(count, 4);
    await network.settle();
    network.faults.heal();
  }
  await network.advance(3000);
  assertAll(receiver, sender);
});

test('delayed datagrams of a busy flow reach a successor', async (t) => {
  const network = new FaultyNetwork();
  t.after(() => network.close());
  const [receiver, sender] = [new Node(await network.node()), new Node(await network.node())];
  sender.send(300, 4);
  await network.settle();
  network.faults.delay('10.0.0.2', '10.0.0.1', 500);
  sender.send(2, 4);
  await network.settle();
  await receiver.stack.close('kill');
  const successor = new Node(await network.node({ ip: '10.0.0.1' }));
  await network.advance(500);
  assert.deepEqual(successor.received, [300, 301]);
});

test('the last datagrams of a dead sender arrive, and its flow is then closed', async (t) => {
  const it = setUp(t);
  const receiver = await it.node();
  const channels = it.base.channels;
  const sender = await it.node();
  await it.repeat(1, () => sender.send(300, 4));
  sender.send(10, 4);
  await sender.stack.close('exit');
  await it.pass(4000);
  assertAll(receiver, sender);
  assert.equal(it.base.channels, channels);
});

test('a partition loses only the datagrams that it cuts', async (t) => {
  const network = new FaultyNetwork();
  t.after(() => network.close());
  const [receiver, sender] = [new Node(await network.node()), new Node(await network.node())];
  const flood = async (): Promise<void> => {
    for (let i = 0; i < 50; i++) {
      sender.send(5, LARGE);
      await network.settle();
      await network.advance(10);
    }
  };
  network.faults.cutOneWay('10.0.0.1', '10.0.0.2');
  await flood();
  assertAll(receiver, sender);
  network.faults.cut('10.0.0.1', '10.0.0.2');
  await flood();
  network.faults.heal();
  sender.send(1, 4);
  await network.settle();
  assert.deepEqual(receiver.received.slice(249), [249, 500]);
});

test('a frozen node keeps at most 32 MiB of a sender that sets no limit', async (t) => {
  const network = new FaultyNetwork();
  t.after(() => network.close());
  const [receiver, sender] = [new Node(await network.node()), new Node(await network.node())];
  network.faults.freeze('10.0.0.1');
  sender.send(700, LARGE);
  await network.settle();
  network.faults.heal();
  await network.settle();
  assert.equal(receiver.received.length, Math.floor((32 * MIB) / (LARGE + 60 + 256)));
});
