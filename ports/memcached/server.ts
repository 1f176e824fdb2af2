import { optional } from '../../shim/src/json.ts';
import { converse } from '../../shim/src/server/conversation.ts';
import { launch } from '../../shim/src/server/launch.ts';
import type { ServerOptions } from '../../shim/src/server/options.ts';
import { between, validateOptions } from '../../shim/src/server/read-options.ts';
import type { Kind, Recipe } from '../../shim/src/server/recipe.ts';
import type {
  Server,
  ServerFaults,
  Snapshot,
  SnapshotSource,
} from '../../shim/src/server/server.ts';
import { simNodeOf, type SimNode, type SimOptions } from '../../shim/src/server/sim-node.ts';
import type { Storage } from '../../shim/src/server/storage.ts';
import { bytesOf } from '../../shim/src/server/text.ts';
import { sleep } from '../../shim/src/server/timers.ts';
import { dumpItems, loadItems } from './items.ts';

export type { Server, ServerFaults, ServerOptions, SimNode, Snapshot, SnapshotSource };

/** The options of memcached. */
export interface MemcachedOptions extends ServerOptions {
  /** The memory for items, in MiB. The default is 64. */
  readonly memoryMiB?: number;
}

/** The items in a snapshot. */
const ITEMS = '/memcached.items';

const kind: Kind<MemcachedOptions> = {
  options: { memoryMiB: optional(between(2, 2048)) },
  setUpKeys: ['from'],
  recipe,
};

/** Starts memcached, and resolves when it listens. */
export function start(options: MemcachedOptions = {}): Promise<Server> {
  return launch(kind, options);
}

/** Throws a `TypeError` for an invalid or unknown option, without starting the server. */
export function validate(options: object): void {
  validateOptions(kind, options);
}

/** Describes the server as a node for `simulation` of `backtab/sim`. */
export function simNode(
  options: Omit<SimOptions<MemcachedOptions>, 'from'> = {},
): Promise<SimNode> {
  return simNodeOf(kind, options);
}

async function recipe(options: MemcachedOptions, storage: Storage): Promise<Recipe> {
  const { port = 11211, memoryMiB = 64 } = options;
  const hasMemoryFile = options.args?.some((word) => /^(-e|--memory-file)/.test(word));
  // memcached discards a memory file that it has saved in the current second.
  if (hasMemoryFile) await sleep(1000);
  return {
    title: 'memcached',
    // Threads take turns, so more would only add switches.
    args: [`--port=${port}`, `--memory-limit=${memoryMiB}`, '--threads=1'],
    port,
    // Only the graceful shutdown saves what a restart from a memory file needs.
    shutdown: hasMemoryFile ? 'SIGUSR1' : 'SIGTERM',
    url: (authority) => `memcached://${authority}`,
    async setUp({ connect }) {
      if (!storage.isRestored) return;
      // A memory file may have brought older items back.
      const flush = hasMemoryFile ? 'flush_all noreply\r\n' : '';
      const items = bytesOf((await storage.read(ITEMS)) ?? '');
      await converse(await connect(), async (memcached) => {
        await memcached.send(bytesOf(flush));
        await loadItems(memcached, items);
      });
    },
    save: async ({ connect }) => ({
      files: { [ITEMS]: await converse(await connect(), dumpItems) },
    }),
  };
}
