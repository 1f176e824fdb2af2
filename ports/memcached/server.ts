import { optional } from '../../shim/src/json.ts';
import { launch } from '../../servers/src/launch.ts';
import type { ServerOptions } from '../../servers/src/options.ts';
import { between, checkOptions } from '../../servers/src/read-options.ts';
import type { Server } from '../../servers/src/server.ts';

export type { Server, ServerOptions };

/** The options of memcached. */
export interface MemcachedOptions extends ServerOptions {
  /** The memory for items, in MiB. The default is 64. */
  readonly memoryMiB?: number;
}

/** Starts memcached, and resolves when it listens. */
export async function start(options: MemcachedOptions = {}): Promise<Server> {
  checkOptions(options, { memoryMiB: optional(between(2, 2048)) });
  const { port = 11211, memoryMiB = 64 } = options;
  const hasMemoryFile = options.args?.some((word) => /^(-e|--memory-file)/.test(word));
  // memcached discards a memory file that it has saved in the current second.
  if (hasMemoryFile) await new Promise((resolve) => setTimeout(resolve, 1000));
  return await launch(
    {
      title: 'memcached',
      // Threads take turns, so more would only add switches.
      args: [`--port=${port}`, `--memory-limit=${memoryMiB}`, '--threads=1'],
      port,
      // Only the graceful shutdown saves what a restart from a memory file needs.
      shutdown: hasMemoryFile ? 'SIGUSR1' : 'SIGTERM',
      url: (authority) => `memcached://${authority}`,
    },
    options,
  );
}
