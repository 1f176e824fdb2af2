import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import {
  findInode,
  MemoryMedium,
  MemoryStore,
  openDisk,
  readFile,
  writeFile,
  type Disk,
} from './disk/index.ts';
import { FileStore } from './disk/store/file/store.ts';
import { LoggedStore } from './disk/store/logged/store.ts';
import { tables } from './disk/store/store.ts';
import { PowerLossLog } from './disk/testing/power-loss-log.ts';
import { Random } from './disk/testing/random.ts';
import { addRecord } from './disk/testing/records.ts';
import { Changes } from './disk/store/logged/changes.ts';
import { RealHost } from './host/real-host.ts';
import { testHost } from './host/testing/hosts.ts';
import { MemoryCarrier } from './net/carrier/memory.ts';
import { Outbox } from './net/carrier/outbox.ts';
import type { Connection } from './net/tcp/connection.ts';
import { memoryNetwork } from './net/testing/placements.ts';
import {
  accepted,
  at,
  bytesOf,
  connected,
  listening,
  textOf,
  turns,
  until,
} from './net/testing/sockets.ts';
import { loadProgram } from './wasi/program.ts';
import { readingCommands } from './wasi/testing/blocking-programs.ts';
import { Mounts } from './worker/mounts.ts';
import { startNode } from './worker/run-node.ts';
import { PostedOutput, ReceivedInput } from './worker/streams.ts';

const directory = mkdtempSync(join(tmpdir(), 'backtab-invariant-'));
after(() => rmSync(directory, { recursive: true }));
const [command = assert.fail()] = await readingCommands();
const reader = await loadProgram(testHost, command.bytes);

const EVICTED = /invariant "dirty data is in memory and within its file" .* a bug in backtab/;
const REORDERED = /invariant "TCP sends each byte once and in order" .* a bug in backtab/;

/** The bug of a cache that evicts a dirty page. */
async function evictDirtyPage(disk: Disk): Promise<void> {
  await writeFile(disk, '/file', bytesOf('new'));
  const file = await findInode(disk, '/file');
  assert(file.type === 'file');
  file.pages.clear();
}

/** The bug of a send queue that loses bytes. It shows at the next segment. */
function loseBytes(t: TestContext, connection: Connection): void {
  connection.send(bytesOf('first'));
  t.mock.method(Outbox.prototype, 'push', () => undefined, { times: 1 });
  connection.send(bytesOf('lost'));
  connection.send(bytesOf('last'));
}

/** What a connection receives until it is reset. */
async function receivedUntilReset(connection: Connection): Promise<string> {
  await until(() => connection.failed.ready());
  const bytes = new Uint8Array(100);
  const text = textOf(bytes.subarray(0, connection.receive(bytes)));
  assert.throws(() => connection.available(), { code: 'ECONNRESET' });
  return text;
}

const contentsOf = (medium: MemoryMedium) => tables.map((table) => medium.read(table, undefined));

/** A node whose program waits for input. It has a disk in a file, one in memory, and a peer. */
async function startWithPeer(t: TestContext) {
  const host = new RealHost();
  const network = memoryNetwork(new MemoryCarrier(testHost));
  t.after(() => network.close());
  const listener = await listening(await network.node(), 'ipv4', 7000);
  const path = join(mkdtempSync(join(directory, 'node-')), 'disk');
  const medium = new MemoryMedium();
  const parts = Promise.withResolvers<[Disk, Disk, Awaited<ReturnType<typeof network.node>>]>();
  const started = Promise.withResolvers<unknown>();
  const stdout = new PostedOutput(() => undefined, 65536);
  const { ended } = startNode(host, () => {
    const options = { writeBackMs: Infinity };
    parts.resolve(
      Promise.all([
        openDisk(host, new FileStore(host, 'disk', path, ''), options),
        openDisk(host, new MemoryStore(medium), { ...options, defersSyncs: true }),
        network.node({ host }),
      ]),
    );
    return {
      program: Promise.resolve(reader),
      mounts: parts.promise.then(
        ([disk, memory]) =>
          new Mounts([
            { path: '/', disk, readOnly: false },
            { path: '/tmp', disk: memory, readOnly: false },
          ]),
      ),
      stack: parts.promise.then(([, , stack]) => stack),
      cli: {
        ...{ args: [], env: [], cwd: '/', stdout, stderr: stdout },
        stdin: new ReceivedInput(() => undefined, 65536),
        terminals: { stdin: false, stdout: false, stderr: false },
      },
      ...{ files: {}, outputs: [], trace: undefined, onstarted: started.resolve },
    };
  });
  await started.promise;
  const [disk, memory, stack] = await parts.promise;
  const { connection } = await connected(stack, at('10.0.0.1', 7000));
  const peer = (await accepted(listener)).connection;
  await writeFile(disk, '/file', bytesOf('old'));
  await disk.flush();
  // A kill would still store this.
  await writeFile(memory, '/file', bytesOf('deferred'));
  await memory.sync();
  const stored = () => [readFileSync(path), contentsOf(medium)];
  const before = stored();
  const assertStopped = async (message: RegExp): Promise<void> => {
    const { outcome } = await ended;
    assert(outcome.reason === 'error');
    assert.match(outcome.message, message);
    assert.deepEqual(stored(), before);
    const again = await openDisk(testHost, new FileStore(testHost, 'disk', path, ''));
    assert.equal(textOf(await readFile(again, '/file')), 'old');
    await again.close();
  };
  return { disk, connection, peer, assertStopped };
}

test("a disk's broken invariant ends its node, which stores and sends nothing more", async (t) => {
  const [node, other] = [await startWithPeer(t), await startWithPeer(t)];
  await evictDirtyPage(node.disk);
  node.connection.send(bytesOf('sent'));
  node.connection.send(bytesOf('queued'));
  await assert.rejects(node.disk.flush(), { code: 'EIO', message: EVICTED });
  assert.throws(() => node.connection.send(bytesOf('later')), EVICTED);
  await node.assertStopped(EVICTED);
  assert.match(await receivedUntilReset(node.peer), /^(sent)?$/);

  // The other node of this thread runs on, until an invariant of its stack breaks.
  await writeFile(other.disk, '/file', bytesOf('dirty'));
  loseBytes(t, other.connection);
  await other.assertStopped(REORDERED);
  assert.match(await receivedUntilReset(other.peer), /^(first)?$/);
});

test("a page's disk stops alone, also in a write-back that has no caller", async (t) => {
  const logged = t.mock.method(console, 'error', () => undefined);
  const [host, medium] = [new RealHost(), new MemoryMedium()];
  const disk = await openDisk(host, new MemoryStore(medium), { writeBackMs: 0 });
  const before = contentsOf(medium);
  await evictDirtyPage(disk);
  await until(() => logged.mock.callCount() === 1);
  assert.match(String(logged.mock.calls[0]?.arguments[1]), EVICTED);
  await assert.rejects(writeFile(disk, '/other', bytesOf('x')), EVICTED);
  await assert.rejects(disk.close(), EVICTED);
  assert.deepEqual(contentsOf(medium), before);
  const again = await openDisk(host, new MemoryStore(medium));
  await writeFile(again, '/other', bytesOf('x'));
  await again.close();
});

test("a page's stack stops alone", async (t) => {
  t.mock.method(console, 'error', () => undefined);
  const host = new RealHost();
  const network = memoryNetwork(new MemoryCarrier(testHost));
  t.after(() => network.close());
  const listener = await listening(await network.node({ host }), 'ipv4', 7000);
  const { connection } = await connected(await network.node({ host }), at('10.0.0.1', 7000));
  const peer = (await accepted(listener)).connection;
  loseBytes(t, connection);
  assert.match(await receivedUntilReset(peer), /^(first)?$/);
  assert.throws(() => connection.available(), REORDERED);
  await connected(await network.node({ host }), at('10.0.0.1', 7000));
});

test('a drain that would lose a record stops the store, and the log keeps that record', async (t) => {
  t.mock.method(console, 'error', () => undefined);
  const [medium, place] = [new MemoryMedium(), new PowerLossLog(new Random(1))];
  const host = Object.assign(new RealHost(), { systemTime: () => place.host.systemTime() });
  const open = async (): Promise<LoggedStore> => {
    const inner = Object.assign(new MemoryStore(medium), { delete: () => Promise.resolve() });
    const store = new LoggedStore(host, inner, place, { log: true, maxSize: 1 << 20 });
    await store.open();
    return store;
  };
  const store = await open();
  await store.commit([addRecord(1)], 'strict');
  await turns(2);
  place.wait(60);
  await store.commit([addRecord(2)], 'strict');
  // The bug of a commit that is logged, and then forgotten.
  t.mock.method(Changes.prototype, 'addRecord', () => undefined, { times: 1 });
  await store.commit([addRecord(3)], 'strict');
  const lost = t.mock.fn<(error: Error) => void>();
  store.onlost = lost;
  await store.close();
  assert.match(String(lost.mock.calls[0]?.arguments[0]), /a drain has each record/);
  assert.deepEqual(medium.keys('journal', undefined), [1, 2]);
  await (await open()).close();
  assert.deepEqual(medium.keys('journal', undefined), [1, 2, 3]);
});
