/** The simulated disk. docs/reference/simulated-disk.md describes what it may do to a program. */
import { openReadOnlyDisk, type Disk } from '../../disk/index.ts';
import type { Life, SimDisk, SimNode } from '../model.ts';
import { outcomeOf } from './choice.ts';
import { DiskFaults } from './faults.ts';
import { FileSystem } from './file-system.ts';
import type { DiskImage } from './image.ts';
import { Journal } from './journal.ts';
import { MountedDisk } from './mounted-disk.ts';
import type { FileNode } from './node.ts';
import { loseExt4Power, losePower } from './power-loss.ts';

export { readDiskImage, type DiskImage } from './image.ts';

/**
 * Creates the disk that a node has at a path, for one run.
 *
 * @param image - its durable contents at the start
 */
export function createSimDisk(node: SimNode, path: string, image: DiskImage): SimDisk {
  const fileSystem = new FileSystem(path, image);
  const { run } = node;
  const newJournal = (): Journal | undefined =>
    run.fileSystem === 'strict'
      ? undefined
      : new Journal(fileSystem.order, () => run.now(), run.setup.rules >= 4);
  fileSystem.journal = newJournal();
  // A workload checks the servers, so its own files are reliable.
  const isChecker = node.isWorkload && run.nodes.some(({ isWorkload }) => !isWorkload);
  const faults = new DiskFaults(node, isChecker);
  let mounted: MountedDisk | undefined;
  let mapped = new WeakSet<FileNode>();
  return {
    open(life) {
      fileSystem.journal?.closeAll();
      // So a program that restarts after a failed fsync reads what the device has.
      for (const file of fileSystem.changed) file.data.evict();
      // Unsynced stores survive a kill, and the kernel cannot see that the next life repeats them.
      const earlier = run.setup.rules < 2 ? [] : [...fileSystem.changed];
      mapped = new WeakSet(earlier.filter((file) => mapped.has(file) && !file.data.isClean));
      mounted = new MountedDisk({ life, fileSystem, faults, mapped });
      return Promise.resolve(mounted);
    },
    crash(kind, random) {
      const cut = mounted?.interrupt(random) ?? [];
      const { journal } = fileSystem;
      if (kind === 'kill') {
        journal?.closeAll();
        return cut;
      }
      const losses = journal
        ? loseExt4Power(fileSystem, journal, random, outcomeOf(run.fileSystem))
        : losePower(fileSystem, random);
      fileSystem.journal = newJournal();
      return [...cut, ...losses];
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
    image: () => fileSystem.currentImage(),
    unsynced: () => fileSystem.unsynced(),
  };
}

/** Mounts a file system in memory, such as `/tmp`. It has no faults, and ends with the life. */
export function openTemporaryDisk(life: Life, path: string, image: DiskImage): Disk {
  return new MountedDisk({
    life: { ...life, crashPoint: () => life.signal.aborted },
    fileSystem: new FileSystem(path, image),
    faults: new DiskFaults(life.node, true),
    mapped: new WeakSet(),
  });
}
