/** The simulated disk. docs/reference/simulated-disk.md describes what it may do to a program. */
import { openReadOnlyDisk } from '../../disk/index.ts';
import type { SimDisk, SimNode } from '../model.ts';
import { DiskFaults } from './faults.ts';
import { FileSystem } from './file-system.ts';
import type { DiskImage } from './image.ts';
import { MountedDisk } from './mounted-disk.ts';

export { readDiskImage, type DiskImage } from './image.ts';

/**
 * Creates the disk that a node has at a path, for one run.
 *
 * @param image - its durable contents at the start
 */
export function createSimDisk(node: SimNode, path: string, image: DiskImage): SimDisk {
  const fileSystem = new FileSystem(path, image);
  const faults = new DiskFaults(node);
  let mounted: MountedDisk | undefined;
  return {
    open(life) {
      // So a program that restarts after a failed fsync reads what the device has.
      for (const file of fileSystem.changed) file.data.evict();
      mounted = new MountedDisk({ life, fileSystem, faults, mapped: new WeakSet() });
      return Promise.resolve(mounted);
    },
    crash(kind, random) {
      void mounted?.close();
      const losses = kind === 'power' ? fileSystem.losePower(random) : [];
      for (const loss of losses) node.record('disk', loss);
      return losses;
    },
    view(host) {
      const { root, nodes } = fileSystem.currentTree();
      const copies = new Map([...nodes].map(([inode, { data }]) => [inode, data.contents.copy()]));
      return openReadOnlyDisk(host, {
        name: node.name,
        root,
        read: (file, offset, length) => {
          const bytes = new Uint8Array(length);
          copies.get(file)?.read(offset, bytes);
          return Promise.resolve(bytes);
        },
      });
    },
    unsynced: () => fileSystem.unsynced(),
  };
}
