/**
 * File modes, for which WASI 0.2 has no functions. Programs of the SDK see them in the metadata hash,
 * half of which other programs ignore, and set them by advice about bytes that no file has, which
 * other hosts take for advice and ignore.
 */
import type { Inode } from '../../disk/index.ts';
import type { DescriptorType } from '../../generated/filesystem.ts';
import { MODE_ADVICE_OFFSET, MODE_MARK } from '../extensions.ts';

const HASH_MARK = BigInt(MODE_MARK) << 32n;
const MODES = 0x1_0000;

const TYPE_BITS = 0o170000;
const FIFO = 0o010000;
const SOCKET = 0o140000;

/** The upper half of a metadata hash: the mark, the mode, and a number below 65,536. */
export function hashWithMode(id: number, mode: number): bigint {
  return HASH_MARK | BigInt(mode * MODES + id);
}

/** The number below 65,536 in the upper half of a metadata hash, which tells mounts apart. */
export function mountInHash(upper: bigint): bigint {
  return BigInt.asUintN(16, upper);
}

/** The mode that advice about these bytes is meant to set, or undefined when it is advice. */
export function modeInAdvice(offset: number, length: number): number | undefined {
  const mode = offset - MODE_ADVICE_OFFSET;
  return length === MODE_MARK && mode >= 0 && mode < MODES ? mode : undefined;
}

/** An inode's type. FIFOs and sockets are stored as empty files with the type in their mode. */
export function typeOf(inode: Inode): DescriptorType {
  if (inode.type !== 'file') return inode.type === 'directory' ? 'directory' : 'symbolic-link';
  const type = inode.mode & TYPE_BITS;
  return type === FIFO ? 'fifo' : type === SOCKET ? 'socket' : 'regular-file';
}
