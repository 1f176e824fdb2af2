/** The interfaces that a program imports. */
import type { Guest } from '../../abi/guest.ts';
import type { GuestMemory } from '../../abi/guest-memory.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { WitPackages } from '../../abi/wit.ts';
import type { World } from '../../generated/world.ts';
import { createIo } from '../io.ts';
import { absentFilesystem, absentSockets } from './absent.ts';

/**
 * The interfaces a program gets: what `createCli`, `createClocks`, `createRandom`,
 * `createFilesystem` and `createSockets` return, spread into one record. Without a filesystem
 * there are no preopens; without sockets every one is `not-supported`.
 */
export type WorldParts = Omit<
  World,
  'wasi:cli/exit' | 'wasi:io/poll' | `wasi:filesystem/${string}` | `wasi:sockets/${string}`
> &
  Partial<
    Pick<World, Extract<keyof World, `wasi:filesystem/${string}` | `wasi:sockets/${string}`>>
  >;

/** Interfaces that a component may import beyond those of a command. */
export interface Extension<Interfaces extends object = object> {
  /** By name without version. */
  readonly interfaces: Interfaces;
  /** Those of WASI 0.3, which are bound by their types. */
  readonly asyncInterfaces?: Readonly<Record<string, object>>;
  /** The description of `interfaces`, for the trace. */
  readonly packages: WitPackages;
  lower(guest: Guest, memory: GuestMemory, interfaces: Interfaces): [string, Lower][];
}

/** Adds to the parts what is missing, and what belongs to one instance of a program. */
export function completeWorld(parts: WorldParts, exit: (status: number) => Promise<never>): World {
  return {
    ...absentFilesystem,
    ...absentSockets,
    ...createIo(),
    ...parts,
    'wasi:cli/exit': { exit: (status) => exit(status.tag === 'ok' ? 0 : 1), exitWithCode: exit },
  };
}
