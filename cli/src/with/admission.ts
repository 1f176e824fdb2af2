/** Decides how many leases exist at a time. */
import { availableParallelism } from 'node:os';
import { memoryLimit } from '../../../shim/src/tool/test-servers.ts';
import { Refusal } from './http.ts';

/** The memory of the machine for each lease, which leaves most of it to the tests. */
const BYTES_PER_LEASE = 512 * 2 ** 20;

/** After this time without a start or an end, the holders may be waiting for the clients in the queue. */
const STALL_MS = 1000;

function defaultLimit(): number {
  return Math.max(2, Math.round(memoryLimit() / BYTES_PER_LEASE));
}

interface Waiter {
  admit(): void;
  /** Begins its timeout again, or suspends it while servers start or the window can grow. */
  restartTimeout(): void;
}

/**
 * A queue with a window. More leases than cores only cost memory, so the window starts small. It grows when
 * nothing moves, since a test may need several leases, and a worker may keep one until all workers are done.
 */
export class Admission {
  readonly #limit: number;
  readonly #step: number;
  /** The oldest first. */
  readonly #queue = new Set<Waiter>();
  #window: number;
  #admitted = 0;
  #starting = 0;
  #stall: NodeJS.Timeout | undefined;

  /** @param step - By default, a worker on each core and the runner's own processes fit. */
  constructor(limit = defaultLimit(), step = availableParallelism() + 2) {
    this.#limit = limit;
    this.#step = step;
    this.#window = Math.min(limit, step);
  }

  /**
   * Calls `start` when there is room. If that succeeds, the caller must {@link leave} later.
   *
   * @param signal - Ends the wait.
   * @throws Refusal if the limit is reached, and no lease ends for `timeoutMs`
   */
  async enter<T>(start: () => Promise<T>, timeoutMs: number, signal: AbortSignal): Promise<T> {
    await this.#wait(timeoutMs, signal);
    try {
      return await start();
    } catch (error) {
      this.#admitted--;
      throw error;
    } finally {
      this.#starting--;
      this.#advance();
    }
  }

  leave(): void {
    this.#admitted--;
    this.#advance();
  }

  #wait(timeoutMs: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    let timer: NodeJS.Timeout | undefined;
    const end = (error?: Error): void => {
      clearTimeout(timer);
      this.#queue.delete(waiter);
      if (error) reject(error);
      else resolve(undefined);
    };
    const full = `the limit of leases is ${this.#limit}, and none has ended for ${timeoutMs} ms; release one, run fewer tests at a time, or raise --max-leases`;
    const waiter: Waiter = {
      admit: end,
      restartTimeout: () => {
        clearTimeout(timer);
        if (this.#window === this.#limit && this.#starting === 0)
          timer = setTimeout(() => end(new Refusal(503, full)), timeoutMs).unref();
      },
    };
    signal.addEventListener('abort', () => end(new Refusal(409, 'the client has ended')));
    // A newcomer is no progress for those before it.
    if (this.#queue.add(waiter).size === 1) this.#advance();
    else waiter.restartTimeout();
    return promise;
  }

  #advance(): void {
    clearTimeout(this.#stall);
    for (const waiter of this.#queue) {
      if (this.#admitted < this.#window) {
        this.#admitted++;
        this.#starting++;
        waiter.admit();
      } else waiter.restartTimeout();
    }
    if (this.#starting === 0 && this.#window < this.#limit)
      this.#stall = setTimeout(() => this.#widen(), STALL_MS).unref();
  }

  #widen(): void {
    if (this.#queue.size === 0) return;
    this.#window = Math.min(this.#limit, this.#window + this.#step);
    this.#advance();
  }
}
