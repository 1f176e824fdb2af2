/** Opens the disks and archives that a node's description names. */
import type { NamedNode } from '../common/protocol.ts';
import { MemoryStore, openDisk, type Disk, type NamedDisks } from '../disk/index.ts';
import { every } from '../host/clock.ts';
import { mountArchive, type ArchiveParts } from './archives.ts';
import type { FaultyParts } from './faulty-parts.ts';
import { Mounts } from './mounts.ts';

/** What opening disks and archives needs from their node. */
export interface MountParts extends Omit<ArchiveParts, 'cacheSize'> {
  readonly disks: NamedDisks;
}

/** Opens all disks of a node, or none. */
export async function openMounts(
  node: NamedNode,
  parts: MountParts,
  faults?: FaultyParts,
): Promise<Mounts> {
  const root = { path: '/', disk: node.disk, archive: undefined, readOnly: false };
  const choices = [root, ...node.mounts];
  if (node.storage === 'opfs' && !parts.disks.hasLogs()) {
    console.warn(
      "backtab: this browser has no origin private file system for storage: 'opfs', so fsync " +
        'writes to IndexedDB, which is slower; remove the option or use another browser',
    );
  }
  const opening = await Promise.allSettled(
    choices.map(({ disk, archive }) =>
      archive === undefined
        ? openNodeDisk(disk, node, parts, faults)
        : mountArchive(archive, { ...parts, cacheSize: node.cacheSize }),
    ),
  );
  const opened: { path: string; disk: Disk; readOnly: boolean }[] = [];
  let failure: PromiseRejectedResult | undefined;
  for (const [index, { path, readOnly }] of choices.entries()) {
    const result = opening[index];
    if (result?.status === 'fulfilled') opened.push({ path, disk: result.value, readOnly });
    else failure ??= result;
  }
  if (failure === undefined) return new Mounts(opened);
  await Promise.allSettled(opened.map((mount) => mount.disk.close()));
  throw failure.reason;
}

/** How long opening a disk may take before the page is told, in ms; then it is told as often. */
const NOTICEABLE_MS = 500;

/** @param disk - its name in the node's network; without one it is in memory */
async function openNodeDisk(
  disk: string | undefined,
  node: NamedNode,
  { host, disks, signal, progress }: MountParts,
  faults: FaultyParts | undefined,
): Promise<Disk> {
  const { cacheSize, durability = 'strict', storage } = node;
  if (disk === undefined) return openDisk(host, new MemoryStore(), { cacheSize });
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
    const options = { durability, cacheSize, owner, signal, onprogress };
    return await openDisk(host, faults?.store(store) ?? store, options);
  } finally {
    stopNotices();
  }
}
