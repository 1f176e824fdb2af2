import type { Cancel } from '../host/clock.ts';
import type { Host, TimeZone } from '../host/host.ts';
import type { LockHolder } from '../host/locks.ts';
import type { Loop, Task } from './loop.ts';
import type { Random } from './random.ts';

/** How late a timer can fire, in milliseconds: Linux's default timer slack. */
const TIMER_SLACK_MS = 0.05;

/** The longest delay of a timer, as {@link Host.after} has it. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

const utc: TimeZone = { id: () => 'UTC', offsetAt: () => 0, nameAt: () => 'UTC' };

/** The machine on which a {@link VirtualHost} runs. */
export interface HostParts {
  readonly name: string;
  readonly loop: Loop;
  /** The virtual time at which the monotonic clock was zero. */
  readonly bootMs: number;
  /** The system's time at that moment, in milliseconds since 1970. */
  readonly timeOrigin: number;
  readonly systemTime: () => number;
  readonly entropy: Random;
  readonly timers: Random;
  readonly locks: () => LockHolder;
  readonly compile: Host['compile'];
  readonly instantiate: Host['instantiate'];
  /** Called before each task. */
  readonly onstep?: () => void;
  /** Called with the delay of each timer. */
  readonly ontimer?: ((ms: number) => void) | undefined;
  readonly onstackend?: NonNullable<Host['onstackend']>;
}

/** A {@link Host} in virtual time, for one life of one node. */
export class VirtualHost implements Host {
  readonly timeOrigin: number;
  readonly timeZone = utc;
  readonly systemTime: () => number;
  readonly locks: () => LockHolder;
  readonly onstackend: Host['onstackend'];
  readonly #parts: HostParts;
  readonly #loop: Loop;
  readonly #tasks = new Set<Task>();
  #isClosed = false;

  constructor(parts: HostParts) {
    this.#parts = parts;
    this.#loop = parts.loop;
    this.timeOrigin = parts.timeOrigin;
    this.systemTime = parts.systemTime;
    this.locks = parts.locks;
    this.onstackend = parts.onstackend;
  }

  now(): number {
    return this.#loop.read() - this.#parts.bootMs;
  }

  isHoldingUp(): boolean {
    return this.#loop.isHeldUp();
  }

  resolution(): number {
    return 0.001;
  }

  after(ms: number, callback: () => void): Cancel {
    const delay = ms > 0 ? Math.min(ms, LONGEST_TIMEOUT_MS) : 0;
    this.#parts.ontimer?.(delay);
    const task = this.#schedule(delay + this.#parts.timers.fraction() * TIMER_SLACK_MS, callback);
    return () => {
      task.run = undefined;
      this.#tasks.delete(task);
    };
  }

  post(callback: () => void): void {
    this.#schedule(0, callback);
  }

  nextTask(): Promise<void> {
    return new Promise((resolve) => this.post(resolve));
  }

  fillRandom(bytes: Uint8Array): Uint8Array {
    return this.#parts.entropy.fill(bytes);
  }

  compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
    return this.external(this.#parts.compile(bytes));
  }

  instantiate(
    module: WebAssembly.Module,
    imports: WebAssembly.Imports,
  ): Promise<WebAssembly.Instance> {
    return this.external(this.#parts.instantiate(module, imports));
  }

  /** The engine's streams work in real time. Archives are decompressed outside the run. */
  decompressor(format: CompressionFormat): never {
    throw new TypeError(`a simulated node cannot decompress ${format}`);
  }

  external<Result>(work: Promise<Result>): Promise<Result> {
    this.#loop.waitFor(work);
    return this.nextTask().then(() => work);
  }

  estimateStorage(): Promise<StorageEstimate> {
    return Promise.resolve({});
  }

  openChannel(): never {
    throw new Error('a simulated node has no channels outside its network');
  }

  machine(): never {
    throw new Error('a simulated node cannot reach other machines');
  }

  close(): void {
    this.#isClosed = true;
    for (const task of this.#tasks) task.run = undefined;
    this.#tasks.clear();
  }

  #schedule(delay: number, callback: () => void): Task {
    const task = this.#loop.at(this.#loop.now + delay, this.#parts.name, () => {
      this.#tasks.delete(task);
      this.#parts.onstep?.();
      callback();
    });
    if (this.#isClosed) task.run = undefined;
    else this.#tasks.add(task);
    return task;
  }
}
