/** The functions `path_*`. `lookupflags` and `oflags` have the same bits in wasi:filesystem. */
import { DescriptorFlags } from '../../generated/filesystem.ts';
import { call, then, type Calls } from './calls.ts';
import type { Context } from './context.ts';
import { newTimes, storeFilestat } from './metadata.ts';
import { DiskFile, fdFlags } from './open-files.ts';
import { accessFor } from './rights.ts';

const OPEN_FLAGS = 0b1111;
const FD_FLAGS = 0b11111;

const encoder = new TextEncoder();

/** The functions on paths below a directory's descriptor. */
export function pathCalls({ memory, files, isUnstable }: Context): Calls {
  return {
    path_open: call(
      'iiiiillii',
      (
        fd: number,
        lookup: number,
        path: number,
        length: number,
        how: number,
        rights: bigint,
        _inheriting: bigint,
        flags: number,
        result: number,
      ) => {
        const access = accessFor(rights) | syncFlags(flags);
        return then(
          files.directory(fd).openAt(lookup, memory.path(path, length), how & OPEN_FLAGS, access),
          (descriptor) =>
            memory.setU32(result, files.add(new DiskFile(descriptor, flags & FD_FLAGS))),
        );
      },
    ),
    path_create_directory: call('iii', (fd: number, path: number, length: number) =>
      files.directory(fd).createDirectoryAt(memory.path(path, length)),
    ),
    path_remove_directory: call('iii', (fd: number, path: number, length: number) =>
      files.directory(fd).removeDirectoryAt(memory.path(path, length)),
    ),
    path_unlink_file: call('iii', (fd: number, path: number, length: number) =>
      files.directory(fd).unlinkFileAt(memory.path(path, length)),
    ),
    path_rename: call(
      'iiiiii',
      (fd: number, path: number, length: number, toFd: number, to: number, toLength: number) =>
        files
          .directory(fd)
          .renameAt(memory.path(path, length), files.directory(toFd), memory.path(to, toLength)),
    ),
    path_link: call(
      'iiiiiii',
      (
        fd: number,
        lookup: number,
        path: number,
        length: number,
        toFd: number,
        to: number,
        toLength: number,
      ) =>
        files
          .directory(fd)
          .linkAt(
            lookup,
            memory.path(path, length),
            files.directory(toFd),
            memory.path(to, toLength),
          ),
    ),
    path_symlink: call(
      'iiiii',
      (target: number, targetLength: number, fd: number, path: number, length: number) =>
        files.directory(fd).symlinkAt(memory.path(target, targetLength), memory.path(path, length)),
    ),
    path_readlink: call(
      'iiiiii',
      (fd: number, path: number, length: number, buffer: number, size: number, result: number) =>
        then(files.directory(fd).readlinkAt(memory.path(path, length)), (target) => {
          const fitting = encoder.encode(target).subarray(0, size >>> 0);
          memory.bytes(buffer, size).set(fitting);
          memory.setU32(result, fitting.length);
        }),
    ),
    path_filestat_get: call(
      'iiiii',
      (fd: number, lookup: number, path: number, length: number, result: number) => {
        const directory = files.directory(fd);
        const name = memory.path(path, length);
        return then(directory.statAt(lookup, name), (stat) =>
          then(directory.metadataHashAt(lookup, name), (hash) =>
            storeFilestat(memory, result, isUnstable, stat, hash),
          ),
        );
      },
    ),
    path_filestat_set_times: call(
      'iiiilli',
      (
        fd: number,
        lookup: number,
        path: number,
        length: number,
        accessed: bigint,
        modified: bigint,
        flags: number,
      ) =>
        files
          .directory(fd)
          .setTimesAt(lookup, memory.path(path, length), ...newTimes(accessed, modified, flags)),
    ),
  };
}

function syncFlags(flags: number): number {
  return (
    (flags & fdFlags.sync ? DescriptorFlags.fileIntegritySync : 0) |
    (flags & fdFlags.dsync ? DescriptorFlags.dataIntegritySync : 0) |
    (flags & fdFlags.rsync ? DescriptorFlags.requestedWriteSync : 0)
  );
}
