/** The host of a node in a browser or in Node.js: the engine's own clocks, timers and randomness. */
import type { Cancel } from './clock.ts';
import { Yielder } from './event-loop.ts';
import type { Host, Origin, TimeZone } from './host.ts';
import { WebLocks, type LockHolder } from './locks.ts';
import { machineId } from './machine-id.ts';
import { machineSecret } from './machine-secret.ts';
import { memoryLimitError } from './memory-limit.ts';
import { unfaked } from './unfaked.ts';

// Taken once, so that fake timers do not stop a node, and because each lookup of `performance` in a
// worker of Chromium is a call into the browser.
const clock = unfaked('performance', performance);
// Sinon 16 also gives the original object a fake method.
// cast: in some runtimes, the method is not in the prototype.
const monotonicNow =
  (Object.getPrototypeOf(clock) as Partial<Performance>).now?.bind(clock) ?? (() => clock.now());
const loadedAt = monotonicNow();
const startTimer = unfaked('setTimeout', setTimeout);
const stopTimer = unfaked('clearTimeout', clearTimeout);
const immediately =
  typeof setImmediate === 'function' ? unfaked('setImmediate', setImmediate) : undefined;
const SystemDate = unfaked('Date', Date);
// The mock of node:test does not lead to the original.
const systemTime =
  'isMock' in SystemDate ? () => Math.floor(clock.timeOrigin + monotonicNow()) : SystemDate.now;

/** The longest delay of a timer, in milliseconds: it is kept in 31 bits. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

/** The most bytes that one call of `getRandomValues` fills. */
const RANDOM_QUOTA = 65536;

/** The origin of a page or a worker in a browser. */
export const browserOrigin: Origin = {
  locks: () => new WebLocks(navigator.locks),
  openChannel: (name) => new BroadcastChannel(name),
  async machine() {
    const [id, secret] = await Promise.all([machineId(navigator.locks), machineSecret()]);
    return { id, secret };
  },
};

const localZone: TimeZone = {
  id: () => new Intl.DateTimeFormat().resolvedOptions().timeZone,
  offsetAt: (time) => -new SystemDate(time).getTimezoneOffset() * 60,
  nameAt(time) {
    const parts = new Intl.DateTimeFormat('en', { timeZoneName: 'short' }).formatToParts(time);
    return parts.find((part) => part.type === 'timeZoneName')?.value ?? 'UTC';
  },
};

const isPrerendering = (): boolean =>
  typeof document === 'object' && Reflect.get(document, 'prerendering') === true;

/** A {@link Host} in real time. */
export class RealHost implements Host {
  readonly systemTime = systemTime;
  readonly timeZone = localZone;
  readonly hasTaskPerMessage = immediately === undefined;
  /** Whether a promise that was given to `external` has been rejected. */
  hasFailedWork = false;
  readonly #origin: Origin;
  readonly #isBackground: boolean;
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  readonly #yielder = new Yielder({
    now: () => this.now(),
    message: () => new Promise((resolve) => this.post(resolve)),
    setTimeout: (callback, delayMs) => void this.after(delayMs, callback),
  });
  /** The callbacks of the messages that are on their way through `#port`. */
  readonly #posted: (() => void)[] = [];
  #port: MessagePort | undefined;
  #resolution: number | undefined;
  #isClosed = false;
  /** The engine's monotonic time at which this host's is zero. */
  #zero = 0;

  /** @param isBackground - whether its timers let a process of Node.js exit */
  constructor(origin: Origin = browserOrigin, isBackground = false) {
    this.#isBackground = isBackground;
    this.#origin = origin;
  }

  /** Sets a new host's monotonic clock back to where it is in a new worker. It is not zero, which Go refuses. */
  withOwnUptime(): this {
    this.#zero = Math.floor(monotonicNow() - loadedAt);
    return this;
  }

  get timeOrigin(): number {
    return clock.timeOrigin + this.#zero;
  }

  now(): number {
    return monotonicNow() - this.#zero;
  }

  /** Steps of the clock can be seen only by waiting for one, so that is put off until asked for. */
  resolution(): number {
    return (this.#resolution ??= Math.min(...Array.from({ length: 5 }, measureStep)));
  }

  after(ms: number, callback: () => void): Cancel {
    if (this.#isClosed) return () => undefined;
    if (isPrerendering()) return this.#afterShown(ms, callback);
    const timer = startTimer(
      () => {
        this.#timers.delete(timer);
        callback();
      },
      Math.min(ms, LONGEST_TIMEOUT_MS),
    );
    if (this.#isBackground) timer.unref();
    this.#timers.add(timer);
    return () => {
      if (this.#timers.delete(timer)) stopTimer(timer);
    };
  }

  /** A prerendered page gets no workers and no locks until it is shown, so its timeouts begin then. */
  #afterShown(ms: number, callback: () => void): Cancel {
    const begin = (): void => void (cancel = this.after(ms, callback));
    let cancel = (): void => document.removeEventListener('prerenderingchange', begin);
    document.addEventListener('prerenderingchange', begin, { once: true });
    return () => cancel();
  }

  post(callback: () => void): void {
    if (this.#isClosed) return;
    if (immediately !== undefined) {
      immediately(() => {
        if (!this.#isClosed) callback();
      });
      return;
    }
    // A message is the only task of a browser without the minimum delay of nested timers (4 ms).
    if (this.#port === undefined) {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => this.#posted.shift()?.();
      this.#port = port2;
    }
    this.#posted.push(callback);
    this.#port.postMessage(undefined);
  }

  nextTask(): Promise<void> {
    // Node.js runs due timers before each round of setImmediate.
    if (immediately !== undefined) return new Promise((resolve) => this.post(resolve));
    return this.#yielder.nextTask();
  }

  fillRandom(bytes: Uint8Array): Uint8Array {
    for (let offset = 0; offset < bytes.length; offset += RANDOM_QUOTA) {
      // cast: no memory of a node is shared.
      crypto.getRandomValues(
        bytes.subarray(offset, offset + RANDOM_QUOTA) as Uint8Array<ArrayBuffer>,
      );
    }
    return bytes;
  }

  compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
    return this.external(WebAssembly.compile(bytes));
  }

  instantiate(
    module: WebAssembly.Module,
    imports: WebAssembly.Imports,
  ): Promise<WebAssembly.Instance> {
    return this.external(
      WebAssembly.instantiate(module, imports).catch((error: unknown) => {
        throw memoryLimitError(error) ?? error;
      }),
    );
  }

  decompressor(format: CompressionFormat): DecompressionStream {
    return new DecompressionStream(format);
  }

  external<Result>(work: Promise<Result>): Promise<Result> {
    work.catch(() => (this.hasFailedWork = true));
    return work.finally(() => (this.#isClosed ? new Promise(() => undefined) : undefined));
  }

  estimateStorage(): Promise<StorageEstimate> {
    // cast: Node.js has no `storage`.
    const { storage } = navigator as { storage?: StorageManager };
    return this.external(storage?.estimate() ?? Promise.resolve({}));
  }

  locks(): LockHolder {
    return this.#origin.locks();
  }

  openChannel(name: string): BroadcastChannel {
    return this.#origin.openChannel(name);
  }

  machine(): ReturnType<Origin['machine']> {
    return this.#origin.machine();
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) stopTimer(timer);
    this.#timers.clear();
    this.#posted.length = 0;
    this.#port?.close();
  }
}

function measureStep(): number {
  const start = monotonicNow();
  let end = start;
  while (end === start) end = monotonicNow();
  return end - start;
}
