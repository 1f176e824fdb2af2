import assert from 'node:assert/strict';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { suite, test } from 'node:test';
import { formatSocketAddress, wildcards } from '../../../shim/src/net/address.ts';
import {
  connectPacket,
  FLOW,
  infoPacket,
  packetOf,
  packetOfNumber,
  packetType,
  parsePacket,
  streamType,
  UDP,
  VERSION_2,
} from '../../../shim/src/net/outside/wisp.ts';
import { untilReady } from '../../../shim/src/net/readiness.ts';
import type { Stack } from '../../../shim/src/net/stack.ts';
import {
  at,
  bytesOf,
  netError,
  textOf,
  timeout,
  until,
} from '../../../shim/src/net/testing/sockets.ts';
import type { UdpSocket } from '../../../shim/src/net/udp/udp.ts';
import { outside, token } from './support.ts';

/** A UDP socket of loopback. */
async function bound(): Promise<Socket> {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  await once(socket, 'listening');
  return socket;
}

function client(stack: Stack): UdpSocket {
  const socket = stack.udpSocket('ipv4');
  socket.bind({ address: wildcards.ipv4, port: 0 });
  return socket;
}

suite('UDP to the outside', { timeout }, () => {
  test(
    'sends datagrams from one socket to two servers, and knows whose the answers are',
    outside(async (it) => {
      const servers = [await bound(), await bound()];
      try {
        const ports = servers.map((server) => server.address().port);
        servers.forEach((server, index) => {
          server.on('message', (datagram, { port }) => {
            server.send(`${index}: ${datagram.toString()}`, port, '127.0.0.1');
          });
        });
        const connect = ports.map((port) => `localhost:${port}`);
        const gateway = await it.gateway(connect);
        const socket = client(await it.node(connect, gateway.port));
        for (const port of ports) socket.send(bytesOf('hello'), at('127.0.0.1', port));
        const answers = new Map<string, string>();
        while (answers.size < 2) {
          await untilReady(socket.readable);
          const datagram = socket.receive();
          assert(datagram !== undefined);
          answers.set(formatSocketAddress(datagram.source), textOf(datagram.payload));
        }
        assert.deepEqual(
          ports.map((port) => answers.get(`127.0.0.1:${port}`)),
          ['0: hello', '1: hello'],
        );
      } finally {
        for (const server of servers) server.close();
      }
    }),
  );

  test(
    'a gateway drops the datagrams that exceed what the client has granted',
    outside(async (it) => {
      const server = await bound();
      const { port } = server.address();
      const gateway = await it.gateway([`localhost:${port}`]);
      const client = new WebSocket(`ws://127.0.0.1:${gateway.port}/${token}/`, VERSION_2);
      const received: string[] = [];
      client.binaryType = 'arraybuffer';
      client.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
        const packet = parsePacket(data);
        if (packet?.type === packetType.data) received.push(textOf(packet.payload));
      };
      try {
        await once(client, 'open');
        client.send(infoPacket([UDP, FLOW]));
        client.send(connectPacket(1, streamType.udp, 'localhost', port));
        client.send(packetOfNumber(packetType.continue, 1, 2 * (256 + 3)));
        server.on('message', (_, from) => {
          for (const text of ['one', 'too long', 'two']) server.send(text, from.port, from.address);
        });
        client.send(packetOf(packetType.data, 1, 'hello'));
        await until(() => received.length >= 2);
        assert.deepEqual(received, ['one', 'two']);
      } finally {
        client.close();
        server.close();
      }
    }),
  );

  test(
    'a node that keeps up receives more than its window',
    outside(async (it) => {
      const server = await bound();
      try {
        const { port } = server.address();
        server.on('message', (_, from) => server.send(Buffer.alloc(8000), from.port, from.address));
        const connect = [`localhost:${port}`];
        const socket = client(await it.node(connect, (await it.gateway(connect)).port));
        for (let count = 0; count < 2200; count++) {
          socket.send(bytesOf('next'), at('127.0.0.1', port));
          await untilReady(socket.readable);
          assert.equal(socket.receive()?.payload.length, 8000);
        }
      } finally {
        server.close();
      }
    }),
  );

  test(
    'reports a port that nobody has bound',
    outside(async (it) => {
      const server = await bound();
      const { port } = server.address();
      server.close();
      await once(server, 'close');
      const connect = [`localhost:${port}`];
      const gateway = await it.gateway(connect);
      const socket = client(await it.node(connect, gateway.port));
      socket.connect(at('127.0.0.1', port));
      socket.send(bytesOf('hello'), undefined);
      await untilReady(socket.readable);
      assert.throws(() => socket.receive(), netError('ECONNREFUSED'));
    }),
  );
});
