/** Collects what the simulator reports of a node. */
export interface Observer {
  /** Takes the exports of each instance of a program or its kernel, before any of its code runs. */
  attach(exports: WebAssembly.Exports): void;
  /**
   * Called when a trap has removed a program's frames from a thread of a shared kernel. That is also how
   * `exit`, `exec` and fatal signals end them.
   *
   * @param title - such as `thread 44 of process 43 (worker)`
   */
  unwound(error: unknown, thread: number, title: string): void;
  /** Called after that if a child process has trapped by itself. */
  childTrapped(thread: number, report: Promise<{ readonly message: string }>): void;
}
