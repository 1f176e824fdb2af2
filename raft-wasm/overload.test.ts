/**
 * No client can make raftd run out of memory. Native nodes must stay within the bound that the manual
 * states, and WebAssembly nodes have twice their --max-memory.
 */
import assert from 'node:assert/strict';
import { spawn as spawnProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { spawn } from 'backtab';
import { freePorts } from '../shim/src/net/testing/ports.ts';
import { scaled } from '../tests/support/settings.ts';
import { until } from '../tests/support/until.ts';
import { encodeCommand, RedisClient, type Reply } from './testing/redis-client.ts';

const MiB = 1 << 20;
const build = join(import.meta.dirname, '../build');
const scratch = mkdtempSync(join(tmpdir(), 'raftd-overload-'));
after(() => rmSync(scratch, { recursive: true, force: true, maxRetries: 5 }));
process.env['BACKTAB_DISKS'] = scratch;

/** A running node. */
interface Running {
  readonly port: number;
  readonly ended: Promise<unknown>;
  /** Its peak resident memory, if the system tells. */
  peak?(): number;
  kill(): void;
}

interface Platform {
  readonly name: string;
  readonly maxMemory: number;
  readonly largestRequest: number;
  /** Returns what starts a node of a new cluster of three. */
  prepare(cluster: string, args: string[]): Promise<(id: number) => Promise<Running>>;
}

const native: Platform = {
  name: 'natively',
  maxMemory: 64 * MiB,
  largestRequest: 64 * MiB,
  async prepare(cluster, args) {
    const ports = await freePorts(6);
    const peers = [1, 2, 3].map((id) => `${id}=127.0.0.1:${ports[id + 2]}`).join();
    return (id) => {
      const port = ports[id - 1] ?? 0;
      const data = join(scratch, `${cluster}${id}`);
      const own = ['--id', id, '--peers', peers, '--client', port, '--data', data].map(String);
      const child = spawnProcess(join(build, 'native/raft-wasm/raftd'), [...own, ...args], {
        stdio: ['ignore', 'ignore', 'inherit'],
      });
      const status = (): string => readFileSync(`/proc/${child.pid}/status`, 'utf8');
      return Promise.resolve({
        port,
        ended: once(child, 'exit'),
        peak: () => 1024 * Number(/^VmHWM:\s*(\d+)/m.exec(status())?.[1]),
        kill: () => void child.kill('SIGKILL'),
      });
    };
  },
};

const webAssembly = (addressSpace: number): Platform => ({
  name: 'in WebAssembly',
  maxMemory: 128 * MiB,
  largestRequest: 8 * MiB,
  prepare(cluster, args) {
    setFlagsFromString(`--wasm-max-mem-pages=${addressSpace / 65_536}`);
    const peers = [1, 2, 3].map((id) => `${id}=${cluster}${id}:7000`).join();
    return Promise.resolve(async (id) => {
      const node = spawn({
        program: join(build, 'wasm/raft-wasm/raftd.wasm'),
        name: `${cluster}${id}`,
        disk: `${cluster}${id}`,
        args: ['--id', String(id), '--peers', peers, '--data', '/raft', ...args],
      });
      const { port } = await node.publish(6379);
      return { port, ended: node.exited, kill: () => node.kill() };
    });
  },
});

let clusters = 0;

/** Nodes that end with the test. One that ends by itself fails it. */
class Nodes {
  running: Running[] = [];
  readonly #launch: (id: number) => Promise<Running>;
  readonly #died = Promise.withResolvers<never>();
  readonly #sockets: Socket[] = [];

  private constructor(launch: (id: number) => Promise<Running>) {
    this.#launch = launch;
    this.#died.promise.catch(() => undefined);
  }

  static async start(context: TestContext, platform: Platform, ids: number[]): Promise<Nodes> {
    const args = ['--max-memory', platform.maxMemory, '--log-level', 'error'];
    const patient = ['--request-timeout-ms', 20_000, '--election-ticks', 30];
    const name = `cluster${++clusters}-`;
    const nodes = new Nodes(await platform.prepare(name, [...args, ...patient].map(String)));
    context.after(() => nodes.stop());
    await nodes.add(ids);
    return nodes;
  }

  /** Starts nodes, and waits until all have applied a write. */
  async add(ids: number[]): Promise<void> {
    for (const id of ids) {
      const node = await this.#launch(id);
      this.running.push(node);
      void node.ended.then((end) => {
        const error = new Error(`node ${id} ended: ${JSON.stringify(end)}`);
        if (this.running.includes(node)) this.#died.reject(error);
      });
    }
    await this.watch(this.settle());
  }

  async settle(): Promise<void> {
    for (const at of this.running.keys()) {
      const write = (): Promise<Reply> => this.ask(at, 'DEL', 'nothing').catch(() => null);
      await until('a write is answered', async () => (await this.watch(write())) === 0);
    }
  }

  async stop(): Promise<void> {
    this.hangUp();
    const stopped = this.running.splice(0);
    for (const node of stopped) node.kill();
    await Promise.all(stopped.map((node) => node.ended));
  }

  watch<T>(work: Promise<T>): Promise<T> {
    return Promise.race([this.#died.promise, work]);
  }

  /** A connection to a node, by any number. It reads nothing by itself. */
  socket(at: number): Socket {
    const socket = connect(this.running[at % this.running.length]?.port ?? 0, '127.0.0.1');
    this.#sockets.push(socket.on('error', () => undefined));
    return socket;
  }

  client(at: number): RedisClient {
    return new RedisClient(this.socket(at));
  }

  async ask(at: number, ...command: (string | number)[]): Promise<Reply> {
    const client = this.client(at);
    return await client.ask(...command).finally(() => client.close());
  }

  async field(at: number, name: string): Promise<number> {
    return Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(String(await this.ask(at, 'INFO')))?.[1]);
  }

  /** Has each of many new clients send these bytes, and read nothing. */
  flood(clients: number, ...parts: Buffer[]): void {
    for (let at = 0; at < clients; at++) {
      const socket = this.socket(at);
      for (const part of parts) socket.write(part);
    }
  }

  hangUp(): void {
    for (const socket of this.#sockets.splice(0)) socket.destroy();
  }

  /** Waits until every node has disconnected a client, and checks that others are served. */
  async expectEvictions(load: () => void): Promise<void> {
    const places = [...this.running.keys()];
    const before = await Promise.all(places.map((at) => this.field(at, 'evicted_clients')));
    load();
    for (const at of places) {
      await until('a client is evicted', async () => {
        assert.equal(await this.watch(this.ask(at, 'DEL', 'nothing')), 0);
        return (await this.field(at, 'evicted_clients')) > (before[at] ?? 0);
      });
    }
  }
}

const value = 'x'.repeat(4_000_000);
const bytesOf = (...command: (string | number)[]): Buffer => Buffer.from(encodeCommand(command));
const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));
/** The different replies, each by its first word. */
const kinds = (replies: Reply[]): string[] =>
  [
    ...new Set(
      replies.map((reply) => /\w{0,9}/.exec(String(reply).replace('Error: ', ''))?.[0] ?? ''),
    ),
  ].toSorted();

/** Fills the database by a pipeline of copies through every node. */
async function fill(nodes: Nodes, platform: Platform): Promise<void> {
  assert.equal(await nodes.ask(0, 'SET', 'template', value), 'OK');
  const replies = await Promise.all(
    nodes.running.flatMap((_, at) => {
      const client = nodes.client(at);
      return times(100, (i) => client.ask('COPY', 'template', `copy${at}-${i}`));
    }),
  );
  assert.deepEqual(kinds(replies), ['1', 'OOM']);
  const keys = 1 + replies.filter((reply) => reply === 1).length;
  assert.equal(await nodes.ask(1, 'DBSIZE'), keys);
  assert.ok(Math.abs(keys * value.length - platform.maxMemory) < 3 * value.length, `${keys} keys`);
}

const loads: Record<string, (nodes: Nodes, platform: Platform) => Promise<void>> = {
  'a pipeline of copies': fill,

  async 'many writers of large values, who are all answered'(nodes) {
    const writes = times(scaled(24, 150), (at) => nodes.ask(at, 'SET', 'large', value));
    assert.deepEqual(kinds(await Promise.all(writes)), ['OOM']);
  },

  async 'the largest requests, and larger ones'(nodes, { largestRequest }) {
    for (const size of [largestRequest - 1000, 60_000_000]) {
      const large = 'x'.repeat(size);
      const writes = times(3, (at) => nodes.ask(at, 'SET', 'large', large));
      assert.deepEqual(kinds(await Promise.all(writes)), ['OOM']);
    }
  },

  async 'many readers of a large value, who are all answered'(nodes) {
    const reads = times(scaled(30, 300), async (at) => {
      const client = nodes.client(at);
      const replies = [
        client.ask('DEL', 'nothing'),
        client.ask(at % 2 ? 'GET' : 'GETEX', 'template'),
      ];
      assert.ok((await Promise.all(replies))[1] === value);
    });
    await Promise.all(reads);
  },

  async 'requests that stop half-way'(nodes, { largestRequest }) {
    const half = bytesOf('SET', 'half', 'x'.repeat(largestRequest - 1000)).subarray(0, 5 * MiB);
    await nodes.expectEvictions(() => nodes.flood(200, half));
    assert.equal(await nodes.ask(0, 'EXISTS', value), 0);
  },

  async 'a million tiny arguments'(nodes) {
    const request = Buffer.from(`*1000001\r\n$3\r\nDEL\r\n${'$1\r\nx\r\n'.repeat(999_999)}`);
    await nodes.expectEvictions(() => nodes.flood(30, request));
  },

  async 'open transactions, names and watched keys'(nodes) {
    const set = bytesOf('SET', 'a', value);
    const watch = Buffer.from(encodeCommand(['WATCH', ...times(100_000, (i) => i)]));
    await nodes.expectEvictions(() => {
      nodes.flood(60, bytesOf('CLIENT', 'SETNAME', value));
      nodes.flood(60, watch);
      nodes.flood(60, bytesOf('MULTI'), set, set, set);
    });
  },

  async 'replies that clients do not read'(nodes) {
    const get = bytesOf('GET', 'template');
    await nodes.expectEvictions(() => nodes.flood(scaled(300, 1000), get, get, get, get));
    assert.ok((await nodes.ask(0, 'GET', 'template')) === value);
  },

  async 'replies to writes that clients do not read'(nodes) {
    // The small replies make the node expect more of them.
    const small = Buffer.concat(times(100, () => bytesOf('GETEX', 'nothing')));
    const large = Buffer.concat(times(100, () => bytesOf('GETEX', 'template')));
    await nodes.expectEvictions(() => nodes.flood(30, small, large));
  },

  async 'clients that flood it without reading, and then reset their connections'(nodes) {
    const echoes = Buffer.concat(times(10_000, () => bytesOf('ECHO', 'x'.repeat(1500))));
    const commands = (): Promise<number> => nodes.field(0, 'total_commands_processed');
    for (let i = 0; i < 300; i++) nodes.socket(0).write(echoes);
    let before = 0;
    await until('all of them are blocked', async () => {
      const earlier = before;
      before = await commands();
      return before > 10_000 && before === earlier + 1;
    });
  },

  async 'giant replies'(nodes) {
    const mget = await nodes.ask(0, 'MGET', ...times(100, () => 'template'));
    assert.match(String(mget), /ERR the reply is left out|TRYAGAIN .* no memory/);
    const client = nodes.client(2);
    const queued = [client.ask('MULTI'), ...times(100, () => client.ask('GETEX', 'template'))];
    const [replies] = await Promise.all([client.ask('EXEC'), ...queued]);
    assert.ok(Array.isArray(replies) && replies[0] === value);
    assert.match(String(replies.at(-1)), /reply is left out/);
    const socket = nodes.socket(1);
    socket.write(`*1000002\r\n$7\r\nCOMMAND\r\n$4\r\nINFO\r\n${'$3\r\nset\r\n'.repeat(1_000_000)}`);
    const answer = await Promise.race([once(socket, 'data'), once(socket, 'close')]);
    assert.match(String(answer), /^-ERR the reply is too long/);
  },

  async 'large writes beside the longest unread replies'(nodes, { largestRequest }) {
    const large = 'x'.repeat(largestRequest - 1000);
    const mget = bytesOf('MGET', ...times(4, () => 'template'));
    nodes.flood(6, mget, mget);
    const writes = times(18, (at) => nodes.ask(at, 'SET', 'large', at < 3 ? large : value));
    assert.ok(!kinds(await Promise.all(writes)).includes('OK'));
  },
};

for (const platform of [native, webAssembly(256 * MiB)]) {
  test(`a full cluster survives its clients ${platform.name}`, async (context) => {
    const nodes = await Nodes.start(context, platform, [1, 2, 3]);
    const hasLimit = async (): Promise<boolean> => (await nodes.field(0, 'raft_maxmemory')) > 0;
    await until('the limit is in force', hasLimit);
    for (const [name, load] of Object.entries(loads)) {
      await context.test(name, async (step) => {
        await nodes.watch(load(nodes, platform)).finally(() => nodes.hangUp());
        await nodes.settle();
        const peak = Math.max(...nodes.running.map((node) => node.peak?.() ?? 0));
        if (peak > 0) step.diagnostic(`peak: ${Math.round(peak / MiB)} MiB resident`);
        assert.ok(
          peak < 2 * platform.maxMemory + 8 * platform.largestRequest,
          `${peak} bytes are resident`,
        );
      });
    }
    const keys = await nodes.ask(0, 'DBSIZE');
    await nodes.stop();
    await nodes.add([1, 2, 3]);
    assert.equal(await nodes.ask(1, 'DBSIZE'), keys);
    assert.equal(await nodes.ask(0, 'FLUSHALL'), 'OK');
    assert.equal(await nodes.ask(2, 'SET', 'large', value), 'OK');
  });

  test(`the limit holds before all members have started ${platform.name}`, async (context) => {
    const nodes = await Nodes.start(context, platform, [1, 2]);
    await nodes.watch(fill(nodes, platform));
    assert.equal(await nodes.field(0, 'raft_maxmemory'), 0);
    await nodes.add([3]);
    await until(async () => (await nodes.field(2, 'raft_maxmemory')) === platform.maxMemory);
  });
}

test('a large value can be read in WebAssembly whose memory cannot grow', async (context) => {
  const nodes = await Nodes.start(context, webAssembly(256 * MiB), [1, 2, 3]);
  const size = 60_000_000;
  await until(async () => (await nodes.field(0, 'raft_maxmemory')) > 0);
  assert.equal(await nodes.ask(0, 'SETRANGE', 'large', size - 1, 'x'), size);
  assert.equal(String(await nodes.watch(nodes.ask(1, 'GET', 'large'))).length, size);
});

for (const platform of [native, webAssembly(4096 * MiB)]) {
  test(`values that fit the limit can be written and read ${platform.name}`, async (context) => {
    const nodes = await Nodes.start(context, platform, [1, 2, 3]);
    const half = 'x'.repeat(28_000_000);
    const writer = nodes.client(0);
    assert.equal(await writer.ask('SET', 'whole', half), 'OK');
    assert.equal(await writer.ask('APPEND', 'whole', half), 2 * half.length);
    assert.ok((await nodes.ask(1, 'GET', 'whole')) === half + half);
    // Behind a write, a read goes through the log.
    const reader = nodes.client(2);
    const replies = await Promise.all([reader.ask('DEL', 'nothing'), reader.ask('GET', 'whole')]);
    assert.ok(replies[1] === half + half);
    const twice = await reader.ask('MGET', 'whole', 'whole');
    assert.ok(Array.isArray(twice) && twice[1] === half + half);
    const giant = await reader.ask('MGET', ...times(5, () => 'whole'));
    assert.match(String(giant), /reply is left out/);

    assert.equal(await writer.ask('FLUSHALL'), 'OK');
    const large = 'y'.repeat(60 * MiB);
    const queued = [['MULTI'], ['SET', 'a', large], ['EXPIRE', 'a', 1000], ['EXEC']];
    const results = await Promise.all(queued.map((command) => reader.ask(...command)));
    assert.deepEqual(results.at(-1), ['OK', 1]);
    // Another client's requests make the node look for clients that hold too much.
    const swapped = writer.ask('GETSET', 'a', large);
    const other = nodes.client(0);
    while ((await Promise.race([swapped, other.ask('PING')])) === 'PONG') continue;
    assert.ok((await swapped) === large);
    assert.ok((await writer.ask('ECHO', large)) === large);
  });
}
