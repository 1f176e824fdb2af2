import { limitServers } from '../../nodejs/threads.ts';
import { withoutHandover } from '../../server/handover.ts';
import type { Server, Snapshot } from '../../server/index.ts';
import type { ServerPlan } from '../configuration.ts';
import type { Source } from './source.ts';

/** A package's function `start`. */
export type Start = (options: object) => Promise<Server>;

/** Each seat has a copy that waits or starts ahead, up to this many. Each costs a thread and its memory. */
const MAX_SPARES = 2;

/** The options of a server that starts from a snapshot, which has the data of `init` and `files`. */
export function optionsOfCopy({ options }: ServerPlan, from: Snapshot): object {
  const given = Object.entries(options).filter(([key]) => !['init', 'files'].includes(key));
  return { ...Object.fromEntries(given), from };
}

/** A migrated or seeded server, of which tests get copies. */
export class Template {
  readonly plan: ServerPlan;
  readonly source: Source;
  /** The seats that take its spares. */
  readonly seats = new Set<object>();
  readonly #start: Start;
  /** The oldest first. They have no published port. */
  readonly #spares: Promise<Server>[] = [];
  #isRetired = false;

  constructor(plan: ServerPlan, start: Start, source: Source) {
    this.plan = plan;
    this.#start = start;
    this.source = source;
  }

  /** Returns a template whose copies join a network. They are restored, since a spare would need their name. */
  within(network: string): Template {
    const start: Start = async (options) =>
      withoutHandover(await this.#start({ ...options, network }));
    return new Template(this.plan, start, this.source);
  }

  /** Returns a template with other data. */
  with(snapshot: Snapshot): Template {
    return new Template(this.plan, this.#start, this.source.with(snapshot));
  }

  /** Starts a copy. @param publish - The option of `start`. */
  async copy(publish: object | false): Promise<Server> {
    const options = optionsOfCopy(this.plan, await this.source.next());
    limitServers();
    // Nodes in one network would tell each other of every start.
    return await this.#start({ ...options, network: `test-${crypto.randomUUID()}`, publish });
  }

  /** Returns a copy that was started ahead, without a published port. */
  takeSpare(): Promise<Server> | undefined {
    return this.#spares.shift();
  }

  /** Starts the spares that are missing. */
  refill(): void {
    while (this.#spares.length < this.#wantedSpares) {
      const spare = this.copy(false);
      // The test that takes it reports a failure.
      spare.catch(() => undefined);
      this.#spares.push(spare);
    }
  }

  /** Stops the spares that no seat needs, which frees their warm workers. */
  async trim(): Promise<void> {
    const surplus = this.#spares.splice(this.#wantedSpares);
    await Promise.allSettled(surplus.map(async (spare) => (await spare).stop()));
  }

  /** Stops the spares, since the migrations have changed. */
  retire(): void {
    this.#isRetired = true;
    void this.trim();
  }

  get #wantedSpares(): number {
    return this.#isRetired || !this.source.isInDemand ? 0 : Math.min(this.seats.size, MAX_SPARES);
  }
}
