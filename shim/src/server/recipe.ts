/** What a package tells `defineServer`. */
import type { SignalName, TCPSocketOpenInfo } from '../index.ts';
import type { Reader } from '../json.ts';
import type { Assets } from './assets.ts';
import type { Files, ServerOptions } from './options.ts';
import type { Server } from './server.ts';
import type { Storage } from './storage.ts';

/** The options that only one kind of server has. */
export type OwnKeys<Options> = Exclude<keyof Options, keyof ServerOptions> | Replaced;

/** The common options whose names a package may use for its own. */
type Replaced = 'shared' | 'signal';

/** One kind of server. */
export interface Kind<Options extends ServerOptions> {
  /** The package's name and files. */
  readonly assets: Assets;
  /** The reader of each of its own options. One that is named `shared` or `signal` replaces the common option. */
  readonly options: Record<Exclude<keyof Options, keyof ServerOptions>, Reader<unknown>> &
    Partial<Record<Replaced, Reader<unknown>>>;
  /**
   * Those that supply data. The snapshot has that data, so only the first start sees them. Copies inherit
   * the other own options, which must be JSON values.
   */
  readonly seeds?: readonly OwnKeys<Options>[];
  /** Those that name files of the user's. Each start sees them, and snapshots leave them out. */
  readonly local?: readonly OwnKeys<Options>[];
  /** Those that say what to run. A copy that is given one inherits none of them, nor `args` and `port`. */
  readonly command?: readonly OwnKeys<Options>[];
  /** The one that sets {@link Recipe.program}. With it, the package's program is not loaded ahead of the start. */
  readonly programKey?: OwnKeys<Options>;
  /** The options that {@link Recipe.setUp} applies. A simulated server has no such step, and refuses them. */
  readonly setUpKeys?: readonly (OwnKeys<Options> | 'from')[];
  /** The images that {@link Recipe.images} may have for these options. A shared server's tabs keep them. @hidden */
  imagesOf?(options: ServerOptions): readonly URL[];
  /** Throws a `TypeError` if the options conflict. It is called before anything is stored. */
  check?(options: Options): void;
  /**
   * Called for each start of the program, also for those of `restore` and after a crash.
   *
   * @param origin - The options that the files were last used with, unless the files are new or the user's.
   */
  recipe(options: Options, storage: Storage, origin?: Options): Recipe | Promise<Recipe>;
}

/** A server's program while it runs, for its recipe. */
export interface Running {
  /** Its address in its network. */
  readonly node: Server['node'];
  /** Opens a TCP connection to its port. */
  readonly connect: () => Promise<TCPSocketOpenInfo>;
  /** Sends it a signal. */
  readonly kill: (signal: SignalName) => void;
  /** A value that changes when a file on the root disk is replaced. */
  readonly versionOf: (path: string) => Promise<string | undefined>;
  /** Aborted when the program has ended. */
  readonly ended: AbortSignal;
}

/** How a server's files become a snapshot. */
export type Saved =
  /** They are complete, once these are added. */
  | { readonly files?: Files }
  /** A server would recover from them as from a crash. A copy does that once, and then shuts down. */
  | 'recover'
  /** Only a shutdown completes them, after which the server starts again. */
  | 'restart';

/** What a server needs to follow `server.clock`. */
export interface ClockRules {
  /** The latest time that the program can handle, in milliseconds since 1970. */
  readonly latestMs?: number;
  /**
   * Returns how far the monotonic clock moves when the wall clock moves by `stepMs`, which may be negative.
   * It never goes back. By default it does not move, so that no idle connection times out.
   */
  monotonicStepMs?(stepMs: number): number;
  /**
   * The program's functions that check a deadline of their own thread, named as in a stack trace but without
   * parameters. When the clock is set back, they go by the old time until the thread reads it elsewhere.
   */
  readonly waits?: readonly string[];
  /**
   * Its functions that use the wall clock only for intervals. They see no change of it. With any, each
   * reading of a changed clock takes a stack trace.
   */
  readonly timers?: readonly string[];
  /** Talks to the program before and after a change of its clock, which `step` makes. */
  around?(running: Running, step: () => Promise<void>, method: 'set' | 'advance'): Promise<void>;
}

/** How `backtab/test` notices that a reset discards what clients did outside a test. */
export interface ChangeRules {
  /** Resolves to numbers, of which at least one grows with each write. */
  count(running: Running): Promise<readonly number[]>;
  /** Finds a request, read as Latin-1, with which a client subscribes for as long as it is connected. */
  readonly subscription?: RegExp;
}

/** How a server's output shows the effects of a full disk. @hidden */
export interface FullDiskRules {
  /** Finds a line that reports a full disk in other words than "no space left" or "quota exceeded". */
  readonly output?: RegExp;
  /** Gets each line, and returns whether it shows that the server hangs. That counts only if the disk may be full. */
  hangs(line: string, isShuttingDown: boolean): boolean;
  /** Whether a server that hangs goes on by itself when there is space again. */
  readonly resumes?: boolean;
}

/** How to run one server, beyond what its {@link Assets} say. */
export interface Recipe {
  /** The server's name in messages. */
  readonly title: string;
  /** Command-line arguments, between those of the assets and the user's. */
  readonly args?: readonly string[];
  /** They override the user's variables. Unlike those, copies inherit them. */
  readonly env?: Readonly<Record<string, string>>;
  /** Files to write before the start, by absolute path. A path that ends in `/` is a directory. */
  readonly files?: Files;
  /** Replaces the package's program. */
  readonly program?: URL | Uint8Array | undefined;
  /** The working directory. The default is `/`. */
  readonly cwd?: string;
  /** More images, by mount point. */
  readonly images?: Readonly<Record<string, URL>>;
  /** The port in the network. Without one, the program is ready when it has begun, and may exit at any time. */
  readonly port?: number | undefined;
  /** Whether the user's code chooses the address, and so may listen only on loopback, which fails the start. */
  readonly mayMisbind?: boolean;
  /** Publishes the port for UDP. Readiness still needs a TCP listener on it. */
  readonly udp?: boolean;
  /** The signal for a clean shutdown. `prepareDisk`, and a snapshot by `restart`, need the program to handle it. */
  readonly shutdown: SignalName;
  /** The file that a shutdown replaces, for a server that exits with status 0 even if it cannot. */
  readonly savedFile?: string | undefined;
  /**
   * Where the server has its data. Snapshots need that to be on the root disk. The default is `/`. If it is
   * given and lies in a host directory, a second server on it is refused.
   */
  readonly dataDirectory?: string;
  /**
   * The names of all that the server writes in {@link dataDirectory}, if it can share the directory. A second
   * server is then refused only if it lists one of these names too.
   */
  readonly dataFiles?: readonly string[] | undefined;
  /** The URL for clients, given `HOST:PORT`. */
  url(authority: string): string;
  /** The environment variables from which the server's usual clients take its address. */
  clientEnv?(server: Pick<Server, 'host' | 'port' | 'url'>): Readonly<Record<string, string>>;
  /** Resolves to whether the server is ready, for one that listens before that. */
  readonly probe?: ((connection: TCPSocketOpenInfo) => Promise<boolean>) | undefined;
  /** Output that shows that the server is ready, which saves probing one for which connections are costly. */
  readonly readyOutput?: string | undefined;
  /** With these, a server that a full disk keeps from answering is ended, and its errors name the cause. @hidden */
  readonly fullDisk?: FullDiskRules;
  /** Runs when the server is ready, before its port is published. */
  readonly setUp?: ((running: Running) => Promise<void>) | undefined;
  /** Whether its worker is kept for the next start, as that of every copy is, and its copies get spares. */
  readonly isSlowToWarm?: boolean;
  /** Whether only TCP connections can change its data. A server that has had none then needs no restore. */
  readonly isPassive?: boolean;
  /** Whether the program gets `/dev/checkpoints`, a cache for its memory that survives the node. */
  readonly keepsCheckpoints?: boolean;
  /** How it follows `server.clock`, if the defaults do not suit it. */
  readonly clock?: ClockRules;
  /** With these, `backtab/test` warns when it discards writes. */
  readonly changes?: ChangeRules;
  /** Has the server write what it holds in memory, for a snapshot. */
  save?(running: Running): Promise<Saved>;
}
