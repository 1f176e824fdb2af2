/**
 * Brings the user's code onto disks that may have it from an earlier start. Only what has changed is written, so
 * caches that go by a file's time stay valid. Nothing that the application has written is lost.
 */
import type { Files } from './options.ts';
import { absolute, type Removal, type Storage } from './storage.ts';
import { bytesOf, textOf } from './text.ts';
import { entryOf, type Entry, type Tree } from './tree.ts';

/** The root disk's directory for records and replaced files. */
const STATE = '/var/lib/backtab';

/** Stands in a record for a file that the next start must write. */
const UNSETTLED = '-';

/** The endings of the files that SQLite keeps beside a database, and that must not meet another one. */
const JOURNALS = ['-wal', '-journal'];
const COMPANION = /-(wal|journal|shm)$/;

/** By path, the digest of the entry that was last given, followed by those of other contents that a start wrote. */
type Digests = Map<string, readonly string[]>;

type Contents = Map<string, Uint8Array>;

/** What else decides an installation. */
export interface Surroundings {
  /** The option `files`, which is written afterwards. */
  readonly overrides?: Files | undefined;
  /** Matches the paths of code. If the application has changed such a file too, the given one wins. */
  readonly source: RegExp;
  /** The directory of cached results that becomes stale if a file changes, if there is one. */
  readonly cacheOf?: (path: string) => string | undefined;
}

/**
 * Removes the files that a directory was given earlier and is not given now. Resolves to the files to write.
 *
 * @param directory - A directory at the top, such as `/app`.
 */
export async function install(
  tree: Tree,
  directory: string,
  storage: Storage,
  surroundings: Surroundings,
): Promise<Files> {
  const byMount = new Map<string, Tree>([['/', new Map()]]);
  for (const [name, entry] of tree) {
    const path = `${directory}/${name}`;
    const mountPoint = storage.mountPointOf(path);
    byMount.set(mountPoint, (byMount.get(mountPoint) ?? new Map()).set(path, entry));
  }
  const files: Contents = new Map();
  for (const [mountPoint, given] of byMount) {
    const isKept = mountPoint === '/' || storage.isPersistent(mountPoint);
    const written = isKept
      ? await new Update(given, directory, mountPoint, storage, surroundings).prepare()
      : await contentsOf([...given]);
    for (const each of written) files.set(...each);
  }
  return Object.fromEntries(files);
}

/** The part of an installation that lies in one mount. */
class Update {
  readonly #given: Tree;
  readonly #mountPoint: string;
  readonly #storage: Storage;
  readonly #surroundings: Surroundings;
  /** The beginning of the paths of the record and of replaced files. */
  readonly #prefix: string;
  readonly #record: string;

  /** @param given - By absolute path. */
  constructor(
    given: Tree,
    directory: string,
    mountPoint: string,
    storage: Storage,
    surroundings: Surroundings,
  ) {
    this.#given = given;
    this.#mountPoint = mountPoint;
    this.#storage = storage;
    this.#surroundings = surroundings;
    this.#prefix = mountPoint === '/' ? `${STATE}/` : `${mountPoint}/.backtab-`;
    this.#record = `${this.#prefix}${directory.slice(1)}.json`;
  }

  /** Does all that must precede the writing, and resolves to the files to write. */
  async prepare(): Promise<Contents> {
    const [given, storage] = [this.#given, this.#storage];
    const { overrides = {}, source, cacheOf } = this.#surroundings;
    const forced = new Map(Object.entries(overrides).map(([path, data]) => [absolute(path), data]));
    const before = decode(await storage.text(this.#record));
    const files = await contentsOf(
      [...given].filter(
        ([path, { digest }]) => forced.has(path) || before.get(path)?.[0] !== digest,
      ),
    );
    const after: Digests = new Map();
    for (const [path, { digest }] of given) {
      const written = forced.get(path) ?? files.get(path);
      const first = forced.has(path) ? UNSETTLED : digest;
      const known = written === undefined ? before.get(path) : [first, entryOf(written).digest];
      after.set(path, [...new Set(known)]);
    }
    const isRoot = this.#mountPoint === '/';
    // Another mount may be a directory of this machine, from which nothing is removed.
    const gone = new Set(
      [...before.keys()].filter((path) => isRoot && !given.has(path) && storage.isOnRootDisk(path)),
    );
    const touched = [...files.keys(), ...gone].filter((path) => !forced.has(path));
    const copies: Contents = new Map();
    for (const [path, bytes] of await this.#applicationsOwn(touched, before, files)) {
      const fate = given.has(path) ? 'replaced by the new version' : 'removed';
      if (source.test(path)) {
        const copy = `${this.#prefix}${entryOf(bytes).digest}-${path.split('/').at(-1)}`;
        copies.set(copy, bytes);
        storage.warn(`the application has changed ${path}, which is ${fate}; a copy is in ${copy}`);
      } else {
        files.delete(path);
        gone.delete(path);
        const remedy = given.has(path) ? '; to overwrite it, give it once in the option files' : '';
        storage.warn(`the application has changed ${path}, so it is not ${fate}${remedy}`);
      }
    }
    const record = encode(after);
    if (record === encode(before)) return files;
    const changed = [...files.keys(), ...gone];
    if (!storage.isInMemory(this.#mountPoint)) {
      // The start may fail, or be killed, before the new record is written.
      const unsettled: Digests = new Map(before);
      for (const path of changed) {
        const known = [before, after].flatMap((each) => each.get(path) ?? []);
        unsettled.set(path, [...new Set([UNSETTLED, ...known])]);
      }
      if (before.size > 0) copies.set(this.#record, bytesOf(encode(unsettled)));
      for (const [path, bytes] of copies)
        await storage.onDisk(path, (disk, inside) => disk.write(inside, new Uint8Array(bytes)));
      copies.clear();
    }
    if (isRoot && before.size > 0) {
      const caches = changed.flatMap((path) => (before.has(path) && cacheOf?.(path)) || []);
      await storage.remove([
        ...Array.from(new Set(caches), (path) => ({ path, recursive: true })),
        ...withEmptied([...gone], [...given.keys()]),
      ]);
    }
    // The record comes last, so that it never claims a file that is missing.
    return new Map([...copies, ...files, [this.#record, bytesOf(record)]]);
  }

  /**
   * Resolves to those of these paths that the application has created or changed, with their contents. An SQLite
   * database and its journals count as one file.
   *
   * @param next - What this start would write.
   */
  async #applicationsOwn(paths: string[], before: Digests, next: Contents): Promise<Contents> {
    const read = (some: string[]): Promise<Contents> =>
      this.#storage.readAll(this.#mountPoint, some);
    const mainOf = (path: string): string => path.replace(COMPANION, '');
    const stored = await read([...new Set([...paths, ...paths.map(mainOf)])]);
    const databases = [...stored].flatMap(([path, bytes]) =>
      textOf(bytes.subarray(0, 16)) === 'SQLite format 3\0' ? path : [],
    );
    const journals = await read(databases.flatMap((path) => JOURNALS.map((end) => path + end)));
    const isOwn = (path: string, bytes = stored.get(path)): boolean => {
      if (bytes === undefined) return false;
      const [known, wanted] = [before.get(path) ?? [UNSETTLED], next.get(path)];
      if (known.includes(entryOf(bytes).digest)) return false;
      // A start that was killed may have left only the beginning.
      const isWhole = known[0] !== UNSETTLED && bytes.length !== wanted?.length;
      return isWhole || !bytes.every((byte, index) => byte === wanted?.[index]);
    };
    const used = new Set([
      ...databases.filter((path) => isOwn(path)),
      ...[...journals].flatMap(([path, bytes]) =>
        bytes.length > 0 && isOwn(path, bytes) ? mainOf(path) : [],
      ),
    ]);
    const own = paths.filter((path) => used.has(mainOf(path)) || isOwn(path));
    return new Map(own.map((path) => [path, stored.get(path) ?? new Uint8Array()]));
  }
}

async function contentsOf(entries: readonly (readonly [string, Entry])[]): Promise<Contents> {
  const reading = entries.map(async ([path, entry]) => [path, await entry.read()] as const);
  return new Map(await Promise.all(reading));
}

/** These files, and then the directories that have no given file any more, from the inside out. */
function withEmptied(gone: readonly string[], kept: readonly string[]): Removal[] {
  const parentsOf = (path: string): string[] =>
    Array.from(path.matchAll(/\//g), ({ index }) => path.slice(0, index)).slice(2);
  const needed = new Set(kept.flatMap(parentsOf));
  const emptied = new Set(gone.flatMap(parentsOf).filter((path) => !needed.has(path)));
  return [...gone, ...[...emptied].sort().reverse()].map((path) => ({ path: absolute(path) }));
}

function encode(digests: Digests): string {
  return JSON.stringify(Object.fromEntries([...digests].map(([path, all]) => [path, all.join()])));
}

/** A record that a crash has cut short counts as none. */
function decode(record: string): Digests {
  try {
    // cast: `encode` has written it.
    const entries = Object.entries(JSON.parse(record) as Record<string, string>);
    return new Map(entries.map(([path, all]) => [path, all.split(',')]));
  } catch {
    return new Map();
  }
}
