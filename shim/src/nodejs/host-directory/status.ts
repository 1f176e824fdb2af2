/** The host's file status and times in WASI's terms. */
import type { BigIntStats, Dirent, TimeLike } from 'node:fs';
import type {
  DescriptorStat,
  DescriptorType,
  MetadataHashValue,
  NewTimestamp,
} from '../../generated/filesystem.ts';
import { SPARSE } from '../../disk/tree/inode.ts';
import { failWith } from '../../wasi/filesystem/error.ts';
import { hashWithMode } from '../../wasi/filesystem/modes.ts';
import { datetime, newTime } from '../../wasi/filesystem/status.ts';
import type { HostMount } from './mount.ts';

const SECOND = 1_000_000_000n;

/**
 * Node.js sets times as floating-point seconds, which are off by up to this many nanoseconds. So the
 * program sees whole microseconds, and reads back the time that it has set.
 */
const TIME_ERROR = 250n;

/** Whether libuv takes NaN for `UTIME_OMIT` and infinity for `UTIME_NOW`. */
const HAS_SPECIAL_TIMES = Number(process.versions.uv.split('.')[1]) >= 51;

/** The type of a file or of a directory's entry. */
export function typeOf(file: BigIntStats | Dirent<Buffer>): DescriptorType {
  if (file.isFile()) return 'regular-file';
  if (file.isDirectory()) return 'directory';
  if (file.isSymbolicLink()) return 'symbolic-link';
  if (file.isFIFO()) return 'fifo';
  if (file.isSocket()) return 'socket';
  return file.isBlockDevice() ? 'block-device' : 'character-device';
}

/** The result of `stat`. */
export function statOf(mount: HostMount, stats: BigIntStats): DescriptorStat {
  return {
    type: typeOf(stats),
    linkCount: stats.nlink,
    size: Number(stats.size),
    dataAccessTimestamp: datetime(mount, split(stats.atimeNs)),
    dataModificationTimestamp: datetime(mount, split(stats.mtimeNs)),
    statusChangeTimestamp: datetime(mount, split(stats.ctimeNs)),
  };
}

/** The result of `metadata-hash`: the file's identity, and its mode with the `added` bits. */
export function hashOf(mount: HostMount, stats: BigIntStats, added = 0): MetadataHashValue {
  const hasHoles = stats.isFile() && allocatedSize(stats) < stats.size;
  const mode = permissionsOf(mount, stats) | added | (hasHoles ? SPARSE : 0);
  return { lower: stats.ino, upper: hashWithMode(mount.fileSystems.numberOf(stats.dev), mode) };
}

function permissionsOf({ system }: HostMount, stats: BigIntStats): number {
  if (system !== 'win32') return Number(stats.mode) & 0o7777;
  // Windows has only a read-only flag for files, which libuv reports as the rights of everyone. Servers
  // refuse data, keys and configuration with such modes.
  return stats.isDirectory() ? 0o700 : 0o500 | (Number(stats.mode) & 0o200);
}

/** The bytes that a file takes. */
export function allocatedSize(stats: BigIntStats): number {
  return Number(stats.blocks) * 512;
}

/** The arguments for `fs.utimes`. Times are text, because a negative number means the present. */
export function timesFor(
  mount: HostMount,
  stats: BigIntStats,
  accessed: NewTimestamp,
  modified: NewTimestamp,
): [TimeLike, TimeLike] {
  const convert = (value: NewTimestamp, old: bigint): TimeLike => {
    let time;
    try {
      time = newTime(mount, value);
    } catch {
      throw failWith('invalid');
    }
    if (time === 'now') return HAS_SPECIAL_TIMES ? 'Infinity' : -1;
    if (time === 'keep' && HAS_SPECIAL_TIMES) return new Date(NaN);
    const { seconds, nanoseconds } = time === 'keep' ? split(old) : time;
    return String(seconds + Math.floor(nanoseconds / 1000) / 1e6);
  };
  return [convert(accessed, stats.atimeNs), convert(modified, stats.mtimeNs)];
}

function split(nanoseconds: bigint): { seconds: number; nanoseconds: number } {
  const time = nanoseconds + TIME_ERROR;
  const fraction = ((time % SECOND) + SECOND) % SECOND;
  return {
    seconds: Number((time - fraction) / SECOND),
    nanoseconds: Number(fraction - (fraction % 1000n)),
  };
}
