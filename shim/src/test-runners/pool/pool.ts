/** Lends each worker of a test runner one copy of every server. */
import { readSettings } from '../variables/settings.ts';
import type { Configuration } from '../configuration.ts';
import type { Lease } from '../protocol.ts';
import { variablesFor } from './environment.ts';
import { Migrations, type LazyTemplates } from './migrations.ts';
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
  /** @param name - The server of a seed. A test has all. */
  reset(name?: string, test?: string): Promise<void>;
  endTest(): Promise<void>;
  noteOverlap(test: string): Promise<void>;
  keep(name: string): Promise<void>;
  call(name: string, method: string, args: unknown[]): Promise<unknown>;
  leave(): void;
}

/** Servers for one client of `backtab with`. Their ports are new, so no earlier client reconnects to them. */
export interface Loan extends Lease {
  /** In the order of `servers`. */
  readonly seats: readonly Pick<Seat, 'description' | 'beginTest' | 'call'>[];
  /** Closes their ports and connections. It never fails. */
  end(): Promise<void>;
}

/** The servers of one configuration. */
export class Pool {
  readonly #configuration: Configuration;
  readonly #directory: string;
  readonly #migrations: Pick<Migrations, 'current'>;
  readonly #places: Place[] = [];

  /**
   * @param directory - For temporary files.
   * @param templates - Those of a caller that has applied the migrations itself.
   */
  constructor(configuration: Configuration, directory: string, templates?: Promise<LazyTemplates>) {
    this.#configuration = configuration;
    this.#directory = directory;
    this.#migrations = templates
      ? { current: () => templates.then((make) => make()) }
      : new Migrations(configuration, directory);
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
    const forEach = async (work: (seat: Seat) => Promise<void>, name?: string): Promise<void> => {
      const chosen = [...seats].filter(([each]) => each === (name ?? each));
      await Promise.all(chosen.map(async ([, seat]) => work(await seat)));
    };
    return {
      begin: () => this.#lease(seats),
      reset: (name, test) =>
        forEach((seat) => (name === undefined ? seat.beginTest(test) : seat.beginSeed()), name),
      endTest: () => forEach((seat) => seat.endTest()),
      noteOverlap: (test) => forEach((seat) => seat.noteOverlap(test)),
      keep: async (name) => await (await seats.get(name))?.keep(),
      call: async (name, method, args) => await (await seats.get(name))?.call(method, args),
      leave() {
        if (place.evict !== evict) return;
        place.evict = undefined;
        // The next file opens a seat again that has failed.
        forEach((seat) => seat.endFile()).catch(() => undefined);
      },
    };
  }

  /** Resolves to a new copy of every server. */
  async lend(): Promise<Loan> {
    const templates = await this.#migrations.current();
    const isLinked = templates.some(({ plan }) => 'name' in plan.options || 'ip' in plan.options);
    const network = isLinked ? `lease-${crypto.randomUUID()}` : undefined;
    const seats: Seat[] = [];
    const end = async (): Promise<void> => {
      await Promise.allSettled(seats.map((seat) => seat.close()));
    };
    try {
      // In order, since a server may look an earlier one up when it starts.
      for (const each of templates)
        seats.push(await Seat.open(network ? each.within(network) : each, this.#directory));
      return { ...this.#describe(seats), seats, end };
    } catch (error) {
      await end();
      throw error;
    }
  }

  async #lease(seats: Place['seats']): Promise<Lease> {
    const templates = await this.#migrations.current();
    const taken = await Promise.all(
      templates.map((each) => beginFile(seats, each, this.#directory)),
    );
    return this.#describe(taken);
  }

  #describe(taken: readonly Seat[]): Lease {
    const { root } = this.#configuration;
    const servers = taken.map(({ description }) => description);
    const targets = taken.map(({ description, variables }) => ({ ...description, variables }));
    const quiet = taken
      .filter(({ description: { env } }) => 'DATABASE_URL' in env || 'REDIS_URL' in env)
      .map(({ description: { env, port }, counter }) => ({
        port,
        counter,
        isRedis: 'REDIS_URL' in env,
      }));
    return {
      servers,
      env: variablesFor(targets, readSettings(process.env, root), this.#directory, quiet),
    };
  }

  #add(): Place {
    const place = { seats: new Map(), worker: '', evict: undefined };
    this.#places.push(place);
    return place;
  }
}

async function beginFile(
  seats: Place['seats'],
  template: Template,
  directory: string,
): Promise<Seat> {
  const { name } = template.plan;
  const open = (): Promise<Seat> => Seat.open(template, directory);
  const opening = seats.get(name)?.catch(open) ?? open();
  seats.set(name, opening);
  const seat = await opening;
  await seat.beginFile(template);
  return seat;
}
