/** What the server needs from the two ways to run a component, and from the two versions of wasi:http. */
import type { Guest } from '../../abi/guest.ts';
import type { GuestMemory } from '../../abi/guest-memory.ts';
import type { Suspensions } from '../../abi/suspensions.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import type { World } from '../../generated/world.ts';
import type { Exchange } from '../../net/http/exchange.ts';

/** What an instance gets from the server. */
export interface RuntimeHost {
  /** The stacks of this instance. */
  readonly suspensions: Suspensions;
  /** The interfaces of a command in WASI 0.2, not traced. */
  readonly world: World;
  /** All functions of WASI 0.2, by interface, `#` and name. */
  lower(guest: Guest, memory: GuestMemory): ReadonlyMap<string, Lower>;
  /** Takes each instance of a core module before any of its code runs. */
  instantiated(instance: CoreInstance): void;
  /** Makes the arguments of `incoming-handler.handle`. */
  accept(exchange: Exchange): readonly [object, object];
}

/** An instance of a component. A promise of it that is rejected means that it has trapped. */
export interface Runtime {
  /** What an import threw before it made the instance trap, if one did. */
  readonly trapCause: unknown;
  /** Instantiates the modules. */
  instantiate(): Promise<void>;
  /** Runs the last module's start function, which calls the program's constructors. */
  initialize(): Promise<void>;
  /** Calls the handler, and resolves when it has done all of its work. */
  handle(exchange: Exchange): Promise<void>;
  /** Drops all handles. Returns whether the host then has no other state of the instance. */
  clear(): boolean;
  /** Stops the instance, and drops all handles. */
  end(): void;
}

/** Makes a runtime for one component. */
export type RuntimeFactory = (host: RuntimeHost) => Runtime;
