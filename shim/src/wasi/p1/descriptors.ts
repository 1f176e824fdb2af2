/** The functions `fd_*` and `sock_*`. */
import { call, then, type Calls, type Eventual } from './calls.ts';
import type { Context } from './context.ts';
import { failure } from './errno.ts';
import { fileTypes, newTimes, storeFilestat } from './metadata.ts';
import { DiskFile, fdFlags } from './open-files.ts';
import { readDirectory } from './read-directory.ts';
import { rightsOf } from './rights.ts';

const LAST_ADVICE = 5;

/** The flags that can change after a file is opened, as on Linux. */
const CHANGEABLE = fdFlags.append | fdFlags.nonblock;

const encoder = new TextEncoder();

/** The functions on file descriptors. */
export function descriptorCalls({ memory, files, isUnstable }: Context): Calls {
  const whences = isUnstable ? ['current', 'end', 'start'] : ['start', 'current', 'end'];
  const counted = (count: Eventual<number>, result: number): Eventual<void> =>
    then(count, (value) => memory.setU32(result, value));
  const seekable = (fd: number): DiskFile => {
    const file = files.diskFile(fd, 'invalid-seek');
    if (file.type === 'directory') throw failure('is-directory');
    return file;
  };
  const preopenedPath = (fd: number): Uint8Array => {
    const { preopenedAt } = files.diskFile(fd, 'bad-descriptor');
    if (preopenedAt === undefined) throw failure('bad-descriptor');
    return encoder.encode(preopenedAt);
  };
  // Preview 1 cannot create sockets, and backtab passes none in. A preopened directory is no open file,
  // like a descriptor with O_PATH on Linux.
  const notSocket = (fd: number): never => {
    const file = files.get(fd);
    const isPreopened = file instanceof DiskFile && file.preopenedAt !== undefined;
    throw failure(isPreopened ? 'bad-descriptor' : 'not-socket');
  };

  return {
    fd_read: call('iiii', (fd: number, vector: number, count: number, result: number) =>
      counted(files.get(fd).read(memory.buffers(vector, count)), result),
    ),
    fd_write: call('iiii', (fd: number, vector: number, count: number, result: number) =>
      counted(files.get(fd).write(memory.buffers(vector, count)), result),
    ),
    fd_pread: call(
      'iiici',
      (fd: number, vector: number, count: number, offset: number, result: number) =>
        counted(seekable(fd).readAt(memory.buffers(vector, count), checked(offset)), result),
    ),
    fd_pwrite: call(
      'iiici',
      (fd: number, vector: number, count: number, offset: number, result: number) =>
        counted(seekable(fd).writeAt(memory.buffers(vector, count), checked(offset)), result),
    ),
    fd_seek: call('ilii', (fd: number, offset: bigint, whence: number, result: number) => {
      const file = seekable(fd);
      const from = whences[whence];
      if (from === undefined) throw failure('invalid');
      return then(from === 'end' ? file.size() : from === 'current' ? file.position : 0, (base) => {
        const position = base + Number(offset);
        if (position < 0 || !Number.isSafeInteger(position)) throw failure('invalid');
        memory.setU64(result, position);
        file.position = position;
      });
    }),
    fd_tell: call('ii', (fd: number, result: number) =>
      memory.setU64(result, seekable(fd).position),
    ),
    fd_advise: call('icci', (fd: number, _offset: number, _length: number, advice: number) => {
      seekable(fd);
      if (advice >>> 0 > LAST_ADVICE) throw failure('invalid');
    }),
    fd_allocate: call('icc', (fd: number, offset: number, length: number) => {
      const file = seekable(fd);
      if (length === 0) throw failure('invalid');
      const end = checked(offset) + checked(length);
      // The empty write fails unless the file is open for writing.
      return then(file.writeAt([], 0), () =>
        then(file.size(), (size) => (end > size ? file.descriptor.setSize(end) : undefined)),
      );
    }),
    fd_sync: call('i', (fd: number) => files.diskFile(fd, 'invalid').descriptor.sync()),
    fd_datasync: call('i', (fd: number) => files.diskFile(fd, 'invalid').descriptor.syncData()),
    fd_close: call('i', (fd: number) => files.close(fd)),
    fd_renumber: call('ii', (from: number, to: number) => files.renumber(from, to)),

    fd_fdstat_get: call('ii', (fd: number, result: number) => {
      const file = files.get(fd);
      const [base, inheriting] = rightsOf(file);
      const view = memory.blank(result, 24);
      view.setUint8(0, fileTypes[file.type]);
      view.setUint16(2, file.flags, true);
      view.setUint32(8, base, true);
      view.setUint32(16, inheriting, true);
    }),
    fd_fdstat_set_flags: call('ii', (fd: number, flags: number) => {
      const file = files.get(fd);
      file.flags = (file.flags & ~CHANGEABLE) | (flags & CHANGEABLE);
    }),
    fd_fdstat_set_rights: call('ill', (fd: number) => {
      files.get(fd);
      throw failure('unsupported');
    }),
    fd_filestat_get: call('ii', (fd: number, result: number) => {
      const file = files.get(fd);
      if (!(file instanceof DiskFile)) {
        memory.blank(result, isUnstable ? 56 : 64).setUint8(16, fileTypes[file.type]);
        return;
      }
      return then(file.descriptor.stat(), (stat) =>
        then(file.descriptor.metadataHash(), (hash) =>
          storeFilestat(memory, result, isUnstable, stat, hash),
        ),
      );
    }),
    fd_filestat_set_size: call('ic', (fd: number, size: number) =>
      files.diskFile(fd, 'invalid').descriptor.setSize(checked(size)),
    ),
    fd_filestat_set_times: call(
      'illi',
      (fd: number, accessed: bigint, modified: bigint, flags: number) =>
        files
          .diskFile(fd, 'bad-descriptor')
          .descriptor.setTimes(...newTimes(accessed, modified, flags)),
    ),

    fd_prestat_get: call('ii', (fd: number, result: number) => {
      const { length } = preopenedPath(fd);
      memory.blank(result, 8).setUint32(4, length, true);
    }),
    fd_prestat_dir_name: call('iii', (fd: number, buffer: number, length: number) => {
      const path = preopenedPath(fd);
      if (length >>> 0 < path.length) throw failure('name-too-long');
      memory.bytes(buffer, path.length).set(path);
    }),
    fd_readdir: call(
      'iiici',
      (fd: number, buffer: number, length: number, cookie: number, result: number) =>
        counted(
          readDirectory(files.diskFile(fd, 'not-directory'), memory.bytes(buffer, length), cookie),
          result,
        ),
    ),

    sock_accept: call('iii', notSocket),
    sock_recv: call('iiiiii', notSocket),
    sock_send: call('iiiii', notSocket),
    sock_shutdown: call('ii', notSocket),
  };
}

/** An offset or a size, which C passes as a signed number. */
function checked(offset: number): number {
  if (offset >= 2 ** 63) throw failure('invalid');
  return offset;
}
