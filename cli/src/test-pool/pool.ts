/** Lends each worker of a test runner one copy of every server. */
import type {
  Configuration,
  Lease,
  ServerDescription,
} from '../../../shim/src/test-runners/index.ts';
import { variablesOf } from '../native-clients/environment.ts';
import { Migrations } from './migrations.ts';
import { Seat } from './seat.ts';
import type { Template } from './template.ts';

/** The servers of one worker, by name. Their ports stay the same. */
interface Place {
  readonly seats: Map<string, Promise<Seat>>;
  worker: string;
  /** Ends the connection of the file that has the place. Undefined while it is free. */
  evict: (() => void) | undefined;
}

/** One test file's use of a place. */
export interface Tenant {
  /** Resolves when all servers have the data of the migrations. */
  begin(): Promise<Lease>;
  /** @param name - By default, all servers. */
  reset(name?: string): Promise<void>;
  keep(name: string): Promise<void>;
  call(name: string, method: string, args: unknown[]): Promise<unknown>;
  leave(): void;
}

/** The servers of one configuration. */
export class Pool {
  readonly #migrations: Migrations;
  readonly #places: Place[] = [];

  constructor(configuration: Configuration) {
    this.#migrations = new Migrations(configuration);
  }

  /**
   * Gives a file the place of its worker's last file, or else a free one. Jest does not say when a file
   * without tests is over, so the next file of the same worker ends it.
   */
  admit(worker: string, evict: () => void): Tenant {
    const place =
      this.#places.find((each) => each.worker === worker) ??
      this.#places.find((each) => each.evict === undefined) ??
      this.#add();
    place.evict?.();
    Object.assign(place, { worker, evict });
    const { seats } = place;
    return {
      begin: async () => {
        const templates = await this.#migrations.current();
        const servers = await Promise.all(templates.map((each) => beginFile(seats, each)));
        return { servers, env: variablesOf(new Map(servers.map((each) => [each.name, each]))) };
      },
      async reset(name) {
        const chosen = [...seats].filter(([each]) => each === (name ?? each));
        await Promise.all(chosen.map(async ([, seat]) => (await seat).beginTest()));
      },
      keep: async (name) => await (await seats.get(name))?.keep(),
      call: async (name, method, args) => await (await seats.get(name))?.call(method, args),
      leave() {
        if (place.evict === evict) place.evict = undefined;
      },
    };
  }

  #add(): Place {
    const place = { seats: new Map(), worker: '', evict: undefined };
    this.#places.push(place);
    return place;
  }
}

async function beginFile(seats: Place['seats'], template: Template): Promise<ServerDescription> {
  const { name } = template.plan;
  const opening = seats.get(name)?.catch(() => Seat.open(template)) ?? Seat.open(template);
  seats.set(name, opening);
  const seat = await opening;
  await seat.beginFile(template);
  return seat.description;
}
