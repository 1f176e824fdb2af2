import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { listTree, MemoryMedium, MemoryStore, openDisk, writeFile } from '../disk/index.ts';
import { FileStore } from '../disk/store/file/store.ts';
import { Ownership } from '../disk/store/ownership.ts';
import type { Store } from '../disk/store/store.ts';
import { collectGarbage } from '../host/testing/garbage.ts';
import { ManualHost, testHost } from '../host/testing/hosts.ts';
import { Stack } from '../net/stack.ts';
import { memoryNetwork } from '../net/testing/placements.ts';
import { at, connected, listening, until } from '../net/testing/sockets.ts';
import { loadProgram, type Program } from '../wasi/program.ts';
import { RAN_ON, readingCommands } from '../wasi/testing/blocking-programs.ts';
import { watCommand } from '../wasi/testing/wat.ts';
import { Mounts } from './mounts.ts';
import { startNode, type RunningNode } from './run-node.ts';
import { PostedOutput, ReceivedInput } from './streams.ts';

/** A node whose timers never fire, so it cannot end by waiting for one. */
class TestNode extends ManualHost {
  readonly memories: WeakRef<WebAssembly.Memory>[] = [];
  /** Called from within a read that gets input. */
  onread: (() => void) | undefined;
  readonly stdin = new ReceivedInput(() => this.onread?.(), 65536);
  isBlocked = false;
  readonly disk;
  readonly running: RunningNode;

  constructor(
    program: Program | Promise<Program>,
    store: Store = new MemoryStore(),
    stack?: (host: TestNode) => Promise<Stack>,
  ) {
    super();
    const watch = this.stdin.watch.bind(this.stdin);
    this.stdin.watch = (callback) => ((this.isBlocked = true), watch(callback));
    const { promise, resolve } = Promise.withResolvers<Awaited<ReturnType<typeof openDisk>>>();
    this.disk = promise;
    const stdout = new PostedOutput(() => undefined, 65536);
    this.running = startNode(this, (signal) => ({
      program: Promise.resolve(program),
      mounts: openDisk(this, store, { signal }).then((disk) => {
        resolve(disk);
        return new Mounts([{ path: '/', disk, readOnly: false }]);
      }),
      stack: stack?.(this) ?? Promise.resolve(Stack.loopback(this)),
      cli: {
        ...{ args: [], env: [], cwd: '/', stdin: this.stdin, stdout, stderr: stdout },
        terminals: { stdin: false, stdout: false, stderr: false },
      },
      ...{ files: {}, outputs: [], trace: undefined, onstarted: () => undefined },
    }));
  }

  override async instantiate(
    module: WebAssembly.Module,
    imports: WebAssembly.Imports,
  ): Promise<WebAssembly.Instance> {
    const instance = await super.instantiate(module, imports);
    const { memory } = instance.exports;
    if (memory instanceof WebAssembly.Memory) this.memories.push(new WeakRef(memory));
    return instance;
  }

  async kill(): Promise<void> {
    this.running.kill();
    assert.deepEqual((await this.running.ended).outcome, { reason: 'killed' });
  }
}

async function blocked(program: Program, store?: Store): Promise<TestNode> {
  const node = new TestNode(program, store);
  await until(() => node.isBlocked);
  return node;
}

/** Returns a function that tells which of the node's components have run on after their call. */
function progressOf(node: TestNode): () => string {
  const memories = node.memories.map((memory) => memory.deref() ?? assert.fail());
  return () => memories.map(({ buffer }) => new Uint8Array(buffer)[RAN_ON]).join('');
}

const commands = await Promise.all(
  (await readingCommands()).map(async ({ name, bytes }) => ({
    name,
    program: await loadProgram(testHost, bytes),
  })),
);
const reader = commands[0]?.program ?? assert.fail();

for (const { name, program } of commands) {
  test(`${name} that is killed while blocked leaves no memory behind`, async () => {
    const memories = await blocked(program).then(async (node) => {
      await node.kill();
      return node.memories;
    });
    await nextTask();
    collectGarbage();
    assert.notEqual(memories.length, 0);
    assert.equal(memories.filter((memory) => memory.deref()).length, 0);
  });

  test(`${name} runs no code after a kill in any microtask of its waking`, async () => {
    for (let delay = 0, atKill = '0'; atKill.includes('0'); delay++) {
      const node = await blocked(program);
      const progress = progressOf(node);
      node.stdin.push(Uint8Array.of(1));
      for (let tick = 0; tick < delay; tick++) await Promise.resolve();
      atKill = progress();
      await node.kill();
      await nextTask();
      assert.equal(progress(), atKill, `after ${delay} microtasks`);
    }
  });

  test(`${name} does not return from a call that kills it`, async () => {
    const node = new TestNode(program);
    const { promise, resolve } = Promise.withResolvers<() => string>();
    node.stdin.push(Uint8Array.of(1));
    node.onread = () => {
      node.running.kill();
      resolve(progressOf(node));
    };
    const progress = await promise;
    await node.kill();
    assert.match(progress(), /^0+$/);
  });
}

test('a kill drops dirty data, keeps what was synced, and frees the disk', async () => {
  const medium = new MemoryMedium();
  const node = await blocked(reader, new MemoryStore(medium));
  const disk = await node.disk;
  await writeFile(disk, '/synced', Uint8Array.of(1));
  await disk.flush();
  await writeFile(disk, '/dirty', Uint8Array.of(2));
  await node.kill();
  const files = await listTree(await openDisk(testHost, new MemoryStore(medium)), '/');
  assert.deepEqual(
    files.map(({ path }) => path),
    ['', 'synced'],
  );
});

test('a kill leaves another node of the thread running', async () => {
  const [first, second] = await Promise.all([blocked(reader), blocked(reader)]);
  await first.kill();
  second.stdin.push(Uint8Array.of(1));
  assert.deepEqual((await second.running.ended).outcome, { reason: 'exit', status: 0 });
});

test('a kill does not wait for the program to be loaded', async () => {
  const medium = new MemoryMedium();
  await new TestNode(new Promise(() => undefined), new MemoryStore(medium)).kill();
  assert.equal(medium.owned, false);
});

test('a kill ends the wait for a disk that another node has', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-kill-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = (): Store =>
    new FileStore(testHost, 'disk', join(directory, 'disk'), '', { waitMs: 1e9 });
  const lock = (): Store => {
    const ownership = new Ownership(directory, { waitMs: 1e9 }, () => undefined);
    return Object.assign(new MemoryStore(), {
      open: (signal?: AbortSignal) => ownership.take(signal),
      close() {
        ownership.release();
        return Promise.resolve();
      },
    });
  };
  for (const create of [file, lock]) {
    const owner = create();
    await owner.open();
    await new TestNode(reader, create()).kill();
    await owner.close();
  }
});

test('a kill ends the wait of an exiting node for a peer that does not read', async (t) => {
  const network = memoryNetwork();
  t.after(() => network.close());
  await listening(await network.node({ ip: '10.0.0.9' }), 'ipv4', 80);
  const { promise: exiting, resolve } = Promise.withResolvers();
  const program = loadProgram(testHost, await watCommand({ body: '' }));
  const node = new TestNode(program, undefined, async (host) => {
    const stack = await network.node({ host });
    const { connection } = await connected(stack, at('10.0.0.9', 80));
    for (let round = 0; round < 100; round++) {
      connection.send(new Uint8Array(connection.sendable()));
      await nextTask();
    }
    resolve(stack.exiting);
    return stack;
  });
  await exiting;
  await node.kill();
  assert.equal((await network.ids()).length, 1);
});
