import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import type { Carrier } from './carrier.ts';
import { MemoryCarrier } from './memory.ts';
import { PortCarrier } from './port.ts';

/** Two ends of a channel over a base, with what the second has received, as sizes. */
function ends(base: Carrier) {
  const { port1, port2 } = new MessageChannel();
  const { promise: granting, resolve } = Promise.withResolvers<undefined>();
  const open = (port: MessagePort, receive: (message: unknown) => void) => {
    const request = (_channel: string, granted: (port: MessagePort) => void) => {
      void granting.then(() => granted(port));
      return () => undefined;
    };
    return new PortCarrier(base, { request }, () => true).open('channel', receive);
  };
  const received: number[] = [];
  const sender = open(port1, () => undefined);
  const receiver = open(port2, (message) => {
    assert(message instanceof ArrayBuffer);
    received.push(message.byteLength);
  });
  return {
    sender,
    receiver,
    received,
    port: port2,
    grant: () => resolve(undefined),
    close: () => {
      sender.close();
      receiver.close();
    },
  };
}

test('what comes by the port waits for what was posted on the channel before', async () => {
  // The channel delivers when it is told to.
  const deliveries: (() => void)[] = [];
  const deliver = (): void => {
    for (const each of deliveries.splice(0)) each();
  };
  const base = new MemoryCarrier({ post: (later) => deliveries.push(later) });
  const { sender, receiver, received, port, grant, close } = ends(base);
  receiver.post(new ArrayBuffer(9));
  deliver();
  sender.post(new ArrayBuffer(1));
  const arrival = (): Promise<unknown> =>
    new Promise((resolve) => {
      port.addEventListener('message', resolve, { once: true });
    });
  // Each end says by the port that it is there.
  const connected = arrival();
  grant();
  await connected;
  await new Promise(setImmediate);
  const arrived = arrival();
  sender.post(new ArrayBuffer(2));
  await arrived;
  assert.deepEqual(received, []);
  deliver();
  assert.deepEqual(received, [1, 2]);
  close();
});

test('a port that is there before the other end hears the channel loses nothing', async () => {
  const memory = new MemoryCarrier(testHost);
  // As in browsers, what is posted before an end has joined does not reach it.
  const joining: (() => void)[] = [];
  const base: Carrier = {
    open: (name, receive) => {
      let hears = false;
      joining.push(() => (hears = true));
      return memory.open(name, (message) => {
        if (hears) receive(message);
      });
    },
  };
  const { sender, receiver, received, grant, close } = ends(base);
  joining[0]?.();
  grant();
  const settled = (): Promise<void> => new Promise((resolve) => void setTimeout(resolve, 0));
  const delivered = async (): Promise<void> => {
    while (memory.isBusy) await settled();
  };
  await delivered();
  joining[1]?.();
  // The other end speaks first, as a server that accepts a connection does.
  receiver.post(new ArrayBuffer(9));
  await delivered();
  sender.post(new ArrayBuffer(1));
  sender.post(new ArrayBuffer(2));
  while (received.length < 2) await settled();
  assert.deepEqual(received, [1, 2]);
  close();
});

test('an end asks for a port only when its channel carries a frame', async () => {
  const asked: string[] = [];
  const request = (channel: string) => {
    asked.push(channel);
    return () => undefined;
  };
  const carrier = new PortCarrier(new MemoryCarrier(testHost), { request }, () => true);
  const { promise: arrived, resolve } = Promise.withResolvers();
  const [idle, sender, receiver] = ['idle', 'used', 'used'].map((name) =>
    carrier.open(name, resolve),
  );
  sender?.post(new ArrayBuffer(1));
  sender?.post(new ArrayBuffer(2));
  await arrived;
  assert.deepEqual(asked, ['used', 'used']);
  for (const channel of [idle, sender, receiver]) channel?.close();
});
