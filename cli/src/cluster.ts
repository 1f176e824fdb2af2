import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { isIPv4, isIPv6 } from 'node:net';
// jsonc-parser: what reads such files in VS Code.
import {
  findNodeAtLocation,
  getNodeValue,
  parseTree,
  printParseErrorCode,
  type Node,
  type ParseError,
} from 'jsonc-parser';
import { DEFAULT_NETWORK, type NatsOptions } from '../../shim/src/index.ts';
import {
  boolean,
  faultFields,
  integer,
  isName,
  JsonError,
  JsonValue,
  list,
  name,
  nodeFields,
  nodeFieldsOf,
  object,
  optional,
  readNode,
  string,
  without,
  type FaultList,
  type JsonPath,
  type NodeDescription,
  type Reader,
} from '../../shim/src/nodejs/description.ts';
import { ToolError } from './errors.ts';
import { chooseSecretFile, type SecretFile } from './nats-credentials.ts';
import {
  parseArchive,
  parseBind,
  parseMount,
  parsePathPair,
  parsePort,
  parseTemporary,
  readPublication,
  type PathPair,
  type Publication,
} from './options.ts';
import { readTextFile } from './text-file.ts';

/** A port of a node (by name or address) that another node waits for. */
export interface Endpoint {
  host: string;
  port: number;
}

/** One node of a cluster file. */
export interface ClusterNode {
  name: string;
  /** Where the program is: relative to the cluster file's directory. */
  path: string;
  description: NodeDescription;
  /** Whether the node gets a tab of its own, else it is a worker of the first page. */
  tab: boolean;
  /** Whether its exit ends a simulation. */
  workload: boolean;
  waitFor: readonly Endpoint[];
  publish: readonly Publication[];
  /** What is copied onto the node's disk before the start. */
  file: readonly PathPair[];
  dir: readonly PathPair[];
}

/** What a cluster file describes: nodes on one network. */
export interface Cluster {
  network: string;
  title?: string;
  about?: string;
  open?: Endpoint;
  /** What is wrong with the network from the start. */
  faults: FaultList | undefined;
  nodes: readonly ClusterNode[];
}

/** What a text of the form `expected` stands for. */
function written<T>(expected: string, parse: (text: string) => T | undefined): Reader<T> {
  return (value) => {
    const text = string(value);
    let parsed;
    try {
      parsed = parse(text);
    } catch (error) {
      if (!(error instanceof ToolError)) throw error;
    }
    if (parsed === undefined) throw value.wrong(expected);
    return parsed;
  };
}

function parseEndpoint(text: string): Endpoint | undefined {
  const colon = text.lastIndexOf(':');
  const host = text.slice(0, Math.max(colon, 0)).replace(/^\[|\]$/g, '');
  const port = parsePort(text.slice(colon + 1));
  if (port === undefined || !(isName(host) || isIPv4(host) || isIPv6(host))) return undefined;
  return { host, port };
}

/** Only checks a mount. Its path is resolved later, from the cluster file's directory. */
function checkedBy(parse: (text: string) => unknown): (text: string) => string {
  return (text) => {
    parse(text);
    return text;
  };
}

const mebibytes: Reader<number> = (value) => {
  const count = integer(value);
  if (count === 0) throw value.wrong('a number of MiB above 0');
  return count * 2 ** 20;
};

/** Adds credentials to the NATS server of a node that has none inline, or that names a file of them. */
type Authenticate = (server: NatsOptions, file: SecretFile | undefined) => NatsOptions;

const fileKeys = ['passwordFile', 'tokenFile', 'credentialsFile'];

/** A node's carrier, whose object may name a file in place of a secret. */
function readCarrier(
  value: JsonValue,
  directory: string,
  authenticate: Authenticate,
): NodeDescription['carrier'] {
  const members = new Map(typeof value.raw === 'object' ? value.entries() : []);
  const named = (key: string) => {
    const member = members.get(key);
    if (member === undefined) return [key, undefined] as const;
    if (typeof member.raw !== 'string') throw member.error('expected the path of a file');
    return [key, resolve(directory, member.raw)] as const;
  };
  const inline = [...members].filter(([key]) => !fileKeys.includes(key));
  const raw = Object.fromEntries(inline.map(([key, member]) => [key, member.raw]));
  const carrier = nodeFields.carrier(members.size > 0 ? new JsonValue(raw, value.path) : value);
  if (typeof carrier !== 'object') return carrier;
  try {
    const file = chooseSecretFile({
      password: named('passwordFile'),
      token: named('tokenFile'),
      credentials: named('credentialsFile'),
    });
    const hasSecret =
      carrier.password !== undefined || members.has('token') || members.has('credentials');
    return hasSecret && !file ? carrier : authenticate(carrier, file);
  } catch (error) {
    throw error instanceof ToolError ? value.error(error.message) : error;
  }
}

const temporaryMounts = optional(
  list(written('an absolute path other than /', parseTemporary)),
  [],
);
const copies = (flag: 'file' | 'dir') =>
  optional(list(written('GUEST=HOST', (text) => parsePathPair(flag, text))), []);

/** A node as it is written: its fields, but for some that have another form here or no meaning. */
const writtenNode = object({
  name,
  /** Relative to the cluster file. */
  program: optional(string),
  start: optional(string),
  ...without(nodeFields, 'name', 'network', 'mounts', 'cacheSize', 'outputs', 'terminal'),
  // Read later: it needs the cluster file's directory.
  carrier: (value) => value,
  mount: optional(list(written('GUEST=DISK or GUEST=DISK:ro', parseMount)), []),
  archive: optional(list(written('GUEST=FILE or GUEST=URL', checkedBy(parseArchive))), []),
  bind: optional(list(written('GUEST=HOST or GUEST=HOST:ro', checkedBy(parseBind))), []),
  tmp: temporaryMounts,
  cache: optional(mebibytes),
  tab: optional(boolean, true),
  workload: optional(boolean, false),
  waitFor: optional(list(written('HOST:PORT', parseEndpoint)), []),
  publish: optional(list(written('[ADDRESS:]HOSTPORT:PORT[/udp]', readPublication)), []),
  file: copies('file'),
  dir: copies('dir'),
});

const writtenCluster = object({
  /** For pages that offer the cluster: its name, what to do with it, and the node whose site they show. */
  title: optional(string),
  about: optional(string),
  open: optional(written('HOST:PORT', parseEndpoint)),
  network: optional(name, DEFAULT_NETWORK),
  faults: optional(object(faultFields)),
  nodes: (value) => {
    const nodes = list(writtenNode)(value);
    if (nodes.length === 0) throw value.wrong('at least one node');
    const indices = new Map<string, number>();
    for (const [index, { name }] of nodes.entries()) {
      const earlier = indices.get(name);
      if (earlier !== undefined) {
        const place = value.below(index, undefined).below('name', name);
        throw place.error(`${JSON.stringify(name)} is already the name of nodes[${earlier}]`);
      }
      indices.set(name, index);
    }
    return nodes;
  },
});
/** Where a byte of a text stands, as `LINE:COLUMN` from 1 on. */
function positionOf(text: string, offset: number): string {
  const lines = text.slice(0, offset).split(/\r\n|\r|\n/);
  return `${lines.length}:${(lines.at(-1) ?? '').length + 1}`;
}

/** Reads JSON with comments and trailing commas. @throws ToolError that names the position */
function parseDocument(text: string, file: string): Node {
  const errors: ParseError[] = [];
  const document = parseTree(text, errors, { allowTrailingComma: true });
  const [error] = errors;
  if (document !== undefined && error === undefined) return document;
  // Such as `PropertyNameExpected`; what holds nothing at all has no value either.
  const code = error === undefined ? 'ValueExpected' : printParseErrorCode(error.error);
  const problem = code.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter}`).toLowerCase();
  throw new ToolError(`${file}:${positionOf(text, error?.offset ?? 0)}: not JSON: ${problem}`);
}

/** Where the value of that path begins, with its key; for one that is missing, what it is missing in. */
function offsetOf(document: Node, path: JsonPath): number {
  for (let length = path.length; length > 0; length--) {
    const node = findNodeAtLocation(document, path.slice(0, length));
    if (node !== undefined) return (node.parent?.type === 'property' ? node.parent : node).offset;
  }
  return document.offset;
}

/** Reads a file's JSON. @throws ToolError that names line, column and path in the JSON of what is wrong */
function readDocument<T>(text: string, file: string, read: Reader<T>): T {
  const document = parseDocument(text, file);
  try {
    return read(new JsonValue(getNodeValue(document)));
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    const position = positionOf(text, offsetOf(document, error.path));
    throw new ToolError(`${file}:${position}: ${error.message}`);
  }
}

/** Resolves a path that a file names. Behind a link to its folder, `..` may mean the parent of either. */
function beside(file: string, path: string): string {
  const [named, folder] = [resolve(dirname(file), path), dirname(file)];
  if (existsSync(named) || !existsSync(folder)) return named;
  const real = resolve(realpathSync(folder), path);
  return existsSync(real) ? real : named;
}

/** How a program starts, in whichever cluster or package it runs. Paths on this machine are absolute. */
export interface Start {
  program: string;
  args: readonly string[];
  env: Readonly<Record<string, string>>;
  file: readonly PathPair[];
  tmp: readonly string[];
}

/** Reads the file that a node's key `start` names. @throws ToolError as {@link parseCluster} does */
export function readStart(path: string): Start {
  const { args, env } = nodeFields;
  const fields = object({ program: string, args, env, file: copies('file'), tmp: temporaryMounts });
  const start = readDocument(readTextFile(path), path, fields);
  return {
    ...start,
    program: beside(path, start.program),
    file: start.file.map(({ guest, host }) => ({ guest, host: beside(path, host) })),
    tmp: start.tmp.map((mount) => mount.path),
  };
}

/**
 * Reads a cluster file: JSON, with comments and trailing commas where somebody likes them.
 *
 * @param text the file's contents
 * @param file its path, for messages and for the programs' relative paths
 * @throws ToolError that names line, column and path in the JSON of what is wrong
 */
export function parseCluster(
  text: string,
  file: string,
  authenticate: Authenticate = (server) => server,
): Cluster {
  const below = ({ guest, host }: PathPair) => ({ guest, host: beside(file, host) });
  return readDocument(text, file, (document) => {
    const cluster = writtenCluster(document);
    const { network, faults, nodes } = cluster;
    return {
      ...cluster,
      faults,
      nodes: nodes.map((node, index) => {
        const { name, mount, tmp, tab, workload, waitFor, publish } = node;
        const start = node.start === undefined ? undefined : readStart(beside(file, node.start));
        const place = new JsonValue(node.program, ['nodes', index, 'program']);
        const program = node.program ?? start?.program ?? string(place);
        const description = {
          ...nodeFieldsOf(node),
          argv0: node.argv0 ?? node.program ?? basename(program),
          args: [...(start?.args ?? []), ...node.args],
          env: { ...start?.env, ...node.env },
          carrier: readCarrier(node.carrier, dirname(file), authenticate),
          network,
          faults: node.faults ?? (faults && true),
          mounts: [
            ...mount,
            ...node.archive.map((text) => parseArchive(text, dirname(file))),
            ...node.bind.map((text) => parseBind(text, dirname(file))),
            ...(start?.tmp ?? []).map(parseTemporary),
            ...tmp,
          ],
          cacheSize: node.cache,
        };
        return {
          name,
          path: beside(file, program),
          description: readNode(new JsonValue(description, ['nodes', index])),
          ...{ tab, workload, waitFor, publish },
          file: [...(start?.file ?? []), ...node.file.map(below)],
          dir: node.dir.map(below),
        };
      }),
    };
  });
}
