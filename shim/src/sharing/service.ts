/** What tabs share: a program, a server or a stack. */
import type { Platform } from '../page/platform.ts';
import type { ExitStatus } from '../page/spawn.ts';

/** The parts of the runtime that have state, of which this module must not have a second copy. */
export interface Runtime {
  readonly platform: Platform;
  deleteDisk(fullName: string): Promise<void>;
}

/** A node's place in its network. */
export interface Address {
  readonly name: string;
  readonly ip: string;
}

/** A piece of output. */
export type Chunk = string | Uint8Array<ArrayBuffer>;

/** One caller's description of a service. Its `View` is what all tabs know of it while it runs. */
export interface Service<View> {
  /** Its name in messages. */
  readonly title: string;
  readonly network: string;
  /** The name of its lock, which identifies it. */
  readonly lock: string;
  /** The digests of the options on which all handles must agree, by name. */
  readonly contract: Readonly<Record<string, string>>;
  /** The digest of all options. */
  readonly settings: string;
  /** How long a call waits for a tab that runs it. */
  readonly timeoutMs?: number | undefined;
  /** The nodes for which HTTP requests wait. */
  addresses(view: View | undefined): readonly Address[];
  /** Starts it in this tab, and resolves when it is ready. After a failure, nothing is left running. */
  run(context: RunContext<View>): Promise<Run<View>>;
  standBy?(): StandBy;
}

/** Prepares a tab for running a service without the web host. */
export interface StandBy {
  /**
   * Keeps the service's files in the page, where they survive a freeze, until the signal is aborted.
   *
   * @returns a function that lets later workers start from those files, if they can
   */
  copyFiles(released: AbortSignal): () => Promise<unknown>;
  /**
   * Keeps a worker that has loaded the program.
   *
   * @returns a function that ends the worker, or leaves it to the start that follows
   */
  keepWorker(): (isNeeded: boolean) => void;
}

/** What a run gets. */
export interface RunContext<View> {
  /** Aborted when the run must end immediately. */
  readonly signal: AbortSignal;
  /** Whether this or an earlier run has made a note. */
  readonly hasNote: (note: string) => boolean;
  readonly note: (note: string) => void;
  /** Returns the name of a disk that lasts as long as the service, unless no other tab can take over. */
  readonly temporaryDisk: (node: string) => string | undefined;
  readonly show: (view: View) => void;
  readonly print: (stream: string, chunk: Chunk) => void;
}

/** Functions that any tab can call. Their arguments and results must be cloneable. */
export type Methods = Readonly<Record<string, (...args: never[]) => unknown>>;

/** A service while this tab runs it. */
export interface Run<View> {
  view(): View;
  readonly methods: Methods;
  readonly exited: Promise<ExitStatus>;
  /** Ends it, cleanly if it can, and resolves when all that it held is free. */
  stop(): Promise<unknown>;
}
