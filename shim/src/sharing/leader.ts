import { abortable } from '../host/abortable.ts';
import { randomId } from '../host/random.ts';
import type { ExitStatus } from '../page/spawn.ts';
import type { Life } from './life.ts';
import { coded, type Message, type State } from './messages.ts';
import type { Run, Runtime, Service } from './service.ts';

/** One term of this tab: it runs the service, and tells all tabs about it. */
export class Leader<View> {
  readonly term: string;
  readonly #runtime: Runtime;
  readonly #service: Service<View>;
  readonly #life: Life;
  readonly #send: (message: Message<View>) => void;
  #run: Run<View> | undefined;
  #view: View | undefined;
  #isInOffice = false;

  /** @param send - Delivers a message to all tabs, also to this one. */
  constructor(
    runtime: Runtime,
    service: Service<View>,
    life: Life,
    send: (message: Message<View>) => void,
  ) {
    this.term = randomId(runtime.platform.host);
    this.#runtime = runtime;
    this.#service = service;
    this.#life = life;
    this.#send = send;
  }

  /** Whether the service has become ready in this term. */
  get hasStarted(): boolean {
    return this.#run !== undefined;
  }

  /**
   * Runs the service. Nothing is left running when the promise settles.
   *
   * @param stop - Ends it cleanly.
   * @param kill - Ends it immediately.
   * @returns how it has ended, if it did so by itself
   */
  async serve(stop: AbortSignal, kill: AbortSignal): Promise<ExitStatus | undefined> {
    const { host, hasTabs } = this.#runtime.platform;
    const [life, locks, killed] = [this.#life, host.locks(), new AbortController()];
    const either = AbortSignal.any([stop, kill]);
    const resign = (): void => {
      this.#isInOffice = false;
      locks.releaseAll();
      if (kill.aborted || !this.hasStarted) killed.abort();
    };
    for (const signal of [stop, kill]) signal.addEventListener('abort', resign);
    try {
      await Promise.all([
        life.resume(either),
        locks.acquire(termLock(this.#service, this.term), 0),
      ]);
      either.throwIfAborted();
      this.#isInOffice = true;
      this.announce();
      const run = await this.#service.run({
        signal: killed.signal,
        hasNote: (note) => life.notes.has(note),
        note: (note) => {
          // A job may answer the signal of a shutdown with the status 0, although its work is not done.
          if (this.#isInOffice) life.adopt(life.id, [note]);
          this.announce();
        },
        temporaryDisk: (node) => (hasTabs ? life.diskOf(node) : undefined),
        show: (view) => {
          this.#view = view;
          this.announce();
        },
        print: (stream, chunk) => this.#send({ type: 'output', stream, chunk }),
      });
      [this.#run, this.#view] = [run, run.view()];
      this.announce();
      const exit = await abortable(run.exited, either).catch(() => undefined);
      // A node may learn before this object that the page is being left.
      if (exit) await host.nextTask();
      await run.stop();
      return either.aborted ? undefined : exit;
    } catch (error) {
      // So may one that is starting.
      await host.nextTask();
      throw error;
    } finally {
      for (const signal of [stop, kill]) signal.removeEventListener('abort', resign);
      resign();
    }
  }

  announce(): void {
    if (!this.#isInOffice) return;
    const { contract, settings } = this.#service;
    const { id: life, notes } = this.#life;
    const state: State<View> = {
      ...{ type: 'state', term: this.term, contract, settings, life, notes: [...notes] },
      ...{ isReady: this.hasStarted, view: this.#view },
    };
    this.#send(state);
  }

  /** Calls a method of the run. If the end of the term interferes, it never settles, and its caller sees that end. */
  async perform(name: string | undefined, args: readonly unknown[]): Promise<unknown> {
    if (this.#isInOffice) {
      if (name === undefined) return undefined;
      const method = this.#run?.methods[name];
      if (method === undefined)
        throw coded(
          'ENOTSUP',
          `the tab that runs ${this.#service.title} has no method ${name}; reload that tab`,
        );
      try {
        // cast: each method validates its arguments.
        return await method(...(args as never[]));
      } catch (error) {
        if (this.#isStillInOffice()) throw error;
      }
    }
    return await new Promise(() => undefined);
  }

  #isStillInOffice(): boolean {
    return this.#isInOffice;
  }
}

/** The lock whose release tells all tabs that a term is over. */
export function termLock({ lock }: { readonly lock: string }, term: string): string {
  return `${lock}/term/${term}`;
}
