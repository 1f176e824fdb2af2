/** Reads what a node has recovered before it gets a write, whose sync could cover for a faulty recovery. */
import type { ProgramNode } from '../node.ts';
import type { Run } from '../run.ts';
import type { World } from '../workload.ts';
import type { Access } from './check.ts';

/** A node that answers none of so many reads gets writes again. It may be a follower. */
const MOST_ATTEMPTS = 10;

/** The most writes that a crash can interrupt: one of each client that writes. */
const MOST_INTERRUPTED = 3;

/** How long a node is without power, in milliseconds. */
const DOWNTIME_MS = 50;

interface State {
  /** The number of the node's starts at its last check. */
  lives: number;
  attempts: number;
  isBusy: boolean;
}

/** The checks of one run. */
export class RecoveryChecks {
  readonly #world: World;
  readonly #run: Run;
  readonly #history: readonly Access[];
  readonly #states = new Map<string, State>();
  /** The writes for which a node has lost power. */
  readonly #tested = new Set<Access>();

  constructor(world: World, run: Run, history: readonly Access[]) {
    this.#world = world;
    this.#run = run;
    this.#history = history;
  }

  /**
   * Resolves to whether a node may get a write now.
   *
   * @param keys - those that the clients are writing to
   * @param read - adds a read of this node to the history, and resolves to its success
   */
  async permitWrite(
    host: string,
    keys: readonly string[],
    read: (key: string) => Promise<boolean>,
  ): Promise<boolean> {
    const node = this.#run.nodes.find(({ name }) => name === host);
    // A redirect can give an address.
    if (node === undefined) return true;
    // A connection to a node without power waits for its restart.
    if (!node.isRunning) return false;
    const state = this.#states.get(host) ?? { lives: 1, attempts: 0, isBusy: false };
    this.#states.set(host, state);
    const { lives } = node;
    if (state.lives === lives) return true;
    if (state.isBusy) return false;
    state.isBusy = true;
    const isDone = (await this.#check(node, keys, read)) || ++state.attempts === MOST_ATTEMPTS;
    Object.assign(state, { isBusy: false }, isDone && { lives, attempts: 0 });
    return false;
  }

  async #check(
    node: ProgramNode,
    keys: readonly string[],
    read: (key: string) => Promise<boolean>,
  ): Promise<boolean> {
    const interrupted = this.#history
      .filter((access) => access.node === node.name && access.end === Infinity)
      .slice(-MOST_INTERRUPTED);
    const before = this.#history.length;
    for (const key of new Set([...interrupted.map((write) => write.key), ...keys])) {
      if (!(await read(key))) return false;
    }
    const seen = this.#history.slice(before).flatMap(({ f, value }) => (f === 'get' ? value : []));
    const served = interrupted.find((it) => seen.includes(it.value) && !this.#tested.has(it));
    const run = this.#run;
    // A value that has been read must survive. A seed would hardly ever cut the power just now.
    if (served && run.has('power') && !run.isHealed && node.isRunning && node.unsynced.length > 0) {
      this.#tested.add(served);
      const restart = this.#world.faults.powerOff(node.name);
      await this.#world.sleep(DOWNTIME_MS);
      restart();
    }
    return true;
  }
}
