import { setImmediate as microtasksDrained } from 'node:timers/promises';
import { seededRandom } from '../../shim/src/net/testing/random.ts';
import type { Host } from '../../shim/src/host/host.ts';
import { MemoryLocks } from '../../shim/src/host/locks.ts';

/** How far each reading advances the clock, in milliseconds, so that a program that spins gets on. */
const STEP_MS = 0.001;
const ORIGIN = Date.UTC(2030, 0);

const absent = (): never => {
  throw new Error('the virtual world does not have this');
};

/** Hosts that share one queue of tasks in virtual time, and one seeded source of randomness. */
export class VirtualWorld {
  #now = 0;
  /** In the order of their creation, which decides between tasks with the same time. */
  readonly #tasks = new Set<{ readonly due: number; readonly run: () => void }>();
  readonly #external: Promise<unknown>[] = [];
  readonly #random: () => number;
  readonly #locks = new MemoryLocks(this.host());

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  /** Creates the host of one node. */
  host(): Host {
    let isClosed = false;
    const host: Host = {
      now: () => (this.#now += STEP_MS),
      resolution: () => STEP_MS,
      systemTime: () => Math.floor(ORIGIN + this.#now),
      timeOrigin: ORIGIN,
      timeZone: { id: () => 'UTC', offsetAt: () => 0, nameAt: () => 'UTC' },
      after: (ms, callback) => {
        const task = { due: this.#now + ms, run: () => (isClosed ? undefined : callback()) };
        this.#tasks.add(task);
        return () => this.#tasks.delete(task);
      },
      post: (callback) => void host.after(0, callback),
      nextTask: () => new Promise((resolve) => host.post(resolve)),
      fillRandom: (bytes) => {
        bytes.set(bytes.map(() => this.#random() * 256));
        return bytes;
      },
      compile: (bytes) => host.external(compile(bytes)),
      instantiate: (module, imports) => host.external(instantiate(module, imports)),
      external: (work) => {
        this.#external.push(work.catch(() => undefined));
        return host.nextTask().then(() => work);
      },
      decompressor: absent,
      estimateStorage: () => Promise.resolve({}),
      locks: () => this.#locks.holder(),
      openChannel: absent,
      machine: absent,
      close: () => void (isClosed = true),
    };
    return host;
  }

  /** Runs tasks until `work` has settled. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    const progress = { isDone: false };
    const done = (): void => void (progress.isDone = true);
    work.then(done, done);
    for (;;) {
      await microtasksDrained();
      await Promise.all(this.#external.splice(0));
      if (progress.isDone) return work;
      const next = [...this.#tasks].reduce((first, task) => (task.due < first.due ? task : first));
      this.#tasks.delete(next);
      this.#now = Math.max(this.#now, next.due);
      next.run();
    }
  }
}

// Taken now, because a test may poison them.
const { compile, instantiate } = WebAssembly;
