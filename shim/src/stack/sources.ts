/** Where the files come from that a cluster file names: this machine, or a web server. */
import { builtin } from '../common/builtin.ts';
import { fetchFile } from '../hosting.ts';
import { nameOfUrl, pageUrl, parseUrl } from '../urls.ts';
import { codeOf, messageOf } from '../thrown.ts';
import { HeldFiles, readKeepingLocks } from '../common/held-files.ts';
import { leavesOut } from '../common/special-files.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** A place with files. A location is a path on this machine, or an absolute URL. */
export interface Source {
  /** Resolves a path that a file names. */
  beside(file: string, path: string): string;
  urlOf(location: string): string;
  /** What messages call a location. */
  nameOf(location: string): string;
  /** @throws Error whose message is only the cause. */
  read(location: string, signal?: AbortSignal): Promise<Bytes>;
  /**
   * Lists all below a directory: the location of each relative path, in a fixed order. The paths of
   * directories end in a slash.
   *
   * @param isExcluded - Gets the location of each file and directory before that is looked at.
   * @param warn - Gets a message for each special file, which is left out.
   */
  list(
    directory: string,
    isExcluded: (location: string) => boolean,
    warn: (message: string) => void,
  ): Promise<Map<string, string>>;
}

/** Whether this is Node.js, or a runtime like it. */
export function hasFileSystem(): boolean {
  return typeof process === 'object' && 'getBuiltinModule' in process;
}

const fileProblems: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'permission denied',
  EISDIR: 'it is a directory',
  ENOTDIR: 'it is not a directory',
};

/** The calls are synchronous, because a tree of thousands of files would run out of descriptors. */
function onMachine<T>(work: () => T): Promise<T> {
  try {
    return Promise.resolve(work());
  } catch (cause) {
    const problem = fileProblems[codeOf(cause) ?? ''] ?? messageOf(cause);
    return Promise.reject(new Error(problem, { cause }));
  }
}

let held: HeldFiles | undefined;

/** All files of a directory are read in one microtask, and share one scan of the descriptors. */
function heldFiles(): HeldFiles {
  if (held === undefined) queueMicrotask(() => (held = undefined));
  return (held ??= new HeldFiles());
}

/** The files of this machine. */
export const machineSource: Source = {
  /** Behind a link to the file's folder, `..` may mean the parent of either. */
  beside(file, path) {
    const [paths, { existsSync, realpathSync }] = [builtin('node:path'), builtin('node:fs')];
    const folder = paths.dirname(file);
    const named = paths.resolve(folder, path);
    if (existsSync(named) || !existsSync(folder)) return named;
    const real = paths.resolve(realpathSync(folder), path);
    return existsSync(real) ? real : named;
  },
  urlOf: (path) => builtin('node:url').pathToFileURL(path).href,
  nameOf: (path) => path,
  read: (path) =>
    onMachine(() => {
      const bytes = readKeepingLocks(path, heldFiles());
      // A small Buffer is part of a pool, which a worker would get whole. Any Buffer has a slow toJSON.
      const isWhole = bytes.length === bytes.buffer.byteLength;
      return isWhole ? new Uint8Array(bytes.buffer) : new Uint8Array(bytes);
    }),
  list: (directory, isExcluded, warn) =>
    onMachine(() => new Map(treeOf(directory, '', isExcluded, warn))),
};

/** @param above - The real paths of the directories that lead here. */
function* treeOf(
  directory: string,
  prefix: string,
  isExcluded: (path: string) => boolean,
  warn: (message: string) => void,
  above: readonly string[] = [],
): Generator<[string, string]> {
  const fs = builtin('node:fs');
  const real = fs.realpathSync(directory);
  if (above.includes(real)) {
    const remedy = 'remove it, or add it to the key "exclude"';
    throw new Error(`${prefix.slice(0, -1)} is a link to a directory that contains it; ${remedy}`);
  }
  for (const name of fs.readdirSync(directory).sort()) {
    const path = builtin('node:path').join(directory, name);
    if (isExcluded(path)) continue;
    const status = fs.statSync(path, { throwIfNoEntry: false });
    if (status === undefined) {
      const why = name.includes('\ufffd') ? 'has a name that is not UTF-8' : 'is a broken link';
      throw new Error(`${prefix}${name} ${why}`);
    }
    if (leavesOut(path, status, warn)) continue;
    yield [prefix + name + (status.isDirectory() ? '/' : ''), path];
    if (status.isDirectory())
      yield* treeOf(path, `${prefix}${name}/`, isExcluded, warn, [...above, real]);
  }
}

const webSource: Source = {
  beside(file, path) {
    // Some servers decode no more than `encodeURI` encodes. A colon must not begin a scheme.
    const encoded = encodeURI(path).replaceAll(/[#?]/g, encodeURIComponent);
    return new URL(path.startsWith('/') ? encoded.replace(/^\/+/, '/') : `./${encoded}`, file).href;
  },
  urlOf: (url) => url,
  nameOf: nameOfUrl,
  read: async (url, signal) => (await fetchFile(url, signal)).bytes,
  list: () =>
    Promise.reject(
      new Error(
        'a web server does not list directories; name their files in the option "files", or use "backtab bundle"',
      ),
    ),
};

/** Resolves a path or URL that a caller gave. In a page, a string is a URL. */
export function locate(given: string | URL): { source: Source; location: string } {
  const text = String(given);
  if (hasFileSystem() && !/^(https?|data|blob):/i.test(text)) {
    const location = /^file:/i.test(text) ? builtin('node:url').fileURLToPath(text) : text;
    return { source: machineSource, location };
  }
  return { source: webSource, location: parseUrl(text, pageUrl()).href };
}

/** Returns a source in which some files, given by their paths from `file`, come from elsewhere. */
export function withFiles(
  source: Source,
  file: string,
  files: Readonly<Record<string, string | URL | Uint8Array>>,
): Source {
  const given = new Map(Object.entries(files).map(([key, to]) => [source.beside(file, key), to]));
  return {
    ...source,
    urlOf(location) {
      const replacement = given.get(location);
      if (replacement === undefined) return source.urlOf(location);
      if (ArrayBuffer.isView(replacement))
        return URL.createObjectURL(new Blob([new Uint8Array(replacement)]));
      const other = locate(replacement);
      return other.source.urlOf(other.location);
    },
    async read(location, signal) {
      const replacement = given.get(location);
      if (replacement === undefined) return await source.read(location, signal);
      if (ArrayBuffer.isView(replacement)) return new Uint8Array(replacement);
      const other = locate(replacement);
      return await other.source.read(other.location, signal);
    },
    async list(directory, isExcluded, warn) {
      const prefix = source.urlOf(directory).replace(/\/?$/, '/');
      const added = [...given.keys()].sort().flatMap((location) => {
        const url = source.urlOf(location);
        if (!url.startsWith(prefix)) return [];
        return [[decodeURIComponent(url.slice(prefix.length)), location] as const];
      });
      const listed =
        source === webSource && added.length > 0
          ? []
          : await source.list(directory, isExcluded, warn);
      return new Map([...listed, ...added]);
    },
  };
}
