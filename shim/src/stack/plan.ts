/** Reads all that a cluster file names, so that every mistake is found before a node starts. */
import { JsonValue, type JsonPath } from '../json.ts';
import { needsAdapting } from '../wasi/adapt.ts';
import {
  parseCluster,
  parseStart,
  startFilesOf,
  type Authenticate,
  type Cluster,
  type ClusterNode,
  type NodePlan,
  type NodeSettings,
  type ServerChoice,
  type Start,
} from './cluster.ts';
import { JsonFile } from './document.ts';
import { messageOf } from '../thrown.ts';
import { ClusterError } from './error.ts';
import { Exclusions } from './exclusions.ts';
import { GitIgnores } from './git-ignores.ts';
import { filesOf, inputsOf } from './job-inputs.ts';
import { hasOwnShared, type FoundPackage } from './packages.ts';
import { pack } from './packing.ts';
import { finishOptions, mapOptions, type ServerOptions } from './server-options.ts';
import { hasFileSystem, type Source } from './sources.ts';
import { builtin } from '../common/builtin.ts';
import type { Launch } from './supervisor.ts';
import { decodeText, isUtf8Text } from './text.ts';
import { expander, type Expand } from './variables.ts';
import { warningsOf } from './warnings.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** All that running a cluster takes, beside its packages. It consists of JSON and bytes. */
export type Plan = Cluster<NodePlan>;

/** A cluster file that is ready to run. */
export interface Loaded {
  readonly file: JsonFile;
  readonly plan: Plan;
  /** By the name that the file has for each. */
  readonly packages: ReadonlyMap<string, FoundPackage>;
  /** The files of the key `edit`. Each is the very array that the plan has for that file, and for no other. */
  readonly editable: ReadonlyMap<string, Bytes>;
  /** Likely mistakes that do not prevent a start, each with its line. */
  readonly warnings: readonly string[];
  /** The indices of the path patterns in `exclude` that have left nothing out. */
  readonly unmatched: readonly number[];
}

/** Where the parts of a cluster come from. */
export interface LoadOptions {
  readonly source: Source;
  readonly importServer: (name: string) => Promise<FoundPackage>;
  readonly authenticate?: Authenticate | undefined;
  /** The file's contents, if the caller has read them already. A pipe can be read only once. */
  readonly bytes?: Uint8Array | undefined;
  /** Gets the parsed file before anything else is read, and throws if the caller cannot run it. */
  readonly check?: ((cluster: Cluster, file: JsonFile) => void) | undefined;
}

/**
 * Reads a cluster file, its programs, files and packages.
 *
 * @throws ClusterError with the line of what is wrong.
 */
export async function loadPlan(location: string, options: LoadOptions): Promise<Loaded> {
  const { source, authenticate } = options;
  const open = (at: string, bytes: Uint8Array): JsonFile =>
    new JsonFile(decodeText(bytes, source.nameOf(at)), at, source.nameOf(at));
  const bytes =
    options.bytes ??
    (await source.read(location).catch((cause: unknown) => {
      throw new ClusterError(`${source.nameOf(location)}: ${messageOf(cause)}`, { cause });
    }));
  const file = open(location, bytes);
  const loader = new Loader(file, options);
  const starts = new Map<string, Start>();
  for (const [index, at] of startFilesOf(file, source).entries()) {
    if (at === undefined) continue;
    starts.set(at, parseStart(open(at, await loader.read(at, ['nodes', index, 'start'])), source));
  }
  // cast: these are the files that the parser asks for.
  const readStart = (at: string): Start => starts.get(at) as Start;
  const cluster = parseCluster(file, { source, authenticate, readStart });
  options.check?.(cluster, file);
  const exclusions = new Exclusions(cluster.exclude, (path) => source.beside(location, path));
  loader.exclusions = exclusions;
  // From a web server come only the files that the caller names.
  if (
    cluster.gitignore &&
    hasFileSystem() &&
    source.urlOf(source.beside(location, '.')).startsWith('file:')
  )
    loader.git = new GitIgnores();
  const loadNodes = (): Promise<NodePlan[]> =>
    inOrder(cluster.nodes.map((node, index) => loader.node(node, index)));
  let nodes = await loadNodes();
  if (exclusions.dropNeedlessGuesses()) nodes = await loadNodes();
  nodes = await loader.withInputs(nodes, cluster);
  const editable = await inOrder(
    cluster.edit.map(async (path, index) => [path, await loader.editable(path, index)] as const),
  );
  const { packages } = loader;
  const warnings = [
    ...warningsOf(file, cluster, packages),
    ...loader.warnings,
    ...exclusions
      .ambiguities()
      .map(([index, text]) => file.error(['exclude', index], text).message),
  ];
  return {
    file,
    plan: { ...cluster, nodes },
    packages,
    editable: new Map(editable),
    warnings,
    unmatched: exclusions.unmatched(),
  };
}

/** Like `Promise.all`, but the error is that of the first promise in the list, however long each takes. */
async function inOrder<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  return (await Promise.allSettled(promises)).map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}

/** Returns a node's description with the values of its variables. */
export function expandDescription(
  { description }: NodeSettings,
  expand: Expand,
): NodeSettings['description'] {
  const env = Object.entries(description.env).map(([key, text]) => [key, expand(text)] as const);
  return { ...description, args: description.args.map(expand), env: Object.fromEntries(env) };
}

/** Returns the description for one run of a node, outside the simulator. */
export function descriptionFor(
  node: NodeSettings,
  { ip, expand }: Launch,
): NodeSettings['description'] {
  const description = expandDescription(node, expand);
  // Nodes that have not chosen `auto` too still reach it through BroadcastChannel.
  return { ...description, carrier: description.carrier ?? 'auto', ...(ip && { ip }) };
}

/** Places an error of a package at the option that it is about, or else at the node's `server`. */
export function serverError(file: JsonFile, index: number, error: unknown): ClusterError {
  // The package has its own copy of the class JsonError.
  const path: unknown = error instanceof TypeError && 'path' in error ? error.path : undefined;
  if (!Array.isArray(path) || path[0] !== 'options')
    return file.error(['nodes', index, 'server'], messageOf(error));
  if (path[1] === 'from')
    return file.error(['nodes', index, 'seed'], messageOf(error).replace(/^options\.from: /, ''));
  // cast: the path of a JsonError.
  const at = ['nodes', index, ...(path as JsonPath)];
  return file.errorAt(at, `nodes[${index}].${messageOf(error)}`);
}

class Loader {
  readonly packages = new Map<string, FoundPackage>();
  readonly warnings = new Set<string>();
  exclusions: Exclusions | undefined;
  /** Set by the key `gitignore`. */
  git: GitIgnores | undefined;
  readonly #file: JsonFile;
  readonly #options: LoadOptions;
  /** Nodes often share a program. */
  readonly #contents = new Map<string, Promise<Bytes>>();

  constructor(file: JsonFile, options: LoadOptions) {
    this.#file = file;
    this.#options = options;
  }

  async node(node: ClusterNode, index: number): Promise<NodePlan> {
    // oxlint-disable-next-line no-unused-vars -- `withInputs` gives it another form
    const { path, server, file, dir, seed, ifChanged, ...settings } = node;
    const at = (...keys: JsonPath): JsonPath => ['nodes', index, ...keys];
    const kind =
      server === undefined
        ? { program: await this.#program(path, at('program')) }
        : { server: await this.#server(server, index, seed !== undefined) };
    for (const { archive } of settings.description.mounts) {
      if (archive?.startsWith('file:') !== true || !hasFileSystem()) continue;
      // It is read on demand.
      const location = builtin('node:url').fileURLToPath(archive);
      if (!builtin('node:fs').existsSync(location))
        this.#fail(location, at('archive'), 'there is no such file');
    }
    // Directories come first, so that a single file wins over a tree.
    const files: Record<string, Bytes> = {};
    for (const [entry, { guest, host }] of dir.entries()) {
      const prefix = guest.replace(/\/?$/, '/');
      files[prefix] = new Uint8Array();
      for (const [name, bytes] of await this.#tree(host, at('dir', entry)))
        files[prefix + name] = bytes;
    }
    // The files of a start file precede the node's own.
    const inherited = file.length - this.#file.lengthOf(at('file'));
    const copies = file.map(async ({ guest, host }, entry) => {
      const place = entry < inherited ? at('start') : at('file', entry - inherited);
      return [guest, await this.read(host, place)] as const;
    });
    Object.assign(files, Object.fromEntries(await inOrder(copies)));
    const seedBytes = seed === undefined ? undefined : await this.read(seed, at('seed'));
    return { ...settings, ...kind, files, ...(seedBytes && { seed: seedBytes }) };
  }

  /** Adds their inputs to the jobs that have the key `ifChanged`. */
  withInputs(nodes: readonly NodePlan[], cluster: Cluster): Promise<NodePlan[]> {
    const watching = cluster.nodes.flatMap(({ name, ifChanged }) => (ifChanged ? name : []));
    const completed = nodes.map(async (node, index) => {
      const watched = cluster.nodes[index]?.ifChanged;
      if (watched === undefined) return node;
      const named = (path: string, entry: number): Promise<unknown> =>
        this.#filesBelow(path, node, ['nodes', index, 'ifChanged', entry]);
      const files = watched === true ? filesOf(node) : await inOrder(watched.map(named));
      return { ...node, ifChanged: await inputsOf(node, files, nodes, watching, this.packages) };
    });
    return inOrder(completed);
  }

  /** Resolves to the files at or below a path that a node gets, each with its path from there. */
  async #filesBelow(path: string, node: NodePlan, place: JsonPath): Promise<[string, Bytes][]> {
    const top = this.#options.source.beside(this.#file.location, path).replace(/[\\/]$/, '');
    const given = new Set<Uint8Array>();
    pack(filesOf(node), (bytes) => given.add(bytes).size);
    const files: [string, Bytes][] = [];
    for (const location of [...this.#contents.keys()].sort()) {
      const rest = location.slice(top.length).replaceAll('\\', '/');
      if (!location.startsWith(top) || !/^(\/|$)/.test(rest)) continue;
      const bytes = await this.read(location, place);
      if (given.has(bytes)) files.push([rest, bytes]);
    }
    if (files.length > 0) return files;
    const remedy = 'name what it gets with "file", "dir", "$file" or "$dir"';
    return this.#fail(top, place, `the job gets no file from there; ${remedy}`);
  }

  /** @param place - The value that names the file. */
  read(location: string, place: JsonPath): Promise<Bytes> {
    const reading = this.#contents.get(location) ?? this.#options.source.read(location);
    this.#contents.set(location, reading);
    return reading.catch((error: unknown) => this.#fail(location, place, error));
  }

  /** Resolves to a file of the key `edit`, after the nodes have been read. */
  async editable(path: string, index: number): Promise<Bytes> {
    const [location, place] = [
      this.#options.source.beside(this.#file.location, path),
      ['edit', index],
    ];
    const isUsed = this.#contents.has(location);
    const bytes = await this.read(location, place);
    if (!isUsed)
      this.#fail(
        location,
        place,
        'no node gets this file; give it to one with "file", "dir", "$file" or "$dir"',
      );
    if (!isUtf8Text(bytes))
      this.#fail(location, place, 'only text can be edited; save the file as UTF-8');
    return bytes;
  }

  async #tree(directory: string, place: JsonPath): Promise<(readonly [string, Bytes])[]> {
    const listing = await this.#list(directory).catch((error: unknown) =>
      this.#fail(directory, place, error),
    );
    return await inOrder(
      Array.from(listing, async ([name, location]) => {
        const bytes = name.endsWith('/') ? new Uint8Array() : await this.read(location, place);
        return [name, bytes] as const;
      }),
    );
  }

  async #list(directory: string): Promise<Map<string, string>> {
    const { git } = this;
    const isExcluded = this.exclusions?.below(directory);
    const isIgnored = (path: string): boolean =>
      git !== undefined && (/[\\/]\.git$/.test(path) || git.matches(path, directory));
    const listing = await this.#options.source.list(
      directory,
      (path) => isExcluded?.(path) === true || isIgnored(path),
      (message) => this.warnings.add(message),
    );
    if (git?.hasRules(directory) === false) {
      const problem = `${directory} is in no git repository and has no .gitignore; add one, or name its private files in "exclude"`;
      this.warnings.add(this.#file.error(['gitignore'], problem).message);
    }
    return listing;
  }

  async #program(location: string, place: JsonPath): Promise<Bytes> {
    const binary = await this.read(location, place);
    try {
      needsAdapting(binary);
    } catch (error) {
      this.#fail(location, place, error);
    }
    return binary;
  }

  async #server(server: ServerChoice, index: number, hasSeed: boolean): Promise<ServerChoice> {
    const options = await this.#contentsOf(
      new JsonValue(server.options, ['nodes', index, 'options']),
    );
    try {
      const found = await this.#options.importServer(server.package);
      this.packages.set(server.package, found);
      if (typeof options['shared'] === 'boolean' && !hasOwnShared(server.package, found.module)) {
        const place = new JsonValue(options['shared'], ['options', 'shared']);
        throw place.error('tabs share a whole stack; pass this option to up()');
      }
      // A package checks only the form of a value, so the variables can stay.
      const given = finishOptions(options, expander(new Map()));
      // cast: the package checks them.
      found.module.validate?.({ ...given, ...(hasSeed && { from: new Uint8Array() }) } as never);
    } catch (error) {
      throw serverError(this.#file, index, error);
    }
    return { ...server, options };
  }

  /** Replaces the location in each reference by its contents. */
  async #contentsOf(options: JsonValue): Promise<ServerOptions> {
    const reads: Promise<void>[] = [];
    const copy = mapOptions(options, {
      text: (_, text) => text,
      reference: (key, { raw, path }) => {
        const reference: Record<string, unknown> = {};
        const contents =
          key === '$file'
            ? this.read(String(raw), path)
            : this.#tree(String(raw), path).then(Object.fromEntries<Bytes>);
        reads.push(contents.then((value) => void (reference[key] = value)));
        return reference;
      },
    });
    await inOrder(reads);
    return copy;
  }

  #fail(location: string, place: JsonPath, error: unknown): never {
    throw this.#file.error(place, `${this.#options.source.nameOf(location)}: ${messageOf(error)}`);
  }
}
