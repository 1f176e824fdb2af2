/** The parser of cluster files. docs/reference/stacks.md describes the format. */
import {
  DEFAULT_NETWORK,
  isName,
  name,
  nodeFields,
  nodeFieldsOf,
  readNode,
  type NodeDescription,
} from '../common/description.ts';
import { faultFields, type FaultList } from '../common/fault-list.ts';
import {
  boolean,
  integer,
  JsonValue,
  list,
  object,
  oneOf,
  optional,
  string,
  stringOf,
  without,
  type Reader,
} from '../json.ts';
import type { NatsOptions } from '../net/carrier/nats/options.ts';
import { isHostname } from '../service-worker/sites.ts';
import type { JsonFile } from './document.ts';
import { messageOf } from '../thrown.ts';
import {
  archiveMount,
  bindMount,
  diskMount,
  endpoint,
  pathPair,
  publication,
  sitePage,
  temporaryMount,
  type Endpoint,
  type PathPair,
  type Publication,
  type SitePage,
} from './forms.ts';
import { startOrder, type Ordered } from './order.ts';
import { readServerOptions, type ServerOptions } from './server-options.ts';
import type { Source } from './sources.ts';
import { suggestion } from '../spelling.ts';
import { serversIn } from './variables.ts';

/** What a node has, whether or not its files have been read. */
export interface NodeSettings extends Ordered {
  readonly description: NodeDescription;
  /** Whether `backtab up` gives the node a tab of its own. */
  readonly tab: boolean;
  /** Whether its exit ends a simulation. */
  readonly workload: boolean;
  /** Whether it is a job that `backtab bundle` runs ahead of time. */
  readonly setup: boolean;
  /** Whether it is a job that is skipped if it has succeeded on its disk before. */
  readonly once: boolean;
  readonly publish: readonly Publication[];
}

/** A server package, and its own options. */
export interface ServerChoice {
  /** Such as `redis`, as the file has it. */
  readonly package: string;
  readonly options: ServerOptions;
}

/** One node of a cluster file. Its paths are locations of the file's source. */
export type ClusterNode = NodeSettings & {
  /** What is copied onto the node's disk before each start. */
  readonly file: readonly PathPair[];
  readonly dir: readonly PathPair[];
  /** What a new disk starts with. */
  readonly seed?: string;
  /** It is a job that is skipped while its inputs stay the same. A list has the only files that count, as written. */
  readonly ifChanged?: true | readonly string[];
} & (
    | { readonly path: string; readonly server?: undefined }
    | { readonly path?: undefined; readonly server: ServerChoice }
  );

/** A node with the contents of all its files. */
export type NodePlan = NodeSettings & {
  /** By guest path. That of a directory ends in a slash. */
  readonly files: Readonly<Record<string, Uint8Array<ArrayBuffer>>>;
  readonly seed?: Uint8Array<ArrayBuffer>;
  readonly ifChanged?: JobInputs;
  /** A page knows that the data has the work of this job with `once`, even if its disk has no record. */
  readonly isDone?: boolean;
} & (
    | { readonly program: Uint8Array<ArrayBuffer>; readonly server?: undefined }
    | { readonly program?: undefined; readonly server: ServerChoice }
  );

/** All that decides whether a job runs again. It stays the same when a page changes the rest of the plan. */
export interface JobInputs {
  /** A digest of what a visitor cannot edit. */
  readonly settings: string;
  /** The files that count, as the very arrays that the job gets. */
  readonly files: unknown;
  /** The other disks that may have its work: those that it mounts, and those of the nodes that it waits for. */
  readonly disks: readonly string[];
  /** The jobs with this key that it waits for. Each run of one is a change. */
  readonly jobs: readonly { readonly name: string; readonly disk: string }[];
}

/** What a cluster file describes: nodes on one network. */
export interface Cluster<Node = ClusterNode> {
  readonly network: string;
  readonly title?: string;
  readonly about?: string;
  /** The web site that a page shows. */
  readonly open?: SitePage | undefined;
  /** What that page tells the site that it is called. The nodes reach the site by it, too. */
  readonly hostname?: string;
  /** Whether a bundle's page starts with its bar beside the site. */
  readonly bar?: boolean;
  /** Whether it starts with the logs. */
  readonly logs?: boolean;
  /** The faults that apply from the start. */
  readonly faults: FaultList | undefined;
  /** The files that the visitors of a bundle can edit, by their paths from the cluster file. */
  readonly edit: readonly string[];
  /** Patterns of what `dir` and `$dir` leave out. */
  readonly exclude: readonly string[];
  /** Whether they also leave out what git ignores. */
  readonly gitignore?: boolean;
  readonly nodes: readonly Node[];
}

/** The keys of a carrier that name a file with a secret, and their paths. */
export type SecretFiles = Partial<Record<(typeof secretKeys)[number], string>>;

/**
 * Adds credentials to the NATS server of a node that has no secret inline, or that names a file with one.
 */
export type Authenticate = (server: NatsOptions, files: SecretFiles) => NatsOptions;

/** What the parser needs from outside the file. */
export interface Surroundings {
  readonly source: Source;
  /** Returns a file of {@link startFilesOf}. */
  readonly readStart: (location: string) => Start;
  readonly authenticate?: Authenticate | undefined;
}

/** How a program starts, in whichever cluster or package it runs. */
export interface Start {
  program: string;
  args: readonly string[];
  env: Readonly<Record<string, string>>;
  file: readonly PathPair[];
  tmp: readonly string[];
}

const secretKeys = ['passwordFile', 'tokenFile', 'credentialsFile'] as const;

/** The keys that a package decides for its server. */
const programKeys = [
  ...(['program', 'start', 'argv0', 'cwd', 'trace', 'exposeLoopback'] as const),
  ...(['httpPort', 'maxInstances', 'requestsPerInstance'] as const),
];

/** The options of packages that take paths in Node.js. */
export const pathOptions = ['app', 'site', 'packages', 'interpreter'];

/** The keys that make a node a job. */
const jobKeys = ['setup', 'once', 'ifChanged'] as const;

/** For a value that is read later, because it needs the rest of the file. */
const later = (value: JsonValue): JsonValue => value;

const mebibytes: Reader<number> = (value) => {
  const count = integer(value);
  if (count === 0) throw value.wrong('a number of MiB above 0');
  return count * 2 ** 20;
};

const packageName = stringOf(
  'a server package, such as "redis" for @backtab/redis, or "@acme/queue"',
  (text) => /^(@[a-z0-9][\w.-]*\/)?[a-z0-9][a-z0-9._-]*$/.test(text),
);

/** Taken literally, the other forms of `.gitignore` would leave in what they are meant to leave out. */
const exclusion = stringOf(
  'a pattern without "?", "[", "{" or a leading "!"; only "*" and "**" are supported',
  (text) => !/^!|[?[{]/.test(text),
);

const watched: Reader<boolean | readonly string[]> = (value) => {
  if (typeof value.raw === 'boolean') return value.raw;
  if (Array.isArray(value.raw)) return list(string)(value);
  throw value.wrong('true, or a list of the files and directories that count');
};

const temporaryMounts = optional(list(temporaryMount), []);
const copies = optional(list(pathPair), []);

/** A node as it is written: its fields, but for some that have another form here or no meaning. */
const writtenNode = object({
  name,
  program: optional(string),
  start: optional(string),
  server: optional(packageName),
  options: later,
  seed: optional(string),
  ...without(
    nodeFields,
    'name',
    'network',
    'mounts',
    'cacheSize',
    'outputs',
    'terminal',
    'clusterSite',
  ),
  carrier: later,
  mount: optional(list(diskMount), []),
  archive: optional(list(later), []),
  bind: optional(list(later), []),
  tmp: temporaryMounts,
  cache: optional(mebibytes),
  tab: optional(boolean, true),
  workload: optional(boolean, false),
  setup: optional(boolean, false),
  once: optional(boolean, false),
  ifChanged: optional(watched, false),
  waitFor: optional(list(later), []),
  after: optional(list(later), []),
  restart: optional(oneOf('no', 'on-failure', 'always')),
  publish: optional(list(publication), []),
  file: copies,
  dir: copies,
});

type WrittenNode = ReturnType<typeof writtenNode>;

const writtenCluster = object({
  title: optional(string),
  about: optional(string),
  open: optional(sitePage),
  hostname: optional(
    stringOf('a name or an IPv4 address without a port, such as "localhost"', isHostname),
  ),
  bar: optional(boolean),
  logs: optional(boolean),
  network: optional(name, DEFAULT_NETWORK),
  faults: optional(object(faultFields)),
  edit: optional(list(string), []),
  exclude: optional(list(exclusion), []),
  gitignore: optional(boolean),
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

/** Parses the file that a node's key `start` names. @throws ClusterError */
export function parseStart(file: JsonFile, source: Source): Start {
  const { args, env } = nodeFields;
  const start = file.read(
    object({ program: string, args, env, file: copies, tmp: temporaryMounts }),
  );
  const beside = (path: string): string => source.beside(file.location, path);
  return {
    ...start,
    program: beside(start.program),
    file: start.file.map(({ guest, host }) => ({ guest, host: beside(host) })),
    tmp: start.tmp.map((mount) => mount.path),
  };
}

/** The location of each node's start file, if it has one. @throws ClusterError */
export function startFilesOf(file: JsonFile, source: Source): (string | undefined)[] {
  const { nodes } = file.read(writtenCluster);
  return nodes.map(({ start }) =>
    start === undefined ? undefined : source.beside(file.location, start),
  );
}

/**
 * Parses a cluster file.
 *
 * @throws ClusterError with the line, the column and the path of what is wrong.
 */
export function parseCluster(file: JsonFile, surroundings: Surroundings): Cluster {
  return file.read((document) => {
    const cluster = writtenCluster(document);
    const reader = new NodeReader(file.location, surroundings, cluster);
    const nodes = cluster.nodes.map((node, index) =>
      reader.read(node, new JsonValue(node, ['nodes', index])),
    );
    startOrder(nodes);
    return { ...cluster, faults: cluster.faults, nodes };
  });
}

/** Completes nodes with what depends on the file's location and on the other nodes. */
class NodeReader {
  readonly #surroundings: Surroundings;
  readonly #cluster: ReturnType<typeof writtenCluster>;
  readonly #servers: readonly string[];
  readonly #beside: (path: string) => string;

  constructor(
    location: string,
    surroundings: Surroundings,
    cluster: ReturnType<typeof writtenCluster>,
  ) {
    this.#surroundings = surroundings;
    this.#cluster = cluster;
    this.#servers = cluster.nodes.flatMap((node) => (node.server === undefined ? [] : node.name));
    this.#beside = (path) => surroundings.source.beside(location, path);
  }

  read(node: WrittenNode, place: JsonValue): ClusterNode {
    checkKind(node, place);
    const { name, server, tab, workload, setup, once, publish } = node;
    const start =
      node.start === undefined ? undefined : this.#surroundings.readStart(this.#beside(node.start));
    const needs = new Set<string>();
    const findVariables = (value: JsonValue, text: string): void => {
      if (this.#servers.length === 0) return;
      for (const each of serversIn(value, text, this.#servers)) needs.add(each);
    };
    const variablesOf = ({ args, env }: Pick<Start, 'args' | 'env'>, isOwn: boolean): void => {
      const at = (...path: (string | number)[]): JsonValue =>
        new JsonValue(undefined, [...place.path, ...(isOwn ? path : ['start'])]);
      for (const [index, text] of args.entries()) findVariables(at('args', index), text);
      for (const [key, text] of Object.entries(env)) findVariables(at('env', key), text);
    };
    if (start) variablesOf(start, false);
    variablesOf(node, true);
    const options = readServerOptions(node.options, this.#beside, findVariables);
    const waitFor = node.waitFor.flatMap((value) => this.#waitFor(value, needs));
    const program = node.program === undefined ? start?.program : this.#beside(node.program);
    const below = ({ guest, host }: PathPair): PathPair => ({ guest, host: this.#beside(host) });
    return {
      ...{ name, tab, workload, setup, once, publish, waitFor },
      ...(server === undefined
        ? { path: program ?? string(place.below('program', undefined)) }
        : { server: { package: server, options } }),
      description: this.#description(node, start, place),
      needs: [...needs],
      after: node.after.map((value) => this.#job(value)),
      restart: node.restart ?? (server === undefined || this.#isJob(node) ? 'no' : 'on-failure'),
      file: [...(start?.file ?? []), ...node.file.map(below)],
      dir: node.dir.map(below),
      ...(node.ifChanged !== false && { ifChanged: node.ifChanged }),
      ...(node.seed !== undefined && { seed: this.#beside(node.seed) }),
    };
  }

  #description(node: WrittenNode, start: Start | undefined, place: JsonValue): NodeDescription {
    const { network, faults } = this.#cluster;
    const urlOf = (path: string): string => this.#surroundings.source.urlOf(this.#beside(path));
    const description = {
      ...nodeFieldsOf(node),
      argv0: node.argv0 ?? node.program ?? start?.program.replace(/^.*[\\/]/, ''),
      args: [...(start?.args ?? []), ...node.args],
      env: { ...start?.env, ...node.env },
      carrier: this.#carrier(node.carrier),
      network,
      clusterSite: this.#clusterSite(),
      faults: node.faults ?? (faults && true),
      mounts: [
        ...node.mount,
        ...node.archive.map(archiveMount(urlOf)),
        ...node.bind.map(bindMount(urlOf)),
        ...(start?.tmp ?? []).map((path) => ({ path, readOnly: false })),
        ...node.tmp,
      ],
      cacheSize: node.cache,
    };
    return readNode(new JsonValue(description, place.path));
  }

  #clusterSite(): NodeDescription['clusterSite'] {
    const { open, hostname, nodes } = this.#cluster;
    if (open === undefined || hostname === undefined) return undefined;
    const server = nodes.find(({ name, ip }) => [name, ip].includes(open.host));
    return server && { hostname, node: server.name, port: open.port };
  }

  /** A carrier's object may name a file in place of a secret. */
  #carrier(value: JsonValue): NodeDescription['carrier'] {
    const members = new Map(typeof value.raw === 'object' ? value.entries() : []);
    const inline = [...members].filter(([key]) => !secretKeys.some((each) => each === key));
    const raw = Object.fromEntries(inline.map(([key, member]) => [key, member.raw]));
    const carrier = nodeFields.carrier(members.size > 0 ? new JsonValue(raw, value.path) : value);
    if (typeof carrier !== 'object') return carrier;
    const { authenticate } = this.#surroundings;
    const files: SecretFiles = {};
    for (const key of secretKeys) {
      const member = members.get(key);
      if (member === undefined) continue;
      // The message must not quote it, since it may be the secret itself.
      if (typeof member.raw !== 'string') throw member.error('expected the path of a file');
      if (!authenticate) throw member.error('only "backtab up" reads secrets from files');
      files[key] = this.#beside(member.raw);
    }
    const hasSecret =
      carrier.password !== undefined || members.has('token') || members.has('credentials');
    if (!authenticate || (hasSecret && Object.keys(files).length === 0)) return carrier;
    try {
      return authenticate(carrier, files);
    } catch (error) {
      throw value.error(messageOf(error));
    }
  }

  /** Reads an entry of `waitFor`. A server is added to `needs`, since it may listen before it is ready. */
  #waitFor(value: JsonValue, needs: Set<string>): Endpoint[] {
    const text = string(value);
    if (!isName(text)) {
      const wanted = endpoint(value);
      const target = this.#cluster.nodes.find(({ name, ip }) => [name, ip].includes(wanted.host));
      if (target?.server !== undefined) needs.add(target.name);
      return [wanted];
    }
    if (this.#node(value).server === undefined) {
      throw value.error(
        `"${text}" is not a server package; write "${text}:PORT" to wait for its listener, or use the key "after" to wait for its exit`,
      );
    }
    needs.add(text);
    return [];
  }

  /** Whether the file says that a node is meant to exit. */
  #isJob(node: WrittenNode): boolean {
    const { name, workload } = node;
    return (
      workload ||
      jobKeys.some((key) => node[key] !== false) ||
      this.#cluster.nodes.some(({ after }) => after.some(({ raw }) => raw === name))
    );
  }

  /** Reads an entry of `after`. */
  #job(value: JsonValue): string {
    const { name, restart } = this.#node(value);
    if (restart !== 'always') return name;
    throw value.error(`"${name}" always restarts, so it never finishes`);
  }

  #node(value: JsonValue): WrittenNode {
    const [text, { nodes }] = [string(value), this.#cluster];
    const found = nodes.find(({ name }) => name === text);
    if (found !== undefined) return found;
    const names = nodes.map(({ name }) => name);
    throw value.error(`no node is named ${JSON.stringify(text)}${suggestion(text, names)}`);
  }
}

/** Refuses the keys of a server on a program, and those of a program on a server. */
function checkKind(node: WrittenNode, place: JsonValue): void {
  const at = (key: string): JsonValue => place.below(key, undefined);
  checkJob(node, at);
  if (node.server === undefined) {
    if ((node.program ?? node.start) === undefined)
      throw place.error('expected one of the keys "program", "server" and "start"');
    if (node.options.raw !== undefined)
      throw node.options.error('only a "server" has options; a program has "args" and "env"');
    const isBound = node.bind.some((each) => bindMount(String)(each).path === '/');
    if (node.seed !== undefined && isBound)
      throw at('seed').error('a seed cannot fill the directory that "bind" mounts at /');
    return;
  }
  const key = programKeys.find((each) => node[each] !== undefined);
  if (key !== undefined) throw at(key).error('a node with a "server" cannot have this key');
  if (node.publish.length > 1) throw at('publish').error('a server can publish only its one port');
}

function checkJob(node: WrittenNode, at: (key: string) => JsonValue): void {
  const keys = jobKeys.filter((key) => node[key] !== false);
  if (keys.length > 0 && node.restart === 'always')
    throw at('restart').error(`a "${keys[0]}" job has to finish, so it cannot always restart`);
  const [key, other] = keys.filter((each) => each !== 'setup');
  if (other !== undefined)
    throw at(other).error('a job with "once" never runs again; remove one of the two keys');
  if (key !== undefined && node.disk === undefined)
    throw at(key).error('the job records its success on its disk, so it needs the key "disk"');
  if (key !== 'ifChanged') return;
  if (node.bind.length > 0)
    throw at('bind').error(
      '"ifChanged" cannot see changes in this directory; copy it in with "dir"',
    );
  for (const [option, value] of node.options.raw === undefined ? [] : node.options.entries()) {
    if (pathOptions.includes(option) && [value.raw].flat().some((each) => typeof each === 'string'))
      throw value.error(
        '"ifChanged" cannot see changes behind a plain path; use {"$dir": PATH}, {"$file": PATH} or the key "archive"',
      );
  }
}
