/**
 * The control messages between the tool and a page that runs nodes and works on disks for it. They
 * travel as control frames of one {@link Multiplexer}; the tool assigns all channel ids, in the order
 * in which the messages name them. Both sides validate what they receive.
 *
 * A tool meets the pages of another version when that has started the browser. So members are added
 * only as ones that can be left out, and are left out where nobody asks for what they do.
 */
import {
  boolean,
  faultFields,
  integer,
  JsonValue,
  list,
  message,
  nodeFields,
  object,
  oneOf,
  optional,
  signalNames,
  string,
  type Message,
  type Reader,
} from '../../shim/src/nodejs/description.ts';

/** Raised with every incompatible change of this file or ./multiplexer.ts. */
export const protocolVersion = 1;

/**
 * Raised with every addition that a tool uses without being asked. Revision 1 has batches of frames,
 * signals, consoles and processes, and revision 2 tunnels. The tool names its revision in the page's address, and only then
 * does the page name its own: older tools refuse a member that they do not know.
 */
export const protocolRevision = 2;

const windowSize = object({ columns: integer, rows: integer });
export type WindowSize = ReturnType<typeof windowSize>;

/** Name and length of a byte string that follows on a channel, in the order of its list. */
const sizedFile = object({ path: string, size: integer });
export type SizedFile = ReturnType<typeof sizedFile>;

const exitStatus: Reader<number> = (value) => {
  const status = integer(value);
  if (status > 255) throw value.wrong('an exit status from 0 to 255');
  return status;
};

/** What the tool tells the page. */
const toolMessages = {
  /** Starts the node that its fields of a description describe. */
  start: {
    /** The tool's number of the node, unique on the connection. */
    node: integer,
    /**
     * How the program's parts are to be loaded: `component` has one, a plain component or core module;
     * `adapted`, which only earlier releases of the tool send, has the glue module's source and then each
     * core module by its name.
     */
    program: object({ form: oneOf('component', 'adapted'), parts: list(sizedFile) }),
    files: list(sizedFile),
    ...nodeFields,
    /** Offers the node a console of this size; the page may answer with `raw-mode`. */
    console: optional(windowSize),
    /** The address of a WebSocket by which the node's worker takes the clients of published ports. */
    tunnel: optional(string),
    /** Ports of this machine that the node's worker listens on; only in Node.js. */
    publish: optional(
      list(object({ address: string, hostPort: integer, port: integer, udp: optional(boolean) })),
    ),
    /** The channel that carries the program's parts and then each file. */
    contents: integer,
    stdin: integer,
    stdout: integer,
    stderr: integer,
    /** The channel that carries the outputs' contents after `exited`. */
    results: integer,
  },
  /** Makes faults in a network, which end with the page; answered by `faults-made`. */
  faults: { request: integer, network: string, ...faultFields },
  /** Does something with a disk; answered by `disk-done` after the end of its output. */
  disk: {
    /** The tool's number of the request, unique on the connection. */
    request: integer,
    /** The method of that name of the package's `NamedDisk`. */
    operation: oneOf(
      'stat',
      'list',
      'usage',
      'check',
      'stream',
      'export',
      'write',
      'import',
      'remove',
      'delete',
    ),
    network: string,
    disk: string,
    path: string,
    /** With all that is below the path, where that makes a difference. */
    recursive: boolean,
    /** Of the names in an archive that are not UTF-8. */
    encoding: optional(string),
    /** The channels of what goes in and comes out. Results that are no bytes of files are JSON. */
    input: integer,
    output: integer,
  },
  /** Lists all disks as JSON on the `output` channel; answered likewise. */
  disks: { request: integer, output: integer },
  /** Lists the nodes of one network, or of all, as JSON on the `output` channel; answered likewise. */
  nodes: {
    request: integer,
    output: integer,
    network: optional(string),
    processes: optional(boolean),
  },
  kill: { node: integer, signal: optional(oneOf(...signalNames)) },
  resize: { node: integer, size: windowSize },
  /**
   * Connects to a port the node listens on; answered by `connected` or `refused`. With `udp` the channel
   * carries datagrams, as ./datagram-frames.ts says.
   */
  connect: { node: integer, port: integer, channel: integer, udp: optional(boolean) },
  /** Answered by `listening` once some node of the network listens on host:port. */
  'watch-listener': { watch: integer, network: string, host: string, port: integer },
};

/** What the page tells the tool. */
const pageMessages = {
  /** The first message; `problem` says why this browser cannot run nodes. */
  ready: { version: integer, revision: optional(integer), problem: optional(string) },
  started: { node: integer, name: string, ip: string },
  /**
   * What takes noticeable time before the program starts. With the number of a `faults` request, which
   * no node has: what its user should know of it. Older tools pass over that.
   */
  progress: { node: integer, message: string },
  /** The node's console needs the terminal in raw mode. */
  'raw-mode': { node: integer },
  trace: { node: integer, line: string },
  exited: {
    node: integer,
    /** The program's; meaningful with reason `exit`. */
    status: exitStatus,
    /** `error` is a failure of backtab's own: a disk in use, a lost address, … */
    reason: oneOf('exit', 'trap', 'killed', 'error'),
    message: optional(string),
    outputs: list(sizedFile),
  },
  connected: { channel: integer },
  refused: { channel: integer, message: string },
  listening: { watch: integer },
  /** Each node that obeys has the faults now. */
  'faults-made': { request: integer },
  /** `message` and the errno name `code` say why it failed; absent when it did not. */
  'disk-done': { request: integer, message: optional(string), code: optional(string) },
};

export type ToolMessage = Message<typeof toolMessages>;
export type StartMessage = Extract<ToolMessage, { type: 'start' }>;
export type DiskMessage = Extract<ToolMessage, { type: 'disk' }>;
export type PageMessage = Message<typeof pageMessages>;
export type ExitedMessage = Extract<PageMessage, { type: 'exited' }>;

const toolMessage = message(toolMessages);
const pageMessage = message(pageMessages);

/** @throws JsonError when the message is not one of {@link ToolMessage} */
export function readToolMessage(received: unknown): ToolMessage {
  return toolMessage(new JsonValue(received));
}

/** @throws JsonError when the message is not one of {@link PageMessage} */
export function readPageMessage(received: unknown): PageMessage {
  return pageMessage(new JsonValue(received));
}
