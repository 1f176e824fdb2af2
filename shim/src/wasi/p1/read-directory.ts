import type { Descriptor } from '../../generated/filesystem.ts';
import { codeOf } from './errno.ts';
import { fileTypes } from './metadata.ts';
import type { DiskFile } from './open-files.ts';

/** The size of a `dirent`, which the name follows. */
const HEADER_SIZE = 24;

const encoder = new TextEncoder();

/**
 * `fd_readdir`: fills a buffer with the entries from a cookie on, and cuts off the last one if it does
 * not fit. The listing is kept, so that a program that removes what it reads misses nothing.
 *
 * @returns how many bytes were used; less than all at the end of the directory.
 */
export async function readDirectory(
  file: DiskFile,
  buffer: Uint8Array,
  cookie: number,
): Promise<number> {
  if (cookie === 0 || file.listing === undefined) {
    const rest = await file.descriptor.readDirectory();
    file.listing?.rest[Symbol.dispose]?.();
    file.listing = { read: ['.', '..'].map((name) => ({ type: 'directory', name })), rest };
  }
  const { read, rest } = file.listing;
  const header = new Uint8Array(HEADER_SIZE);
  const view = new DataView(header.buffer);
  let used = 0;
  for (let index = cookie; used < buffer.length; index++) {
    while (index >= read.length) {
      const next = await rest.readDirectoryEntry();
      if (next === undefined) break;
      read.push(next);
    }
    const entry = read[index];
    if (entry === undefined) break;
    const inode = await inodeOf(file.descriptor, entry.name);
    if (inode === undefined) continue;
    const name = encoder.encode(entry.name);
    view.setBigUint64(0, BigInt(index + 1), true);
    view.setBigUint64(8, inode, true);
    view.setUint32(16, name.length, true);
    view.setUint8(20, fileTypes[entry.type]);
    for (const part of [header, name]) {
      const fitting = part.subarray(0, buffer.length - used);
      buffer.set(fitting, used);
      used += fitting.length;
    }
  }
  return used;
}

/** Undefined for an entry that has been removed, and 0 for `..`, which a descriptor cannot reach. */
async function inodeOf(directory: Descriptor, name: string): Promise<bigint | undefined> {
  if (name === '..') return 0n;
  try {
    return (await directory.metadataHashAt(0, name)).lower;
  } catch (error) {
    if (codeOf(error) === 'no-entry') return undefined;
    throw error;
  }
}
