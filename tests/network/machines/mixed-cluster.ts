/**
 * A Raft group of two tabs in Chromium, one in Firefox and two native nodes, on four machines that have
 * nothing in common but a NATS server on a fifth. What runs there is what users run: `backtab run`,
 * `backtab join` and raftd.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { toolchain } from '../../../builder/checkout.ts';
import type { FaultyCluster } from '../../../raft-wasm/testing/chaos.ts';
import { PrivateNetwork } from '../../../raft-wasm/testing/private-network.ts';
import { RaftdNode } from '../../../raft-wasm/testing/raftd-node.ts';
import { until } from '../../support/until.ts';
import type { RedisClient } from '../../../raft-wasm/testing/redis-client.ts';
import type { Random } from '../../../shim/src/disk/testing/random.ts';
import { NatsServer } from '../../../shim/src/net/testing/nats-server.ts';
import { type Command, Host } from './host.ts';

const root = resolve(import.meta.dirname, '../../..');
/** On the oldest Node.js that it supports, since `join` runs the shim's network there. */
const tool = [join(toolchain, 'node-20/bin/node'), join(root, 'backtab')];

const network = 'raft';
/** The nodes with their machines. Two may share one, so their ports for clients differ. */
const places = [
  { id: 1, machine: 1, clientPort: 6379, browser: 'chromium' },
  { id: 2, machine: 1, clientPort: 6380, browser: 'chromium' },
  { id: 3, machine: 2, clientPort: 6379, browser: 'firefox' },
  { id: 4, machine: 3, clientPort: 6379, browser: undefined },
  { id: 5, machine: 4, clientPort: 6379, browser: undefined },
];
type Place = (typeof places)[number];
const engineMachine = 5;

/** The same name and port everywhere; /etc/hosts has the names for native nodes. */
const peerPort = (id: number): number => 7000 + id;
const peers = places.map(({ id }) => `${id}=node${id}:${peerPort(id)}`).join();
const settings = ['--request-timeout-ms', '1000', '--snapshot-bytes', '20000'];

/** What a node needs to know of the cluster. */
interface Surroundings {
  readonly hosts: PrivateNetwork;
  readonly engine: NatsServer;
  readonly files: string;
}

/** One node, whose programs may end and start again. */
abstract class MixedNode extends RaftdNode {
  readonly host: Host;
  readonly failures: string[] = [];
  protected readonly place: Place;
  protected readonly around: Surroundings;
  readonly #commands = new Map<string, Command>();
  /** Those whose end is no news. */
  readonly #doomed = new Set<Command>();
  #earlierLog = '';

  constructor(place: Place, host: Host, around: Surroundings) {
    super(place.id);
    this.place = place;
    this.host = host;
    this.around = around;
  }

  /** What has to run for the node, by what it is called here. */
  protected abstract get commands(): Readonly<Record<string, readonly string[]>>;

  /** Ends a part of the node, or all of it. */
  abstract kill(random: Random): void;

  get running(): boolean {
    return this.#commands.size === Object.keys(this.commands).length;
  }

  get log(): string {
    // Reports show only the end, where one program's repetitions would hide the other's lines.
    const ends = [...this.#commands].map(([name, { log }]) => `(${name})\n${log.slice(-1500)}`);
    return this.#earlierLog + ends.join('');
  }

  connect(): Promise<RedisClient> {
    return this.around.hosts.connect(this.place.machine, this.place.clientPort);
  }

  /** Starts what does not run, or is about to end. */
  async start(): Promise<void> {
    await until('what was killed has ended', () => this.#doomed.size === 0);
    for (const [name, words] of Object.entries(this.commands)) {
      if (this.#commands.has(name)) continue;
      const command = this.host.start(words, (status, signal) => {
        this.#commands.delete(name);
        const end = `(${name} ended: ${signal ?? `status ${status}`})\n`;
        this.#earlierLog += command.log + end;
        if (this.#doomed.delete(command)) return;
        // Whoever is cut off for longer than its leases last may lose its place, and says what to do.
        if (/cut off from its server for too long.*restart it/.test(command.log)) {
          this.start().catch((error: unknown) => this.failures.push(String(error)));
        } else {
          this.failures.push(command.log.slice(-1000) + end);
        }
      });
      this.#commands.set(name, command);
    }
  }

  /** Says that the program of that name ends soon, or all of them. */
  expectEnd(name?: string): readonly Command[] {
    const doomed = [...this.#commands].filter(([each]) => name === undefined || each === name);
    for (const [, command] of doomed) this.#doomed.add(command);
    return doomed.map(([, command]) => command);
  }
}

/** A tab that `backtab run` keeps open. */
class TabNode extends MixedNode {
  readonly #browser: string;
  readonly #profile: string;

  constructor(place: Place, browser: string, host: Host, around: Surroundings) {
    super(place, host, around);
    this.#browser = browser;
    this.#profile = join(around.files, browser);
  }

  protected override get commands(): Readonly<Record<string, readonly string[]>> {
    const { id, clientPort } = this.place;
    return {
      run: [
        ...tool,
        ...['run', '--browser', this.#browser, '--profile', this.#profile],
        ...['--carrier', this.around.engine.url, '--network', network, '--name', `node${id}`],
        ...['--disk', `raft${id}`, '--publish', `${this.host.address}:${clientPort}:6379`],
        join(root, 'build/wasm/raft-wasm/raftd.wasm'),
        ...['--id', String(id), '--peers', peers, '--data', '/raft', ...settings],
      ],
    };
  }

  /** Without its tool a tab is closed. */
  override kill(): void {
    for (const command of this.expectEnd()) command.kill();
  }

  /** Ends the browser, and with it all its tabs. Returns whether there was one. */
  killBrowser(): boolean {
    // cast: the tool has written it.
    const { browserPid } = JSON.parse(
      readFileSync(join(this.#profile, 'backtab.json'), 'utf8'),
    ) as { readonly browserPid?: number };
    // After a kill of the whole machine, the file names the old browser until the next one runs.
    if (browserPid === undefined || !existsSync(`/proc/${browserPid}`)) return false;
    process.kill(browserPid, 'SIGKILL');
    return true;
  }
}

/** A process of raftd, and `backtab join`, which lets it and the other nodes reach each other. */
class NativeNode extends MixedNode {
  protected override get commands(): Readonly<Record<string, readonly string[]>> {
    const { id } = this.place;
    const others = places.filter((other) => other.id !== id);
    return {
      join: [
        ...tool,
        ...['join', '--nats', this.around.engine.nativeUrl, '--network', network],
        ...['--name', `node${id}`, '--expose', String(peerPort(id))],
        ...others.flatMap((other) => {
          const port = peerPort(other.id);
          return ['--forward', `${port}:node${other.id}:${port}`];
        }),
      ],
      raftd: [
        join(root, 'build/native/raft-wasm/raftd'),
        ...['--id', String(id), '--peers', peers, '--bind', '0.0.0.0'],
        ...['--data', join(this.around.files, `raft${id}`), ...settings],
      ],
    };
  }

  override kill(random: Random): void {
    const name = random.pick(['raftd', 'raftd', 'join', 'both']);
    for (const command of this.expectEnd(name === 'both' ? undefined : name)) command.kill();
  }
}

export class MixedCluster implements FaultyCluster<MixedNode> {
  readonly nodes: readonly MixedNode[];
  readonly faults: FaultyCluster<MixedNode>['faults'];
  readonly #around: Surroundings;

  private constructor(around: Surroundings) {
    this.#around = around;
    const numbers = new Set(places.map(({ machine }) => machine));
    const hosts = new Map(
      [...numbers].map((number) => [number, new Host(number, around.hosts, engineMachine)]),
    );
    this.nodes = places.map((place) => {
      const host = hosts.get(place.machine);
      if (host === undefined) throw new Error('each place has a machine');
      return place.browser === undefined
        ? new NativeNode(place, host, around)
        : new TabNode(place, place.browser, host, around);
    });
    const kill = (node: MixedNode, random: Random): void => node.kill(random);
    const cutOff = (node: MixedNode): Promise<void> => node.host.cut('both');
    this.faults = [
      ['kill', now(kill)],
      ['kill', now(kill)],
      ['kill the browser or programs of', now((node, random) => this.#killBrowser(node, random))],
      ['kill the browser or programs of', now((node, random) => this.#killBrowser(node, random))],
      ['kill everything on the machine of', now((node) => this.#crash(node))],
      ['put to sleep the machine of', now((node) => node.host.signal('SIGSTOP'))],
      ['cut off the machine of', cutOff],
      ['cut off the machine of', cutOff],
      ['lose what comes from the machine of', (node) => node.host.cut('out')],
      ['lose what goes to the machine of', (node) => node.host.cut('in')],
      ['kill the NATS server, not', () => around.engine.kill()],
      ['transfer', (node) => this.#transfer(node)],
    ];
  }

  /** @param files - a directory for disks and profiles */
  static async start(files: string): Promise<MixedCluster> {
    const ports = new Set(places.map(({ clientPort }) => clientPort));
    const hosts = await PrivateNetwork.make(engineMachine, [], [...ports]);
    const engine = await NatsServer.start('', {
      host: hosts.hostOf(engineMachine),
      launcher: hosts.launcher(engineMachine),
    });
    const cluster = new MixedCluster({ hosts, engine, files });
    await Promise.all(cluster.nodes.map((node) => node.start()));
    for (const node of cluster.nodes) {
      await until(`node ${node.id} knows the others`, async () => {
        if (cluster.failures.length > 0) throw new Error(cluster.failures.join('\n'));
        return (await node.info())?.voters[4];
      }).catch((cause: unknown) => {
        const state = node.running ? 'runs' : 'has ended';
        throw new Error(`node ${node.id} ${state}, and said:\n${node.log.slice(-500)}`, { cause });
      });
    }
    return cluster;
  }

  get failures(): readonly string[] {
    return this.nodes.flatMap(({ id, failures }) =>
      failures.map((failure) => `node ${id} ended by itself: ${failure}`),
    );
  }

  isRemoved(): boolean {
    return false;
  }

  async heal(node: MixedNode): Promise<void> {
    if (!this.#around.engine.running) await this.#around.engine.start();
    await node.host.mend();
    node.host.signal('SIGCONT');
    await node.start();
  }

  async restart(): Promise<void> {
    for (const node of this.nodes) this.#crash(node);
    await this.#around.engine.kill();
    await Promise.all(this.nodes.map((node) => this.heal(node)));
  }

  /**
   * Restarts a native node while the other one leads. Tabs dial native nodes too, so only this shows
   * that `join` can reconnect, and random faults seldom come to it.
   */
  async restartBesideNativeLeader(): Promise<void> {
    const [leader, follower] = this.nodes.filter((node) => node instanceof NativeNode);
    if (leader === undefined || follower === undefined) throw new Error('two nodes are native');
    for (const command of follower.expectEnd('raftd')) command.kill();
    await follower.start();
    const leads = async (): Promise<boolean> => (await leader.info())?.leads === true;
    await until(`node ${follower.id} reaches its native leader`, async () => {
      if (await leads()) return (await follower.ask('DEL', 'unused')) === 0 && (await leads());
      await this.#transfer(leader);
      return false;
    }).catch((cause: unknown) => {
      throw new Error(`node ${follower.id} said:\n${follower.log}`, { cause });
    });
  }

  /** Ends what runs. The machines are there for as long as this process. */
  async close(): Promise<void> {
    for (const node of this.nodes) this.#crash(node);
    await this.#around.engine.remove();
  }

  #neighboursOf(node: MixedNode): readonly MixedNode[] {
    return this.nodes.filter(({ host }) => host === node.host);
  }

  #crash(node: MixedNode): void {
    for (const neighbour of this.#neighboursOf(node)) neighbour.expectEnd();
    node.host.signal('SIGKILL');
  }

  #killBrowser(node: MixedNode, random: Random): void {
    if (!(node instanceof TabNode)) node.kill(random);
    else if (node.killBrowser()) for (const each of this.#neighboursOf(node)) each.expectEnd();
  }

  async #transfer(node: MixedNode): Promise<void> {
    await Promise.race([this.nodes[0]?.ask('RAFT.TRANSFER', node.id), delay(300)]);
  }
}

/** What happens at once. */
function now(
  happen: (node: MixedNode, random: Random) => void,
): (node: MixedNode, random: Random) => Promise<void> {
  return (node, random) => {
    happen(node, random);
    return Promise.resolve();
  };
}
