/** Runs nodes in turn on the same workers, which saves most of the time of a start. */
import type { NodeDescription } from '../common/description.ts';
import type { Cancel } from '../host/clock.ts';
import {
  launcher,
  useLauncher,
  type Launcher,
  type NodeWorker,
  type WorkerEvents,
} from './launcher.ts';
import { platform } from './platform.ts';

/** A worker that outlives its nodes. */
export interface PooledWorker {
  readonly worker: NodeWorker;
  /** Workers with the same key can replace each other. */
  readonly key: string;
  /** Those of its user; undefined while it is idle. */
  events: WorkerEvents | undefined;
  /** Whether its last node has reported its end, and so has released everything. */
  isClean: boolean;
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
    const key = JSON.stringify([from.keyOf(node), script, purpose]);
    const found = [...this.#idle.keys()].findLast((each) => each.key === key);
    if (found !== undefined) {
      this.#remove(found);
      found.worker.setIdle?.(false);
      return found;
    }
    const events: WorkerEvents = {
      message(message) {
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
    const worker = from.launch(node, script, events, purpose !== '');
    const pooled: PooledWorker = { worker, key, events: undefined, isClean: false };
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

/** Keeps the worker of each node that ends by itself for a later node. */
export function reuseWorkers(): void {
  const plain = launcher;
  const pool = new WorkerPool(Infinity, Infinity);
  useLauncher({
    ...plain,
    launch(node, script, events) {
      const pooled = pool.take(plain, node, script);
      pooled.events = events;
      pooled.isClean = false;
      return {
        ...pooled.worker,
        terminate() {
          pooled.events = undefined;
          if (!pooled.isClean) return pooled.worker.terminate();
          pool.give(pooled);
          return undefined;
        },
      };
    },
  });
}
