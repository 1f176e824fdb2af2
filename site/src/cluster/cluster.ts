import {
  Faults,
  listDisks,
  network,
  openDisk,
  type Network,
  type StoreFaults,
} from '../../../shim/src/index.ts';
import type { History } from '../raft/history.ts';
import { argumentsFor } from './arguments.ts';
import { follow } from './follow.ts';
import { hostOf, idOf, Links } from './links.ts';
import { OwnNodes, type OnEnd } from './own-nodes.ts';
import { HTTP_PORT, type LiveLine } from './read-recording.ts';
import { Removed } from './removed.ts';
import { Reports } from './reports.ts';
import { membersOf } from './sentence.ts';
import { runCommand } from './session.ts';
import { usualDelayMs, type Setup } from './setup.ts';

/** A node of the cluster, in this tab or another. */
interface Member {
  readonly id: number;
  /** Whether it can be reached, here or elsewhere. */
  up: boolean;
  frozen: boolean;
}

/**
 * A Raft cluster that runs for real: each node is a worker of a tab with the C++ server in it, a disk
 * and a place in the network. This is what can be done to it; what is seen of it the nodes tell
 * themselves ({@link Reports}).
 */
export class Cluster {
  readonly name: string;
  readonly setup: Setup;
  readonly network: Network;
  readonly links: Links;
  readonly reports: Reports;
  readonly own: OwnNodes;
  readonly #removed: Removed;
  readonly #members = new Map<number, Member>();
  /** Nodes that must not start, since the page changes their disks. */
  readonly #keptDown = new Set<number>();
  /** The highest number that a node in another tab was given: it may take a while to join. */
  #given = 0;
  readonly #faults: Faults;
  #destroyed: Promise<void> | undefined;
  #anew: Promise<void> | undefined;

  /**
   * @param name - the name of its network
   * @param onEnd - told when a node of this tab has ended that nobody had ended
   */
  constructor(name: string, setup: Setup, onEnd: OnEnd) {
    this.name = name;
    this.setup = setup;
    this.#removed = new Removed(name);
    this.#removed.watch(
      (id) => void this.#end(id),
      // Also those that have only begun to start, which the tab that deletes them cannot see.
      () => {
        for (const id of this.ids) void this.kill(id);
      },
      () => void (this.#anew ??= this.#beginAnew()),
    );
    this.network = network(name, { carrier: 'auto' });
    this.#faults = new Faults(name);
    this.links = new Links(this.#faults, usualDelayMs(setup), (cuts) =>
      this.reports.tell({ cuts }),
    );
    this.reports = new Reports((from, to) => ({
      open: !this.links.isCut(from, to) && this.isReachable(from) && this.isReachable(to),
      delayUs: this.links.delayMs * 1000,
    }));
    this.own = new OwnNodes(name, (id, exit, lastWords) => {
      // It may not have started because another tab runs it.
      if (exit.reason !== 'error') this.#setUp(this.#memberOf(id), false);
      onEnd(id, exit, lastWords);
    });
  }

  /** What has happened so far. */
  get history(): History {
    return this.reports.history;
  }

  /** The nodes that belong here, running or not. */
  get ids(): readonly number[] {
    return [...this.#members.keys()].sort((a, b) => a - b);
  }

  /** The nodes that a new cluster begins with. */
  get #first(): readonly number[] {
    return Array.from({ length: this.setup.nodes }, (_, index) => index + 1);
  }

  /** A node that runs in another tab, which alone can end it. */
  get elsewhere(): number | undefined {
    return [...this.#members.values()].find(({ id, up }) => up && !this.own.has(id))?.id;
  }

  /** Whether all nodes that run do so in other tabs. */
  get isElsewhere(): boolean {
    return this.elsewhere !== undefined && this.ids.every((id) => !this.own.has(id));
  }

  /** Starts all nodes: those of a new cluster, or those that were here before, with their disks. */
  async start(): Promise<void> {
    const found = (await listDisks())
      .filter((disk) => disk.network === this.name)
      .flatMap((disk) => idOf(disk.name) ?? []);
    // Their tab may have ended before it had deleted all that it was to.
    const left = found.filter((id) => this.#removed.has(id));
    const deleted = Promise.all(left.map((id) => this.#deleteDisk(id)));
    // Without a disk there is no cluster: browsers may delete disks, and keep what else a page has.
    if (this.#removed.all || left.length === found.length) {
      await deleted;
      this.#removed.clear();
    }
    const kept = found.filter((id) => !left.includes(id));
    for (const id of new Set([...this.#first, ...kept])) this.startNode(id);
    // Kept until this tab ends; then another one that shows the cluster has its turn.
    void navigator.locks.request(`backtab-demo/${this.name}/usual-delay`, async () => {
      await this.links.makeUsualDelay(this.ids);
      await new Promise(() => undefined);
    });
  }

  /**
   * Starts a node that does not run, with the disk that it has, if it was not removed.
   *
   * @param learns - whether one that has no vote yet waits until somebody gives it one
   */
  startNode(id: number, learns = true): void {
    if (this.#removed.has(id) || this.#keptDown.has(id)) return;
    const member = this.#memberOf(id);
    if (this.own.has(id) || member.up) return;
    // It may have been frozen when it was killed.
    void this.freeze(id, false);
    const others = this.ids.filter((each) => each !== id);
    const by = others.find((each) => this.isReachable(each)) ?? others[0] ?? 1;
    this.own.start(id, argumentsFor(id, this.setup, { member: by, learns }));
  }

  /** Ends a node's worker at once: nothing more is written. False if it runs in another tab. */
  async kill(id: number): Promise<boolean> {
    const member = this.#memberOf(id);
    if (!this.own.has(id)) return !member.up;
    const ended = this.own.kill(id);
    this.reports.tell({ trace: `0.0 action: 0 kill ${id} 0 0` });
    this.#setUp(member, false);
    await ended;
    return true;
  }

  /** Kills a node, does something with its disk, and starts it again. Undefined if it runs in another tab. */
  async whileDown<T>(id: number, work: () => Promise<T>): Promise<T | undefined> {
    this.#keptDown.add(id);
    try {
      return (await this.kill(id)) ? await work() : undefined;
    } finally {
      this.#keptDown.delete(id);
      this.startNode(id);
    }
  }

  /** The nodes that run nowhere, and are not starting here either. */
  get down(): number[] {
    return this.ids.filter((id) => !this.own.has(id) && !this.#memberOf(id).up);
  }

  /** Lets a node neither send nor receive, or go on. */
  async freeze(id: number, frozen: boolean): Promise<void> {
    const member = this.#memberOf(id);
    if (member.frozen === frozen) return;
    member.frozen = frozen;
    await (frozen ? this.#faults.freeze(hostOf(id)) : this.#faults.unfreeze(hostOf(id)));
    // It may have been removed meanwhile.
    if (this.#members.get(id) !== member) return;
    this.reports.tell({ trace: `0.0 action: 0 pause ${id} 0 ${frozen ? 1 : 0}` });
    this.reports.tell({ node: { id, up: member.up, paused_until_us: frozen ? Infinity : 0 } });
  }

  /** Replaces the faults of a node's disk; `{}` ends them. */
  async setDisk(id: number, faults: StoreFaults): Promise<void> {
    await this.#faults.disk(hostOf(id), faults);
  }

  /** The number of a node that is yet to come. */
  get nextId(): number {
    return Math.max(this.setup.nodes, this.#given, ...this.ids, ...this.#removed.ids) + 1;
  }

  /** Gives the next number to a node that another tab starts, and returns it. */
  giveNextId(): number {
    return (this.#given = this.nextId);
  }

  /** Starts one more node, which asks to join; returns its number. */
  add(learns: boolean): number {
    const id = this.nextId;
    this.startNode(id, learns);
    return id;
  }

  /** Ends a node for good: it is no member any more, and its disk is deleted. */
  async discard(id: number): Promise<void> {
    this.#removed.add(id);
    await this.#end(id);
  }

  /**
   * Forgets everything: ends all nodes and deletes their disks; what is left of others goes when the page
   * starts anew. One that runs {@link elsewhere} would go on with what it knows, and bring it into the next
   * cluster.
   */
  destroy(): Promise<void> {
    // Whoever is impatient must not end this before all are gone.
    return (this.#destroyed ??= (async () => {
      this.#removed.addAll();
      await Promise.all(this.ids.map((id) => this.#end(id)));
    })());
  }

  /** Whether a node runs and answers, in this tab or another. */
  isReachable(id: number): boolean {
    const member = this.#members.get(id);
    return member?.up === true && !member.frozen;
  }

  /** The nodes with a vote, as far as any node has told. */
  get voters(): readonly number[] {
    return membersOf([...this.reports.latest.values()]) ?? [];
  }

  /** The most nodes with a vote of which one reaches all others; that one comes first. */
  get connectedVoters(): readonly number[] {
    const running = this.voters.filter((id) => this.isReachable(id));
    const isJoined = (a: number, b: number): boolean =>
      !this.links.isCut(a, b) && !this.links.isCut(b, a);
    return running
      .map((id) => [id, ...running.filter((other) => other !== id && isJoined(id, other))])
      .reduce((most, group) => (group.length > most.length ? group : most), []);
  }

  /** Has a client say something to a node that can be reached; returns the answer. */
  command(...words: readonly string[]): Promise<string> {
    const id = this.connectedVoters[0] ?? this.ids.find((each) => this.isReachable(each));
    return id === undefined
      ? Promise.resolve('no node can be reached')
      : this.commandTo(id, ...words);
  }

  /** The same for a certain node. */
  commandTo(id: number, ...words: readonly string[]): Promise<string> {
    return runCommand(this.name, id, words, this.setup.slowness);
  }

  /** Ends a removed node if it runs here, and forgets it. */
  async #end(id: number): Promise<void> {
    await this.kill(id);
    this.#members.delete(id);
    this.reports.tell({ node: { id, up: false, retired: true } });
    // Other tabs have a say in that, and may be suspended.
    void this.links.remove(id);
    await this.#deleteDisk(id);
  }

  async #deleteDisk(id: number): Promise<void> {
    await openDisk(hostOf(id), { network: this.name })
      .delete()
      .catch(() => undefined);
  }

  /** Shows the cluster that another tab has begun in place of this one, once that runs. */
  async #beginAnew(): Promise<void> {
    const listen = this.#first.map((id) => this.network.waitForListener(hostOf(id), HTTP_PORT));
    await Promise.all(listen);
    location.reload();
  }

  #memberOf(id: number): Member {
    let member = this.#members.get(id);
    if (member === undefined) {
      member = { id, up: false, frozen: false };
      void this.links.add(id, this.ids);
      this.#members.set(id, member);
      this.#follow(member);
    }
    return member;
  }

  /** Takes down what a node tells of itself. */
  #follow(member: Member): void {
    void follow(this.network, hostOf(member.id), {
      isInterested: () => this.#members.get(member.id) === member,
      isSilent: () => this.#setUp(member, false),
      listen: () => {
        const life = this.own.lifeOf(member.id);
        return (line) => {
          // It has ended here: what is still on its way is of the past.
          if (this.own.lifeOf(member.id) !== life) return false;
          this.#setUp(member, true);
          this.reports.take(member.id, line);
          this.#meetOthers(line);
          return true;
        };
      },
    });
  }

  /** Others may have joined, in other tabs. */
  #meetOthers({ node }: LiveLine): void {
    if (node === undefined) return;
    this.#removed.check(node, (leader, id) => this.commandTo(leader, 'RAFT.REMOVE', String(id)));
    for (const id of [...node.voters, ...node.learners]) {
      if (!this.#members.has(id) && !this.#removed.has(id)) this.#memberOf(id);
    }
  }

  #setUp(member: Member, up: boolean): void {
    if (member.up === up || this.#members.get(member.id) !== member) return;
    member.up = up;
    if (up) this.reports.tell({ trace: `0.0 node ${member.id.toString(16)} started` });
    else this.reports.tell({ node: { id: member.id, up: false } });
  }
}
