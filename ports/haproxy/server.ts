import { string } from '../../shim/src/json.ts';
import { launch } from '../../shim/src/server/launch.ts';
import type { ServerOptions } from '../../shim/src/server/options.ts';
import { validateOptions } from '../../shim/src/server/read-options.ts';
import type { Kind, Recipe } from '../../shim/src/server/recipe.ts';
import type {
  Server,
  ServerFaults,
  Snapshot,
  SnapshotSource,
} from '../../shim/src/server/server.ts';
import { simNodeOf, type SimNode, type SimOptions } from '../../shim/src/server/sim-node.ts';

export type { Server, ServerFaults, ServerOptions, SimNode, Snapshot, SnapshotSource };

/** The options of HAProxy. */
export interface HaproxyOptions extends ServerOptions {
  /** The whole `haproxy.cfg`. It must bind `port`, which is 80 by default. */
  readonly config: string;
}

const kind: Kind<HaproxyOptions> = {
  options: { config: string },
  recipe,
};

/** Starts HAProxy, and resolves when it listens. */
export function start(
  options: HaproxyOptions | (ServerOptions & { readonly from: SnapshotSource }),
): Promise<Server> {
  return launch<HaproxyOptions>(kind, options);
}

/** Throws a `TypeError` for an invalid or unknown option, without starting the server. */
export function validate(options: object): void {
  validateOptions(kind, options);
}

/** Describes the server as a node for `simulation` of `backtab/sim`. */
export function simNode(
  options:
    | SimOptions<HaproxyOptions>
    | (SimOptions<ServerOptions> & { readonly from: SnapshotSource }),
): Promise<SimNode> {
  return simNodeOf(kind, options);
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
