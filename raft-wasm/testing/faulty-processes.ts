/**
 * A cluster of real processes that are killed, stopped and continued, get full disks, are cut off from
 * each other, join and are removed.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '../../shim/src/disk/testing/random.ts';
import type { FaultyCluster } from './chaos.ts';
import { Cluster, type Node } from './cluster.ts';
import { PrivateNetwork, requirePrivateNetwork } from './private-network.ts';
import { SmallDisks } from './small-disks.ts';

/** The most nodes that there can be, the removed ones too. */
const mostNodes = 8;
const diskMegabytes = 4;

const quick = ['--tick-ms', '20', '--request-timeout-ms', '1000', '--snapshot-bytes', '20000'];

export class FaultyProcesses implements FaultyCluster<Node> {
  readonly faults: FaultyCluster<Node>['faults'] = [
    ['kill', (node) => this.#kill(node)],
    ['kill', (node) => this.#kill(node)],
    ['stop', (node) => this.#stop(node)],
    ['stop', (node) => this.#stop(node)],
    ['fill', (node) => this.#fill(node)],
    ['transfer', (node) => this.#transfer(node)],
    ['join', (node) => this.#join(node)],
    ['remove', (node, random) => this.#remove(node, random)],
  ];
  readonly #cluster: Cluster;
  readonly #disks: SmallDisks;
  readonly #network: PrivateNetwork;
  /** The directory of the nodes' files, unless they are on the small disks. */
  readonly #roomy: string | undefined;
  readonly #stopped = new Set<Node>();
  readonly #full = new Set<Node>();
  readonly #removed = new Set<Node>();
  /** What is cut: from whom to whom. */
  #cuts: (readonly [from: Node, to: Node])[] = [];

  private constructor(
    cluster: Cluster,
    disks: SmallDisks,
    network: PrivateNetwork,
    roomy: string | undefined,
  ) {
    this.#cluster = cluster;
    this.#disks = disks;
    this.#network = network;
    this.#roomy = roomy;
  }

  /**
   * @param options.args - replace those for frequent snapshots and short timeouts
   * @param options.isRoomy - puts the files on this machine's disk, which the fault `fill` leaves alone
   */
  static async start(
    size: number,
    { args = quick, isRoomy = false } = {},
  ): Promise<FaultyProcesses> {
    requirePrivateNetwork();
    const disks = await SmallDisks.mount(mostNodes, diskMegabytes);
    const network = await PrivateNetwork.make(mostNodes, disks.launcher);
    const roomy = isRoomy ? mkdtempSync(join(tmpdir(), 'raftd-')) : undefined;
    for (let id = 1; roomy !== undefined && id <= mostNodes; id++) mkdirSync(join(roomy, `${id}`));
    const place = { directory: roomy ?? disks.directory, launcher: disks.launcher, network };
    return new FaultyProcesses(await Cluster.start(size, args, place), disks, network, roomy);
  }

  get nodes(): readonly Node[] {
    return this.#cluster.nodes;
  }

  get failures(): readonly string[] {
    // A node that starts on a full disk says so and ends.
    return this.nodes
      .filter(
        ({ failures, log }) => failures.length > 0 && !log.includes('No space left on device'),
      )
      .map(({ id, failures }) => `node ${id} ended by itself: ${failures.join()}`);
  }

  isRemoved(node: Node): boolean {
    return this.#removed.has(node);
  }

  readonly cut = async (from: Node, to: Node): Promise<void> => {
    this.#cuts.push([from, to]);
    await this.#network.cut(from.id, to.id);
  };

  async heal(node: Node): Promise<void> {
    if (this.#full.delete(node)) this.#disks.free(node.id);
    if (this.#stopped.delete(node)) await node.signal('SIGCONT');
    const mended = this.#cuts.filter((way) => way.includes(node));
    this.#cuts = this.#cuts.filter((way) => !way.includes(node));
    await Promise.all(mended.map(async ([from, to]) => await this.#network.mend(from.id, to.id)));
    if (!node.running && !this.#removed.has(node)) this.#cluster.restart(node);
  }

  async restart(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.signal('SIGKILL')));
    for (const node of this.nodes) await this.heal(node);
  }

  async close(): Promise<void> {
    await this.#cluster.close();
    this.#network.end();
    this.#disks.unmount();
    if (this.#roomy !== undefined) rmSync(this.#roomy, { recursive: true });
  }

  async #kill(node: Node): Promise<void> {
    await node.signal('SIGKILL');
  }

  async #stop(node: Node): Promise<void> {
    this.#stopped.add(node);
    await node.signal('SIGSTOP');
  }

  #fill(node: Node): Promise<void> {
    if (!this.#full.has(node)) {
      this.#full.add(node);
      this.#disks.fill(node.id);
    }
    return Promise.resolve();
  }

  async #transfer(node: Node): Promise<void> {
    await Promise.race([this.nodes[0]?.ask('RAFT.TRANSFER', node.id), delay(300)]);
  }

  async #join(contact: Node): Promise<void> {
    if (this.nodes.length < mostNodes) await this.#cluster.join(this.nodes.length + 1, contact);
  }

  async #remove(node: Node, random: Random): Promise<void> {
    if (this.nodes.length - this.#removed.size <= 3) return;
    const others = this.nodes.filter((other) => other !== node && !this.#removed.has(other));
    const answer = random.pick(others).ask('RAFT.REMOVE', node.id);
    if ((await Promise.race([answer, delay(500)])) !== 'OK') return;
    this.#removed.add(node);
    await this.heal(node);
    await node.signal('SIGKILL');
  }
}
