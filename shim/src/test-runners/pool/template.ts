import { withoutHandover } from '../../server/handover.ts';
import type { Server, Snapshot } from '../../server/index.ts';
import type { ServerPlan } from '../configuration.ts';

/** A package's function `start`. */
export type Start = (options: object) => Promise<Server>;

/** How many copies wait or start ahead. A start takes longer than a short test, so one would be late. */
const SPARES = 2;

/** A migrated server, of which tests get copies. */
export class Template {
  readonly plan: ServerPlan;
  readonly snapshot: Snapshot;
  readonly #start: Start;
  /** The oldest first. They have no published port. */
  readonly #spares: Promise<Server>[] = [];
  #isRetired = false;

  constructor(plan: ServerPlan, start: Start, snapshot: Snapshot) {
    this.plan = plan;
    this.#start = start;
    this.snapshot = snapshot;
  }

  /** Returns a template whose copies join a network. They are restored, since a spare would need their name. */
  within(network: string): Template {
    const start: Start = async (options) =>
      withoutHandover(await this.#start({ ...options, network }));
    return new Template(this.plan, start, this.snapshot);
  }

  /** Starts a copy. @param publish - The option of `start`. */
  copy(publish: object | false, from = this.snapshot): Promise<Server> {
    // The snapshot has the data that these supply. Nodes in one network would tell each other of every start.
    const given = Object.entries(this.plan.options).filter(
      ([key]) => !['init', 'files'].includes(key),
    );
    const network = `test-${crypto.randomUUID()}`;
    return this.#start({ ...Object.fromEntries(given), from, network, publish });
  }

  /** Resolves to a copy without a published port, which was started ahead if possible. */
  takeSpare(): Promise<Server> {
    return this.#spares.shift() ?? this.copy(false);
  }

  /** Starts the spares that are missing. */
  refill(): void {
    while (!this.#isRetired && this.#spares.length < SPARES) {
      const spare = this.copy(false);
      // The test that takes it reports a failure.
      spare.catch(() => undefined);
      this.#spares.push(spare);
    }
  }

  /** Stops the spares, since the migrations have changed. */
  retire(): void {
    this.#isRetired = true;
    void Promise.allSettled(this.#spares.splice(0).map(async (spare) => (await spare).stop()));
  }
}
