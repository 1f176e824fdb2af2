import {
  DiskError,
  byteLength,
  type Disk,
  type Inode,
  type NewTime,
  type Timestamp,
} from '../../disk/index.ts';
import type { Datetime } from '../../generated/clocks.ts';
import type { DescriptorStat, NewTimestamp } from '../../generated/filesystem.ts';
import type { Host } from '../../host/host.ts';
import type { ClosedFiles } from './closed-files.ts';
import { typeOf } from './modes.ts';

/** What a directory's size is reported as, as on ext4: one block. */
const DIRECTORY_SIZE = 4096;

export interface MountPoint {
  readonly host: Host;
  /** Whether the program reads a time's seconds as a signed number, as backtab's kernel does. */
  hasSignedTimes?: boolean;
  readonly path: string;
  readonly disk: Disk;
  readonly readOnly: boolean;
  /** Tells the mounts' inodes apart in metadata hashes. */
  readonly id: number;
  readonly closedFiles?: ClosedFiles | undefined;
}

type TimeRange = Pick<MountPoint, 'hasSignedTimes'>;

export function statOf(mount: MountPoint, inode: Inode): DescriptorStat {
  return {
    type: typeOf(inode),
    linkCount: BigInt(inode.nlink),
    size:
      inode.type === 'file'
        ? inode.size
        : inode.type === 'directory'
          ? DIRECTORY_SIZE
          : byteLength(inode.target),
    dataAccessTimestamp: datetime(mount, inode.accessed),
    dataModificationTimestamp: datetime(mount, inode.modified),
    statusChangeTimestamp: datetime(mount, inode.changed),
  };
}

/** WASI's times begin in 1970; earlier ones are shown as that, unless the program takes signed times. */
export function datetime(
  mount: TimeRange,
  time: Pick<Timestamp, 'seconds' | 'nanoseconds'>,
): Datetime {
  if (time.seconds < 0 && mount.hasSignedTimes !== true) return { seconds: 0n, nanoseconds: 0 };
  return { seconds: BigInt.asUintN(64, BigInt(time.seconds)), nanoseconds: time.nanoseconds };
}

export function newTime(mount: TimeRange, value: NewTimestamp): NewTime {
  if (value.tag === 'no-change') return 'keep';
  if (value.tag === 'now') return 'now';
  const { seconds: unsigned, nanoseconds } = value.val;
  const seconds = mount.hasSignedTimes === true ? BigInt.asIntN(64, unsigned) : unsigned;
  if (nanoseconds >= 1e9 || seconds > BigInt(Number.MAX_SAFE_INTEGER) || seconds <= -(2n ** 52n)) {
    throw new DiskError('EINVAL', 'the time is out of range');
  }
  return { seconds: Number(seconds), nanoseconds };
}
