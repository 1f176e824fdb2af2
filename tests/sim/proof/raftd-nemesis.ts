/**
 * Faults that follow what the cluster does, beside those that the seed places blindly. Most of Raft's
 * rules matter only if several leaders in a row fail early.
 */
import type { World } from '../../../shim/src/sim/index.ts';
import { pick, RaftdClient } from './raftd-clients.ts';

/** The least election timeout, in milliseconds. */
export const ELECTION_MS = 300;

/** More than a new leader sends to a follower without an answer. */
const BALLAST_BYTES = 10_000;

/** What a nemesis does in one run. */
interface Strategy {
  /** One of these happens every few election timeouts. */
  readonly periodic?: readonly (() => void | Promise<void>)[];
  /** @param count - of the leaders so far, with this one */
  onleader?(leader: string, count: number): void | Promise<void>;
  onacknowledged?(): void;
}

/** Troubles one run's cluster until it is stopped. */
export class Nemesis {
  isStopping = false;
  readonly #world: World;
  readonly #nodes: readonly string[];
  readonly #latencyMs: number;
  readonly #strategy: Strategy;
  #leader: string | undefined;
  /** Ends the latest partition. */
  #reconnect = (): void => undefined;

  constructor(world: World, nodes: readonly string[]) {
    this.#world = world;
    this.#nodes = nodes;
    const strategies = this.#strategies();
    this.#strategy = strategies[world.seed % strategies.length] ?? {};
    // Slow links make candidates compete, and fast ones let a reply overtake a sync.
    this.#latencyMs = this.#strategy.onacknowledged ? 0 : pick(world, [1, 5, 20, 40]);
    for (const from of nodes) {
      for (const to of this.#others(from)) {
        world.faults.delay(from, to, this.#latencyMs, this.#latencyMs / 2);
      }
    }
    let leaders = 0;
    world.onOutput((line, node) => {
      if (!line.includes(' became leader at term ')) return;
      this.#leader = node;
      if (!this.isStopping) void this.#strategy.onleader?.(node, ++leaders);
    });
  }

  /** Call it when a client's write is acknowledged. */
  acknowledged(): void {
    this.#strategy.onacknowledged?.();
  }

  async run(): Promise<void> {
    const world = this.#world;
    const { periodic = [] } = this.#strategy;
    while (!this.isStopping && periodic.length > 0) {
      await world.sleep(ELECTION_MS * (2 + 3 * world.random()));
      await pick(world, periodic)();
    }
  }

  #strategies(): Strategy[] {
    const world = this.#world;
    const isolate = (): void => this.#isolateLeader();
    const crash = (): void => this.#crashLeader();
    const reset = (): void => world.faults.reset(pick(world, this.#nodes));
    return [
      {},
      { periodic: [isolate] },
      { periodic: [crash] },
      { periodic: [isolate, () => this.#administer()] },
      { periodic: [isolate, crash, reset, () => this.#blackout()] },
      {
        onacknowledged: () => {
          if (world.random() < 0.1) this.#blackout();
        },
      },
      {
        periodic: [isolate],
        onleader: () => this.#depose(pick(world, [0, 6 * world.random(), Infinity])),
      },
      { periodic: [isolate], onleader: (leader) => this.#restartVoters(leader) },
      { onleader: (leader, count) => this.#figureEight(leader, count) },
    ];
  }

  #others(node: string): string[] {
    return this.#nodes.filter((each) => each !== node);
  }

  /** Clients still reach it. */
  #isolateLeader(oneWay = false): void {
    const leader = this.#leader;
    if (leader === undefined || this.isStopping) return;
    const ended = this.#reconnect;
    this.#reconnect = this.#world.faults.partition([leader], this.#others(leader), { oneWay });
    ended();
  }

  /** Cuts a new leader off after so many trips of a message. */
  async #depose(trips: number): Promise<void> {
    this.#reconnect();
    if (trips === Infinity) return;
    if (trips > 0) await this.#world.sleep(trips * this.#latencyMs);
    this.#isolateLeader(trips > 0);
  }

  /**
   * As in figure 8 of the Raft paper: two leaders in a row keep their entries to themselves, and the
   * third one fails while it replicates those of the first.
   */
  async #figureEight(leader: string, count: number): Promise<void> {
    const world = this.#world;
    if (count % 3 !== 1) return this.#depose(count % 3 === 2 ? 0 : 5 + 8 * world.random());
    this.#reconnect();
    await world.sleep(ELECTION_MS);
    this.#isolateLeader();
    const propose = async (): Promise<void> => {
      const client = new RaftdClient(world, [leader]);
      if (await client.connect()) await client.ask('DEL', 'x'.repeat(BALLAST_BYTES));
      client.close();
    };
    await Promise.all(Array.from({ length: 5 }, propose));
  }

  /** The voters of a new leader restart before they hear of it. */
  #restartVoters(leader: string): void {
    if (this.#world.random() < 0.5) return;
    this.#isolateLeader();
    for (const node of this.#others(leader)) this.#crash(node, 10);
  }

  #crash(node: string, downMs: number): void {
    const world = this.#world;
    if (this.isStopping) return;
    const restart = world.random() < 0.3 ? world.faults.kill(node) : world.faults.powerOff(node);
    void world.sleep(downMs).then(restart);
  }

  #crashLeader(): void {
    const leader = this.#leader;
    if (leader !== undefined) this.#crash(leader, 3 * ELECTION_MS * this.#world.random());
  }

  /** All nodes fail together, and the leader is the last to come back. */
  #blackout(): void {
    for (const node of this.#nodes) this.#crash(node, node === this.#leader ? 3 * ELECTION_MS : 10);
  }

  async #administer(): Promise<void> {
    const world = this.#world;
    const client = new RaftdClient(world, this.#nodes);
    const id = 1 + Math.floor(world.random() * this.#nodes.length);
    const command = pick(world, [['RAFT.TRANSFER', id], ['RAFT.SNAPSHOT']]);
    if (await client.connect()) await client.ask(...command);
    client.close();
  }
}
