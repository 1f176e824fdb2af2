import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { inspect } from 'node:util';
import { testHost } from '../../../host/testing/hosts.ts';
import { assertReaches, natsNode } from '../../testing/nats-nodes.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout, until } from '../../testing/sockets.ts';
import { hideCredentials } from '../../../urls.ts';
import { parseAddresses, printable } from './address.ts';
import { Reconnection } from './reconnection.ts';
import { connectTo } from './engine.ts';
import { connectByWebSocket } from './web-connection.ts';

const userWith = (password: string): string =>
  `authorization { users: [{ user: demo, password: "${password}" }] }`;

suite('the credentials of a node', { timeout }, () => {
  test('are taken out of every address', () => {
    for (const [written, password] of [
      ['100%', '100%'],
      ['100%25', '100%'],
      ['%ff', '%ff'],
      ['a@b:c,d#e?f g', 'a@b:c,d#e?f g'],
      ['a%2Fb', 'a/b'],
    ]) {
      assert.deepEqual(parseAddresses(`wss://u:${written}@a,wss://u:${written}@b/nats`), {
        ...{ nats: 'wss://a,wss://b/nats', user: 'u' },
        password,
      });
      assert.equal(
        hideCredentials(`bad 'wss://u:${written}@a,tls://${written}@b'`),
        "bad 'wss://***@a,tls://***@b'",
      );
    }
    assert.deepEqual(parseAddresses('nats://a,nats://t@b'), {
      nats: 'nats://a,nats://b',
      token: 't',
    });
  });

  test('are not confused with an @ in a path or query', () => {
    for (const rest of ['host/@x', 'nats.example/a@b', 'nats:443/?to=a@b', '[::1]/a@b']) {
      const nats = `wss://${rest}`;
      assert.deepEqual(parseAddresses(nats), { nats });
      assert.deepEqual(parseAddresses(`wss://u:p@${rest}`), { nats, user: 'u', password: 'p' });
    }
    // These digits may be a port or the start of a password.
    assert.equal(printable('wss://demo:1234/x@a,wss://b'), 'wss://***@a,wss://b');
  });

  test('come from the first address that has any', () => {
    assert.deepEqual(parseAddresses('wss://one@a,wss://two@b'), {
      nats: 'wss://a,wss://b',
      token: 'one',
    });
  });

  test('work with a percent sign, and appear in no error', async (t) => {
    const server = await NatsServer.start(userWith('100%sure'));
    t.after(() => server.remove());
    const as = (login: string): string => server.url.replace('//', `//${login}@`);
    for (const login of ['demo:100%sure', 'demo:100%25sure']) {
      await (await natsNode(t, 'demo', { nats: as(login) })).leave();
    }
    for (const options of [
      { nats: as('demo:hunter2') },
      { nats: as('hunter2%') },
      { nats: as('demo:hunter2/x') },
      { nats: `${server.url},${as('demo:hunter2')}` },
      { nats: `${as('a:hunter2')},${as('b:hunter2')}` },
      { nats: `${as('demo:hunter2')}:x` },
      { nats: `${server.url}/?token=hunter2` },
      { nats: server.url, token: 'hunter2' },
      { nats: server.url, credentials: 'hunter2' },
    ]) {
      await assert.rejects(natsNode(t, 'demo', options), (error) => {
        assert.doesNotMatch(inspect(error, { depth: null }), /hunter2|URIError/);
        return true;
      });
    }
  });

  test('give one message when withdrawn, and the node recovers when they are back', async (t) => {
    const server = await NatsServer.start(userWith('hunter2'));
    const login = { nats: server.url, user: 'demo', password: 'hunter2' };
    const nodes = await Promise.all([natsNode(t, 'demo', login), natsNode(t, 'demo', login)]);
    const pauses = t.mock.method(Reconnection.prototype, 'pauseMs');
    const messages: string[] = [];
    const connection = await connectTo(testHost, 'demo', login, connectByWebSocket, (m) =>
      messages.push(m),
    );
    t.after(async () => {
      await connection.close();
      await server.remove();
    });
    const logs = [messages, ...nodes.map((node) => node.messages)];
    server.reconfigure('hunter2', 'another');
    await until(() => pauses.mock.calls.some(({ result = 0 }) => result >= 1000));
    await until(() => logs.every((logged) => logged.length > 0));
    server.reconfigure('another', 'hunter2');
    await Promise.all(nodes.map(({ stack }) => stack.resolve('nobody').catch(() => undefined)));
    await assertReaches(...nodes);
    for (const logged of logs) {
      assert.equal(logged.length, 1);
      assert.match(logged.join(), /has stopped accepting this node's credentials/);
      assert.doesNotMatch(logged.join(), /hunter2/);
    }
  });
});
