/** The host of a node in a browser or in Node.js: the engine's own clocks, timers and randomness. */
import type { Cancel } from './clock.ts';
import { postTask } from '../tasks.ts';
import { Yielder } from './event-loop.ts';
import type { Host, Origin, TimeZone } from './host.ts';
import { WebLocks, type LockHolder } from './locks.ts';
import { machineId } from './machine-id.ts';
import { machineSecret } from './machine-secret.ts';

/** In a worker of Chromium, each lookup of this global is a call into the browser. */
const clock = performance;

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
  offsetAt: (time) => -new Date(time).getTimezoneOffset() * 60,
  nameAt(time) {
    const parts = new Intl.DateTimeFormat('en', { timeZoneName: 'short' }).formatToParts(time);
    return parts.find((part) => part.type === 'timeZoneName')?.value ?? 'UTC';
  },
};

/** A {@link Host} in real time. */
export class RealHost implements Host {
  readonly timeOrigin = clock.timeOrigin;
  readonly timeZone = localZone;
  readonly #origin: Origin;
  readonly #isBackground: boolean;
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  readonly #yielder = new Yielder({
    now: () => this.now(),
    message: () => new Promise((resolve) => this.post(resolve)),
    setTimeout: (callback, delayMs) => void this.after(delayMs, callback),
  });
  #resolution: number | undefined;
  #isClosed = false;

  /** @param isBackground - whether its timers let a process of Node.js exit */
  constructor(origin: Origin = browserOrigin, isBackground = false) {
    this.#isBackground = isBackground;
    this.#origin = origin;
  }

  now(): number {
    return clock.now();
  }

  /** Steps of the clock can be seen only by waiting for one, so that is put off until asked for. */
  resolution(): number {
    return (this.#resolution ??= Math.min(...Array.from({ length: 5 }, measureStep)));
  }

  systemTime(): number {
    return Date.now();
  }

  after(ms: number, callback: () => void): Cancel {
    if (this.#isClosed) return () => undefined;
    const timer = setTimeout(
      () => {
        this.#timers.delete(timer);
        callback();
      },
      Math.min(ms, LONGEST_TIMEOUT_MS),
    );
    if (this.#isBackground) timer.unref();
    this.#timers.add(timer);
    return () => {
      if (this.#timers.delete(timer)) clearTimeout(timer);
    };
  }

  post(callback: () => void): void {
    postTask(() => {
      if (!this.#isClosed) callback();
    });
  }

  nextTask(): Promise<void> {
    // Node.js runs due timers before each round of setImmediate.
    if (typeof setImmediate === 'function') return new Promise((resolve) => this.post(resolve));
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
    return this.external(WebAssembly.instantiate(module, imports));
  }

  decompressor(format: CompressionFormat): DecompressionStream {
    return new DecompressionStream(format);
  }

  external<Result>(work: Promise<Result>): Promise<Result> {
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
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
  }
}

function measureStep(): number {
  const start = clock.now();
  let end = start;
  while (end === start) end = clock.now();
  return end - start;
}
