/** What the interfaces of 0.3 add to those of 0.2, seen from the host's side of their streams. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Chunk } from '../../abi/async/buffer.ts';
import { Pending } from '../../abi/async/pending.ts';
import { Stream } from '../../abi/async/stream.ts';
import { MemoryStore, openDisk } from '../../disk/index.ts';
import { DescriptorFlags, OpenFlags, type Descriptor } from '../../generated/p3/filesystem.ts';
import type { IpSocketAddress, SocketsInterfaces, TcpSocket } from '../../generated/p3/sockets.ts';
import type { World } from '../../generated/world.ts';
import { testHost } from '../../host/testing/hosts.ts';
import { Stack } from '../../net/stack.ts';
import * as p2Filesystem from '../filesystem.ts';
import { alwaysReady } from '../io.ts';
import * as p2Sockets from '../sockets.ts';
import { createFilesystem } from './filesystem.ts';
import { createSockets } from './sockets.ts';

const ok = { tag: 'ok' };
const err = (tag: string): unknown => ({ tag: 'err', val: { tag } });
const thrown = (tag: string): object => ({ payload: { tag } });
const loopback = (port: number): IpSocketAddress => ({
  tag: 'ipv4',
  val: { port, address: [127, 0, 0, 1] },
});

async function settled<T>(result: T | Promise<T> | Pending<T>): Promise<T> {
  if (!(result instanceof Pending)) return await result;
  return (await new Promise<() => T>((resolve) => result.start(resolve)))();
}

/** A stream of this text, so many times. */
function streamOf(text: string, times = 1): Stream<Uint8Array> {
  let left = times;
  return Stream.from({
    ...alwaysReady,
    read: (_, target) => left-- > 0 && (target.put(Buffer.from(text)), true),
    close: () => undefined,
  });
}

/** Reads a stream until it ends, or drops it after so many chunks. */
function chunksOf<C extends Chunk>(stream: Stream<C>, limit = Infinity): Promise<C[]> {
  const chunks: C[] = [];
  return new Promise((resolve) => {
    stream.pipeTo({
      ...alwaysReady,
      room: () => 64,
      write: (chunk) => chunks.push(chunk) < limit,
      close: () => resolve(chunks),
    });
  });
}

async function textOf(stream: Stream<Uint8Array>): Promise<string> {
  return Buffer.concat(await chunksOf(stream)).toString();
}

async function root(): Promise<Descriptor> {
  const disk = await openDisk(testHost, new MemoryStore(), { writeBackMs: Infinity });
  const world = p2Filesystem.createFilesystem({
    host: testHost,
    mounts: [{ path: '/', disk }],
  }) as World;
  const [preopen, ...others] = createFilesystem(world)['wasi:filesystem/preopens'].getDirectories();
  assert.ok(preopen !== undefined);
  assert.deepEqual([preopen[1], others], ['/', []]);
  return preopen[0];
}

const sockets = (): SocketsInterfaces =>
  createSockets(p2Sockets.createSockets(Stack.loopback(testHost)) as World);

/** A client and the socket that a listener has accepted. Neither was bound explicitly. */
async function connectedPair(): Promise<[TcpSocket, TcpSocket]> {
  const types = sockets()['wasi:sockets/types'];
  const [listener, client] = [types.tcpSocketCreate('ipv4'), types.tcpSocketCreate('ipv4')];
  const accepting = chunksOf(await listener.listen(), 1);
  const { port } = listener.getLocalAddress().val;
  // Its stream keeps it listening.
  listener[Symbol.dispose]?.();
  await settled(client.connect(loopback(port)));
  const [accepted] = (await accepting).flat();
  assert.ok(accepted !== undefined);
  const late = types.tcpSocketCreate('ipv4');
  await assert.rejects(
    async () => await settled(late.connect(loopback(port))),
    thrown('connection-refused'),
  );
  return [client, accepted];
}

test('a file is written, appended to and read through streams that outlive its descriptor', async () => {
  const file = await settled((await root()).openAt(0, 'file', OpenFlags.create, 0));
  assert.equal(file.getFlags(), DescriptorFlags.read | DescriptorFlags.write);
  assert.deepEqual(await file.writeViaStream(streamOf('ab', 2), 1n).read(), ok);
  assert.deepEqual(await file.appendViaStream(streamOf('c')).read(), ok);
  assert.equal((await settled(file.stat())).size, 6n);
  const [data, ending] = file.readViaStream(0n);
  file[Symbol.dispose]?.();
  assert.equal(await textOf(data), '\0ababc');
  assert.deepEqual(await ending.read(), ok);
});

test('a transfer that cannot begin ends its stream, and has the error in its future', async () => {
  const directory = await root();
  const [data, ending] = directory.readViaStream(0n);
  assert.deepEqual([await textOf(data), await ending.read()], ['', err('is-directory')]);
  await settled(directory.openAt(0, 'file', OpenFlags.create, 0));
  const file = await settled(directory.openAt(0, 'file', 0, DescriptorFlags.read));
  assert.deepEqual(await file.writeViaStream(streamOf('x'), 0n).read(), err('bad-descriptor'));
  assert.deepEqual(await file.readViaStream(2n ** 63n)[1].read(), err('invalid'));
  assert.deepEqual(await file.readDirectory()[1].read(), err('not-directory'));
});

test('a directory is listed in pieces', async () => {
  const directory = await root();
  const names = Array.from({ length: 100 }, (_, i) => `entry ${i}`);
  for (const name of names) await settled(directory.createDirectoryAt(name));
  const [entries, ending] = directory.readDirectory();
  const listed = (await chunksOf(entries)).flat();
  assert.deepEqual(listed.map(({ name }) => name).sort(), names.sort());
  assert.deepEqual([listed[0]?.type, await ending.read()], [{ tag: 'directory' }, ok]);
});

test("times before 1970 are kept, and the kernel's special paths are invalid", async () => {
  const directory = await root();
  const time = { tag: 'timestamp', val: { seconds: -5n, nanoseconds: 1 } } as const;
  await settled(directory.setTimes(time, time));
  assert.deepEqual((await settled(directory.stat())).dataModificationTimestamp, time.val);
  assert.throws(() => directory.openAt(0, '\0self', 0, 0), thrown('invalid'));
  await settled(directory.symlinkAt('..', 'up'));
  assert.throws(() => directory.removeDirectoryAt('up/'), thrown('not-permitted'));
});

test('each direction of a connection ends with its stream, also after the socket was dropped', async () => {
  const [client, server] = await connectedPair();
  const [request, received] = server.receive();
  const [response] = client.receive();
  assert.deepEqual(await client.receive()[1].read(), err('invalid-state'));
  const sent = client.send(streamOf('ping'));
  assert.deepEqual(await client.send(streamOf('again')).read(), err('invalid-state'));
  client[Symbol.dispose]?.();
  assert.deepEqual(
    [await textOf(request), await received.read(), await sent.read()],
    ['ping', ok, ok],
  );
  server.send(streamOf('pong')).drop();
  assert.equal(await textOf(response), 'pong');
  server[Symbol.dispose]?.();
});

test('sending to a peer that has gone fails in the future', async () => {
  const [client, server] = await connectedPair();
  server[Symbol.dispose]?.();
  assert.deepEqual(await client.send(streamOf('x', Infinity)).read(), err('connection-reset'));
  client[Symbol.dispose]?.();
});

test('a UDP socket binds itself, and a cancelled receive loses no datagram', async () => {
  const types = sockets()['wasi:sockets/types'];
  const [receiver, sender] = [types.udpSocketCreate('ipv4'), types.udpSocketCreate('ipv4')];
  assert.throws(() => receiver.receive(), thrown('invalid-state'));
  assert.throws(() => sender.send(Buffer.of(1), undefined), thrown('invalid-argument'));
  assert.throws(() => sender.disconnect(), thrown('invalid-state'));
  receiver.bind(loopback(0));
  const waiting = receiver.receive();
  assert.ok(waiting instanceof Pending);
  const cancel = waiting.start(() => assert.fail('it was cancelled'));
  sender.connect(receiver.getLocalAddress());
  void sender.send(Buffer.of(7), undefined);
  cancel();
  const [data, from] = await settled(receiver.receive());
  assert.deepEqual([[...data], from], [[7], sender.getLocalAddress()]);
});

test('a name resolves to all its addresses at once', async () => {
  const lookup = sockets()['wasi:sockets/ip-name-lookup'];
  const addresses = await settled(lookup.resolveAddresses('localhost'));
  assert.deepEqual(
    addresses.map(({ tag }) => tag),
    ['ipv4', 'ipv6'],
  );
  assert.throws(() => lookup.resolveAddresses('a b'), thrown('invalid-argument'));
  await assert.rejects(
    async () => await settled(lookup.resolveAddresses('nobody')),
    thrown('name-unresolvable'),
  );
});
