/** Clusters of real raftd processes on this machine, for tests. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { freePorts } from '../../shim/src/net/testing/ports.ts';
import type { PrivateNetwork } from './private-network.ts';
import { findLeader, RaftdNode } from './raftd-node.ts';
import { until } from '../../tests/support/until.ts';
import { RedisClient, RedisError, type Reply } from './redis-client.ts';

/** The native raftd of this checkout. */
export const currentProgram = join(import.meta.dirname, '../../build/native/raft-wasm/raftd');

/** One node, whose process may end and start again. */
export class Node extends RaftdNode {
  readonly peerPort: number;
  readonly clientPort: number;
  readonly httpPort: number;
  readonly directory: string;
  /** The executable of the node's next start. */
  program = currentProgram;
  log = '';
  /** How processes ended that nobody had ended. */
  readonly failures: string[] = [];
  readonly #network: PrivateNetwork | undefined;
  #process: ChildProcess | undefined;
  #exited = Promise.resolve<number | null>(null);

  constructor(id: number, ports: readonly number[], directory: string, network?: PrivateNetwork) {
    super(id);
    [this.peerPort = 0, this.clientPort = 0, this.httpPort = 0] = ports;
    this.directory = directory;
    this.#network = network;
  }

  get address(): string {
    return `${this.#network?.hostOf(this.id) ?? '127.0.0.1'}:${this.peerPort}`;
  }

  connect(): Promise<RedisClient> {
    return this.#network?.connect(this.id) ?? RedisClient.connect(this.clientPort);
  }

  get running(): boolean {
    return this.#process !== undefined;
  }

  /** Starts the program, by the command in front of it if there is one. */
  start(args: readonly string[], launcher: readonly string[] = []): void {
    const ports = ['--client', this.clientPort, '--http', this.httpPort];
    const own = ['--id', this.id, '--data', this.directory, ...ports];
    const before = [...launcher, ...(this.#network?.launcher(this.id) ?? [])];
    const [command = '', ...rest] = [...before, this.program, ...own.map(String), ...args];
    const child = spawn(command, rest, { stdio: ['ignore', 'ignore', 'pipe'] });
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.log += text));
    this.#process = child;
    this.#exited = new Promise((resolve) =>
      child.once('exit', (status, signal) => {
        if (this.#process === child) this.#process = undefined;
        if (status !== 0 && signal !== 'SIGKILL') this.failures.push(signal ?? `status ${status}`);
        resolve(status);
      }),
    );
  }

  /** Sends a signal; resolves to the exit status if that ends the process. */
  async signal(signal: NodeJS.Signals): Promise<number | null> {
    this.#process?.kill(signal);
    return signal === 'SIGSTOP' || signal === 'SIGCONT' ? null : await this.#exited;
  }

  /** Lets the process run for only a part of the time, as a busy machine does, until it has ended. */
  async slowDown(runMs: number, pauseMs: number): Promise<void> {
    for (const child = this.#process; child !== undefined && child === this.#process;) {
      child.kill('SIGSTOP');
      await delay(pauseMs);
      child.kill('SIGCONT');
      await delay(runMs);
    }
  }

  /** The names of the node's files that begin with a prefix, in ascending order. */
  files(prefix = ''): string[] {
    return readdirSync(this.directory)
      .filter((name) => name.startsWith(prefix))
      .sort();
  }

  /** The size of all its files. */
  diskBytes(): number {
    return this.files()
      .map((name) => statSync(join(this.directory, name), { throwIfNoEntry: false })?.size ?? 0)
      .reduce((sum, size) => sum + size, 0);
  }

  /** The most memory that its process has had resident; 0 if it has none. */
  peakResidentBytes(): number {
    const pid = this.#process?.pid;
    // The file of a child exists until this process has handled its exit.
    const status = pid === undefined ? '' : readFileSync(`/proc/${pid}/status`, 'latin1');
    return 1024 * Number(/^VmHWM:\s*(\d+)/m.exec(status)?.[1] ?? 0);
  }
}

/** Where the nodes of a cluster keep their files: `DIRECTORY/ID/data`. */
export interface Place {
  readonly directory: string;
  /** What comes before a command that is to see the directory. */
  readonly launcher: readonly string[];
  /** What connects the nodes, if not the loopback interface. */
  readonly network?: PrivateNetwork | undefined;
}

/** A cluster whose processes and files are gone once it is closed. */
export class Cluster {
  readonly nodes: Node[] = [];
  readonly #own: string | undefined;
  readonly #place: Place;
  readonly #args: readonly string[];
  #peers = '';

  private constructor(args: readonly string[], place: Place | undefined) {
    if (place === undefined) this.#own = mkdtempSync(join(tmpdir(), 'raftd-'));
    this.#place = place ?? { directory: this.#own ?? '', launcher: [] };
    this.#args = args;
  }

  /** A new cluster of which no node runs yet. */
  static async plan(size: number, args: readonly string[] = [], place?: Place): Promise<Cluster> {
    const cluster = new Cluster(['--tick-ms', '50', ...args], place);
    for (let id = 1; id <= size; id++) await cluster.#add(id);
    cluster.#peers = cluster.nodes.map((node) => `${node.id}=${node.address}`).join();
    return cluster;
  }

  /** Starts a new cluster, and waits until it has a leader. */
  static async start(size: number, args: readonly string[] = [], place?: Place): Promise<Cluster> {
    const cluster = await Cluster.plan(size, args, place);
    for (const node of cluster.nodes) cluster.restart(node);
    await cluster.leader();
    return cluster;
  }

  async #add(id: number): Promise<Node> {
    if (this.#own !== undefined) mkdirSync(join(this.#own, String(id)));
    const { directory, network } = this.#place;
    const ports = network?.ports ?? (await freePorts(3));
    const node = new Node(id, ports, join(directory, String(id), 'data'), network);
    this.nodes.push(node);
    return node;
  }

  /** Starts a node of the first ones, again or for the first time. */
  restart(node: Node, args: readonly string[] = []): void {
    const first = this.#peers.includes(`${node.id}=`);
    const place = first ? ['--peers', this.#peers] : ['--address', node.address];
    node.start([...place, ...this.#args, ...args], this.#place.launcher);
  }

  /** Starts a new node that asks `contact` for admission. */
  async join(id: number, contact: Node, program = currentProgram): Promise<Node> {
    const node = await this.#add(id);
    node.program = program;
    this.restart(node, ['--join', contact.address]);
    return node;
  }

  /** The node that leads and knows it, once there is one. */
  leader(): Promise<Node> {
    return findLeader(this.nodes);
  }

  /** Asks a node until the answer is no error of the cluster. */
  async ask(node: Node, ...command: (string | number)[]): Promise<Reply> {
    return await until(`node ${node.id} answers ${command.join(' ')}`, async () => {
      const reply = await node.ask(...command);
      return reply instanceof RedisError && /^(TRYAGAIN|UNCONFIRMED)/.test(reply.message)
        ? undefined
        : reply;
    });
  }

  /** Closes the cluster when a test ends, and shows the end of each log if the test has failed. */
  endWith(context: TestContext): this {
    context.after(async () => {
      await this.close();
      if (context.passed) return;
      for (const { id, log } of this.nodes) context.diagnostic(`node ${id}:\n${log.slice(-8000)}`);
    });
    return this;
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.signal('SIGKILL')));
    if (this.#own !== undefined) rmSync(this.#own, { recursive: true, force: true });
  }
}
