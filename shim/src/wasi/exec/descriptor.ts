/** wasi:filesystem's `descriptor` over system calls. Paths mean what they mean to any process. */
import type { ByteSink } from '../../abi/byte-sink.ts';
import type { Datetime } from '../../generated/clocks.ts';
import {
  DescriptorFlags,
  OpenFlags,
  PathFlags,
  type Descriptor,
  type DescriptorStat,
  type DescriptorType,
  type DirectoryEntry,
  type DirectoryEntryStream,
  type MetadataHashValue,
  type NewTimestamp,
} from '../../generated/filesystem.ts';
import { specialPaths } from '../extensions.ts';
import { failWith } from '../filesystem/error.ts';
import { checked, halves, Input, OpenFile, Output, type Place } from './open-file.ts';
import { TRANSFER_SIZE } from './stand-in.ts';
import { errno, type Argument, type SystemCalls } from './system-calls.ts';

const at = { noFollow: 0x100, removeDirectory: 0x200, follow: 0x400, emptyPath: 0x1000 } as const;
const open = {
  ...{ writeOnly: 1, readWrite: 2, create: 0x40, exclusive: 0x80, noTerminal: 0x100 },
  ...{ truncate: 0x200, dataSync: 0x1000, directory: 0x1_0000, noFollow: 0x2_0000 },
  ...{ sync: 0x10_1000, largeFile: 0x8000 },
} as const;
const PATH_MAX = 4096;

/** By the type in a mode, which `d_type` is, too. */
const types: Readonly<Record<number, DescriptorType>> = {
  ...{ 1: 'fifo', 2: 'character-device', 4: 'directory', 6: 'block-device' },
  ...{ 8: 'regular-file', 10: 'symbolic-link', 12: 'socket' },
};

type Status = DescriptorStat & { readonly hash: MetadataHashValue };

/** An open file or directory of the process. */
export class KernelDescriptor implements Descriptor {
  readonly #file: OpenFile;
  readonly #flags: number;
  readonly #opened: Status;
  readonly #beforePath: (() => void) | undefined;

  private constructor(file: OpenFile, flags: number, status: Status, beforePath?: () => void) {
    this.#beforePath = beforePath;
    this.#file = file;
    this.#flags = flags;
    this.#opened = status;
  }

  /**
   * Opens the root directory. The result makes a descriptor of it for each caller.
   *
   * @param beforePath - called whenever such a descriptor is given a path
   */
  static async openRoot(
    calls: SystemCalls,
    beforePath: () => void,
  ): Promise<() => KernelDescriptor> {
    const AT_FDCWD = -100;
    const fd = checked(await calls.call('openat', AT_FDCWD, '/', open.directory));
    const [file, status] = [new OpenFile(calls, fd), await statusOf(calls, fd, '', at.emptyPath)];
    const flags = DescriptorFlags.read | DescriptorFlags.mutateDirectory;
    return () => new KernelDescriptor(file.acquire(), flags, status, beforePath);
  }

  [Symbol.dispose](): void {
    this.#file.release();
  }

  async openAt(pathFlags: number, path: string, how: number, flags: number): Promise<Descriptor> {
    const { calls, fd: directory } = this.#file;
    const linux = linuxFlags(pathFlags, how, flags);
    const fd = checked(await calls.call('openat', directory, this.#path(path), linux, 0o666));
    const status = await statusOf(calls, fd, '', at.emptyPath);
    return new KernelDescriptor(new OpenFile(calls, fd), flags, status);
  }

  getFlags(): number {
    return this.#flags;
  }

  getType(): DescriptorType {
    return this.#opened.type;
  }

  isSameObject(other: KernelDescriptor): boolean {
    const [one, two] = [this.#opened.hash, other.#opened.hash];
    return one.lower === two.lower && one.upper === two.upper;
  }

  readViaStream(offset: number): Input {
    if (this.#opened.type === 'directory') throw failWith('is-directory');
    return new Input(this.#file, this.#place(offset));
  }

  writeViaStream(offset: number): Output {
    return new Output(this.#file, this.#place(offset));
  }

  appendViaStream(): Output {
    return new Output(this.#file, this.#place('end'));
  }

  async read(length: number, offset: number, sink: ByteSink): Promise<boolean> {
    const bytes = await this.#file.read(length, this.#place(offset));
    sink.allocate(bytes.length).set(bytes);
    return bytes.length === 0 && length > 0;
  }

  write(buffer: Uint8Array, offset: number): Promise<number> {
    return this.#file.write(buffer.slice(), this.#place(offset));
  }

  /** For preview 1, whose own way to append lets other processes write in between. */
  append(buffer: Uint8Array): Promise<number> {
    return this.#file.write(buffer.slice(), this.#place('end'));
  }

  async readDirectory(): Promise<DirectoryEntryStream> {
    const { calls, fd: directory } = this.#file;
    // Another descriptor has a position of its own.
    const fd = checked(await calls.call('openat', directory, '.', open.directory));
    let batch: DirectoryEntry[] = [];
    const collect = (size: number, memory: Uint8Array, buffer: number): number => {
      batch = [...directoryEntries(memory.subarray(buffer, buffer + Math.max(size, 0)))].reverse();
      return size;
    };
    let isOpen = true;
    const close = (): void => {
      if (isOpen) void calls.call('close', fd);
      isOpen = false;
    };
    const refill = async (): Promise<void> => {
      while (isOpen && batch.length === 0) {
        const size = await calls.callWith(collect, 'getdents64', fd, { output: 4096 }, 4096);
        // A directory that has been removed has no more entries.
        if (size === -errno.noEntry || checked(size) === 0) close();
      }
    };
    // The listing has the names of this moment, not those of the first read.
    await refill().catch((error: unknown) => {
      close();
      throw error;
    });
    return {
      readDirectoryEntry: () => batch.pop() ?? refill().then(() => batch.pop()),
      [Symbol.dispose]: close,
    };
  }

  async readlinkAt(path: string): Promise<string> {
    const { calls, fd } = this.#file;
    const [size, target] = await calls.callWith(
      (count, memory, buffer) => [count, memory.slice(buffer, buffer + count)] as const,
      ...['readlinkat', fd, this.#path(path), { output: TRANSFER_SIZE }, TRANSFER_SIZE],
    );
    checked(size);
    return decode(target);
  }

  stat(): Promise<Status> {
    return statusOf(this.#file.calls, this.#file.fd, '', at.emptyPath);
  }

  statAt(pathFlags: number, path: string): Promise<Status> {
    return statusOf(this.#file.calls, this.#file.fd, this.#path(path), atFlags(pathFlags));
  }

  metadataHash(): MetadataHashValue {
    return this.#opened.hash;
  }

  async metadataHashAt(pathFlags: number, path: string): Promise<MetadataHashValue> {
    // The layer for WASI 0.3 asks each preopen for this.
    return path === specialPaths.mount
      ? this.#opened.hash
      : (await this.statAt(pathFlags, path)).hash;
  }

  advise(): void {
    // Advice is free to be ignored.
  }

  sync(): Promise<void> {
    return this.#call('fsync');
  }

  syncData(): Promise<void> {
    return this.#call('fdatasync');
  }

  setSize(size: number): Promise<void> {
    return this.#call('ftruncate64', ...halves(size));
  }

  setTimes(accessed: NewTimestamp, modified: NewTimestamp): Promise<void> {
    return this.#call('utimensat_time64', 0, times(accessed, modified));
  }

  setTimesAt(flags: number, path: string, ...given: [NewTimestamp, NewTimestamp]): Promise<void> {
    return this.#call('utimensat_time64', this.#path(path), times(...given), atFlags(flags));
  }

  createDirectoryAt(path: string): Promise<void> {
    return this.#call('mkdirat', this.#path(path), 0o777);
  }

  removeDirectoryAt(path: string): Promise<void> {
    return this.#call('unlinkat', this.#path(path), at.removeDirectory);
  }

  unlinkFileAt(path: string): Promise<void> {
    return this.#call('unlinkat', this.#path(path));
  }

  renameAt(path: string, directory: KernelDescriptor, newPath: string): Promise<void> {
    return this.#call('renameat2', this.#path(path), directory.#file.fd, directory.#path(newPath));
  }

  linkAt(flags: number, path: string, directory: KernelDescriptor, newPath: string): Promise<void> {
    const follows = atFlags(flags) === 0 ? at.follow : 0;
    return this.#call(
      'linkat',
      this.#path(path),
      directory.#file.fd,
      directory.#path(newPath),
      follows,
    );
  }

  async symlinkAt(target: string, path: string): Promise<void> {
    checked(
      await this.#file.calls.call('symlinkat', valid(target), this.#file.fd, this.#path(path)),
    );
  }

  #path(path: string): string {
    this.#beforePath?.();
    return valid(path);
  }

  /** Pipes and devices have no offsets. */
  #place(wanted: Place): Place {
    const { type } = this.#opened;
    return type === 'regular-file' || type === 'directory' ? wanted : 'position';
  }

  async #call(name: string, ...args: Argument[]): Promise<void> {
    checked(await this.#file.calls.call(name, this.#file.fd, ...args));
  }
}

function valid(path: string): string {
  if (path.includes('\0')) throw failWith('invalid');
  if (path.length >= PATH_MAX) throw failWith('name-too-long');
  return path;
}

function decode(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

function atFlags(pathFlags: number): number {
  return (pathFlags & PathFlags.symlinkFollow) === 0 ? at.noFollow : 0;
}

function linuxFlags(pathFlags: number, how: number, flags: number): number {
  const access = flags & DescriptorFlags.read ? open.readWrite : open.writeOnly;
  return (
    open.noTerminal |
    open.largeFile |
    (flags & DescriptorFlags.write ? access : 0) |
    (flags & DescriptorFlags.fileIntegritySync ? open.sync : 0) |
    (flags & DescriptorFlags.dataIntegritySync ? open.dataSync : 0) |
    (pathFlags & PathFlags.symlinkFollow ? 0 : open.noFollow) |
    (how & OpenFlags.create ? open.create : 0) |
    (how & OpenFlags.directory ? open.directory : 0) |
    (how & OpenFlags.exclusive ? open.exclusive : 0) |
    (how & OpenFlags.truncate ? open.truncate : 0)
  );
}

/** The argument of `utimensat`. */
function times(...both: NewTimestamp[]): Uint8Array {
  const [UTIME_NOW, UTIME_OMIT] = [0x3f_ff_ff_ffn, 0x3f_ff_ff_fen];
  const words = both.flatMap((time) =>
    time.tag === 'timestamp'
      ? [time.val.seconds, BigInt(time.val.nanoseconds)]
      : [0n, time.tag === 'now' ? UTIME_NOW : UTIME_OMIT],
  );
  return new Uint8Array(BigInt64Array.from(words).buffer);
}

/** Calls `statx`. */
async function statusOf(
  calls: SystemCalls,
  fd: number,
  path: string,
  flags: number,
): Promise<Status> {
  const [BASIC_FIELDS, SIZE] = [0x7ff, 256];
  const [result, view] = await calls.callWith(
    (error, memory, buffer) =>
      [error, new DataView(memory.slice(buffer, buffer + SIZE).buffer)] as const,
    ...['statx', fd, path, flags, BASIC_FIELDS, { output: SIZE }],
  );
  checked(result);
  const time = (offset: number): Datetime => ({
    seconds: view.getBigUint64(offset, true),
    nanoseconds: view.getUint32(offset + 8, true),
  });
  const [major, minor] = [view.getUint32(136, true), view.getUint32(140, true)];
  return {
    type: types[view.getUint16(28, true) >> 12] ?? 'unknown',
    linkCount: BigInt(view.getUint32(16, true)),
    size: Number(view.getBigUint64(40, true)),
    dataAccessTimestamp: time(64),
    statusChangeTimestamp: time(96),
    dataModificationTimestamp: time(112),
    hash: { lower: view.getBigUint64(32, true), upper: BigInt(major * 256 + minor) },
  };
}

/** Reads what `getdents64` has stored. */
function* directoryEntries(bytes: Uint8Array): Generator<DirectoryEntry> {
  const [LENGTH, TYPE, NAME] = [16, 18, 19];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let entry = 0; entry < bytes.length; entry += view.getUint16(entry + LENGTH, true)) {
    const name = decode(bytes.subarray(entry + NAME, bytes.indexOf(0, entry + NAME)));
    const type = types[view.getUint8(entry + TYPE)] ?? 'unknown';
    if (name !== '.' && name !== '..') yield { type, name };
  }
}
