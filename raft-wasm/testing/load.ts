/** Clients that keep a cluster busy while a test does other things to it. */
import { Random } from '../../shim/src/disk/testing/random.ts';
import { until } from '../../tests/support/until.ts';
import { History, runClient, type Supervisor } from './clients.ts';
import { findLeader, type RaftdNode } from './raftd-node.ts';
import { RedisError, type Reply } from './redis-client.ts';
import type { Operation, Workload } from './workloads.ts';

/** What has become of a workload's operations so far. */
export interface Tally {
  /** The operations that succeeded. */
  answered: number;
  /** The writes among them. */
  written: number;
  /** The errors that nodes answered. */
  readonly errors: string[];
}

/** The clients of some workloads. They start immediately. */
export class Load {
  readonly #history = new History();
  readonly #nodes: readonly RaftdNode[];
  readonly #tallies: ReadonlyMap<Workload, Tally>;
  readonly #clients: readonly Promise<void>[];
  #failure: Error | undefined;
  #isOver = false;
  /** Set during a pause: it resolves at the pause's end. */
  #pause: Promise<unknown> | undefined;
  #pausedClients = 0;

  /** @param nodes - those that the clients use. Nodes may be added to the array later. */
  constructor(seed: number, nodes: readonly RaftdNode[], workloads: readonly Workload[]) {
    this.#nodes = nodes;
    this.#tallies = new Map(
      workloads.map((each) => [each, { answered: 0, written: 0, errors: [] }]),
    );
    const supervisor: Supervisor = {
      history: this.#history,
      nodes,
      goesOn: () => this.#admit(),
      count: (workload, operation, reply) => this.#count(workload, operation, reply),
    };
    this.#clients = workloads
      .flatMap((workload) => Array.from({ length: workload.clients }, () => workload))
      .map((workload, number) =>
        runClient(number, workload, new Random(seed * 100 + number), supervisor).catch(
          (cause: unknown) => {
            this.#failure ??= new Error(`client ${number} failed: ${String(cause)}`, { cause });
          },
        ),
      );
  }

  tally(workload: Workload): Readonly<Tally> {
    return this.#tallyOf(workload);
  }

  /** Waits for a condition, but fails as soon as a client does. */
  until(what: string, check: () => boolean | Promise<boolean>): Promise<boolean> {
    return until(what, () => {
      if (this.#failure !== undefined) throw this.#failure;
      return check();
    });
  }

  /** Waits until so many more operations of each workload have succeeded. */
  async goesOn(operations: number): Promise<void> {
    const goals = Array.from(this.#tallies.values(), (tally) => ({
      tally,
      goal: tally.answered + operations,
    }));
    await this.until('the clients are answered again', () =>
      goals.every(({ tally, goal }) => tally.answered >= goal),
    );
  }

  /** Does something while no client waits for a reply. */
  async paused(work: () => Promise<void>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    this.#pause = promise;
    try {
      await this.until('the clients pause', () => this.#pausedClients === this.#clients.length);
      await work();
    } finally {
      this.#pause = undefined;
      resolve(undefined);
    }
  }

  /** Ends the clients. It never fails. */
  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients);
  }

  /**
   * Ends the clients, and reads each key from each member, which has to show what was acknowledged.
   *
   * @returns the history, as judge_history reads it
   */
  async finish(): Promise<string> {
    await this.stop();
    if (this.#failure !== undefined) throw this.#failure;
    const members = await until('the leader names the members', () => this.#members());
    for (const node of this.#nodes.filter(({ id }) => members.includes(id))) {
      for (const workload of this.#tallies.keys()) {
        for (const key of workload.keys) await this.#read(node, workload, key);
      }
    }
    return this.#history.toString();
  }

  async #members(): Promise<readonly number[] | undefined> {
    return (await (await findLeader(this.#nodes)).info())?.members;
  }

  async #read(node: RaftdNode, workload: Workload, key: string): Promise<void> {
    const process = this.#clients.length + node.id;
    this.#history.add(process, 'invoke', 'get', key, '');
    const outcome = await until(`node ${node.id} answers at last`, async () => {
      const reply = await node.ask('GET', key);
      if (reply !== undefined && !(reply instanceof RedisError)) return { reply };
      // A removal whose answer was lost may take effect as late as this.
      return (await this.#members())?.includes(node.id) === false ? 'removed' : undefined;
    });
    const value = outcome === 'removed' ? null : outcome.reply;
    const seen = typeof value === 'string' ? workload.idsOf(value) : '';
    this.#history.add(process, outcome === 'removed' ? 'fail' : 'ok', 'get', key, seen);
  }

  async #admit(): Promise<boolean> {
    while (this.#pause !== undefined) {
      this.#pausedClients++;
      await this.#pause;
      this.#pausedClients--;
    }
    return !this.#isOver;
  }

  #tallyOf(workload: Workload): Tally {
    const tally = this.#tallies.get(workload);
    if (tally === undefined) throw new Error('this workload is not part of the load');
    return tally;
  }

  #count(workload: Workload, operation: Operation, reply: Reply | undefined): void {
    const tally = this.#tallyOf(workload);
    if (reply instanceof RedisError) {
      tally.errors.push(reply.message);
    } else if (reply !== undefined) {
      tally.answered++;
      if (operation !== 'get') tally.written++;
    }
  }
}
