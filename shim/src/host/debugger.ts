import type { ScheduledThreads } from './scheduler.ts';

/** Follows a simulated node for `backtab sim --debug` (cli/src/sim/debug/session.ts). */
export interface Debugger {
  /** Takes the threads of a program that has any. */
  watch?(threads: ScheduledThreads): void;
  /** Takes each instance of a program or its kernel, before any of its code runs. */
  attach(instance: {
    readonly bytes: Uint8Array<ArrayBuffer>;
    readonly exports: WebAssembly.Exports;
  }): void;
  /** Called on a thread's stack before that is suspended, and when the thread has ended. */
  waits(thread: number): void;
}
