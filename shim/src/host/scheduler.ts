/** Starts a stall, and calls `resume` at its end. */
export type Stall = (resume: () => void) => void;

/** What a {@link Scheduler} sees of a program's threads. */
export interface ScheduledThreads {
  /** The number of the thread that runs. */
  readonly current: number;
  /** Whether the program has a second thread or process. Those of its kernel do not count. */
  readonly isConcurrent: boolean;
  /** What a thread is called; undefined for the main thread. */
  nameOf(thread: number): string | undefined;
}

/** Holds back the threads of a simulated node (docs/internals/scheduling.md). */
export interface Scheduler {
  /** Takes the threads of a program that has any. */
  watch(threads: ScheduledThreads): void;
  /** Takes the exports of each instance of a program or its kernel, before any of its code runs. */
  attach(exports: WebAssembly.Exports): void;
  /** Called when the running thread has created another. */
  created(thread: number): void;
  /** Called when a thread yields. Without a stall, it continues after the other runnable threads. */
  stallAtYield(thread: number): Stall | undefined;
  /** Called before each WASI call that can wait. */
  stallAtCall(): Stall | undefined;
}
