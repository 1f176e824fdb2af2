/** Ordinary mistakes with the entry points for servers, tests, prompts, descriptions and gateways. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as description from 'backtab/description';
import * as gateway from 'backtab/gateway';
import { joinNatively } from 'backtab/native';
import { registerServer } from 'backtab/prompt';
import { binary, bytesOf, converse, defineServer, read, textOf } from 'backtab/server';
import { forJest, forNodeTest, forVitest } from 'backtab/test';
import {
  assertNamed,
  formsOf,
  notData,
  notText,
  promise,
  wrong,
  type Row,
} from '../support/mistakes.ts';
import { kv } from './kv-package.ts';

const notObject = [promise, null, 5, 'x'];

test('a server takes its files and snapshots in each form of bytes', async () => {
  const first = await kv.start({ data: '/data' });
  const saved = await (await first.snapshot()).bytes();
  for (const form of [saved.buffer, new DataView(saved.buffer), new Blob([saved])]) {
    await first.restore(wrong(form));
    await (await kv.start({ from: wrong(form) })).stop();
  }
  await first.stop();
  for (const form of formsOf(bytesOf('héllo'))) {
    const options = wrong({ files: { '/given': form }, args: ['--help'], stdin: form });
    kv.validate({ files: { '/given': form } });
    const { outputs } = await kv.run({ ...(options as object), outputs: ['/given'] });
    assert.equal(textOf(outputs['/given'] ?? ''), 'héllo');
  }
});

test("a server's functions name each wrong argument, and say when it has ended", async (t) => {
  const server = await kv.start({ data: '/data' });
  t.after(() => server.stop());
  const snapshot = await server.snapshot();
  const ofStart = (key: string, ...values: unknown[]): Row => [
    key,
    (value) => kv.start({ [key]: value }).then((started) => started.stop()),
    values,
  ];
  const assets = { name: 'other', program: new URL('file:///other.wasm') };
  const recipe = () => wrong({});
  await assertNamed(t, [
    ...[kv.start, kv.validate, kv.simNode, kv.run, kv.prepareDisk, kv.spawn].map((call): Row => [
      'options',
      call,
      notObject,
    ]),
    ...['disc', 'prot', 'timeout'].map((key) => ofStart(key, 'x')),
    ...['port', 'timeoutMs', 'args', 'log', 'publish', 'shared', 'signal', 'cacheSize'].map((key) =>
      ofStart(key, '80', promise),
    ),
    ...['disk', 'name', 'network', 'from', 'data'].map((key) => ofStart(key, 5, promise)),
    ofStart('env', promise, new Map(), { A: promise }),
    ofStart('mounts', promise, new Map(), { '/a': { disc: 'a' } }, { '/a': promise }),
    ofStart('files', promise, ...notData.map((each) => ({ '/a': each }))),
    ['stdin', (value) => kv.run({ stdin: value }), [promise, 5, {}]],
    ['snapshot', (value) => server.restore(value), notData],
    ['location', (value) => snapshot.save(value), notText],
    ['ms', (value) => server.faults.latency(value), [promise, '5', null, undefined]],
    ['ms', (value) => server.clock.advance(value), [promise, '5', null, undefined]],
    ['time', (value) => server.clock.set(value), [promise, '5', null, undefined]],
    ['signal', (value) => server.kill(value), [9, 'TERM']],
    ['kind', defineServer, [...notObject, undefined]],
    ['assets', (value) => defineServer({ assets: value, options: {}, recipe }), [promise, {}]],
    [
      'options',
      (value) => defineServer({ assets, options: value, recipe }),
      [promise, { a: 'string' }],
    ],
    ['recipe', (value) => defineServer({ assets, options: {}, recipe: value }), [promise, {}]],
    ['seeds', () => defineServer(wrong({ assets, options: {}, recipe, seed: [] })), [0]],
    ['item', read.list, ['string', undefined]],
    ['data', bytesOf, notData],
    ['data', textOf, notData],
    ['bytes', binary.toBase64, notText],
    ['connection', (value) => converse(value, () => promise), notText],
  ]);
  await server.stop();
  const { faults, clock } = server;
  const calls = [
    () => server.connect(),
    () => server.snapshot(),
    () => server.restore(snapshot),
    ...[() => faults.crash(), () => faults.dropConnections(), () => faults.fillDisk()],
    ...[() => faults.heal(), () => faults.latency(1), () => clock.set(0), () => clock.advance(1)],
  ];
  for (const call of calls) await assert.rejects(call, { code: 'ERR_SERVER_ENDED' });
  server.unref().ref().kill();
});

test('the integrations of test runners name each wrong argument', async (t) => {
  const ofServer = (key: string, ...values: unknown[]): Row => [
    key,
    (value) => forJest({ redis: { [key]: value } }),
    values,
  ];
  await assertNamed(t, [
    ...[forVitest, forJest, forNodeTest].map((call): Row => [
      'servers',
      call,
      [...notObject, undefined],
    ]),
    ['redis', (value) => forJest({ redis: value }), [...notObject, true]],
    ['configuration', (value) => forJest({ redis: {} }, value), [promise, () => ({})]],
    ...['migrations', 'migrate', 'watch', 'fresh', 'variables'].map((key) =>
      ofServer(key, promise, 5, null),
    ),
    ofServer('init', promise, new Blob(['x']), new Map()),
    ['name', (value) => registerServer(value, () => promise), notText],
    ['function', (value) => registerServer('redis', value), [promise, undefined, {}]],
    ['options', (value) => joinNatively(value, { nats: 'nats://127.0.0.1:1' }), [promise]],
    ['server', (value) => joinNatively({}, value), [...notObject, undefined]],
  ]);
});

test('the readers of descriptions name each wrong argument', async (t) => {
  const { boolean, integer, list, message, name, object, oneOf, optional, string } = description;
  const readers = [
    ...[boolean, integer, string, name, description.destination, description.readNode],
    ...[description.processList, list(string), optional(string), oneOf('a')],
    ...[object({}), message({ a: {} })],
  ];
  await assertNamed(t, [
    ...readers.map((reader): Row => ['JsonValue', reader, [...notText, 'a']]),
    ['choices', () => oneOf(wrong(['a']))(new description.JsonValue('a')), [0]],
    ['read', optional, ['string', undefined]],
    ['fields', object, [...notObject, { a: 'string' }]],
    ['fields', (value) => description.without(value, 'a'), notObject],
    ['messages', message, notObject],
    ['options', description.nodeFieldsOf, notObject],
    ['node', description.namedDisksOf, notText],
  ]);
  assert.equal(description.isName(wrong(undefined)), false);
  assert.equal(description.hideCredentials(new URL('ws://a:b@c/')), 'ws://***@c/');
});

test("a gateway's functions take bytes in each synchronous form, and name each wrong argument", async (t) => {
  const { connectPacket, Destinations, packetOf, packetsIn, parsePacket } = gateway;
  const packet = packetOf(2, 1, bytesOf('héllo'));
  assert.deepEqual(packetOf(2, 1, 'héllo'), packet);
  assert.deepEqual(packetOf(2, 1, packet.slice(5).buffer), packet);
  assert.deepEqual(packetsIn(packet.buffer), [parsePacket(packet)]);
  const all = new Destinations(['*:80']);
  await assertNamed(t, [
    ['type', (value) => packetOf(value, 1), [undefined, 'data', promise]],
    ['stream', (value) => packetOf(2, value), [undefined, null, promise]],
    ['bytes', (value) => packetOf(2, 1, value), [promise, null, 5, new Blob([])]],
    ['length', (value) => gateway.newPacket(2, 1, value), [promise, '5', undefined]],
    ['value', (value) => gateway.packetOfNumber(3, 1, value), [promise, undefined]],
    ['host', (value) => connectPacket(1, 1, value, 80), [promise, undefined]],
    ['port', (value) => connectPacket(1, 1, 'a', value), [promise, undefined]],
    ['extensions', gateway.infoPacket, notText],
    ...[parsePacket, packetsIn].map((call): Row => ['message', call, notData]),
    ...[gateway.numberIn, gateway.parseConnect, gateway.parseInfo].map((call): Row => [
      'payload',
      call,
      notData,
    ]),
    ['text', gateway.parseAddress, notText],
    ['address', gateway.formatAddress, [...notText, '10.0.0.1']],
    ['entries', (value) => new Destinations(value), [...notText, 'a:80']],
    [
      'address',
      (value) => all.allowsAddress(value),
      [...notText, gateway.parseAddress('10.0.0.1')],
    ],
    ['address', (value) => all.saysAddress(value), [...notText, '10.0.0.1:80']],
  ]);
});
