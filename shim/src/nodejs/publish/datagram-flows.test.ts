import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { test } from 'node:test';
import { untilReady } from '../../net/readiness.ts';
import { Stack } from '../../net/stack.ts';
import { at } from '../../net/testing/sockets.ts';
import { relayDatagrams } from './datagram-flows.ts';

test('an idle flow ends, and frees its port', { timeout: 60_000 }, async (t) => {
  const bound = async (): Promise<Socket> => {
    const socket = createSocket('udp4');
    t.after(() => socket.close());
    await once(socket.bind(0, '127.0.0.1'), 'listening');
    return socket;
  };
  const stack = Stack.loopback();
  t.after(() => stack.close('kill'));
  const server = stack.udpSocket('ipv4');
  server.bind(at('127.0.0.1', 7));
  const flow = stack.udpSocket('ipv4');
  t.mock.method(stack, 'udpSocket', () => flow);
  const published = await bound();
  relayDatagrams(published, stack, () => at('127.0.0.1', 7), { idleMs: 1 });
  (await bound()).send('x', published.address().port, '127.0.0.1');
  await untilReady(server.readable);
  await untilReady(flow.over);
});
