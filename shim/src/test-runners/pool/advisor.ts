import type { Server } from '../../server/index.ts';
import { observerOf, type Watch } from '../../server/observer.ts';
import type { ServerPlan } from '../configuration.ts';
import { isNews, notify } from './notices.ts';

/** Warns when the tests of a seat do not have the data that their author expects. Calls must not overlap. */
export class Advisor {
  /** It exists while no test runs. */
  watch: Watch | undefined;
  readonly #plan: ServerPlan;

  constructor(plan: ServerPlan) {
    this.#plan = plan;
  }

  /** Begins a time outside any test. */
  async begin(server: Server): Promise<void> {
    this.cancel();
    if (this.#isDue('discard')) this.watch = await observerOf(server)?.watch();
  }

  cancel(): void {
    this.watch?.cancel();
    this.watch = undefined;
  }

  /** Ends that time, just before the reset for a test, or without one for a seed. */
  finish(test: string | undefined): Promise<void> {
    return this.#finish(
      `the reset before ${test === undefined ? 'a seed' : JSON.stringify(test)} discarded writes or a LISTEN ` +
        "made outside any test, as in beforeAll or afterAll; write inside server().seed(), listen in beforeEach, or set fresh: 'file'",
    );
  }

  /** Ends the time before the first reset of a lease. */
  finishLease(): Promise<void> {
    return this.#finish(
      'the first reset of a lease discarded writes or a LISTEN, which may be those of a session fixture; ' +
        'send POST LEASE/seed before the first test, which keeps the data that exists by then',
    );
  }

  /** Notes that a test has run beside another one. */
  async noteOverlap(server: Server, test: string): Promise<void> {
    if (!this.#isDue('overlap') || !(await observerOf(server)?.isUsed())) return;
    this.#warn(
      'overlap',
      `concurrent tests such as ${JSON.stringify(test)} overlap on one database, and see each other's writes; ` +
        "run them in sequence, with shared rows from server().seed(), or accept that with fresh: 'file'",
    );
  }

  async #finish(warning: string): Promise<void> {
    const { watch } = this;
    this.watch = undefined;
    if (await watch?.finish()) this.#warn('discard', warning);
  }

  #isDue(topic: string): boolean {
    return this.#plan.fresh === 'test' && isNews(`${this.#plan.name} ${topic}`);
  }

  #warn(topic: string, message: string): void {
    notify(`${this.#plan.name}: ${message}`, `${this.#plan.name} ${topic}`);
  }
}
