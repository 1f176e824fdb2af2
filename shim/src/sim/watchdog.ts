/**
 * Ends a program that never yields. A second thread notices that the heartbeats have stopped, and calls
 * back through the inspector, whose messages interrupt WebAssembly. Only Node.js can do that.
 */
import { wasmFrames } from '../abi/wasm-stack.ts';

/** A run under the watchdog. */
export interface Watched {
  /** The CPU time that may pass between two heartbeats, in milliseconds. */
  readonly limitMs: number;
  /** Gets the run's further CPU time, about ten times a second. */
  oncompute(cpuMs: number): void;
  /** Gets an error with the stack of the loop, which is then discarded with all pending microtasks. */
  onstuck(error: Error): void;
}

/** The numbers that both threads share: the real time since a heartbeat, and its limit or 0. */
const [SILENT_MS, LIMIT_MS] = [0, 1];

const TICK_MS = 100;

const LONGEST_LIMIT_MS = 2 ** 30;

/** The second thread. It is text because no bundler may change it. Only the main thread leads to workers. */
const THREAD = `
const { shared, threadId, expression } = require('node:worker_threads').workerData;
let session;
function interrupt() {
  const own = (session = new (require('node:inspector').Session)());
  const end = () => setImmediate(() => (own.disconnect(), (session = undefined)));
  own.connectToMainThread();
  if (threadId === 0) return own.post('Runtime.evaluate', { expression }, end);
  own.once('NodeWorker.receivedMessageFromWorker', end);
  own.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.startsWith('[worker ' + threadId + ']')) return;
    const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression } });
    own.post('NodeWorker.sendMessageToWorker', { sessionId, message });
  });
  own.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
}
setInterval(() => {
  const limitMs = Atomics.load(shared, ${LIMIT_MS});
  if (limitMs > 0 && Atomics.add(shared, ${SILENT_MS}, ${TICK_MS}) >= limitMs && !session) interrupt();
}, ${TICK_MS});`;

/** The watchdog of all simulations in one thread. */
export class Watchdog {
  static #shared: Watchdog | undefined;
  /** Called once in place of ending a loop, which then gets its time again. */
  onreprieve: (() => void) | undefined;
  readonly #process: NodeJS.Process;
  readonly #numbers = new Int32Array(new SharedArrayBuffer(8));
  /** The run of the last heartbeat. */
  #watched: Watched | undefined;
  #cpuAtBeatMs = 0;
  #suspensions = 0;

  private constructor() {
    // A test runner can put this module in a context of its own, with a copy of `process`.
    // cast: this is the global object of the context in which the inspector evaluates.
    const main = process.getBuiltinModule('node:vm').runInThisContext('globalThis') as {
      readonly process: NodeJS.Process;
    };
    this.#process = main.process;
    let name = 'backtab:watchdog';
    while (name in main) name += '+';
    Object.defineProperty(main, name, { value: () => this.#interrupt() });
    const { Worker, threadId } = process.getBuiltinModule('node:worker_threads');
    const workerData = { shared: this.#numbers, threadId, expression: `globalThis['${name}']()` };
    new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} })
      .on('error', (error) => process.emitWarning(`backtab/sim has no watchdog: ${String(error)}`))
      .unref();
  }

  /** Undefined outside Node.js, and in a Node.js that has no inspector or restricts permissions. */
  static get(): Watchdog | undefined {
    if (typeof process !== 'object' || 'permission' in process) return undefined;
    // cast: a page's polyfill has no `features`.
    const { features, versions = {} } = process as Partial<NodeJS.Process>;
    if (features?.inspector !== true) return undefined;
    // Other runtimes report an inspector, but not one that a second thread can use in this way.
    if ('deno' in versions || 'bun' in versions) return undefined;
    return (Watchdog.#shared ??= new Watchdog());
  }

  /** Notes that a run advances. */
  beat(watched: Watched): void {
    if (this.#suspensions > 0) return;
    if (watched === this.#watched && Atomics.load(this.#numbers, SILENT_MS) === 0) return;
    const cpuMs = this.#cpuMs();
    // A longer time between two heartbeats was the caller's.
    this.#watched?.oncompute(Math.min(cpuMs - this.#cpuAtBeatMs, this.#watched.limitMs));
    this.#watched = watched;
    this.#cpuAtBeatMs = cpuMs;
    Atomics.store(this.#numbers, SILENT_MS, 0);
    Atomics.store(this.#numbers, LIMIT_MS, Math.min(Math.ceil(watched.limitMs), LONGEST_LIMIT_MS));
  }

  /** Stops counting CPU time, until the result is called. */
  suspend(): () => void {
    this.#suspensions++;
    const [beganMs, limitMs] = [this.#cpuMs(), Atomics.exchange(this.#numbers, LIMIT_MS, 0)];
    return () => {
      this.#cpuAtBeatMs += this.#cpuMs() - beganMs;
      Atomics.store(this.#numbers, LIMIT_MS, limitMs);
      this.#suspensions--;
    };
  }

  /** Notes that a run has ended. */
  release(watched: Watched): void {
    if (watched !== this.#watched) return;
    this.#watched = undefined;
    Atomics.store(this.#numbers, LIMIT_MS, 0);
  }

  /** Runs on top of whatever this thread is doing. A loaded machine must not look like a loop. */
  #interrupt(): void {
    const watched = this.#watched;
    if (watched === undefined || this.#cpuMs() - this.#cpuAtBeatMs < watched.limitMs) return;
    const error = new Error('the watchdog');
    // JavaScript is the caller's own code.
    if (wasmFrames(error.stack ?? '').length === 0) return;
    if (this.onreprieve) {
      this.onreprieve();
      this.onreprieve = undefined;
      this.#cpuAtBeatMs = this.#cpuMs();
      Atomics.store(this.#numbers, SILENT_MS, 0);
      return;
    }
    this.release(watched);
    watched.onstuck(error);
    this.#leaveAsyncContexts(error);
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connect();
    this.#process.nextTick(() => session.disconnect());
    session.post('Runtime.terminateExecution');
  }

  /**
   * With async hooks, which node:test uses, Node.js aborts if a callback is terminated. It closes their
   * contexts only for an uncaught exception, so this pretends one.
   */
  #leaveAsyncContexts(error: Error): void {
    if (process.getBuiltinModule('node:async_hooks').executionAsyncId() === 0) return;
    // cast: Node.js calls this function for an uncaught exception.
    const main = this.#process as NodeJS.Process & { _fatalException(error: Error): void };
    const isCaptured = main.hasUncaughtExceptionCaptureCallback();
    if (!isCaptured) main.setUncaughtExceptionCaptureCallback(() => undefined);
    main._fatalException(error);
    if (!isCaptured) main.setUncaughtExceptionCaptureCallback(null);
  }

  #cpuMs(): number {
    const { user, system } = this.#process.threadCpuUsage();
    return (user + system) / 1000;
  }
}
