import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { testSeeds } from '../../host/testing/seeds.ts';
import { type IpAddress, loopbacks } from '../address.ts';
import { nameServerAddress } from '../loopback.ts';
import { untilReady } from '../readiness.ts';
import type { Stack, StackOptions } from '../stack.ts';
import { memoryNetwork } from '../testing/placements.ts';
import { seededRandom } from '../testing/random.ts';
import {
  accepted,
  at,
  connected,
  listening,
  netError,
  receiveAll,
  receiveExactly,
  sendAll,
} from '../testing/sockets.ts';
import type { UdpSocket } from '../udp/udp.ts';
import { readQuery, writeResponse } from './message.ts';
import { NameServer } from './name-server.ts';

const bytes = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const hex = (message: Uint8Array): string => Buffer.from(message).toString('hex');
const framed = (message: Uint8Array): Buffer => Buffer.from([0, message.length, ...message]);

/** The name "dB", and the question for its A record. */
const NAME = '026442 00';
const QUESTION = `${NAME} 0001 0001`;
const OPT = '00 0029 04d0 0000 0000 0000';
const QUERY = bytes(`1234 0100 0001 0000 0000 0000 ${QUESTION}`);
const RESPONSE = bytes(
  `1234 8580 0001 0001 0000 0000 ${QUESTION} c00c 0001 0001 00000000 0004 0a000001`,
);
/** The question for the A record of "localhost". */
const LOCAL_QUERY = bytes('5678 0100 0001 0000 0000 0000 096c6f63616c686f7374 00 0001 0001');

/** A node beside the nodes "db" and "secret". */
async function node(t: TestContext, options: Partial<StackOptions> = {}): Promise<Stack> {
  const network = memoryNetwork();
  t.after(() => network.close());
  for (const name of ['db', 'secret']) await network.node({ name });
  return network.node({ domain: 'demo.internal', ...options });
}

function bound(stack: Stack, host = '0.0.0.0', port = 0): UdpSocket {
  const socket = stack.udpSocket('ipv4');
  socket.bind(at(host, port));
  return socket;
}

async function next(socket: UdpSocket): Promise<string> {
  await untilReady(socket.readable);
  return hex(socket.receive()?.payload ?? assert.fail());
}

async function ask(stack: Stack, query: Uint8Array, to = nameServerAddress): Promise<string> {
  const socket = bound(stack);
  socket.connect(to);
  socket.send(query, undefined);
  return next(socket);
}

/** Node.js's c-ares, whose datagrams are relayed to the node. */
async function resolverOf(t: TestContext, stack: Stack): Promise<Resolver> {
  const relay = createSocket('udp4', (query, { port }) => {
    void ask(stack, query).then((response) => relay.send(bytes(response), port, '127.0.0.1'));
  });
  t.after(() => void relay.close());
  await once(relay.bind(0, '127.0.0.1'), 'listening');
  const resolver = new Resolver({ timeout: 60_000 });
  resolver.setServers([`127.0.0.1:${relay.address().port}`]);
  return resolver;
}

test('c-ares finds the names that getaddrinfo has, and no others', async (t) => {
  const stack = await node(t, {
    policy: { resolve: ['db', 'absent'], connect: [], bind: [] },
    outside: { gateway: 'ws://127.0.0.1:1', connect: ['api.example:443', 'localhost'] },
  });
  const resolver = await resolverOf(t, stack);
  for (const name of ['db', 'DB.', 'db.demo.internal', 'db.Demo.internal.']) {
    assert.deepEqual(await resolver.resolve4(name, { ttl: true }), [
      { address: '10.0.0.1', ttl: 0 },
    ]);
    assert.deepEqual(await resolver.resolve6(name), ['fd00:b7ab::1']);
  }
  assert.deepEqual(await resolver.resolve4('api.example'), ['198.18.0.1']);
  assert.deepEqual(await resolver.resolve6('app.localhost'), ['::1']);
  assert.equal((await resolver.resolveAny('db')).length, 2);
  await assert.rejects(resolver.resolve6('api.example'), { code: 'ENODATA' });
  for (const type of ['SRV', 'TXT', 'MX', 'CNAME', 'NS', 'SOA']) {
    await assert.rejects(resolver.resolve('db', type), { code: 'ENODATA' }, type);
  }
  for (const name of ['absent', 'secret', 'other.example', '_grpclb._tcp.db', '10.0.0.1']) {
    await assert.rejects(resolver.resolve4(name), { code: 'ENOTFOUND' }, name);
  }
  for (const name of ['1.0.0.127.in-addr.arpa', `1${'.0'.repeat(31)}.ip6.arpa`]) {
    assert.deepEqual(await resolver.resolvePtr(name), ['localhost']);
  }
  await assert.rejects(resolver.resolvePtr('1.0.0.10.in-addr.arpa'), { code: 'ENOTFOUND' });
});

test('a name that only has names below it gets an empty answer', async (t) => {
  const stack = await node(t, {
    policy: { resolve: ['db', 'app.site.test'] },
    clusterSite: { hostname: 'app.site.test', node: 'db', port: 80 },
    outside: { gateway: 'ws://127.0.0.1:1', connect: ['api.example:443', '*.cdn.invalid'] },
  });
  const resolver = await resolverOf(t, stack);
  const parents = `demo.internal INTERNAL site.test test example cdn.invalid invalid
    arpa in-addr.arpa 0.0.127.in-addr.arpa ip6.arpa 0.0.ip6.arpa`;
  for (const name of parents.split(/\s+/))
    await assert.rejects(resolver.resolve4(name), { code: 'ENODATA' }, name);
  for (const name of ['other.internal', 'mo.internal', 'demo', '10.in-addr.arpa', '1.ip6.arpa'])
    await assert.rejects(resolver.resolve4(name), { code: 'ENOTFOUND' }, name);
});

test('a simulation of earlier rules denies such a name', async (t) => {
  const resolver = await resolverOf(t, await node(t, { deniesParentNames: true }));
  for (const name of ['demo.internal', 'arpa'])
    await assert.rejects(resolver.resolve4(name), { code: 'ENOTFOUND' }, name);
});

test('the empty answer for an outside name is not authoritative', async (t) => {
  const stack = await node(t, { outside: { gateway: 'ws://127.0.0.1:1', connect: ['a.b:443'] } });
  const query = bytes('1234 0100 0001 0000 0000 0000 0161 0162 00 000f 0001');
  assert.match(await ask(stack, query), /^1234818000010000/);
});

const SOA = `00 0006 0001 00000000 002f 096c6f63616c686f737400 066e6f626f6479 07696e76616c6964 00 ${'00'.repeat(20)}`;
const DOTTED = '1064622e64656d6f2e696e7465726e616c 00 0001 0001';

for (const [what, query, response] of [
  [
    'EDNS keeps the bit DO and ignores a cookie',
    `0110 0001 0000 0000 0001 ${NAME} 000f 0001 00 0029 1000 0000 8000 000c 000a 0008 0102030405060708`,
    `8590 0001 0000 0001 0001 ${NAME} 000f 0001 ${SOA} 00 0029 04d0 0000 8000 0000`,
  ],
  [
    'a later version of EDNS gets BADVERS',
    `0100 0001 0000 0000 0001 ${QUESTION} 00 0029 1000 0001 0000 0000`,
    `8180 0001 0000 0000 0001 ${QUESTION} 00 0029 04d0 0100 0000 0000`,
  ],
  [
    'two OPT records get FORMERR',
    `0100 0001 0000 0000 0002 ${QUESTION} ${OPT} ${OPT}`,
    `8181 0001 0000 0000 0001 ${QUESTION} ${OPT}`,
  ],
  [
    'a dot within a label separates nothing',
    `0000 0001 0000 0000 0000 ${DOTTED}`,
    `8483 0001 0000 0001 0000 ${DOTTED} ${SOA}`,
  ],
  [
    'another class is refused',
    `0100 0001 0000 0000 0000 ${NAME} 0010 0003`,
    `8185 0001 0000 0000 0000 ${NAME} 0010 0003`,
  ],
  [
    'an update gets NOTIMP',
    `2800 0001 0000 0000 0000 ${QUESTION}`,
    `a884 0001 0000 0000 0000 ${QUESTION}`,
  ],
  ...Object.entries({
    'no question': '0000 0000 0000 0000',
    'a second question': `0002 0000 0000 0000 ${QUESTION} ${QUESTION}`,
    'a pointer to itself': '0001 0000 0000 0000 c00c 0001 0001',
    'a question that is cut off': `0001 0000 0000 0000 ${NAME} 0001`,
    'a name of 256 bytes': `0001 0000 0000 0000 026161 ${'0161'.repeat(126)} 00 0001 0001`,
  }).map(([name, rest]) => [`${name} gets FORMERR`, `0100 ${rest}`, '8181 0000 0000 0000 0000']),
]) {
  test(what, async (t) => {
    assert.equal(await ask(await node(t), bytes(`1234 ${query}`)), hex(bytes(`1234 ${response}`)));
  });
}

test('any bytes get a short response that repeats their ID, or none', () => {
  const valid = bytes(`1234 0100 0001 0000 0000 0001 ${QUESTION} ${OPT}`);
  for (const seed of testSeeds(3)) {
    const random = seededRandom(seed);
    const below = (limit: number): number => Math.floor(random() * limit);
    for (let round = 0; round < 2000; round++) {
      const message = Uint8Array.from({ length: below(below(4) ? 40 : 600) }, (_, i) =>
        below(12) ? (valid[i] ?? below(4)) : below(256),
      );
      const query = readQuery(message);
      const about = `seed ${seed}: ${hex(message)}`;
      assert.equal(query === undefined, message.length < 12 || (message[2] ?? 0) >= 0x80, about);
      if (query === undefined) continue;
      const response = writeResponse(query, { rcode: query.error ?? 0 });
      assert(response.length <= message.length + 11, about);
      assert.deepEqual(response.subarray(0, 2), message.subarray(0, 2), about);
      assert.equal(readQuery(response), undefined, about);
    }
  }
});

test('a slow lookup delays no other query, and its failure is SERVFAIL', async () => {
  const slow = Promise.withResolvers<IpAddress[]>();
  const server = new NameServer((name) =>
    name === 'dB.' ? slow.promise : Promise.resolve([loopbacks.ipv4]),
  );
  const respond = (query: Uint8Array): Promise<string> =>
    new Promise((resolve) => server.onDatagram(query, (response) => resolve(hex(response))));
  const first = respond(QUERY);
  assert.match(await respond(LOCAL_QUERY), /^56788580.*7f000001$/);
  slow.reject(new Error('the directory is lost'));
  assert.match(await first, /^12348182/);
});

test('a connection carries queries in any pieces, and the fastest is answered first', async (t) => {
  const stack = await node(t);
  const client = await connected(stack, nameServerAddress);
  for (const byte of framed(QUERY)) {
    await sendAll(client, Uint8Array.of(byte));
  }
  assert.equal(hex(await receiveExactly(client, RESPONSE.length + 2)), hex(framed(RESPONSE)));
  await sendAll(client, Buffer.concat([QUERY, Buffer.alloc(0), LOCAL_QUERY].map(framed)));
  client.connection.shutdownSend();
  assert.match(hex(await receiveAll(client)), RegExp(`^002b5678.*${hex(framed(RESPONSE))}$`));

  const impatient = await connected(stack, nameServerAddress);
  await sendAll(impatient, framed(QUERY));
  impatient.connection.reset('ECONNRESET');
  assert.equal(await ask(stack, QUERY), hex(RESPONSE));
});

test("a program's own server gets the queries while it has the port", async (t) => {
  const stack = await node(t);
  const refused = netError('ECONNREFUSED');
  for (const host of ['0.0.0.0', '127.0.0.1']) {
    assert.equal(await ask(stack, QUERY), hex(RESPONSE));
    const own = bound(stack, host, 53);
    bound(stack).send(QUERY, nameServerAddress);
    assert.equal(await next(own), hex(QUERY));
    await assert.rejects(connected(stack, nameServerAddress), refused);
    own.close();
  }
  const listener = await listening(stack, 'ipv4', 53);
  await sendAll(await connected(stack, nameServerAddress), QUERY);
  assert.equal(hex(await receiveExactly(await accepted(listener), QUERY.length)), hex(QUERY));
  assert.equal(await ask(stack, QUERY), hex(RESPONSE));
  listener.close();
  await connected(stack, nameServerAddress);
});

test('no other address answers', async (t) => {
  const stack = await node(t);
  for (const host of ['127.0.0.2', '10.0.0.1', '10.0.0.3']) {
    await assert.rejects(ask(stack, QUERY, at(host, 53)), netError('ECONNREFUSED'), host);
    await assert.rejects(connected(stack, at(host, 53)), netError('ECONNREFUSED'), host);
  }
});
