import type { FrozenDisk } from '../disk/frozen/format.ts';
import type { NativeProcess } from '../wasi/exec/native-process.ts';
import type { LayerUrls } from '../wasi/layers.ts';
import type { Claims } from '../wasi/outside.ts';
import type { ModulePlace } from '../wasi/processes/image.ts';
import type { SplitProgram } from '../wasi/processes/split-program.ts';
import type { ServerAnswer, ServerRequest } from '../wasi/server/control.ts';
import type { WindowSize } from '../wasi/window-size.ts';
import type { AdaptedProgram } from '../wasi/program.ts';
import type { CheckpointPlace } from '../checkpoint-place.ts';
import type { CallMessage, InterfacesDescription } from '../wasi/interfaces/calls.ts';
import type { NodeDescription } from './description.ts';

/**
 * The messages between a page and the worker of one node. The worker is ours, started by this very
 * package at this very version, so the messages carry no version of their own.
 */

/** Bytes of each standard stream that may be under way between page and worker. */
export const STREAM_WINDOW = 256 * 1024;

/** The same for the output of a console, all of which is still shown after Ctrl-C. */
export const CONSOLE_WINDOW = 4096;

/** Where a worker gets its program from. */
export type ProgramSource =
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'url'; readonly url: string }
  | { readonly kind: 'adapted'; readonly program: AdaptedProgram };

/** A description in which what other parts are called after is never left out. */
export type NamedNode = NodeDescription & { readonly argv0: string; readonly network: string };

/** The process of this machine that a node stands in for. */
export interface RelayedProcess {
  readonly cwd: string;
  /** Whether standard error is the same file as standard output, so that their order matters. */
  readonly isMerged: boolean;
  /** Whether the node may execute this machine's programs. */
  readonly mayRunNative: boolean;
  /** What each standard stream is. A `file` can seek, and `full` is /dev/full. */
  readonly streams: readonly ('closed' | 'file' | 'full' | 'other')[];
}

/**
 * What a node asks of the streams of its {@link RelayedProcess}. The answer to `read` is at most that many
 * bytes of input, and none at the end. The answer to `seek` is a position, or Linux's error, negated.
 */
export type StreamRequest =
  | { readonly type: 'read'; readonly bytes: number }
  | {
      readonly type: 'seek';
      readonly stream: number;
      readonly offset: number;
      readonly whence: number;
      /** How many bytes the node has written to `stdout` and `stderr` until then. */
      readonly outputOffsets: readonly number[];
    };

/** An operation of a {@link NativeProcess}. */
export interface NativeRequest {
  readonly id: number;
  readonly name: keyof NativeProcess;
  readonly args: readonly unknown[];
}

/** The outcome of the request with the same `id`. */
export interface NativeAnswer {
  readonly id: number;
  readonly result?: unknown;
  readonly problem?: string;
}

/** Everything a worker needs to start a node. It takes another one after `ended`. */
export interface StartMessage {
  readonly type: 'start';
  readonly program: ProgramSource;
  readonly node: NamedNode;
  /** Files to write before the program starts, by absolute guest path. */
  readonly files: Readonly<Record<string, Uint8Array>>;
  readonly syncsFiles?: boolean | undefined;
  /** Whether the page serves a component's own interfaces. */
  readonly takesInterfaces?: boolean;
  /** The address of the module for networks across machines. */
  readonly natsUrl: string;
  readonly layerUrls: LayerUrls;
  /** The address of a WebSocket by which clients of published ports come. */
  readonly tunnel?: string | undefined;
  readonly relayed?: RelayedProcess | undefined;
  /** The console that the streams offer, and whether its terminal is in raw mode already. */
  readonly console: { readonly size: WindowSize; readonly isRaw: boolean } | undefined;
  /** For a server's node, whose worker keeps its ports and its root disk until `release` or the next start. */
  readonly server?: ServerStart | undefined;
}

/** Asks an idle worker to load the program of a server that is about to start there. It has no answer. */
export interface PrepareMessage {
  readonly type: 'prepare';
  readonly url: string;
  readonly layerUrls: LayerUrls;
  /** Gets one message: the program as {@link Precompiled}, or undefined if the worker is to load it by its URL. */
  readonly precompiled: MessagePort | undefined;
  /** With it, the server's other code and these images are loaded too, since a takeover may find no web host. */
  readonly standBy?: { readonly images: readonly string[] } | undefined;
}

/** A program's file, and the module in it that the page has compiled. */
export interface Precompiled {
  readonly file: Blob;
  readonly place: ModulePlace;
  readonly module: WebAssembly.Module;
}

/** What the node of a server's package starts with. */
export interface ServerStart {
  /** The first contents of disks in memory, by mount point. */
  readonly frozen: Readonly<Record<string, FrozenDisk>>;
  /** How far its wall clock is ahead of the system's. */
  readonly clockOffsetMs: number;
  /** Where its checkpoints are, if it has any. */
  readonly checkpoints?: CheckpointPlace | undefined;
  /** Its program, if the supervisor has compiled that. */
  readonly split?: SplitProgram | undefined;
  /** Set for a program that a newer build may replace. It takes the message `halt`. */
  readonly replaceable?: Replaceable | undefined;
}

/** How a program follows an older build on the same disks. */
export interface Replaceable {
  /** The paths that were copied in for that build and not for this one, each before its directory. */
  readonly staleFiles: readonly string[];
}

/** A request of a server's package, or that the worker give up what it has kept of the last node. */
export type SlotRequest = ServerRequest | { readonly type: 'release' };

/** A request that is answered by an `answer` with the same `id`. */
export interface RequestMessage {
  readonly type: 'request';
  readonly id: number;
  readonly request: SlotRequest;
}

/** A port of this machine that is forwarded to a port of the node. */
export interface Publication {
  /** The node's port. */
  readonly port: number;
  readonly host: string;
  /** 0 means any free port. */
  readonly hostPort: number;
  readonly udp: boolean;
}

/** The answer to a `publish` message: the address that is listened on, or why there is none. */
export interface PublishedMessage {
  readonly type: 'published';
  readonly id: number;
  readonly result:
    | { readonly host: string; readonly port: number }
    | { readonly message: string; readonly code?: string | undefined };
}

/** The streams a program writes. */
export type OutputName = 'stdout' | 'stderr';

export type ToWorker =
  | StartMessage
  | PrepareMessage
  | RequestMessage
  | CallMessage
  /** Bytes for stdin; never more than the worker granted. */
  | { readonly type: 'stdin'; readonly bytes: Uint8Array }
  | { readonly type: 'stdin-end' }
  /** A signal that the program has claimed. */
  | { readonly type: 'signal'; readonly number: number }
  /** Ends the node but not its worker, which answers with `ended` unless the program never yields. */
  | {
      readonly type: 'kill';
      /** Whether its disks in memory will never be read again. */
      readonly dropsData?: boolean;
    }
  /** Ends the program as if it had exited, so its disks are written back. */
  | { readonly type: 'halt'; readonly status: number }
  /** Asks for a `pong`, which shows that the worker's event loop runs. */
  | { readonly type: 'ping' }
  | { readonly type: 'resize'; readonly size: WindowSize }
  /** The page's consumer took this many bytes of an output. */
  | { readonly type: 'credit'; readonly stream: OutputName; readonly bytes: number }
  /** Nobody reads this output any more. */
  | { readonly type: 'output-closed'; readonly stream: OutputName }
  | { readonly type: 'lock-result'; readonly id: number; readonly held: boolean }
  /** A port to the other end of a channel. */
  | { readonly type: 'port'; readonly channel: string; readonly port: MessagePort }
  | { readonly type: 'publish'; readonly id: number; readonly publication: Publication }
  /** The page goes away: start writing back what is dirty. Best effort; no answer. */
  | { readonly type: 'flush' };

/** How a program ended, in the form that crosses from the worker to the page. */
export type WorkerOutcome =
  | { readonly reason: 'exit'; readonly status: number; readonly message?: string }
  | { readonly reason: 'trap'; readonly message: string }
  | { readonly reason: 'killed' }
  | {
      readonly reason: 'error';
      readonly message: string;
      /** The errno name of the disk's or network's failure, if it was one. */
      readonly code?: string;
    };

export type FromWorker =
  /** Precedes `started` if the program has interfaces of its own. */
  | { readonly type: 'interfaces'; readonly description: InterfacesDescription }
  | CallMessage
  | { readonly type: 'started'; readonly name: string; readonly ip: string }
  /** The worker can take this many more bytes of stdin. */
  | { readonly type: 'stdin-credit'; readonly bytes: number }
  /** With relayed streams: the port on which the node sends {@link StreamRequest}s. */
  | { readonly type: 'streams'; readonly port: MessagePort }
  /** With relayed streams: a process has executed a native program. The port takes {@link NativeRequest}s. */
  | { readonly type: 'native-process'; readonly port: MessagePort }
  | { readonly type: 'claims'; readonly claims: Claims }
  /** The signals that the program survives from now on, in the form of claims. */
  | { readonly type: 'catches'; readonly signals: number }
  /** The program has survived the arrival of a signal. */
  | { readonly type: 'caught'; readonly number: number }
  | { readonly type: 'pong' }
  /** Something of an ended node remains in the worker, which must not be reused. It can come at any time. */
  | { readonly type: 'leak' }
  /** What takes noticeable time before the program starts. */
  | { readonly type: 'progress'; readonly message: string }
  | { readonly type: 'trace'; readonly line: string }
  | {
      readonly type: 'output';
      readonly stream: OutputName;
      readonly bytes: Uint8Array<ArrayBuffer>;
    }
  | {
      readonly type: 'lock-acquire';
      readonly id: number;
      readonly name: string;
      readonly waitMs: number;
    }
  | { readonly type: 'lock-release'; readonly name: string }
  | { readonly type: 'lock-release-all' }
  | PublishedMessage
  | {
      readonly type: 'answer';
      readonly id: number;
      readonly answer?: ServerAnswer | undefined;
      readonly problem?: string;
    }
  /** Asks for a port to the other end of a channel. */
  | { readonly type: 'port-request' | 'port-withdraw'; readonly channel: string }
  | {
      readonly type: 'ended';
      readonly outcome: WorkerOutcome;
      /** The signal that the program has died of. */
      readonly signal?: number | undefined;
      readonly outputs: readonly (readonly [string, Uint8Array])[];
    };

/** What a page asks the shared worker for, or withdraws. */
export interface PortWish {
  readonly channel: string;
  readonly wanted: boolean;
}

/** The shared worker has found the other end of a channel in another page. */
export interface FoundPort {
  readonly channel: string;
  readonly port: MessagePort;
}
