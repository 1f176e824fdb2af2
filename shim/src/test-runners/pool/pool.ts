/** Lends each worker of a test runner one copy of every server. */
import { readSettings } from '../variables/settings.ts';
import { asObject, reportStrays } from '../variables/strays.ts';
import { unusedWarning } from '../variables/unused.ts';
import type { Target } from '../variables/variables.ts';
import { contentsOf } from '../caller.ts';
import type { Configuration } from '../configuration.ts';
import type { Lease } from '../protocol.ts';
import { variablesFor } from './environment.ts';
import { Migrations } from './migrations.ts';
import { notify } from './notices.ts';
import { Seat, usedServers } from './seat.ts';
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
  readonly seats: readonly Pick<Seat, 'description' | 'resetLease' | 'seedLease' | 'call'>[];
  /** Closes their ports and connections. It never fails. */
  end(): Promise<void>;
}

/** The servers of one configuration. */
export class Pool {
  readonly #configuration: Configuration;
  readonly #directory: string;
  readonly #migrations: Pick<Migrations, 'current'>;
  readonly #places: Place[] = [];
  readonly #lent = new Set<Seat>();
  /** Those of the last lease. */
  #targets: readonly Target[] = [];
  /** Watching for discarded writes costs a connection, which a client that takes a lease for each test is spared. */
  #watchesLoans = true;

  /**
   * @param directory - For temporary files.
   * @param migrations - Those of `backtab with`, which checks the variables itself.
   */
  constructor(
    configuration: Configuration,
    directory: string,
    migrations?: Pick<Migrations, 'current'>,
  ) {
    this.#configuration = configuration;
    this.#directory = directory;
    this.#migrations =
      migrations ?? new Migrations(configuration, directory, (targets) => this.#check(targets));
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
      this.#watchesLoans = false;
      await Promise.allSettled(seats.map((seat) => seat.close()));
      for (const seat of seats) this.#lent.delete(seat);
    };
    try {
      // In order, since a server may look an earlier one up when it starts.
      for (const each of templates)
        seats.push(await Seat.open(network ? each.within(network) : each, this.#directory));
      for (const seat of seats) this.#lent.add(seat);
      if (this.#watchesLoans) await Promise.all(seats.map((seat) => seat.beginLease()));
      return { ...this.#describe(seats), seats, end };
    } catch (error) {
      await end();
      throw error;
    }
  }

  /** Resolves to the names of the servers that a client has used so far. */
  async used(): Promise<ReadonlySet<string>> {
    const seats = [...this.#lent, ...this.#places.flatMap((place) => [...place.seats.values()])];
    await Promise.allSettled(seats.map(async (seat) => (await seat).noteUse()));
    return usedServers;
  }

  /** Resolves to the warning for test files that have not used their servers. */
  async unusedWarning(): Promise<string | undefined> {
    const used = await this.used();
    const settings = readSettings(process.env, this.#configuration.root);
    return unusedWarning(this.#targets, (name) => used.has(name), settings);
  }

  /** Whether an edit in watch mode has given the runner another configuration, and so another pool. */
  isReplaced(): boolean {
    const { isWatching, caller } = this.#configuration;
    return isWatching && caller !== undefined && contentsOf(caller.files) !== caller.contents;
  }

  #check(targets: readonly Target[]): void {
    reportStrays(targets, readSettings(process.env, this.#configuration.root), asObject, notify);
  }

  async #lease(seats: Place['seats']): Promise<Lease> {
    const templates = await this.#migrations.current();
    const taken = await Promise.all(
      templates.map((each) => beginFile(seats, each, this.#directory)),
    );
    const targets = taken.map(({ target }) => target);
    this.#check(targets);
    this.#targets = targets;
    return this.#describe(taken);
  }

  #describe(taken: readonly Seat[]): Lease {
    const { root } = this.#configuration;
    const servers = taken.map(({ description }) => description);
    const targets = taken.map(({ target }) => target);
    const quiet = taken
      .filter(({ description: { env } }) => 'DATABASE_URL' in env || 'REDIS_URL' in env)
      .map(({ description: { env, port }, counter }) => ({
        port,
        counter,
        isRedis: 'REDIS_URL' in env,
      }));
    return {
      servers,
      targets,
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
