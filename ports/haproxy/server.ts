import { string } from '../../shim/src/json.ts';
import { launch } from '../../servers/src/launch.ts';
import type { ServerOptions } from '../../servers/src/options.ts';
import type { Recipe } from '../../servers/src/recipe.ts';
import type { Server, ServerFaults, Snapshot, SnapshotSource } from '../../servers/src/server.ts';

export type { Server, ServerFaults, ServerOptions, Snapshot, SnapshotSource };

/** The options of HAProxy. */
export interface HaproxyOptions extends ServerOptions {
  /** The whole `haproxy.cfg`. It must bind `port`, which is 80 by default. */
  readonly config: string;
}

/** Starts HAProxy, and resolves when it listens. */
export function start(
  options: HaproxyOptions | (ServerOptions & { readonly from: SnapshotSource }),
): Promise<Server> {
  const own = { config: string };
  return launch<HaproxyOptions>({ options: own, recipe }, options);
}

function recipe(options: HaproxyOptions): Recipe {
  return {
    title: 'HAProxy',
    // HAProxy refuses a file whose last line is not terminated.
    files: { '/etc/haproxy.cfg': `${options.config}\n` },
    port: options.port ?? 80,
    shutdown: 'SIGTERM',
    url: (authority) => `http://${authority}/`,
  };
}
