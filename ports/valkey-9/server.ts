import { launch } from '../../shim/src/server/launch.ts';
import type { ServerOptions } from '../../shim/src/server/options.ts';
import { validateOptions } from '../../shim/src/server/read-options.ts';
import type {
  Server,
  ServerFaults,
  Snapshot,
  SnapshotSource,
} from '../../shim/src/server/server.ts';
import { simNodeOf, type SimNode, type SimOptions } from '../../shim/src/server/sim-node.ts';
import { redisKind } from '../redis/launcher.ts';
import type { RedisOptions as ValkeyOptions, RedisValue as ValkeyValue } from '../redis/server.ts';

export type { Server, ServerFaults, ServerOptions, SimNode, Snapshot, SnapshotSource };
export type { ValkeyOptions, ValkeyValue };

/** Starts Valkey, and resolves when it has loaded its data and answers commands. */
export function start(options: ValkeyOptions = {}): Promise<Server> {
  return launch(redisKind('Valkey'), options);
}

/** Throws a `TypeError` for an invalid or unknown option, without starting the server. */
export function validate(options: object): void {
  validateOptions(redisKind('Valkey'), options);
}

/** Describes the server as a node for `simulation` of `backtab/sim`. */
export function simNode(options: SimOptions<ValkeyOptions> = {}): Promise<SimNode> {
  return simNodeOf(redisKind('Valkey'), options);
}
