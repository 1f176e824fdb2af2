/** Gives each request an instance of the handler, within the browser's limit on memories. */
import { every } from '../../host/clock.ts';
import type { Host } from '../../host/host.ts';
import { timeSliceOf } from '../../host/time-slice.ts';
import { asError } from '../../net/http/errors.ts';
import { textResponse, type Exchange } from '../../net/http/exchange.ts';

/** An instance of a handler. It handles one request at a time. */
export interface HandlerInstance {
  /** Resolves when the request has an answer and the handler is done with it, or has failed. */
  handle(exchange: Exchange): Promise<void>;
  /** Prepares for another request. Returns false if the instance cannot take one. */
  recycle(): boolean;
  /** Stops the instance, and drops all that it holds. */
  end(): void;
}

/** What a pool is made of. */
export interface PoolOptions {
  readonly host: Host;
  /** Rejects if the browser has no memory left. */
  readonly create: () => Promise<HandlerInstance>;
  /** The most instances that handle requests concurrently. */
  readonly limit: number;
  /** Takes a message about a request. */
  readonly report: (exchange: Exchange, message: string) => void;
}

/** The interval at which idle and abandoned instances are looked for, in ms. */
const SWEEP_MS = 5000;

/**
 * Requests wait in order of arrival. The pool grows only while its instances are blocked, since more
 * instances that compute would use more memory, and finish no sooner.
 */
export class InstancePool {
  readonly #options: PoolOptions;
  readonly #queue = new Set<Exchange>();
  /** The most recently used one is the last. */
  readonly #idle: HandlerInstance[];
  readonly #busy = new Map<HandlerInstance, Exchange>();
  /** The loops that take requests from the queue, and how many of them only let the event loop run. */
  #workers = 0;
  #yielding = 0;
  /** Lower than the limit while the browser has no memory for more. */
  #ceiling: number;
  #isGrowing = false;
  /** How many idle instances have not been used since the last sweep. */
  #unused = 0;
  /** The requests that seemed abandoned at the last sweep. */
  #suspects = new Set<Exchange>();
  #onidle: (() => void) | undefined;
  readonly #stopSweeping: () => void;

  /** @param first - an instance that has not handled a request */
  constructor(first: HandlerInstance, options: PoolOptions) {
    this.#options = options;
    this.#idle = [first];
    this.#ceiling = options.limit;
    this.#stopSweeping = every(options.host, SWEEP_MS, () => this.#sweep());
  }

  /** Has a request handled as soon as an instance is free. */
  submit(exchange: Exchange): void {
    this.#queue.add(exchange);
    if (this.#workers === 0) void this.#work();
    else void this.#grow();
  }

  /** Resolves when no request is left. */
  drained(): Promise<void> {
    if (this.#workers === 0) return Promise.resolve();
    return new Promise((resolve) => (this.#onidle = resolve));
  }

  /** Ends all instances. Requests that have not begun get status 503. */
  close(): void {
    this.#stopSweeping();
    for (const exchange of this.#queue) refuse(exchange, 'The server is shutting down.');
    this.#queue.clear();
    for (const instance of [...this.#idle.splice(0), ...this.#busy.keys()]) instance.end();
  }

  async #grow(): Promise<void> {
    if (this.#isGrowing) return;
    this.#isGrowing = true;
    while (this.#queue.size > 0 && this.#workers < this.#ceiling) {
      await this.#options.host.nextTask();
      if (this.#queue.size > 0 && this.#yielding === 0) void this.#work();
    }
    this.#isGrowing = false;
  }

  async #work(): Promise<void> {
    this.#workers++;
    let instance = this.#idle.pop();
    this.#unused = Math.min(this.#unused, this.#idle.length);
    const timeSlice = timeSliceOf(this.#options.host);
    while (this.#queue.size > 0) {
      try {
        instance ??= await this.#options.create();
      } catch (error) {
        if (this.#lacksMemory(error)) break;
        continue;
      }
      const exchange = this.#take();
      if (exchange === undefined) break;
      this.#busy.set(instance, exchange);
      await instance.handle(exchange);
      this.#busy.delete(instance);
      if (!instance.recycle()) {
        instance.end();
        instance = undefined;
      }
      if (this.#queue.size > 0 && timeSlice.isOverBetweenJobs()) {
        // Another instance is ready to run, and two would only push each other out of the CPU's cache.
        if (this.#yielding > 0) break;
        this.#yielding++;
        await timeSlice.yield();
        this.#yielding--;
      }
    }
    if (instance !== undefined) this.#idle.push(instance);
    if (--this.#workers === 0) this.#onidle?.();
    void this.#grow();
  }

  /** The oldest request whose client can still get an answer. */
  #take(): Exchange | undefined {
    for (const exchange of this.#queue) {
      this.#queue.delete(exchange);
      if (!exchange.isLost) return exchange;
      refuse(exchange, 'The connection was lost.');
    }
    return undefined;
  }

  /** @returns whether the queue can wait for other instances; otherwise one request is refused */
  #lacksMemory(error: unknown): boolean {
    if (this.#workers > 1) {
      this.#ceiling = this.#workers - 1;
      return true;
    }
    const exchange = this.#take();
    if (exchange !== undefined) {
      const message = `cannot be instantiated (${asError(error).message}); stop other nodes of this page, or give this one its own tab`;
      this.#options.report(exchange, `the handler ${message}`);
      refuse(exchange, 'The handler cannot be instantiated.');
    }
    return false;
  }

  #sweep(): void {
    const spare = Math.min(this.#unused, this.#idle.length - 1);
    for (const instance of this.#idle.splice(0, spare)) instance.end();
    this.#unused = this.#idle.length;
    // A handler may finish its work after the client has left, unless it keeps other clients waiting.
    const suspects = new Set<Exchange>();
    for (const [instance, exchange] of this.#busy) {
      if (!exchange.seemsAbandoned) continue;
      suspects.add(exchange);
      if (this.#queue.size === 0 || !this.#suspects.has(exchange)) continue;
      this.#options.report(
        exchange,
        'the handler was stopped: its client has left, and others wait',
      );
      instance.end();
    }
    this.#suspects = suspects;
    this.#ceiling = this.#options.limit;
    void this.#grow();
  }
}

function refuse(exchange: Exchange, text: string): void {
  void exchange.respond(textResponse(503, text));
  exchange.release();
}
