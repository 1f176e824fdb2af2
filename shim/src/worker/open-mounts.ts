/** Opens the disks, archives and directories that a node's description names. */
import type { NamedNode, ServerStart } from '../common/protocol.ts';
import { MemoryStore, openDisk, type Disk, type NamedDisks } from '../disk/index.ts';
import { every } from '../host/clock.ts';
import { loadLayer } from '../wasi/layers.ts';
import type { ImageContents } from '../wasi/server/checkpoints.ts';
import { mountArchive, type ArchiveParts } from './archives.ts';
import type { FaultyParts } from './faulty-parts.ts';
import { Mounts, type Mounted, type Volume } from './mounts.ts';

/** What opening disks and archives needs from their node. */
export interface MountParts extends Omit<ArchiveParts, 'cacheSize' | 'onidentity'> {
  readonly disks: NamedDisks;
  /** Whether a full disk is reported in the node's output. Some servers abort without saying why. */
  readonly isServer?: boolean;
  readonly frozen?: ServerStart['frozen'] | undefined;
  readonly checkpoints?: ServerStart['checkpoints'];
  readonly openDirectory?: DirectoryOpener | undefined;
}

/** Mounts the directory at a `file:` URL for one node. */
export type DirectoryOpener = (url: string, readOnly: boolean) => Volume;

/** Opens all disks of a node, or none. */
export async function openMounts(
  node: NamedNode,
  parts: MountParts,
  faults?: FaultyParts,
): Promise<Mounts> {
  const root = { path: '/', readOnly: false, ...(node.disk !== undefined && { disk: node.disk }) };
  const choices: NamedNode['mounts'] = [
    node.mounts.find(({ path }) => path === '/') ?? root,
    ...node.mounts.filter(({ path }) => path !== '/'),
  ];
  if (node.storage === 'opfs' && !parts.disks.hasLogs()) {
    console.warn(
      "backtab: this browser has no origin private file system for storage: 'opfs', so fsync " +
        'writes to IndexedDB, which is slower; remove the option or use another browser',
    );
  }
  const images = new Map<string, ImageContents>();
  const opening = await Promise.allSettled(
    choices.map(async ({ path, disk, archive, directory, readOnly }): Promise<Mounted> => {
      if (directory !== undefined) {
        if (parts.openDirectory) return { path, volume: parts.openDirectory(directory, readOnly) };
        throw new Error(
          `a page cannot mount a directory of its machine at ${path}; run the node in Node.js, or mount an image of the directory as an archive`,
        );
      }
      const { cacheSize } = node;
      if (archive !== undefined) {
        const onidentity: ArchiveParts['onidentity'] = (identity, entries) =>
          void images.set(path, { identity, entries });
        const mounted = await mountArchive(archive, { ...parts, cacheSize, onidentity });
        return { path, disk: mounted, readOnly };
      }
      if (disk !== undefined)
        return { path, disk: await openNamedDisk(disk, node, parts, faults), readOnly };
      const frozen = parts.frozen?.[path];
      const memory = frozen
        ? new (await loadLayer(parts.host, 'server')).CopyOnWriteStore(frozen)
        : new MemoryStore();
      const options = { cacheSize, defersSyncs: true };
      return { path, disk: await openDisk(parts.host, memory, options), readOnly, memory };
    }),
  );
  const opened = opening.flatMap((each) => ('value' in each ? each.value : []));
  try {
    for (const each of opening) if (each.status === 'rejected') throw each.reason;
    if (parts.checkpoints === undefined) return new Mounts(opened);
    const { Checkpoints } = await loadLayer(parts.host, 'server');
    const volume = await Checkpoints.open(
      parts.host,
      parts.checkpoints,
      { images, mounts: opened },
      parts.warn,
    );
    return new Mounts([...opened, { path: Checkpoints.path, volume }]);
  } catch (error) {
    await Promise.allSettled([new Mounts(opened).close()]);
    throw error;
  }
}

/** How long opening a disk may take before the page is told, in ms; then it is told as often. */
const NOTICEABLE_MS = 500;

/** @param disk - its name in the node's network */
async function openNamedDisk(
  disk: string,
  node: NamedNode,
  { host, disks, signal, progress, warn, isServer }: MountParts,
  faults: FaultyParts | undefined,
): Promise<Disk> {
  const { cacheSize, durability = 'strict', storage } = node;
  const name = `${node.network}/${disk}`;
  const owner = node.name ?? node.argv0;
  const store = disks.store(name, owner, { log: storage === 'opfs' });
  let read = 0;
  const onprogress = (part: number): void => void (read = part);
  const stopNotices = every(host, NOTICEABLE_MS, () => {
    const message =
      read === 0
        ? `waiting for disk "${name}"`
        : `reading disk "${name}": ${Math.round(read * 100)} %`;
    progress(message);
  });
  try {
    const onfull =
      isServer === true ? () => warn(`backtab: disk "${name}" has no space left`) : undefined;
    const options = { durability, cacheSize, owner, signal, onprogress, onfull };
    return await openDisk(host, faults?.store(store) ?? store, options);
  } finally {
    stopNotices();
  }
}
