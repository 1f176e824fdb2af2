import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, mkdtempDisposableSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as tls from 'node:tls';
import { endingsOf } from './endings.ts';
import { applySocketRules, RULES_VARIABLE } from './socket-rules.ts';

const host = '127.0.0.1';

/** A shared key needs no certificate. */
const psk = Buffer.alloc(32);
const ciphers = 'PSK+HIGH';

async function overTls(port: number): Promise<Socket> {
  const socket = await connected(connect({ host, port }));
  const pskCallback = () => ({ psk, identity: 'test' });
  const secure = tls.connect({
    socket,
    ciphers,
    pskCallback,
    checkServerIdentity: () => undefined,
  });
  await once(secure, 'readable');
  return secure;
}

async function connected(socket: Socket): Promise<Socket> {
  await once(socket, 'connect');
  return socket;
}

const kinds: [name: string, ends: boolean, open: (port: number) => Promise<Socket>][] = [
  ['unreferenced', true, (port) => connected(connect({ host, port }).unref())],
  ['half-open', true, (port) => connected(connect({ host, port, allowHalfOpen: true }))],
  ['paused', false, (port) => connected(connect({ host, port }).pause())],
  [
    'TLS',
    true,
    async (port) => {
      const socket = await overTls(port);
      socket.read();
      return socket.resume();
    },
  ],
  ['unread TLS', false, overTls],
];

for (const [name, ends, open] of kinds) {
  test(`a reset ${ends ? 'waits' : 'does not wait'} for ${name} sockets`, async (t) => {
    // The wait must end without its time limit.
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const accepted = Promise.withResolvers<Socket>();
    const server = name.endsWith('TLS')
      ? tls.createServer({ ciphers, pskCallback: () => psk }, (peer) => {
          peer.write('x');
          accepted.resolve(peer);
        })
      : createServer(accepted.resolve);
    await once(server.listen(0, host), 'listening');
    t.after(() => server.close());
    const address = server.address();
    assert.ok(typeof address === 'object' && address);
    using directory = mkdtempDisposableSync(join(tmpdir(), 'backtab-test-'));
    const counter = join(directory.path, 'resets');
    appendFileSync(counter, '');
    const servers = [{ port: address.port, counter }];
    applySocketRules({ [RULES_VARIABLE]: JSON.stringify({ servers, own: [] }) });
    const socket = await open(address.port);
    t.after(() => socket.destroy());

    const awaitEndings = endingsOf({ type: 'lease' }, []);
    appendFileSync(counter, '..');
    (await accepted.promise).destroy();
    await awaitEndings();
    assert.equal(socket.readable, !ends);
  });
}
