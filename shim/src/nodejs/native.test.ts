import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NatsServer } from '../net/testing/nats-server.ts';
import { joinNatively } from './native.ts';

/** Leaves again, so that a test ends also where it should not have got in. */
async function addressOf(...given: Parameters<typeof joinNatively>): Promise<string> {
  const node = await joinNatively(...given);
  await node.leave();
  return node.ip;
}

test('a process joins', async (t) => {
  const server = await NatsServer.start('authorization { token: secret }');
  t.after(() => server.remove());
  const nats = server.nativeUrl.replace('//', '//secret@');

  await t.test('the default network, as whom the address says', async (t) => {
    const first = await joinNatively({ network: 'default' }, { nats });
    t.after(() => first.leave());
    assert.deepEqual([first.ip, await addressOf({}, { nats })], ['10.0.0.1', '10.0.0.2']);
  });

  await t.test('and names the wrong arguments of its methods', async (t) => {
    const node = await joinNatively({}, { nats });
    t.after(() => node.leave());
    await assert.rejects(node.connect(undefined as never, 80), /host: expected a string/);
    await assert.rejects(node.listen({ port: 80 } as never), /port: expected a port/);
    assert.equal((await node.listen('80' as never)).local.port, 80);
    await node.leave();
    await assert.rejects(node.connect('10.0.0.9', 80), /has left/);
  });

  await t.test('not in the clear when it has asked for TLS', () =>
    assert.rejects(addressOf({}, { nats: nats.replace('nats:', 'tls:') }), /has no TLS: /),
  );

  await t.test('not with values of the wrong form', async () => {
    await assert.rejects(addressOf({ network: 'My Net' }, { nats }), /network: expected a name/);
    await assert.rejects(addressOf({ name: 'A' }, { nats }), /name: expected a name/);
    await assert.rejects(addressOf({ ip: '10.1' }, { nats }), /ip: expected an IP address/);
    await assert.rejects(addressOf({}, { nats: '127.0.0.1' }), /nats: expected the address/);
  });
});

test('a process reconnects and leaves without Promise.withResolvers, as in Node.js 20', async (t) => {
  const server = await NatsServer.start();
  t.after(() => server.remove());
  const original = Object.getOwnPropertyDescriptor(Promise, 'withResolvers') ?? assert.fail();
  Reflect.deleteProperty(Promise, 'withResolvers');
  const restore = (): void => void Object.defineProperty(Promise, 'withResolvers', original);
  t.after(restore);
  const near = await joinNatively({}, { nats: server.nativeUrl });
  const far = await joinNatively({ name: 'far' }, { nats: server.nativeUrl });
  try {
    await far.listen(7);
    await near.connect('far', 7);
    // Only the lookup of a known name has a timeout.
    await near.connect('far', 7);
  } catch (error) {
    // A node that fails to leave would keep the process alive.
    restore();
    throw error;
  } finally {
    await Promise.all([near.leave(), far.leave()]);
  }
});
