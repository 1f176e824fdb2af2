import fs, { type BigIntStats } from 'node:fs';
import { unescapeBytes } from './escapes.ts';
import type { FileTable, HostFile } from './host-file.ts';
import type { HostListing } from './listing.ts';

/** What the descriptors of one host directory share. */
export interface HostMount {
  readonly root: HostFile;
  readonly table: FileTable;
  readonly readOnly: boolean;
  readonly system: NodeJS.Platform;
  readonly fileSystems: FileSystems;
  readonly umask: number;
  /** The listings that keep a stream of the host open. */
  readonly listings: Set<HostListing>;
  /** The directory that the program has created since it last opened anything. */
  newDirectory?: BigIntStats | undefined;
  /** Whether the program reads a time's seconds as a signed number, as backtab's kernel does. */
  hasSignedTimes?: boolean;
}

/** The numbers below it are those of disks and of the kernel's own files. */
const FIRST_DEVICE = 0x100;

/** The `f_type` of procfs and of sysfs. */
const hiddenTypes = [0x9fa0, 0x62656572];

/** The file systems of the host that one node has met. */
export class FileSystems {
  readonly #numbers = new Map<bigint, number>();
  readonly #hidden = new Map<bigint, boolean>();

  /** The program's `st_dev` for the host's. With the inode number, it identifies a file in all mounts. */
  numberOf(device: bigint): number {
    const number = this.#numbers.get(device) ?? FIRST_DEVICE + this.#numbers.size;
    this.#numbers.set(device, number);
    return number;
  }

  /**
   * Whether the file system at a path is the host's /proc or /sys. They describe another machine than
   * the program's, and /proc gives access to the memory and the descriptors of Node.js.
   */
  isHidden(device: bigint, path: string): boolean {
    const isHidden =
      this.#hidden.get(device) ?? hiddenTypes.includes(fs.statfsSync(unescapeBytes(path)).type);
    this.#hidden.set(device, isHidden);
    return isHidden;
  }
}
