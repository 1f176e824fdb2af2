/**
 * Brings the user's code onto a root disk that may have it from an earlier start. Only what has changed is
 * written, so caches that go by a file's time stay valid, and the application keeps its changes to other files.
 */
import type { Files } from './options.ts';
import { absolute, type Removal, type Storage } from './storage.ts';
import { bytesOf } from './text.ts';
import type { Tree } from './tree.ts';

/** Has a file for each directory, with the digests of what it was last given. */
const RECORDS = '/var/lib/backtab';

/** Stands for contents that are unknown. */
const NO_DIGEST = '';

/** What else decides an installation. */
export interface Surroundings {
  /** The option `files`, which is written afterwards. */
  readonly overrides?: Files | undefined;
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
  { overrides = {}, cacheOf }: Surroundings = {},
): Promise<Files> {
  const record = `${RECORDS}${directory}.json`;
  const recorded = await storage.text(record);
  const before = digestsIn(recorded);
  const overridden = new Set(Object.keys(overrides).map(absolute));
  const digests = new Map<string, string>();
  const contents: Promise<readonly [string, Uint8Array]>[] = [];
  for (const [name, entry] of tree) {
    const path = `${directory}/${name}`;
    const isKept = storage.isOnRootDisk(path);
    if (isKept) digests.set(path, overridden.has(path) ? NO_DIGEST : entry.digest);
    if (!isKept || before.get(path) !== entry.digest)
      contents.push(entry.read().then((bytes) => [path, bytes]));
  }
  const files = Object.fromEntries(await Promise.all(contents));
  const changed = [...before.keys()].filter((path) => before.get(path) !== digests.get(path));
  if (changed.length > 0) {
    // The start may fail, or be killed, before the new record is written.
    for (const path of changed) before.set(path, NO_DIGEST);
    if (!storage.isInMemory('/'))
      await storage.onDisk(record, (disk, inside) => disk.write(inside, encode(before)));
    const gone = changed.filter((path) => !digests.has(path));
    const caches = new Set(changed.flatMap((path) => cacheOf?.(path) ?? []));
    await storage.remove([
      ...Array.from(caches, (path) => ({ path, recursive: true })),
      ...withEmptied(gone, [...digests.keys()]),
    ]);
  }
  const isCurrent = changed.length === 0 && digests.size === before.size;
  // The record comes last, so that it never claims a file that is missing.
  return isCurrent ? files : { ...files, [record]: encode(digests) };
}

/** These files, and then the directories that have no given file any more, from the inside out. */
function withEmptied(gone: readonly string[], kept: readonly string[]): Removal[] {
  const parentsOf = (path: string): string[] =>
    Array.from(path.matchAll(/\//g), ({ index }) => path.slice(0, index)).slice(2);
  const needed = new Set(kept.flatMap(parentsOf));
  const emptied = new Set(gone.flatMap(parentsOf).filter((path) => !needed.has(path)));
  return [...gone, ...[...emptied].sort().reverse()].map((path) => ({ path: absolute(path) }));
}

function encode(digests: ReadonlyMap<string, unknown>): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytesOf(JSON.stringify(Object.fromEntries(digests))));
}

/** A record that a crash has cut short counts as none. */
function digestsIn(record: string): Map<string, unknown> {
  try {
    // cast: `encode` has written it.
    return new Map(Object.entries(JSON.parse(record) as object));
  } catch {
    return new Map();
  }
}
