/** Runs nodes in turn on the same workers, which saves most of the time of a start. */
import {
  launcher,
  useLauncher,
  type Launcher,
  type NodeWorker,
  type WorkerEvents,
} from '../page/launcher.ts';

interface PooledWorker {
  readonly worker: NodeWorker;
  /** Those of its node; undefined while it is idle. */
  events: WorkerEvents | undefined;
  /** Whether its last node has ended by itself, and so has released everything. */
  isClean: boolean;
}

/**
 * Keeps the worker of each node that ends by itself for a later node. All nodes must then have the same
 * `workerUrl` and directory of disks, and idle workers keep the process alive.
 *
 * @internal
 */
export function reuseWorkers(): void {
  const plain = launcher;
  const idle: PooledWorker[] = [];

  const create = (...[node, script]: Parameters<Launcher['launch']>): PooledWorker => {
    const worker = plain.launch(node, script, {
      message(message) {
        if (message.type === 'ended') pooled.isClean = message.outcome.reason !== 'error';
        pooled.events?.message(message);
      },
      failed(reason) {
        pooled.isClean = false;
        if (idle.includes(pooled)) idle.splice(idle.indexOf(pooled), 1);
        pooled.events?.failed(reason);
      },
      pagehide: () => pooled.events?.pagehide(),
    });
    const pooled: PooledWorker = { worker, events: undefined, isClean: false };
    return pooled;
  };

  useLauncher({
    ...plain,
    launch(node, script, events) {
      const pooled = idle.pop() ?? create(node, script, events);
      pooled.events = events;
      pooled.isClean = false;
      return {
        ...pooled.worker,
        terminate() {
          pooled.events = undefined;
          if (!pooled.isClean) return pooled.worker.terminate();
          idle.push(pooled);
          return undefined;
        },
      };
    },
  });
}
