/** Runs nodes in turn on the same workers, which saves most of the time of a start. */
import type { NodeDescription } from '../common/description.ts';
import type { Cancel } from '../host/clock.ts';
import { launcher, type Launcher, type NodeWorker, type WorkerEvents } from './launcher.ts';
import { platform } from './platform.ts';

/** A worker that outlives its nodes. */
export interface PooledWorker {
  readonly worker: NodeWorker;
  /** Workers with the same key can replace each other. */
  readonly key: string;
  /** The name under which debuggers list it, if that is a node's. It cannot change. */
  readonly name: string | undefined;
  /** Those of its user; undefined while it is idle. */
  events: WorkerEvents | undefined;
  /** Whether its last node has reported its end, and so has released everything. */
  isClean: boolean;
  /** Whether it has reported that something of an earlier node remains. */
  hasLeak?: true;
}

/** Idle workers. They do not keep a process of Node.js alive. */
export class WorkerPool {
  readonly #most: number;
  readonly #idleMs: number;
  /** The oldest first, each with what cancels its expiry. */
  readonly #idle = new Map<PooledWorker, Cancel>();

  /** @param most - How many are kept, each by default for `idleMs`. */
  constructor(most: number, idleMs: number) {
    this.#most = most;
    this.#idleMs = idleMs;
  }

  /** Whether one more idle worker would end the oldest. */
  get isFull(): boolean {
    return this.#idle.size >= this.#most;
  }

  /**
   * Returns an idle worker that suits a node, or else a new one.
   *
   * @param purpose - The URL of a server's program. Only a worker that was taken for the same purpose is reused.
   */
  take(
    from: Launcher,
    node: NodeDescription,
    script: URL | string | undefined,
    purpose = '',
  ): PooledWorker {
    const key = JSON.stringify([from.keyOf(script), purpose]);
    const alike = [...this.#idle.keys()].filter((each) => each.key === key);
    const found = alike.findLast(
      ({ name }) => purpose !== '' || name === undefined || name === node.name,
    );
    if (found !== undefined) {
      this.#remove(found);
      found.worker.setIdle?.(false);
      found.worker.adopt?.(node);
      return found;
    }
    // A worker with another node's name makes way for one without a name, which suits all later nodes.
    const [misnamed] = alike;
    if (misnamed) this.#discard(misnamed);
    const { name: given, ...unnamed } = node;
    const name = misnamed ? undefined : given;
    const events: WorkerEvents = {
      message: (message) => {
        if (message.type === 'leak') {
          pooled.hasLeak = true;
          this.#discard(pooled);
        }
        if (message.type === 'ended') pooled.isClean = message.outcome.reason !== 'error';
        pooled.events?.message(message);
      },
      failed: (reason) => {
        pooled.isClean = false;
        this.#discard(pooled);
        pooled.events?.failed(reason);
      },
      pagehide: () => {
        this.#discard(pooled);
        pooled.events?.pagehide();
      },
    };
    const worker = from.launch(misnamed ? unnamed : node, script, events, purpose !== '');
    const pooled: PooledWorker = { worker, key, name, events: undefined, isClean: false };
    return pooled;
  }

  /** Takes a clean worker back. */
  give(pooled: PooledWorker, idleMs = this.#idleMs): void {
    pooled.events = undefined;
    pooled.worker.setIdle?.(true);
    const expire = (): void => this.#discard(pooled);
    this.#idle.set(pooled, platform.backgroundHost.after(idleMs, expire));
    const [oldest = pooled] = this.#idle.keys();
    if (this.#idle.size > this.#most) this.#discard(oldest);
  }

  #remove(pooled: PooledWorker): boolean {
    this.#idle.get(pooled)?.();
    return this.#idle.delete(pooled);
  }

  #discard(pooled: PooledWorker): void {
    if (this.#remove(pooled)) void pooled.worker.terminate();
  }
}

/** The workers of nodes other than servers. A pool of their own cannot displace a server's prepared worker. */
let pool: WorkerPool | undefined;

/** Keeps the worker of each node that ends by itself, without the launcher's limits. */
export function reuseWorkers(): void {
  pool = new WorkerPool(Infinity, Infinity);
}

/** As {@link Launcher.launch}, but on an idle worker where workers are reused. */
export const launchPooled: Launcher['launch'] = (node, script, events) => {
  if (launcher.idleWorkers) pool ??= new WorkerPool(...launcher.idleWorkers);
  const from = pool;
  if (from === undefined) return launcher.launch(node, script, events);
  const pooled = from.take(launcher, node, script);
  pooled.events = events;
  pooled.isClean = false;
  return {
    ...pooled.worker,
    terminate() {
      pooled.events = undefined;
      if (!pooled.isClean || pooled.hasLeak) return pooled.worker.terminate();
      from.give(pooled);
      return undefined;
    },
  };
};
