/**
 * WASI preview 1 and its predecessor `wasi_unstable`, as a layer over the host objects of WASI 0.2. It
 * adds file descriptors and the old data layouts, and takes none of the program's memory.
 */
import type { GuestMemory } from '../../abi/guest-memory.ts';
import { WAIT, type Guest, type WaitingCall } from '../../abi/guest.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { World } from '../../generated/world.ts';
import { PREVIEW_1, UNSTABLE } from '../imports.ts';
import { call, Memory, type Call, type Eventual } from './calls.ts';
import { DescriptorTable } from './descriptor-table.ts';
import { descriptorCalls } from './descriptors.ts';
import { errnoOf } from './errno.ts';
import { pathCalls } from './paths.ts';
import { processCalls } from './process.ts';
import { timeCalls } from './time.ts';

/** Preview 1 for one run of a program. */
export class Preview1 {
  readonly #world: World;
  readonly #files: DescriptorTable;

  constructor(world: World) {
    this.#world = world;
    this.#files = new DescriptorTable(world);
  }

  /** The functions of both import modules, by module, `#` and name. */
  lowers(guest: Guest, guestMemory: GuestMemory): [string, Lower][] {
    const world = this.#world;
    const memory = new Memory(guestMemory);
    const exit: Lower = {
      params: ['i32'],
      result: 'none',
      begin: (status: number) => guest.waitFor(world['wasi:cli/exit'].exitWithCode(status & 0xff)),
      end: undefined,
    };
    return [PREVIEW_1, UNSTABLE].flatMap((module): [string, Lower][] => {
      const context = { world, memory, files: this.#files, isUnstable: module === UNSTABLE };
      const calls = Object.entries({
        ...processCalls(context),
        ...timeCalls(context),
        ...descriptorCalls(context),
        ...pathCalls(context),
        sched_yield: call('', () =>
          guest.timeSlice.isOverWhenIdle() ? guest.turn().then(() => undefined) : undefined,
        ),
      });
      return [
        [`${module}#proc_exit`, exit],
        ...calls.map(([name, each]): [string, Lower] => [
          `${module}#${name}`,
          lower(each, guest, guestMemory),
        ]),
      ];
    });
  }

  /** Closes the program's files when it has ended. */
  close(): void {
    this.#files.closeAll();
  }
}

function lower({ params, run }: Call, guest: Guest, memory: GuestMemory): Lower {
  const failed = (error: unknown): number => {
    try {
      return errnoOf(error);
    } catch (cause) {
      return guest.trap(cause);
    }
  };
  return {
    params,
    result: 'i32',
    begin(...args: never[]): number {
      if (guest.turnDue()) return WAIT;
      memory.renew();
      let result: Eventual<void>;
      try {
        result = run(...args);
      } catch (error) {
        return failed(error);
      }
      return result instanceof Promise ? guest.waitFor(result.then(() => 0, failed)) : 0;
    },
    // cast: the trampoline passes the waiting call after the arguments.
    end: (...args: unknown[]) => (args[params.length] as WaitingCall<number>).result(),
  };
}
