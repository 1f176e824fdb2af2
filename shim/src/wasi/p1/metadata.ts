/** File types, times and `filestat` as preview 1 has them. */
import type { Datetime } from '../../generated/clocks.ts';
import type {
  DescriptorStat,
  DescriptorType,
  MetadataHashValue,
  NewTimestamp,
} from '../../generated/filesystem.ts';
import { mountInHash } from '../filesystem/modes.ts';
import type { Memory } from './calls.ts';
import { failure } from './errno.ts';

/** `filetype`, which has no case for a FIFO. */
export const fileTypes: Readonly<Record<DescriptorType, number>> = {
  unknown: 0,
  fifo: 0,
  'block-device': 1,
  'character-device': 2,
  directory: 3,
  'regular-file': 4,
  socket: 6,
  'symbolic-link': 7,
};

const SECOND = 1_000_000_000n;
const LATEST = 2n ** 64n - 1n;

/** Nanoseconds since 1970; times after the year 2554 become the latest that fits. */
export function timestampOf(time: Datetime | undefined): bigint {
  const nanoseconds = time === undefined ? 0n : time.seconds * SECOND + BigInt(time.nanoseconds);
  return nanoseconds > LATEST ? LATEST : nanoseconds;
}

/** The access time and the modification time that `fstflags` ask for. */
export function newTimes(
  accessed: bigint,
  modified: bigint,
  flags: number,
): [NewTimestamp, NewTimestamp] {
  if (flags >>> 4 !== 0) throw failure('invalid');
  return [newTime(accessed, flags & 3), newTime(modified, flags >> 2)];
}

function newTime(signed: bigint, flags: number): NewTimestamp {
  const [GIVEN, NOW] = [1, 2];
  if (flags === 0) return { tag: 'no-change' };
  if (flags === NOW) return { tag: 'now' };
  if (flags !== GIVEN) throw failure('invalid');
  const time = BigInt.asUintN(64, signed);
  return { tag: 'timestamp', val: { seconds: time / SECOND, nanoseconds: Number(time % SECOND) } };
}

/** Stores a `filestat`. In `wasi_unstable` its link count has 32 bits, and what follows moves up. */
export function storeFilestat(
  memory: Memory,
  pointer: number,
  isUnstable: boolean,
  stat: DescriptorStat,
  hash: MetadataHashValue,
): void {
  const size = isUnstable ? 24 : 32;
  const view = memory.blank(pointer, size + 32);
  view.setBigUint64(0, mountInHash(hash.upper), true);
  view.setBigUint64(8, hash.lower, true);
  view.setUint8(16, fileTypes[stat.type]);
  view.setUint32(isUnstable ? 20 : 24, Number(stat.linkCount), true);
  view.setBigUint64(size, BigInt(stat.size), true);
  view.setBigUint64(size + 8, timestampOf(stat.dataAccessTimestamp), true);
  view.setBigUint64(size + 16, timestampOf(stat.dataModificationTimestamp), true);
  view.setBigUint64(size + 24, timestampOf(stat.statusChangeTimestamp), true);
}
