import { requireMember } from '../lenient-options.ts';
import { hostNumber, parseAddress } from '../net/address.ts';
import { isName } from '../net/directory/directory.ts';
import { Destinations } from '../net/outside/destinations.ts';
import { Access } from '../net/policy.ts';
import { tracePackages } from '../wasi/trace-packages.ts';
import {
  boolean,
  dictionary,
  integer,
  JsonValue,
  list,
  object,
  oneOf,
  optional,
  string,
  stringOf,
  type Members,
  type Reader,
} from '../json.ts';
import { carrier } from './nats-options.ts';

export { isName };

/** The name of the network that is used when no other is given. */
export const DEFAULT_NETWORK = 'default';

/** Reads the name of a network, a node or a disk: 1 to 63 characters from `a-z`, `0-9` and `-`. */
export const name = stringOf('a name (1 to 63 characters of a-z, 0-9 and "-")', isName);

/** A path in the program's file tree. */
export const guestPath = stringOf('a path that begins with "/"', (path) => path.startsWith('/'));

const MOUNT_POINT =
  'a mount point: the path of a directory below "/", without "." or ".." or a final "/"';

const mountFields = object({
  path: stringOf(
    MOUNT_POINT,
    (path) => path === '/' || (/^(\/[^/]+)+$/.test(path) && !/\/\.\.?(\/|$)/.test(path)),
  ),
  disk: optional(name),
  archive: optional(stringOf('the URL of an image or a tar archive', (url) => url !== '')),
  directory: optional(stringOf('the path or URL of a directory', (path) => path !== '')),
  readOnly: boolean,
});

const mount: typeof mountFields = (value) => {
  const fields = mountFields(value);
  if (fields.path !== '/' || fields.directory !== undefined) return fields;
  throw value.below('path', '/').wrong(MOUNT_POINT);
};

const ip = stringOf(
  'an IP address of a network (10.0.0.1 to 10.0.255.254, fd00:b7ab::1 to fd00:b7ab::fffe)',
  (text) => {
    const address = parseAddress(text);
    return address !== undefined && hostNumber(address) !== undefined;
  },
);

const addresses = list(
  stringOf('an entry such as 10.0.0.0/24:80, [fd00:b7ab::1]:80-90 or *:80', (text) => {
    try {
      return Boolean(new Access({ connect: [text] }));
    } catch {
      return false;
    }
  }),
);

/** Reads a destination outside the browser, such as `db.example:5432` or `*.example:443`. */
export const destination = stringOf(
  'a destination such as db.example:5432, *.example:443 or 192.0.2.0/24:80',
  (text) => {
    try {
      return Boolean(new Destinations([text]));
    } catch {
      return false;
    }
  },
);

/** Its error does not quote the value, which contains the gateway's token. */
const gatewayUrl: Reader<string> = (value) => {
  const { raw } = value;
  if (typeof raw === 'string' && URL.canParse(raw) && /^wss?:.*\/$/.test(new URL(raw).href)) {
    return raw;
  }
  throw value.error('expected the address of a WebSocket, ws: or wss:, that ends in "/"');
};

function integerFrom(what: string, least: number, most = Number.MAX_SAFE_INTEGER): Reader<number> {
  return (value) => {
    const { raw } = value;
    if (typeof raw === 'number' && Number.isInteger(raw) && raw >= least && raw <= most) return raw;
    throw value.wrong(what);
  };
}

const positive = integerFrom('a positive integer', 1);

// A new field also needs a flag in cli/src/run/flags.ts, and a row in docs/reference/node-options.md.
/**
 * The reader of each field of a node's description. The description contains everything about a
 * node except its program and the contents of its files. `spawn`, cluster files and the
 * command-line tool all use these fields.
 */
export const nodeFields = {
  /** The value of `argv[0]`. The default is the last part of the program's URL, or `program`. */
  argv0: optional(string),
  /** The command-line arguments, without `argv[0]`. */
  args: optional(list(string), []),
  /** The working directory, which must exist once `files` are written. The default is `/`. */
  cwd: optional(guestPath),
  /** The environment variables. */
  env: optional(dictionary(string), {}),
  /**
   * The name of the persistent disk to mount at `/`, scoped to the network. By default files are
   * kept in memory.
   */
  disk: optional(name),
  /**
   * More file systems to mount: a named disk, the URL of an image or tar archive, which is always
   * read-only, a directory of this machine, or otherwise a temporary disk in memory. A directory
   * needs Node.js, and may also be mounted at `/`.
   */
  mounts: optional(list(mount), []),
  /**
   * What data survives once `fsync` has returned: a power loss with `strict` (the default; except
   * on macOS), or only a browser crash with `relaxed`.
   */
  durability: optional(oneOf('strict', 'relaxed')),
  /**
   * Where `fsync` writes: to IndexedDB (the default), or with `opfs` to a write-ahead log in the
   * origin private file system, which has lower latency. The disk is the same either way.
   */
  storage: optional(oneOf('indexeddb', 'opfs')),
  /**
   * Whether to ask the browser for persistent storage, which protects disks from eviction. A page
   * asks once, and the node does not wait for the answer. By default it asks everywhere except in
   * Firefox, which prompts the user; there, pass `true` in response to a click.
   */
  persist: optional(boolean),
  /**
   * The size of each disk's page cache in bytes. The default is 256 MiB. Dirty data can add a few
   * MiB.
   */
  cacheSize: optional(integer),
  /** The name of the network to join. The default is `default`. */
  network: optional(name),
  /** The node's host name. By default it is derived from the address, such as `node-1`. */
  name: optional(name),
  /** The node's IP address. The default is the next free one. */
  ip: optional(ip),
  /** The transport between nodes. The default is `broadcastchannel`. */
  carrier: optional(carrier),
  /** The DNS suffix of node names. The default is `NETWORK.internal`. */
  domain: optional(
    stringOf('a domain (names joined by dots)', (text) => text.split('.').every(isName)),
  ),
  /** The web site of the node's cluster file, from the keys `hostname` and `open`. @hidden */
  clusterSite: optional(object({ hostname: string, node: name, port: integer })),
  /**
   * What the program may bind, connect to and resolve in its network. Everything else fails with
   * `EACCES`. By default everything is allowed.
   */
  policy: optional(
    object({
      bind: optional(addresses),
      connect: optional(addresses),
      resolve: optional(list(string)),
    }),
  ),
  /**
   * The servers outside the browser that the program may connect to. The `gateway` resolves their
   * names and makes the connections. Requests of wasi:http need no gateway: a page can send them by
   * `fetch`, and Node.js connects by itself. By default there are none.
   */
  connect: optional(list(destination)),
  /**
   * The WebSocket URL of the Wisp gateway, such as `wss://gateway.example/TOKEN/`. If it ends in `/tls/`,
   * the `https:` requests of wasi:http use the gateway, too.
   */
  gateway: optional(gatewayUrl),
  /**
   * Whether published ports and other nodes also reach the servers that the program binds to loopback.
   * Their clients keep their own addresses. The default is false.
   */
  exposeLoopback: optional(boolean),
  /** The port on which a wasi:http handler listens. The default is 80. */
  httpPort: optional(integerFrom('a port from 1 to 65535', 1, 0xffff)),
  /**
   * The most requests that a wasi:http handler serves concurrently, each in its own instance. Further
   * requests wait. The default is 64, divided by the number of memories that an instance has.
   */
  maxInstances: optional(positive),
  /**
   * How many requests an instance of a wasi:http handler serves, one after the other, before a fresh
   * one replaces it. The default is 1.
   */
  requestsPerInstance: optional(positive),
  /** Absolute paths of files and directory trees to read back after the program has ended. */
  outputs: optional(list(guestPath), []),
  /** Which standard streams are terminals. By default none is. */
  terminal: optional(object({ stdin: boolean, stdout: boolean, stderr: boolean }), {
    stdin: false,
    stdout: false,
    stderr: false,
  }),
  /** What is traced, from `tracePackages`. An empty list means system calls, or all WASI calls of a program that makes none. By default tracing is off. */
  trace: optional(list(oneOf(...tracePackages))),
  /** Whether fault injection by `Faults` affects this node. When it is off, it has no overhead. */
  faults: optional(boolean),
};

/** The description of a node, as a value that can be serialized as JSON. */
export type NodeDescription = Members<typeof nodeFields>;

/** Picks the fields of a node from an object that may have other members. It does not validate them. */
export function nodeFieldsOf(options: object): Readonly<Record<string, unknown>> {
  new JsonValue(options, ['options']).entries();
  // cast: any member of an object can be asked for; what is none is undefined.
  const members = options as Readonly<Record<string, unknown>>;
  return Object.fromEntries(Object.keys(nodeFields).map((key) => [key, members[key]]));
}

/** Returns the names of the node's persistent disks. */
export function namedDisksOf(node: NodeDescription): readonly string[] {
  requireMember('node', node, 'mounts', 'the result of readNode');
  return [node, ...node.mounts].flatMap(({ disk }) => disk ?? []);
}

const readFields = object(nodeFields);

/** Reads a node's description. It validates each field and their combination. */
export const readNode: Reader<NodeDescription> = (value) => {
  const fields = readFields(value);
  // As on Linux, what is mounted later covers what was there.
  const mounts = [...new Map(fields.mounts.map((mount) => [mount.path, mount])).values()];
  const node = { ...fields, mounts };
  const both = mounts.find((mount) => mount.disk !== undefined && mount.archive !== undefined);
  if (both !== undefined) throw value.error(`the mount "${both.path}" has a disk and an archive`);
  for (const { path, directory, archive, disk = path === '/' ? node.disk : undefined } of mounts) {
    if (directory === undefined || (disk ?? archive) === undefined) continue;
    throw value.error(`the mount "${path}" has a directory and a disk or archive; keep one`);
  }
  const disks = namedDisksOf(node);
  const twice = disks.find((disk, index) => disks.indexOf(disk) < index);
  // Each disk has one owner, and the node would wait for itself.
  if (twice !== undefined) throw value.error(`disk "${twice}" is mounted twice`);
  if (node.gateway !== undefined && node.connect === undefined) {
    throw value.error(
      'a gateway needs the option connect, which lists the allowed servers, such as db.example:5432',
    );
  }
  return node;
};

/** @throws JsonError that begins with `key` when the value is no name */
export function checkName(key: string, value: string | undefined): void {
  optional(name)(new JsonValue(value, [key]));
}
