import { abortable } from '../host/abortable.ts';
import { sleep } from '../host/clock.ts';
import { Leader } from './leader.ts';
import type { Life } from './life.ts';
import type { Message } from './messages.ts';
import { Outage } from './outage.ts';
import type { Runtime, Service } from './service.ts';
import { takeTurn } from './turn.ts';

/** How often in a row a tab tries a takeover. All other tabs get their turn in between. */
const ATTEMPTS = 2;

/** How long the tab of a service that has ended waits for the others to learn that, in milliseconds. */
const FAREWELL_MS = 2000;

/** A member, as its candidate sees it. */
export interface Campaigner<View> {
  readonly life: Life;
  readonly service: Service<View>;
  /** Asks the running tab for its state. */
  greet(): void;
  /** Delivers a message to all tabs, also to this one. */
  send(message: Message<View>): void;
  onTermBegin(): void;
  onTermEnd(term: string): void;
  onFailure(error: unknown): void;
}

/** A member's place in the queue for the service's lock. Whenever it has the turn, it owns a {@link Leader}. */
export class Candidate<View> {
  leader: Leader<View> | undefined;
  /** What keeps this tab from taking over. */
  outage: Outage | undefined;
  readonly #runtime: Runtime;
  readonly #member: Campaigner<View>;
  readonly #leaving = new AbortController();
  #campaign: Promise<void>;
  #endStandBy: ((isNeeded: boolean) => void) | undefined;
  #useCopy: (() => Promise<unknown>) | undefined;
  #attemptsLeft = 1;
  #hasBeenReady = false;

  /** @param predecessor - Resolves when this tab's last member of the service has left. */
  constructor(runtime: Runtime, member: Campaigner<View>, predecessor: Promise<void>) {
    this.#runtime = runtime;
    this.#member = member;
    this.#campaign = predecessor;
  }

  /** Queues for the turn, again after each term, until the signal is aborted. That kills a running service. */
  enter(awake: AbortSignal): void {
    this.#campaign = this.#campaign.catch(() => undefined).then(() => this.#compete(awake));
  }

  /** Leaves the queue for good, and shuts a running service down. Rejects if the shutdown has failed. */
  leave(): Promise<void> {
    this.#leaving.abort();
    return this.#campaign;
  }

  /** Some tab has the service ready, so a takeover is worth preparing and repeating. */
  onReady(): void {
    this.#attemptsLeft = ATTEMPTS;
    this.#hasBeenReady = true;
    const { service } = this.#member;
    if (this.#runtime.platform.hasTabs)
      this.#useCopy ??= service.standBy?.().copyFiles(this.#leaving.signal);
    if (!this.leader && !this.outage) this.#endStandBy ??= service.standBy?.().keepWorker();
  }

  /** Ends the preparation of a takeover. */
  standDown(isNeeded: boolean): void {
    this.#endStandBy?.(isNeeded);
    this.#endStandBy = undefined;
  }

  async #compete(awake: AbortSignal): Promise<void> {
    const member = this.#member;
    const over = AbortSignal.any([awake, this.#leaving.signal]);
    const isOver = (): boolean => over.aborted;
    // A page that has a copy by now was frozen or left, so its web host may be gone.
    if (this.#useCopy) await abortable(this.#useCopy(), over).catch(() => undefined);
    while (!isOver()) {
      // Not earlier: until its own last term has ended, this tab ignores the state of another.
      member.greet();
      const turn = new AbortController();
      let failure: [unknown] | undefined;
      const giveUp = (): void => turn.abort();
      awake.addEventListener('abort', giveUp);
      try {
        if (this.#runtime.platform.hasTabs)
          await abortable(takeTurn(member.service.lock, turn.signal, giveUp), over);
        await this.#lead(turn.signal);
      } catch (error) {
        if (turn.signal.aborted) continue;
        if (isOver() && this.leader?.hasStarted === true) throw error;
        if (this.#hasBeenReady && this.#runtime.platform.hasTabs) failure = [error];
        else if (--this.#attemptsLeft <= 0) member.onFailure(error);
      } finally {
        if (this.leader && isOver() && !turn.signal.aborted) {
          await member.life.finish().catch(() => undefined);
          // The next tab must not take this one for a user of the deleted disks.
          member.life.release();
        }
        this.leader = undefined;
        awake.removeEventListener('abort', giveUp);
        giveUp();
      }
      // Without the turn, so that a tab that has all files can take over meanwhile.
      if (failure && !isOver()) await this.#afterFailedTakeover(failure[0], over);
    }
  }

  async #afterFailedTakeover(error: unknown, over: AbortSignal): Promise<void> {
    const outage = await abortable(Outage.behind(error), over).catch(() => undefined);
    if (over.aborted) return;
    if (outage === undefined) {
      if (--this.#attemptsLeft <= 0) this.#member.onFailure(error);
      return;
    }
    console.warn(
      `backtab: this tab cannot run ${this.#member.service.title} until ${outage.url} is reachable`,
    );
    this.outage = outage;
    // It has ignored the states of other tabs while it was leading.
    this.#member.greet();
    await outage.end(this.#runtime.platform.host, over);
    this.outage = undefined;
  }

  async #lead(turn: AbortSignal): Promise<void> {
    const { host } = this.#runtime.platform;
    const member = this.#member;
    member.onTermBegin();
    this.standDown(true);
    const { service, life } = member;
    const leader = new Leader(this.#runtime, service, life, (message) => member.send(message));
    this.leader = leader;
    const exit = await leader
      .serve(this.#leaving.signal, turn)
      .finally(() => member.onTermEnd(leader.term));
    if (exit === undefined) return;
    member.send({ type: 'ended', life: life.id, exit });
    // A tab that got the turn before the message would start the service again.
    const deadline = host.now() + FAREWELL_MS;
    while (host.now() < deadline && (await life.hasOthers())) await sleep(host, 10);
  }
}
