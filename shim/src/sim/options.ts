/** The description of a simulation, and what in it cannot be deterministic. */
import { isBinary } from '../bytes.ts';
import { nodeFieldsOf, readNode, type NodeDescription } from '../common/description.ts';
import type { placeKeys } from '../common/option-keys.ts';
import { integer, JsonValue, list, oneOf } from '../json.ts';
import type { SimFileSystem } from './disk/choice.ts';
import type { FileSource } from './disk/on-demand.ts';
import { SimulationError } from './error.ts';
import type { Expectation } from './expectation.ts';
import { faultFamilies, type FaultFamily } from './fault-families.ts';
import { readRestart } from './restarts.ts';
import type { Recording } from './recording/format.ts';
import type { Rules } from './rules.ts';
import type { World } from './workload.ts';

/** The options of `spawn` that have a meaning in a simulation. */
type SpawnFields = Pick<
  NodeDescription,
  | 'argv0'
  | 'args'
  | 'cwd'
  | (typeof placeKeys)[number]
  | 'exposeLoopback'
  | 'httpPort'
  | 'maxInstances'
  | 'requestsPerInstance'
>;

/** A further file system of a simulated node. */
export interface SimMount {
  /** The mount point. */
  readonly path: string;
  /** Any name makes it a disk that survives restarts. Without this or `archive`, each restart empties it. */
  readonly disk?: string;
  /** An image or tar archive, or its URL or path. It is read-only. */
  readonly archive?: Uint8Array | string | URL;
  /** Whether writes fail with `EROFS`. */
  readonly readOnly?: boolean;
}

/** A node of a simulation. It has a disk at `/`, which starts with `files` in every run. */
export interface SimNodeOptions extends Partial<SpawnFields> {
  /** The host name. The default is `node-1` for the first node, and so on. */
  readonly name?: string;
  /** The program, or its URL. In Node.js, a string can also be a path. */
  readonly program: Uint8Array | string | URL;
  /** Tar archives, plain or gzipped, or their URLs, by the directory to unpack each into. `files` follow them. */
  readonly unpack?: Readonly<Record<string, Uint8Array | string | URL>>;
  /** Files by absolute path: their contents, or a URL to read them from. A path that ends in `/` is a directory. */
  readonly files?: Readonly<Record<string, Uint8Array | string | URL>>;
  /** A name for its disk at `/`. It starts with what a node that has exited has left on a disk of that name. */
  readonly disk?: string | undefined;
  /** More file systems. */
  readonly mounts?: readonly SimMount[];
  /** Whether the run ends when this node and all other workloads have exited. A workload is never killed. */
  readonly workload?: boolean;
  /** Ports that must listen before its first start, each as `HOST:PORT`. */
  readonly waitFor?: readonly string[];
  /** The names of nodes that must have exited before its first start. */
  readonly after?: readonly string[];
  /** A text that it prints when it is ready. Nodes that wait for one of its ports also wait for that. */
  readonly readyOutput?: string;
  /** When it is restarted, as in a cluster file. This applies only to the statuses in `restartOn`. */
  readonly restart?: 'no' | 'on-failure' | 'always' | undefined;
  /** The address that a server package's `simNode` adds for its caller. It has no effect on a run. */
  readonly server?: { readonly url: string; readonly port: number };
}

/** What to simulate. */
export interface SimulationOptions {
  /** The programs. If neither they nor the simulation have a workload, a run ends when all have exited. */
  readonly nodes: readonly SimNodeOptions[];
  /** The families of faults that seeds inject. The default is `threads`. */
  readonly faults?: readonly FaultFamily[];
  /**
   * A client in JavaScript. It is called in each run, on a node named `workload`, and fails the run by
   * throwing. It must take time, randomness and sockets only from `world`.
   *
   * It can also be the URL or path of a module whose default export is that function, or a built-in
   * workload such as `redis` or `http:8080/kv/{key}`. Then a search uses several cores.
   */
  readonly workload?: ((world: World) => Promise<void>) | string | URL;
  /** What replaces the workload of a failure file, unless one is given. @internal */
  readonly recording?: Recording | undefined;
  /**
   * The virtual time within which a run must end, in milliseconds. Faults end after half of it. The
   * default is 10 minutes, or ten times as long as a run without faults if that is more.
   */
  readonly timeLimitMs?: number;
  /**
   * The CPU time for which a program may compute without yielding, in milliseconds. Then the run fails.
   * The default is 10 seconds, and `Infinity` turns the watchdog off. Only Node.js has one.
   */
  readonly watchdogMs?: number;
  /** The name of the network, which is part of host names such as `db.default.internal`. */
  readonly network?: string;
  /** Whether a run fails when a child process crashes. By default, its result only lists that. */
  readonly failOnChildCrash?: boolean | undefined;
  /** The exit statuses after which a node's `restart` applies. Traps, aborts and memory errors always fail. */
  readonly restartOn?: readonly number[] | undefined;
  /** What replaces the rule that a program must exit with status 0. @internal */
  readonly expectation?: Expectation | undefined;
  /** Where disks take the files that they lack from. @internal */
  readonly fileSource?: FileSource | undefined;
  /** The rules for what a power loss can take. The default is `strict`. */
  readonly fileSystem?: SimFileSystem | undefined;
  /** The number of processors that each program sees, from 1 to 64. The default is 4. */
  readonly processors?: number;
  /** The version of the failure file that these options come from. @internal */
  readonly rules?: Rules;
}

/** The families of faults that are on by default: what also happens on a healthy machine. */
export const defaultFaults: readonly FaultFamily[] = ['threads'];

/** The kernel has a set of processors in 64 bits. */
export const MOST_PROCESSORS = 64;

/** Reads the option `processors`. */
export function readProcessors(value: JsonValue): number {
  const count = value.raw === undefined ? 4 : integer(value);
  if (count >= 1 && count <= MOST_PROCESSORS) return count;
  throw value.wrong(`a number from 1 to ${MOST_PROCESSORS}`);
}

/** Reads a list of families, and returns them in their usual order. */
export function readFamilies(value: JsonValue): FaultFamily[] {
  const given = list(oneOf(...faultFamilies))(value);
  return faultFamilies.filter((family) => given.includes(family));
}

/** The options of a node that lead out of the simulation, each with what to do instead. */
const outsideOptions = {
  connect: 'lets it reach outside servers; run those as nodes',
  gateway: 'lets it reach outside servers; run those as nodes',
  publish: 'lets outside clients reach it; run those as workloads',
};

const ownOptions = [
  'program',
  'unpack',
  'files',
  'workload',
  'waitFor',
  'after',
  'readyOutput',
  'restart',
  'server',
];

/**
 * Validates the options that a simulated node shares with any other.
 *
 * @throws SimulationError for what cannot be deterministic, and TypeError for what is invalid
 */
export function describeNode(node: SimNodeOptions, index: number): NodeDescription {
  const value = new JsonValue(node, ['nodes', index]);
  if (node instanceof Promise) throw value.error('this is a promise; await it');
  const given = new Map(value.entries().filter(([, { raw }]) => raw !== undefined));
  const refuse = (what: string, why: string): never => {
    const name = node.name ?? `node-${index + 1}`;
    throw new SimulationError(`the node "${name}" cannot be deterministic: ${what} ${why}`);
  };
  for (const [key, why] of Object.entries(outsideOptions)) {
    const raw = given.get(key)?.raw;
    if (Array.isArray(raw) ? raw.length > 0 : raw !== undefined) refuse(`"${key}"`, why);
    given.delete(key);
  }
  const program = given.get('program') ?? value.below('program', undefined);
  const { raw } = program;
  if (!(isBinary(raw) || typeof raw === 'string' || raw instanceof URL)) {
    throw program.wrong('bytes, a Blob, a URL or a path');
  }
  readRestart(value.below('restart', node.restart));
  const fields = nodeFieldsOf(node);
  for (const [key, member] of given) {
    if (!(key in fields) && !ownOptions.includes(key)) throw member.error('unknown option');
  }
  const mounts = node.mounts?.map((mount) => ({
    ...mount,
    readOnly: mount.readOnly ?? mount.archive !== undefined,
    archive: mount.archive === undefined ? undefined : 'archive',
  }));
  const description = readNode(new JsonValue({ ...fields, mounts }, value.path));
  if (typeof description.carrier === 'object') {
    refuse(
      '"carrier"',
      'is a NATS server; remove it, since all nodes run in one simulated network',
    );
  }
  for (const { path, directory } of description.mounts) {
    if (directory === undefined) continue;
    refuse(`the mount at ${path} ("bind")`, 'is a directory of this machine; copy its files in');
  }
  return description;
}
