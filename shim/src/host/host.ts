import type { Clock } from './clock.ts';
import type { Debugger } from './debugger.ts';
import type { LockHolder } from './locks.ts';
import type { Observer } from './observer.ts';
import type { Scheduler } from './scheduler.ts';

/** The rules of a time zone. Times are milliseconds since 1970, within the range of a `Date`. */
export interface TimeZone {
  /** The IANA name, such as `Europe/Paris`. */
  id(): string;
  /** Seconds east of UTC. */
  offsetAt(time: number): number;
  /** The abbreviation, such as `EST`. */
  nameAt(time: number): string;
}

/**
 * How the nodes of one origin find each other. In Node.js, the origin is the thread that imported the
 * package, together with the workers of its nodes.
 */
export interface Origin {
  /** Creates a holder of the origin's locks. The caller releases what it takes. */
  locks(): LockHolder;
  /** Opens the origin's channel of this name. The caller closes it. */
  openChannel(name: string): BroadcastChannel;
  /** The origin's identity in networks across machines. */
  machine(): Promise<{ readonly id: string; readonly secret: string | undefined }>;
}

/** The simulator's end of what a node's kernel tells it beyond WASI. */
export interface KernelLink {
  /** Takes the exports of an instance that may have a kernel, before any of its code runs. */
  attach(exports: WebAssembly.Exports): void;
  /** The TCP_USER_TIMEOUT that the kernel has announced for its current call, in milliseconds. */
  takeUserTimeout(): number | undefined;
}

/**
 * Everything that makes two runs of a node differ: time, the order of tasks, and randomness. Each node
 * has its own host, and passes it to its parts.
 */
export interface Host extends Clock, Origin {
  /** The smallest step of {@link Clock.now}, in milliseconds. */
  resolution(): number;
  /** The system's clock, in whole milliseconds since 1970. It may jump. */
  systemTime(): number;
  /** The system's time at which {@link Clock.now} was zero. */
  readonly timeOrigin: number;
  readonly timeZone: TimeZone;

  /** Calls back in a task of its own, after the tasks that are queued. */
  post(callback: () => void): void;
  /** Resolves in a later task, a separate one for each caller. Due timers get their turn too. */
  nextTask(): Promise<void>;
  /** Whether each message of a channel is a task. Node.js delivers up to a thousand in one. */
  readonly hasTaskPerMessage?: boolean;

  /** Set by the simulator, before the node's program is instantiated. */
  scheduler?: Scheduler;
  /** Likewise. */
  observer?: Observer;
  /** Whether this node has run for so long that another one's task is late. Only in the simulator. */
  isHoldingUp?(): boolean;
  /** Set for a node that is debugged, before its program is instantiated. */
  debugger?: Debugger;
  /** Only in the simulator. */
  kernelLink?: KernelLink;

  /** Fills a buffer of any size with cryptographic random bytes, and returns it. */
  fillRandom(bytes: Uint8Array): Uint8Array;

  compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module>;
  instantiate(
    module: WebAssembly.Module,
    imports: WebAssembly.Imports,
  ): Promise<WebAssembly.Instance>;
  /** @throws TypeError if the format is not supported */
  decompressor(format: CompressionFormat): DecompressionStream;
  /**
   * Waits for other work that the engine does in real time, such as an import. A host with virtual
   * time stands still meanwhile, so the work must not wait for the node.
   */
  external<Result>(work: Promise<Result>): Promise<Result>;

  /** Takes the error that has ended a thread's stack. It shows where the thread was. */
  readonly onstackend?: ((error: unknown, thread?: string) => void) | undefined;

  /** The origin's quota and usage in bytes, as far as they are known. */
  estimateStorage(): Promise<StorageEstimate>;

  /**
   * Drops the node's timers and tasks, present and future. Promises of the methods above that are
   * pending never settle. Locks and channels are not affected.
   */
  close(): void;
}
