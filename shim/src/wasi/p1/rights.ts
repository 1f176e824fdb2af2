/**
 * Rights, which later versions of WASI dropped. As in Wasmtime, only those to read and to write have an
 * effect, and the others say what a kind of file can do.
 */
import { DescriptorFlags } from '../../generated/filesystem.ts';
import { DiskFile, StandardInput, type OpenFile } from './open-files.ts';

const bits = (...numbers: number[]): number => numbers.reduce((all, bit) => all | (1 << bit), 0);

const READ = bits(1);
const WRITE = bits(6);
const READDIR = bits(14);
/** `fd_fdstat_set_flags`, `fd_filestat_get` and `poll_fd_readwrite`. */
const OF_STREAMS = bits(3, 21, 27);
/** `fd_datasync`, `fd_seek`, `fd_sync`, `fd_tell`, `fd_advise`, `fd_allocate`, `fd_filestat_set_*`. */
const OF_FILES = OF_STREAMS | bits(0, 2, 4, 5, 7, 8, 22, 23);
/**
 * `fd_datasync`, `fd_fdstat_set_flags`, `fd_sync`, `fd_readdir`, `fd_filestat_get`,
 * `fd_filestat_set_times`, and `path_*` except `path_filestat_set_size`, which has no function.
 */
const OF_DIRECTORIES = bits(0, 3, 4, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 20, 21, 23, 24, 25, 26);

/** The base rights and the inheriting rights of a file. */
export function rightsOf(file: OpenFile): [base: number, inheriting: number] {
  if (!(file instanceof DiskFile)) {
    return [OF_STREAMS | (file instanceof StandardInput ? READ : WRITE), 0];
  }
  if (file.type === 'directory') return [OF_DIRECTORIES, OF_DIRECTORIES | OF_FILES | READ | WRITE];
  const flags = file.descriptor.getFlags();
  const read = (flags & DescriptorFlags.read) === 0 ? 0 : READ;
  return [OF_FILES | read | ((flags & DescriptorFlags.write) === 0 ? 0 : WRITE), 0];
}

/** The flags to open a file with, for the base rights that a program asks for. */
export function accessFor(rights: bigint): number {
  const low = Number(BigInt.asUintN(32, rights));
  const read = (low & (READ | READDIR)) === 0 ? 0 : DescriptorFlags.read;
  return read | ((low & WRITE) === 0 ? 0 : DescriptorFlags.write);
}
