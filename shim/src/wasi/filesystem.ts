/**
 * wasi:filesystem 0.2 over disks: types and preopens. Paths, flags and error codes are here; what a
 * file is and how it lasts is the disk's.
 */
import type { Disk } from '../disk/index.ts';
import {
  DescriptorFlags,
  type Descriptor,
  type FilesystemInterfaces,
} from '../generated/filesystem.ts';
import type { Host } from '../host/host.ts';
import type { ClosedFiles } from './filesystem/closed-files.ts';
import { DiskDescriptor } from './filesystem/descriptor.ts';
import { openDevices } from './filesystem/devices.ts';
import { FilesystemError } from './filesystem/error.ts';
import type { MountPoint } from './filesystem/status.ts';

/** A disk at a path of the guest's file system. */
export interface Mount {
  /** The absolute path that the guest sees the disk's root at. */
  readonly path: string;
  readonly disk: Disk;
  /** Refuses every change through this mount with `read-only`. */
  readonly readOnly?: boolean | undefined;
}

/** A file system that is not a disk, at a path of the guest's file system. */
export interface VolumeMount {
  readonly path: string;
  readonly volume: { openRoot(): Descriptor };
}

/** What {@link createFilesystem} needs. */
export interface FilesystemOptions {
  readonly host: Host;
  /**
   * Each becomes a preopened directory; their order is that of `get-directories`. The devices follow
   * at `/dev`, unless one of these is mounted there.
   */
  readonly mounts: readonly (Mount | VolumeMount)[];
  /** Is told of each file that is closed after writing, or renamed. */
  readonly closedFiles?: ClosedFiles | undefined;
}

/** Where the devices are, unless a disk is mounted there. */
const DEVICES_PATH = '/dev';

/** Implements wasi:filesystem over the given disks. They stay the caller's to close. */
export function createFilesystem(options: FilesystemOptions): FilesystemInterfaces {
  const { host, closedFiles } = options;
  const mounts = options.mounts.map((mount, index): MountPoint | VolumeMount => {
    if ('volume' in mount) return mount;
    const { path, disk } = mount;
    const readOnly = mount.readOnly === true || disk.readOnly;
    return { host, path, disk, readOnly, id: index + 1, closedFiles };
  });
  return {
    'wasi:filesystem/types': {
      filesystemErrorCode: (err) => (err instanceof FilesystemError ? err.code : undefined),
    },
    'wasi:filesystem/preopens': {
      getDirectories: () => {
        const directories = mounts.map((mount): [Descriptor, string] => {
          if ('volume' in mount) return [mount.volume.openRoot(), mount.path];
          const flags =
            DescriptorFlags.read | (mount.readOnly ? 0 : DescriptorFlags.mutateDirectory);
          return [new DiskDescriptor(mount, mount.disk.root, flags, true), mount.path];
        });
        if (!mounts.some(({ path }) => path === DEVICES_PATH)) {
          directories.push([openDevices(host, mounts.length + 1), DEVICES_PATH]);
        }
        return directories;
      },
    },
  };
}
