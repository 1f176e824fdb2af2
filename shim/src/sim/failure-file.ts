/** The file that replays a failure. docs/reference/simulation.md describes the format. */
import { fromBase64, toBase64 } from '../base64.ts';
import { nodeFields } from '../common/description.ts';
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
  type Reader,
} from '../json.ts';
import { readFileSystem } from './disk/choice.ts';
import { version } from '../common/version.ts';
import { sha256 } from './engine.ts';
import { SimulationError } from './error.ts';
import { readExpectation } from './expectation.ts';
import {
  readFamilies,
  readProcessors,
  type SimNodeOptions,
  type SimulationOptions,
} from './options.ts';
import { readRestart, readRestartOn } from './restarts.ts';
import { packRecording, unpackRecording, type Recording } from './recording/format.ts';
import { failureKinds, type FailedRun, type Failure, type FaultPlace } from './result.ts';
import { CURRENT_RULES } from './rules.ts';
import type { Setup } from './setup.ts';
import type { World } from './workload.ts';

type Bytes = Uint8Array<ArrayBuffer>;

const FORMAT = 'backtab-failure';

/** The digest of an empty file or a directory, which no one needs to supply. */
const EMPTY_DIGEST = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

const digest = stringOf('a SHA-256 digest', (text) => /^[0-9a-f]{64}$/.test(text));

const duration: Reader<number> = (value) => {
  if (typeof value.raw !== 'number' || value.raw < 0) throw value.wrong('a time in milliseconds');
  return value.raw;
};

const { args, env, ip, domain, policy, httpPort, maxInstances, requestsPerInstance } = nodeFields;

const sharedFields = {
  clusterSite: nodeFields.clusterSite,
  args,
  env,
  ip,
  domain,
  policy,
  httpPort,
  maxInstances,
  requestsPerInstance,
  exposeLoopback: nodeFields.exposeLoopback,
};

const readNode = object({
  name: string,
  argv0: string,
  cwd: nodeFields.cwd,
  program: digest,
  workload: boolean,
  waitFor: list(string),
  after: optional(list(string)),
  readyOutput: optional(string),
  restart: readRestart,
  disk: optional(string),
  unpack: optional(dictionary(digest), {}),
  files: dictionary(digest),
  mounts: list(
    object({ path: string, readOnly: boolean, disk: optional(string), archive: optional(digest) }),
  ),
  ...sharedFields,
});

const readDocument = object({
  format: string,
  version: integer,
  backtab: string,
  seed: integer,
  hash: string,
  failure: object({ kind: oneOf(...failureKinds), node: optional(string), message: string }),
  families: readFamilies,
  fileSystem: optional(readFileSystem),
  timeLimitMs: optional(duration),
  restartOn: readRestartOn,
  faults: list(
    object({
      ...{ node: string, kind: string, event: string, index: integer },
      ...{ timeMs: optional(duration), text: optional(string) },
    }),
  ),
  processors: optional(readProcessors, 1),
  network: string,
  hasWorkload: boolean,
  recording: optional(string),
  failOnChildCrash: optional(boolean),
  expectation: optional(readExpectation),
  nodes: list(readNode),
  contents: optional(dictionary(string), {}),
});

/** A failure file that has been read. */
export interface FailureFile {
  /** The version of backtab that wrote it. An earlier version can run the seed differently. */
  readonly backtab: string;
  /** The seed to replay. */
  readonly seed: number;
  /** The faults to replay. */
  readonly faults: readonly FaultPlace[];
  /** The hash that the replay must have. */
  readonly hash: string;
  /** What went wrong. */
  readonly failure: Pick<Failure, 'kind' | 'node' | 'message'>;
  /** Whether the run had a JavaScript or built-in workload. The file does not contain its code. */
  readonly hasWorkload: boolean;
  /** Whether the caller must add that workload, because the file has no recording of what it did. */
  readonly needsWorkload: boolean;
  /** The programs and files that it names and does not contain. */
  readonly missing: readonly { readonly name: string; readonly sha256: string }[];
  /**
   * Returns the options for `simulation`.
   *
   * @param supplied - The missing programs and files, in any order.
   * @throws SimulationError if one is still missing.
   */
  options(
    supplied?: readonly Uint8Array[],
  ): Promise<SimulationOptions & { workload?: (world: World) => Promise<void> }>;
}

/** Writes the text of a failure file. */
export async function writeFailureFile(
  setup: Setup,
  { seed, hash, faults, fileSystem, failure: { kind, node, message } }: FailedRun,
  embed: boolean,
  recording: Recording | undefined,
): Promise<string> {
  const contents: Record<string, string> = {};
  const add = async (bytes: Bytes): Promise<string> => {
    const key = await sha256(bytes);
    if (embed) contents[key] ??= toBase64(bytes);
    return key;
  };
  const addAll = async (all: Readonly<Record<string, Bytes>>): Promise<Record<string, string>> => {
    const keys: Record<string, string> = {};
    for (const [path, bytes] of Object.entries(all)) keys[path] = await add(bytes);
    return keys;
  };
  const diskNames = setup.nodes.flatMap(({ description }) =>
    [description, ...description.mounts].flatMap(({ disk }) => disk ?? []),
  );
  // Other names have no effect, and earlier releases do not know the key.
  const isShared = (disk?: string): boolean => diskNames.filter((it) => it === disk).length > 1;
  const nodes = [];
  for (const { name, description, ...each } of setup.nodes) {
    const [unpack, files] = [await addAll(each.unpack), await addAll(each.files)];
    const mounts = [];
    for (const { path, readOnly, ...mount } of each.mounts.slice(1)) {
      const disk = description.mounts.find((given) => given.path === path)?.disk;
      const archive = 'archive' in mount ? await add(mount.archive) : undefined;
      mounts.push({ path, readOnly, disk, archive });
    }
    nodes.push({
      ...{ name, argv0: description.argv0, cwd: description.cwd, program: await add(each.binary) },
      ...Object.fromEntries(Object.entries(description).filter(([key]) => key in sharedFields)),
      ...{ workload: each.isWorkload, unpack, files, mounts },
      waitFor: each.waitFor.map(({ host, port }) => `${host}:${port}`),
      ...(each.after.length > 0 && { after: each.after }),
      readyOutput: each.readyOutput,
      ...(each.restart !== 'no' && { restart: each.restart }),
      ...(isShared(description.disk) && { disk: description.disk }),
    });
  }
  const document = {
    ...{ format: FORMAT, version: setup.rules, backtab: version, seed, hash },
    failure: { kind, node, message },
    restartOn: setup.restartOn,
    ...{ families: setup.families, fileSystem, timeLimitMs: setup.timeLimitMs },
    ...{ failOnChildCrash: setup.failOnChildCrash, expectation: setup.expectation },
    faults: faults.map((fault) => ({ ...fault, detail: undefined })),
    ...(setup.rules >= 2 && { processors: setup.processors }),
    ...{ network: setup.network, hasWorkload: setup.workload !== undefined, nodes },
    recording: recording && (await packRecording(recording)),
    ...(embed && { contents }),
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}

/** Whether a text looks like a failure file, valid or not. */
export function isFailureFile(text: string): boolean {
  return /"format"\s*:\s*"backtab-failure"/.test(text);
}

/**
 * Reads the text of a failure file.
 *
 * @throws SimulationError if it is none, or has a newer format.
 */
export function readFailureFile(text: string): FailureFile {
  const document = parse(text);
  const { backtab, seed, faults, hash, failure, hasWorkload, contents } = document;
  const needed = document.nodes.flatMap((node) => [
    { name: node.argv0, sha256: node.program },
    ...[node.unpack, node.files].flatMap((keys) =>
      Object.entries(keys).map(([name, key]) => ({ name, sha256: key })),
    ),
    ...node.mounts.flatMap(({ path, archive }) => (archive ? { name: path, sha256: archive } : [])),
  ]);
  const distinct = new Map(needed.map((each) => [each.sha256, each]));
  const missing = [...distinct.values()].filter(
    (each) => each.sha256 !== EMPTY_DIGEST && !(each.sha256 in contents),
  );
  const options: FailureFile['options'] = async (supplied = []) => {
    const found = new Map<string, Bytes>();
    const given = [...supplied.map((bytes) => new Uint8Array(bytes)), new Uint8Array(0)];
    for (const bytes of [...Object.values(contents).map(decodeContents), ...given]) {
      found.set(await sha256(bytes), bytes);
    }
    const get = (key: string): Bytes => {
      const bytes = found.get(key);
      if (bytes !== undefined) return bytes;
      throw new SimulationError(
        `the failure needs ${distinct.get(key)?.name} with the SHA-256 digest ${key}; supply exactly that file`,
      );
    };
    const getAll = (keys: Readonly<Record<string, string>>): Record<string, Bytes> =>
      Object.fromEntries(Object.entries(keys).map(([path, key]) => [path, get(key)]));
    const nodes = document.nodes.map((node): SimNodeOptions => ({
      ...node,
      program: get(node.program),
      unpack: getAll(node.unpack),
      files: getAll(node.files),
      mounts: node.mounts.map(({ archive, ...mount }) => ({
        ...mount,
        ...(archive && { archive: get(archive) }),
      })),
    }));
    const { failOnChildCrash, expectation } = document;
    const { families, network, processors, timeLimitMs } = document;
    const rules = ([1, 2, 3, 4] as const).find((each) => document.version <= each) ?? CURRENT_RULES;
    return {
      nodes,
      faults: families,
      restartOn: document.restartOn,
      fileSystem: document.fileSystem,
      failOnChildCrash,
      expectation,
      network,
      rules,
      processors,
      ...(timeLimitMs && { timeLimitMs }),
      ...(document.recording && { recording: await unpackRecording(document.recording) }),
    };
  };
  const needsWorkload = hasWorkload && !document.recording;
  return { backtab, seed, faults, hash, failure, hasWorkload, needsWorkload, missing, options };
}

function parse(text: string): ReturnType<typeof readDocument> {
  if (!isFailureFile(text)) throw new SimulationError('this is not a failure file of backtab sim');
  try {
    const value = new JsonValue(JSON.parse(text));
    const given = new Map(value.entries()).get('version')?.raw;
    if (typeof given === 'number' && given > CURRENT_RULES) {
      throw new SimulationError(
        `the failure file has format ${given}, and this backtab reads up to ${CURRENT_RULES}; update backtab`,
      );
    }
    return readDocument(value);
  } catch (cause) {
    if (!(cause instanceof SyntaxError || cause instanceof TypeError)) throw cause;
    throw new SimulationError(`the failure file is damaged: ${cause.message}`, { cause });
  }
}

function decodeContents(text: string): Bytes {
  try {
    return fromBase64(text);
  } catch (cause) {
    throw new SimulationError('the failure file is damaged: its contents are not base64', {
      cause,
    });
  }
}
