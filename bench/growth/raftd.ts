/** The works of raftd. They run in a page and in Node.js, with the client there, and return milliseconds. */
import type * as Backtab from '../../shim/src/index.ts';
import { stop, type Api } from './nodes.ts';
import { median, timed } from './timing.ts';

/** Sends commands, and resolves to their replies once these have `lines` lines in all. */
type Ask = (commands: string, lines: number) => Promise<string>;

const command = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** A cluster on new disks, whose members start on demand. */
class Cluster {
  readonly #backtab: Api;
  readonly #program: string;
  readonly #peers: string;
  readonly #name = crypto.randomUUID();
  readonly #network: ReturnType<Api['network']>;
  readonly #nodes: Backtab.Node[] = [];

  constructor(backtab: Api, program: string, members: number) {
    this.#backtab = backtab;
    this.#program = program;
    this.#peers = Array.from({ length: members }, (_, i) => `${i + 1}=n${i + 1}:7000`).join();
    this.#network = backtab.network(this.#name);
  }

  async start(id: number): Promise<void> {
    const args = ['--id', String(id), '--peers', this.#peers, '--data', '/raft'];
    args.push('--log-level', 'error');
    const name = `n${id}`;
    const options = { program: this.#program, args, network: this.#name, name, disk: name };
    this.#nodes.push(this.#backtab.spawn(options));
    await this.#network.waitForListener(name, 6379);
  }

  async connect(id: number): Promise<Ask> {
    const { readable, writable } = await new this.#network.TCPSocket(`n${id}`, 6379).opened;
    const [reader, writer] = [readable.getReader(), writable.getWriter()];
    return async (commands, lines) => {
      await writer.write(new TextEncoder().encode(commands));
      let replies = '';
      while (replies.split('\n').length <= lines) {
        const { done, value } = await reader.read();
        if (done) throw new Error(`raftd has closed the connection: ${replies}`);
        replies += new TextDecoder().decode(value);
      }
      return replies;
    };
  }

  async stop(): Promise<void> {
    await this.#network.leave();
    await stop(this.#nodes);
  }
}

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 20));

async function waitForLeader(ask: Ask): Promise<void> {
  while ((await ask(command('SET', 'first', 'x'), 1)) !== '+OK\r\n') await pause();
}

/** The index of the last entry that a member has applied. */
async function applied(ask: Ask): Promise<number> {
  // The echo marks the end of a reply whose length is unknown.
  let text = await ask(command('INFO', 'raft') + command('ECHO', 'the end'), 1);
  while (!text.endsWith('the end\r\n')) text += await ask('', 1);
  return Number(/\napplied:(\d+)/.exec(text)?.[1]);
}

export async function requestBesideIdleClients(
  backtab: Api,
  program: string,
  size: number,
): Promise<number> {
  const cluster = new Cluster(backtab, program, 1);
  try {
    await cluster.start(1);
    const ask = await cluster.connect(1);
    await waitForLeader(ask);
    for (let i = 0; i < size; i++) await (await cluster.connect(1))(command('PING'), 1);
    const hundred = async (): Promise<void> => {
      for (let i = 0; i < 100; i++) await ask(command('GET', 'first'), 2);
    };
    return (await median(21, () => timed(hundred))) / 100;
  } finally {
    await cluster.stop();
  }
}

/** The times per key to write to two members of three, and for the third to catch up afterwards. */
export async function writeAndCatchUp(
  backtab: Api,
  program: string,
  size: number,
  bytes: number,
): Promise<[write: number, catchUp: number]> {
  const cluster = new Cluster(backtab, program, 3);
  const batch = bytes < 1000 ? 250 : 4;
  const value = Array.from({ length: bytes }, () => Math.floor(Math.random() * 36).toString(36));
  const text = value.join('');
  try {
    for (const id of [1, 2]) await cluster.start(id);
    const ask = await cluster.connect(1);
    await waitForLeader(ask);
    const write = await timed(async () => {
      for (let key = 0; key < size; key += batch) {
        const sets = Array.from({ length: batch }, (_, i) => command('SET', `k${key + i}`, text));
        const replies = await ask(sets.join(''), batch);
        if (replies !== '+OK\r\n'.repeat(batch)) throw new Error(`raftd replied ${replies}`);
      }
    });
    const goal = await applied(ask);
    await cluster.start(3);
    const third = await cluster.connect(3);
    const catchUp = await timed(async () => {
      while ((await applied(third)) < goal) await pause();
    });
    return [write / size, catchUp / size];
  } finally {
    await cluster.stop();
  }
}
