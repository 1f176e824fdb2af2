import {
  defineServer,
  type Server,
  type ServerClock,
  type ServerFaults,
  type ServerOptions,
  type SimNode,
  type SimOptions,
  type Snapshot,
  type SnapshotSource,
} from 'backtab/server';
import { redisKind } from '../redis/launcher.ts';
import type { RedisOptions as ValkeyOptions, RedisValue as ValkeyValue } from '../redis/server.ts';

export type { Server, ServerClock, ServerFaults, ServerOptions, SimNode, Snapshot, SnapshotSource };
export type { ValkeyOptions, ValkeyValue };

const launcher = defineServer(redisKind('Valkey'));

/** Starts Valkey, and resolves when it has loaded its data and answers commands. */
export function start(options: ValkeyOptions = {}): Promise<Server> {
  return launcher.start(options);
}

/** Throws a `TypeError` for an invalid or unknown option, without starting the server. */
export function validate(options: object): void {
  launcher.validate(options);
}

/** Describes the server as a node for `simulation` of `backtab/sim`. */
export function simNode(options: SimOptions<ValkeyOptions> = {}): Promise<SimNode> {
  return launcher.simNode(options);
}

export { prompt } from '../redis/prompt.ts';
