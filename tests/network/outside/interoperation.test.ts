/** The gateway with another client of Wisp, and nodes with another gateway: those of wisp-js. */
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { suite, test } from 'node:test';
import { client as wisp } from '@mercuryworkshop/wisp-js/client';
import { logging, server as wispServer } from '@mercuryworkshop/wisp-js/server';
import { WebSocket } from 'ws';
import { listen } from '../../../cli/src/common/http/listen.ts';
import {
  connectPacket,
  infoPacket,
  packetOf,
  packetType,
  streamType,
} from '../../../shim/src/net/outside/wisp.ts';
import {
  at,
  connected,
  netError,
  receiveAll,
  sendAll,
  timeout,
  until,
} from '../../../shim/src/net/testing/sockets.ts';
import { outside, token } from './support.ts';

/** More than any window on the way. */
const size = 3 * 2 ** 20;

/** Bytes that show where one is missing. */
function pattern(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (index * 31 + (index >> 8)) & 0xff);
}

suite('Wisp between implementations', { timeout }, () => {
  for (const version of [1, 2] as const) {
    test(
      `the gateway serves other clients, of version ${version}`,
      outside(async (it) => {
        const port = await it.server((socket) => void socket.pipe(socket));
        const gateway = await it.gateway([`localhost:${port}`]);
        const connection = new wisp.ClientConnection(`ws://127.0.0.1:${gateway.port}/${token}/`, {
          wisp_version: version,
        });
        await new Promise<void>((resolve) => (connection.onopen = resolve));
        const stream = connection.create_stream('localhost', port);
        const chunks: Uint8Array[] = [];
        let received = 0;
        stream.onmessage = (chunk) => {
          chunks.push(chunk);
          received += chunk.length;
        };
        const sent = pattern(size);
        for (let start = 0; start < size; start += 50_000) {
          stream.send(sent.subarray(start, start + 50_000));
        }
        await until(() => received === size);
        assert(Buffer.concat(chunks).equals(sent));
        const refused = connection.create_stream('localhost', 1);
        assert.equal(await new Promise<number>((resolve) => (refused.onclose = resolve)), 0x48);
        connection.close();
      }),
    );
  }

  for (const [subprotocol, version] of [
    ['wisp', 2],
    ['binary', 1],
  ] as const) {
    test(
      `the gateway serves a version ${version} client that offers the subprotocol "${subprotocol}"`,
      outside(async (it) => {
        const port = await it.server((socket) => void socket.pipe(socket));
        const gateway = await it.gateway([`localhost:${port}`]);
        const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/${token}/`, subprotocol);
        const types: unknown[] = [];
        for await (const [message] of on(socket, 'message')) {
          assert(message instanceof Buffer);
          const [type] = message;
          types.push(type);
          if (type === packetType.info && version === 2) socket.send(infoPacket([]));
          if (type === packetType.continue) {
            socket.send(connectPacket(1, streamType.tcp, 'localhost', port));
            socket.send(packetOf(packetType.data, 1, [42]));
          }
          if (type === packetType.data) break;
        }
        assert.deepEqual(types, [packetType.info, packetType.continue, packetType.data]);
        assert.equal(socket.protocol, subprotocol);
      }),
    );
  }

  test(
    'a node connects through a version 1 server that echoes no subprotocol',
    outside(async (it) => {
      logging.set_level(logging.NONE);
      wispServer.options.allow_loopback_ips = true;
      const sockets: Duplex[] = [];
      const http = createServer().on('upgrade', (request, socket, head) => {
        sockets.push(socket);
        delete request.headers['sec-websocket-protocol'];
        wispServer.routeRequest(request, socket, head);
      });
      try {
        const gateway = await listen(http, 0, '127.0.0.1');
        const port = await it.server((socket) => socket.end('hello'));
        const stack = await it.node([`127.0.0.1:${port}`], gateway);
        const client = await connected(stack, at('127.0.0.1', port));
        assert.equal(Buffer.from(await receiveAll(client)).toString(), 'hello');
        assert.deepEqual(it.log, []);
      } finally {
        http.close();
        // The WebSocket of Node.js keeps the connection whose handshake it has rejected.
        for (const socket of sockets) socket.destroy();
      }
    }),
  );

  test(
    'a node connects by another gateway, and is held back by nothing it does not take',
    outside(async (it) => {
      logging.set_level(logging.NONE);
      wispServer.options.allow_loopback_ips = true;
      const http = createServer().on('upgrade', (...request) =>
        wispServer.routeRequest(...request),
      );
      http.listen(0, '127.0.0.1');
      await once(http, 'listening');
      try {
        const sent = pattern(size);
        const port = await it.server((socket) => {
          let received = 0;
          socket.on('data', (chunk) => {
            socket.write(chunk);
            received += chunk.length;
            if (received === size) socket.end();
          });
        });
        // cast: it listens on an IP address, not on a pipe.
        const gateway = (http.address() as AddressInfo).port;
        const stack = await it.node([`127.0.0.1:${port}`], gateway);
        const client = await connected(stack, at('127.0.0.1', port));
        const [received] = await Promise.all([receiveAll(client), sendAll(client, sent)]);
        assert(Buffer.from(received).equals(sent));

        const closing = await it.server((socket) => socket.end());
        const writer = await connected(
          await it.node([`127.0.0.1:${closing}`], gateway),
          at('127.0.0.1', closing),
        );
        await assert.rejects(async () => {
          for (;;) await sendAll(writer, sent);
        }, netError('ECONNRESET'));
      } finally {
        http.close();
        http.closeAllConnections();
      }
    }),
  );
});
