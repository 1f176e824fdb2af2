import { abortable } from '../host/abortable.ts';
import { sleep } from '../host/clock.ts';
import type { LockHolder } from '../host/locks.ts';
import { randomId } from '../host/random.ts';
import { expectationLock } from '../net/directory/expected.ts';
import type { ExitStatus } from '../page/spawn.ts';
import { Backlog } from './backlog.ts';
import { Leader, termLock } from './leader.ts';
import { Life } from './life.ts';
import {
  coded,
  errorOf,
  failureOf,
  VERSION,
  type Call,
  type Message,
  type State,
} from './messages.ts';
import { Outage } from './outage.ts';
import type { Chunk, Runtime, Service } from './service.ts';
import { takeTurn, watchPage, type PageState } from './turn.ts';

/** How often in a row a tab tries a takeover. All other tabs get their turn in between. */
const ATTEMPTS = 2;

/** How long the tab of a service that has ended waits for the others to learn that, in milliseconds. */
const FAREWELL_MS = 2000;

/** The time during which one tab runs the service. */
export interface Term<View> {
  state: State<View>;
  /** Aborted, with the error for the calls in flight, when it is over. */
  readonly over: AbortController;
}

/** A handle, as its member sees it. */
export interface Subscriber<View> {
  readonly service: Service<View>;
  onstate(state: State<View>): void;
  onoutput(stream: string, chunk: Chunk): void;
  /** The page stops running scripts. */
  onsuspend(): void;
  onexit(exit: ExitStatus): void;
  onfailure(error: unknown): void;
}

/** This tab's part in a service, for all its handles. It follows the running tab, and waits for its own turn. */
export class Member<View> {
  readonly life: Life;
  readonly backlogs = new Map<string, Backlog>();
  /** What keeps this tab from taking over. */
  outage: Outage | undefined;
  readonly #runtime: Runtime;
  readonly #subscribers = new Set<Subscriber<View>>();
  readonly #terms = new Map<string, Term<View>>();
  readonly #answers = new Map<string, PromiseWithResolvers<unknown>>();
  readonly #expectations = new Map<string, LockHolder>();
  /** Aborted when the last handle has gone. */
  readonly #leaving = new AbortController();
  readonly #gone = new AbortController();
  /** Aborted when the page stops running scripts, and replaced when it goes on. */
  #awake = new AbortController();
  #id = '';
  #service: Service<View>;
  #channel: BroadcastChannel | undefined;
  #leader: Leader<View> | undefined;
  #view: View | undefined;
  #campaign: Promise<void>;
  #left: Promise<void> | undefined;
  #endStandBy: ((isNeeded: boolean) => void) | undefined;
  #hasBacklog = false;
  #attemptsLeft = 1;
  #hasBeenReady = false;

  /** @param predecessor - Resolves when this tab's last member of the service has left. */
  constructor(runtime: Runtime, service: Service<View>, predecessor = Promise.resolve()) {
    this.#runtime = runtime;
    this.#service = service;
    this.life = new Life(runtime, service);
    this.#campaign = predecessor;
    if (runtime.platform.hasTabs) watchPage((state) => this.#onPage(state), this.#gone.signal);
    this.#wake();
  }

  /** Defined once the last handle has gone. It settles when this tab holds nothing of the service. */
  get left(): Promise<void> | undefined {
    return this.#left;
  }

  /** The term that this tab has heard of last, unless that is over. */
  get term(): Term<View> | undefined {
    return [...this.#terms.values()].at(-1);
  }

  /** Whether this tab has the turn. */
  get isLeading(): boolean {
    return this.#leader !== undefined;
  }

  add(subscriber: Subscriber<View>): void {
    this.#subscribers.add(subscriber);
    for (const [stream, chunk] of this.#chunks()) subscriber.onoutput(stream, chunk);
    if (this.term) subscriber.onstate(this.term.state);
  }

  /** Rejects if it was the last handle, and the shutdown has failed. */
  async remove(subscriber: Subscriber<View>): Promise<void> {
    this.#subscribers.delete(subscriber);
    if (this.#subscribers.size === 0) await (this.#left ??= this.#leave());
  }

  /** Calls a method in the tab of a term, at most once. */
  async request(
    { state: { term }, over }: Term<View>,
    method?: string,
    args: readonly unknown[] = [],
  ): Promise<unknown> {
    if (this.#leader?.term === term)
      return await abortable(this.#leader.perform(method, args), over.signal);
    const [id, answer] = [randomId(this.#runtime.platform.host), Promise.withResolvers()];
    this.#post({ type: 'call', term, id, method, args });
    this.#answers.set(id, answer);
    return await abortable(answer.promise, over.signal).finally(() => this.#answers.delete(id));
  }

  #onPage(state: PageState): void {
    if (state !== 'active') this.#suspend();
    else if (!this.#leaving.signal.aborted) this.#wake();
    // A frozen tab is still open, so the temporary disks must stay.
    if (state === 'left') this.life.release();
  }

  #wake(): void {
    const { host, hasTabs } = this.#runtime.platform;
    const { signal } = (this.#awake = new AbortController());
    this.#id = randomId(host);
    if (hasTabs) {
      this.#channel = host.openChannel(this.#service.lock);
      this.#channel.onmessage = ({ data }) => this.#onMessage(data);
    }
    this.#expect(this.#service.addresses(this.#view));
    this.#campaign = this.#campaign.catch(() => undefined).then(() => this.#compete(signal));
  }

  /** Gives up all that would block other tabs, or keep the page out of the back/forward cache. */
  #suspend(): void {
    this.#awake.abort();
    this.#channel?.close();
    this.#channel = undefined;
    this.#expect([]);
    this.#standDown(false);
    for (const term of [...this.#terms.keys()]) this.#endTerm(term);
    for (const each of this.#subscribers) each.onsuspend();
  }

  async #leave(): Promise<void> {
    this.#leaving.abort();
    try {
      await this.#campaign;
    } finally {
      this.#suspend();
      this.life.release();
      this.#gone.abort();
    }
  }

  async #compete(awake: AbortSignal): Promise<void> {
    const over = AbortSignal.any([awake, this.#leaving.signal]);
    const isOver = (): boolean => over.aborted;
    while (!isOver()) {
      // Not earlier: until its own last term has ended, this tab ignores the state of another.
      this.#greet();
      const turn = new AbortController();
      let failure: [unknown] | undefined;
      const giveUp = (): void => turn.abort();
      awake.addEventListener('abort', giveUp);
      try {
        if (this.#runtime.platform.hasTabs)
          await abortable(takeTurn(this.#service.lock, turn.signal, giveUp), over);
        await this.#lead(turn.signal);
      } catch (error) {
        if (turn.signal.aborted) continue;
        if (isOver() && this.#leader?.hasStarted === true) throw error;
        if (this.#hasBeenReady && this.#runtime.platform.hasTabs) failure = [error];
        else if (--this.#attemptsLeft <= 0) this.#fail(error);
      } finally {
        if (this.#leader && isOver() && !turn.signal.aborted) {
          await this.life.finish().catch(() => undefined);
          // The next tab must not take this one for a user of the deleted disks.
          this.life.release();
        }
        this.#leader = undefined;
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
      if (--this.#attemptsLeft <= 0) this.#fail(error);
      return;
    }
    console.warn(
      `backtab: this tab cannot run ${this.#service.title} until ${outage.url} is reachable`,
    );
    this.outage = outage;
    // It has ignored the states of other tabs while it was leading.
    this.#greet();
    await outage.end(this.#runtime.platform.host, over);
    this.outage = undefined;
  }

  async #lead(turn: AbortSignal): Promise<void> {
    const { host } = this.#runtime.platform;
    const services = Array.from(this.#subscribers, ({ service }) => service);
    const agreed = JSON.stringify(services[0]?.contract);
    // After a hot reload, the latest options are the right ones.
    this.#service =
      services.findLast(({ contract }) => JSON.stringify(contract) === agreed) ?? this.#service;
    this.#standDown(true);
    this.#hasBacklog = true;
    const send = (message: Message<View>): void => {
      this.#post(message);
      this.#receive(message);
    };
    const leader = (this.#leader = new Leader(this.#runtime, this.#service, this.life, send));
    const exit = await leader
      .serve(this.#leaving.signal, turn)
      .finally(() => this.#endTerm(leader.term));
    if (exit === undefined) return;
    send({ type: 'ended', life: this.life.id, exit });
    // A tab that got the turn before the message would start the service again.
    const deadline = host.now() + FAREWELL_MS;
    while (host.now() < deadline && (await this.life.hasOthers())) await sleep(host, 10);
  }

  #post(message: Message<View>): void {
    this.#channel?.postMessage({ ...message, version: VERSION });
  }

  #greet(): void {
    this.#post({ type: 'hello', member: this.#id, wantsBacklog: !this.#hasBacklog });
  }

  #onMessage(data: unknown): void {
    // cast: only members use the channel.
    const message = Object(data) as Message<View> & { version?: unknown };
    if (message.version === VERSION) this.#receive(message);
    else if (message.type === 'hello') this.#leader?.announce();
    else if (message.type === 'state' && !this.isLeading) {
      const cause = 'runs in a tab with an incompatible version of backtab';
      this.#fail(coded('EBUSY', `${this.#service.title} ${cause}; reload or close the other tabs`));
    }
  }

  #receive(message: Message<View>): void {
    switch (message.type) {
      case 'hello':
        if (this.isLeading && message.wantsBacklog)
          this.#post({ type: 'backlog', member: message.member, chunks: this.#chunks() });
        this.#leader?.announce();
        break;
      case 'state':
        this.#onState(message);
        break;
      case 'backlog':
        if (message.member !== this.#id || this.#hasBacklog) break;
        this.#hasBacklog = true;
        for (const each of message.chunks) this.#print(...each);
        break;
      case 'output':
        if (this.#hasBacklog) this.#print(message.stream, message.chunk);
        break;
      case 'call':
        this.#answer(message);
        break;
      case 'answer':
        if (message.failure) this.#answers.get(message.id)?.reject(errorOf(message.failure));
        else this.#answers.get(message.id)?.resolve(message.value);
        break;
      case 'ended':
        if (message.life === this.life.id)
          for (const each of this.#subscribers) each.onexit(message.exit);
        break;
    }
  }

  #onState(state: State<View>): void {
    if (this.#left || (this.#leader && this.#leader.term !== state.term)) return;
    // No tab had the turn when this one first asked.
    if (!this.#hasBacklog) {
      this.#greet();
      return;
    }
    (this.#terms.get(state.term) ?? this.#beginTerm(state)).state = state;
    this.life.adopt(state.life, state.notes);
    this.#view = state.view ?? this.#view;
    this.#expect(this.#service.addresses(this.#view));
    for (const each of this.#subscribers) each.onstate(state);
    if (!state.isReady || this.#subscribers.size === 0) return;
    this.#attemptsLeft = ATTEMPTS;
    this.#hasBeenReady = true;
    if (!this.isLeading && !this.outage) this.#endStandBy ??= this.#service.standBy?.();
  }

  #beginTerm(state: State<View>): Term<View> {
    const term = { state, over: new AbortController() };
    this.#terms.set(state.term, term);
    const unwatch = this.#runtime.platform.host
      .locks()
      .watch(termLock(this.#service, state.term), () => {
        this.#endTerm(state.term);
        // A late message of that term may have hidden the next one.
        if (this.term) this.#onState(this.term.state);
      });
    term.over.signal.addEventListener('abort', unwatch);
    return term;
  }

  #endTerm(id: string): void {
    const term = this.#terms.get(id);
    this.#terms.delete(id);
    const message = `${this.#service.title} ended or moved to another tab during the call, so its outcome is unknown`;
    term?.over.abort(coded('ERR_OUTCOME_UNKNOWN', message));
  }

  #answer({ term, id, method, args }: Call): void {
    if (this.#leader?.term !== term) return;
    this.#leader
      .perform(method, args)
      .then((value) => this.#post({ type: 'answer', id, value }))
      .catch((error: unknown) => this.#post({ type: 'answer', id, failure: failureOf(error) }));
  }

  #print(stream: string, chunk: Chunk): void {
    const backlog = this.backlogs.get(stream) ?? new Backlog();
    this.backlogs.set(stream, backlog);
    backlog.push(chunk);
    for (const each of this.#subscribers) each.onoutput(stream, chunk);
  }

  #chunks(): [string, Chunk][] {
    return [...this.backlogs].flatMap(([stream, { chunks }]) =>
      chunks.map((chunk): [string, Chunk] => [stream, chunk]),
    );
  }

  /** Makes HTTP requests wait for these nodes. */
  #expect(nodes: ReturnType<Service<View>['addresses']>): void {
    const names = nodes.map((node) => expectationLock(this.#service.network, node, this.#id));
    for (const [name, locks] of this.#expectations) {
      if (names.includes(name)) continue;
      locks.releaseAll();
      this.#expectations.delete(name);
    }
    for (const name of names.filter((each) => !this.#expectations.has(each))) {
      const locks = this.#runtime.platform.host.locks();
      this.#expectations.set(name, locks);
      void locks.acquire(name, 0);
    }
  }

  #standDown(isNeeded: boolean): void {
    this.#endStandBy?.(isNeeded);
    this.#endStandBy = undefined;
  }

  #fail(error: unknown): void {
    for (const each of this.#subscribers) each.onfailure(error);
  }
}
