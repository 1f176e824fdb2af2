import type { BinaryData } from '../bytes.ts';
import { integer, JsonValue, object } from '../json.ts';
import type { WindowSize } from '../wasi/window-size.ts';
import type { AdaptedProgram } from '../wasi/program.ts';
import type { RelayedProcess } from '../common/protocol.ts';
import { guestPath, nodeFieldsOf, readNode, type NodeDescription } from '../common/description.ts';

/** The fields of a description that `spawn` also takes in handier forms. */
type HandyField = 'mounts' | 'terminal' | 'trace';

/** The terminal that a node's console is shown in. */
export interface ConsoleOptions {
  /** The initial width, in characters. */
  readonly columns: number;
  /** The initial height, in characters. */
  readonly rows: number;
  /**
   * For a terminal that edits and echoes lines by itself. It is called once, when a program first
   * reads from the console or changes its settings; the terminal must then switch to raw mode.
   * Without it, the terminal is taken to be raw from the start, as an emulator is.
   * `outputOffset` is the number of bytes of `stdout` that precede the switch. They may be unread, and
   * their line feeds still need a carriage return.
   */
  readonly enterRawMode?: (outputOffset: number) => void;
}

/** The options of {@link spawn}. */
export interface SpawnOptions extends Partial<Omit<NodeDescription, HandyField>> {
  /**
   * The program: the URL of a WASI component or preview 1 command, its bytes, or the result of `adapt`. In Node.js it
   * can also be a file's path.
   */
  readonly program: URL | string | BinaryData | AdaptedProgram;
  /**
   * More file systems, by absolute mount point: a named disk, optionally read-only, `'memory'` for a
   * temporary one, or the URL of an image or tar archive, which is read-only and loaded on demand.
   * In Node.js, it can also be a directory of this machine, by its path or `file:` URL, which may be
   * mounted at `/` too.
   */
  readonly mounts?:
    | Readonly<
        Record<
          string,
          | 'memory'
          | { readonly disk: string; readonly readOnly?: boolean }
          | { readonly archive: URL | string }
          | { readonly directory: URL | string; readonly readOnly?: boolean }
        >
      >
    | NodeDescription['mounts'];
  /**
   * Files to write before the program starts, by absolute path. Existing files are overwritten and
   * parent directories are created. A path that ends in `/` creates an empty directory. Strings are encoded as UTF-8.
   */
  readonly files?: Readonly<Record<string, string | BinaryData>>;
  /**
   * What a component imports beside WASI: for each WIT interface, by its name with or without the version, an
   * object with its functions and classes. Names and values follow jco, and functions may be `async`.
   */
  readonly imports?: object | undefined;
  /** Which standard streams are terminals. By default none is, or all with `console`. */
  readonly terminal?: boolean | Partial<NodeDescription['terminal']>;
  /**
   * Gives a program that has processes a real terminal, with line editing, echo and job control.
   * Write keys to `stdin` unchanged, and show `stdout`, which includes standard error, in a terminal
   * emulator. For other programs it means the same as `terminal: true`.
   */
  readonly console?: ConsoleOptions;
  /**
   * Receives a short message when the start is slow, for example while a large disk is read or a
   * disk is in use.
   */
  readonly progress?: (message: string) => void;
  /**
   * Logs each system call with its arguments, result and duration, like `strace`. When it is off, it
   * has no overhead.
   */
  readonly trace?: {
    /** What to trace, from `tracePackages`. By default system calls, or all WASI calls of a program that makes none. */
    readonly packages?: readonly string[];
    /** Receives one line, without a newline. */
    write(line: string): void;
  };
  /**
   * The URL of the package's `worker.js`, or in Node.js of its `node-worker.cjs`. By default it is
   * next to the module that contains `spawn`. Under Trusted Types, it must be a `TrustedScriptURL`.
   */
  readonly workerUrl?: URL | string;
  /**
   * Runs one copy of the program for all tabs and workers of the origin. When its tab goes, another starts it again
   * on the same disks, without writing `files` to them. Calls with the same `network` and `name` get handles of the
   * same program. The default name is that of its disk, or else of its file.
   *
   * - `kill()` releases only this handle. Any signal but `SIGKILL` goes to the program.
   * - When the program ends by itself, `exited` resolves in every tab, and nothing restarts it.
   * - Each handle gets the output from the last 64 KiB on. There is no backpressure: a handle keeps the last 1 MiB
   *   that it has not read. Each can write to `stdin`, and close it for all.
   * - `trace`, `progress` and `console.enterRawMode` are called only in the tab that runs it.
   */
  readonly shared?: boolean | undefined;
  /** Aborting it calls `kill()`, also after the program has started. */
  readonly signal?: AbortSignal | undefined;
  /** Set where backtab itself reports the node's end, and no user's code could call its exports. @internal */
  readonly isManaged?: boolean;
  /** Whether `files` are durable before the program starts. @internal */
  readonly syncsFiles?: boolean;
  /**
   * The address of the tool's WebSocket by which clients of published ports come.
   *
   * @internal
   */
  readonly tunnel?: string | undefined;
  /**
   * For a node that stands in for a process of this machine.
   *
   * @internal
   */
  readonly relay?: {
    readonly process: RelayedProcess;
    /** Answers the node's `StreamRequest`s on this port, and closes it when the node has ended. */
    serveStreams(port: MessagePort): void;
    /** Called before `exited` resolves, which does not tell a signal from an exit status. */
    diedOf(signal: number): void;
    /**
     * A process has executed a native program, which the node cannot start.
     *
     * @param port - takes requests for that process
     * @param outputOffsets - how many bytes the node has written to `stdout` and `stderr` until then
     */
    executesNative(port: MessagePort, outputOffsets: readonly number[]): void;
  };
}

/**
 * The description of the node that the options ask for.
 *
 * @throws JsonError, a TypeError that names the option, its value and the form it must have
 */
export function describeNode(options: SpawnOptions): NodeDescription {
  for (const path of Object.keys(options.files ?? {})) guestPath(new JsonValue(path, ['files']));
  const args = options.args ?? [];
  const env = options.env ?? {};
  const mounts = options.mounts ?? {};
  const terminal = options.terminal ?? Boolean(options.console);
  const { trace } = options;
  const on = (stream: keyof NodeDescription['terminal']): boolean =>
    typeof terminal === 'boolean' ? terminal : (terminal[stream] ?? false);
  const node = readNode(
    new JsonValue({
      ...withoutNulls(nodeFieldsOf(options)),
      args: argumentsOf(args),
      env: Object.fromEntries(
        Object.entries<string | number>(env).map(([key, value]) => [key, String(value)]),
      ),
      mounts: isList(mounts) ? mounts : Object.entries(mounts).map(mountOf),
      terminal: { stdin: on('stdin'), stdout: on('stdout'), stderr: on('stderr') },
      trace: trace && (trace.packages ?? []),
    }),
  );
  if (options.console && !(node.terminal.stdin && node.terminal.stdout)) {
    throw new JsonValue(undefined, ['console']).error('stdin and stdout must be terminals');
  }
  return node;
}

/** @throws JsonError, a TypeError that begins with `key` */
export function readWindowSize(key: string, { columns, rows }: WindowSize): WindowSize {
  return object({ columns: integer, rows: integer })(new JsonValue({ columns, rows }, [key]));
}

/**
 * Pages in plain JavaScript say null for what they leave out. Not so for the disk: what its program
 * writes would go nowhere.
 */
function withoutNulls(fields: Readonly<Record<string, unknown>>): object {
  const isGiven = ([key, value]: [string, unknown]): boolean => value !== null || key === 'disk';
  return Object.fromEntries(Object.entries(fields).filter(isGiven));
}

/** A page may well say `args: ['--port', 80]`; but the letters of a string are no arguments. */
function argumentsOf(args: string | Iterable<unknown>): string | readonly string[] {
  return typeof args === 'string' ? args : Array.from(args, String);
}

type Mounts = NonNullable<SpawnOptions['mounts']>;
type Mount = NodeDescription['mounts'][number];

function isList(mounts: Mounts): mounts is readonly Mount[] {
  return Array.isArray(mounts);
}

type Located = 'archive' | 'directory';

function mountOf([path, mount]: [
  string,
  string | Partial<Omit<Mount, Located> & Record<Located, URL | string>>,
]): object {
  if (typeof mount === 'string' && mount !== 'memory') {
    throw new JsonValue(mount, ['mounts', path]).wrong(
      "'memory', { disk: 'NAME' }, { archive: 'URL' } or { directory: 'PATH' }",
    );
  }
  const {
    disk,
    archive,
    directory,
    readOnly = archive !== undefined,
  } = typeof mount === 'string' ? {} : mount;
  const text = (place?: URL | string) => (place instanceof URL ? place.href : place);
  return { path, disk, archive: text(archive), directory: text(directory), readOnly };
}
