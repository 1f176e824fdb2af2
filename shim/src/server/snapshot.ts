/** Snapshots as users hold them, and the frozen disks of a package. */
import { frozenDisks, type NamedDisk } from '../index.ts';
import { viewOf } from '../bytes.ts';
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { JsonValue } from '../json.ts';
import { specifierOf } from '../common/package-name.ts';
import { OR_RELOAD } from '../page/reload-hint.ts';
import { hasFileSystem } from '../stack/sources.ts';
import type { Assets } from './assets.ts';
import { isUrl, locate, nameOf, readWhole, versionOf, writeWhole } from './locations.ts';
import type { Snapshot } from './server.ts';
import { decodeSnapshot, encodeSnapshot, type SnapshotContents } from './snapshot-file.ts';

/** A registered symbol, so that each package recognizes the snapshots of the others. */
const CONTENTS = Symbol.for('backtab.snapshot.1');

/** Makes the object for users. */
export function snapshotOf(contents: SnapshotContents): Snapshot {
  const snapshot: Snapshot = {
    server: contents.server,
    bytes: () => encodeSnapshot(contents),
    async save(location) {
      if (!isLocation(location))
        throw new JsonValue(location, ['location']).wrong('a path or a URL');
      await writeWhole(locate(location), await encodeSnapshot(contents));
    },
  };
  return Object.defineProperty(snapshot, CONTENTS, { value: contents });
}

/**
 * Opens what a user gave as a snapshot of a package's server.
 *
 * @param path - Names the value in a TypeError.
 * @throws Error with the code `EINVAL` if it is damaged, or of another server.
 */
export async function openSnapshot(
  { name }: Assets,
  source: unknown,
  path: string[],
): Promise<SnapshotContents> {
  const contents = await contentsOf(name, source, path);
  if (contents.server === name) return contents;
  const [theirs, ours] = [contents.server, name].map(specifierOf);
  const message = `the snapshot is of ${theirs}, and ${ours} cannot use its files; start it with that package, or move the data with a dump`;
  throw Object.assign(new Error(message), { code: 'EINVAL' });
}

function isLocation(value: unknown): value is string | URL {
  return (typeof value === 'string' && value !== '') || isUrl(value);
}

function isNamedDisk(value: object): value is NamedDisk {
  return 'network' in value && 'name' in value && 'export' in value;
}

async function contentsOf(
  server: string,
  source: unknown,
  path: string[],
): Promise<SnapshotContents> {
  if (isLocation(source)) return await read(server, locate(source));
  if (typeof source === 'object' && source !== null) {
    // cast: only `snapshotOf` sets this member.
    if (CONTENTS in source) return source[CONTENTS] as SnapshotContents;
    if (isNamedDisk(source) && path.at(-1) === 'from') {
      const disk = await frozenDisks.ofNamed({ disk: source.name, network: source.network });
      return { server, options: {}, files: {}, disk, isNamedDisk: true };
    }
    // cast: a Response has a Blob's method too.
    const bytes = viewOf('arrayBuffer' in source ? await (source as Blob).arrayBuffer() : source);
    if (bytes !== undefined) return await decodeSnapshot(bytes, 'the data');
  }
  throw new JsonValue(source, path).wrong(
    'the result of snapshot() in this thread, or the path, URL, bytes or Blob of a saved one',
  );
}

/** For each package, the files that were read last, the oldest first. Copies share their memory. */
const recentFiles = new Map<string, Map<string, Promise<SnapshotContents>>>();
const MAX_RECENT = 4;

async function read(server: string, url: URL): Promise<SnapshotContents> {
  const version = await versionOf(url);
  const load = async (): Promise<SnapshotContents> =>
    await decodeSnapshot(await readWhole(url, 'save a snapshot there first'), nameOf(url));
  if (version === undefined) return await load();
  const recent = recentFiles.get(server) ?? new Map<string, Promise<SnapshotContents>>();
  recentFiles.set(server, recent);
  const contents = remember(recent, version, load);
  const [oldest = version] = recent.keys();
  if (recent.size > MAX_RECENT) recent.delete(oldest);
  return await contents;
}

const packaged = new Map<string, Promise<FrozenDisk>>();

/** A frozen disk that is a file of the package. It is read once. */
export function packagedDisk(url: URL): Promise<FrozenDisk> {
  return remember(packaged, url.href, async () => {
    return (await decodeSnapshot(await readAsset(url), nameOf(locate(url)))).disk;
  });
}

/** Reads a file of the package. */
export function readAsset(url: URL): Promise<Uint8Array> {
  const remedy = 'serve all files of the package';
  return readWhole(locate(url), hasFileSystem() ? remedy : `${remedy}, ${OR_RELOAD}`);
}

/** Makes a value once, unless that fails. It becomes the map's last entry. */
function remember<T>(
  map: Map<string, Promise<T>>,
  key: string,
  make: () => Promise<T>,
): Promise<T> {
  const value = map.get(key) ?? make();
  map.delete(key);
  map.set(key, value);
  value.catch(() => map.delete(key));
  return value;
}
