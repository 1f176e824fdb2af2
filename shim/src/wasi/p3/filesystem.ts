/** wasi:filesystem 0.3. Paths, permissions and error codes are those of the descriptors of 0.2. */
import { Future } from '../../abi/async/future.ts';
import { Stream } from '../../abi/async/stream.ts';
import { WitError } from '../../abi/errors.ts';
import * as p2 from '../../generated/filesystem.ts';
import type { OutputStream } from '../../generated/io.ts';
import type { Instant } from '../../generated/p3/clocks.ts';
import type {
  Descriptor,
  DescriptorStat,
  DescriptorType,
  DirectoryEntry,
  ErrorCode,
  FilesystemInterfaces,
  MetadataHashValue,
  NewTimestamp,
} from '../../generated/p3/filesystem.ts';
import type { World } from '../../generated/world.ts';
import { specialPaths } from '../extensions.ts';
import { isDeviceDirectory } from '../filesystem/devices.ts';
import { FilesystemError } from '../filesystem/error.ts';
import { alwaysReady } from '../io.ts';
import { failed, readFrom, writeTo, type Outcome, type Transfer } from './streams.ts';

type Eventually<T> = T | Promise<T>;
type Ending = Future<Outcome<ErrorCode>>;

/** Offsets are signed on Linux, so those from here on are invalid. */
const OFFSET_LIMIT = 2n ** 63n;

const fileStream: Transfer<ErrorCode> = {
  errorOf: (error) => toErrorCode(error instanceof FilesystemError ? error.code : 'io'),
};

/** Makes the interfaces of wasi:filesystem over those of 0.2. */
export function createFilesystem(world: World): FilesystemInterfaces {
  return {
    'wasi:filesystem/preopens': {
      getDirectories: () =>
        world['wasi:filesystem/preopens'].getDirectories().flatMap(([directory, path]) => {
          // Programs for 0.3 take every preopen for a directory that the user has given them.
          if (isDeviceDirectory(directory)) return [];
          // Times are signed in 0.3, and this request says so.
          void directory.metadataHashAt(0, specialPaths.mount);
          return [[new AsyncDescriptor(directory), path] as const];
        }),
    },
  };
}

/** The `descriptor` resource. */
class AsyncDescriptor implements Descriptor {
  readonly #inner: p2.Descriptor;

  constructor(inner: p2.Descriptor) {
    this.#inner = inner;
  }

  [Symbol.dispose](): void {
    this.#inner[Symbol.dispose]?.();
  }

  readViaStream(offset: bigint): [Stream<Uint8Array>, Ending] {
    try {
      return readFrom(this.#inner.readViaStream(position(offset)), fileStream);
    } catch (error) {
      return [Stream.empty(), failed(codeIn(error))];
    }
  }

  writeViaStream(data: Stream<Uint8Array>, offset: bigint): Ending {
    return write(data, () => this.#inner.writeViaStream(position(offset)));
  }

  appendViaStream(data: Stream<Uint8Array>): Ending {
    return write(data, () => this.#inner.appendViaStream());
  }

  readDirectory(): [Stream<readonly DirectoryEntry[]>, Ending] {
    try {
      return list(this.#inner.readDirectory());
    } catch (error) {
      return [Stream.empty(), failed(codeIn(error))];
    }
  }

  advise(): Eventually<void> {
    // Advice is free to be ignored: the cache reads ahead by what it sees.
    return attempt(() => {
      if (this.#inner.getType() === 'directory') throw new WitError('bad-descriptor');
    });
  }

  syncData(): Eventually<void> {
    return attempt(() => this.#inner.syncData());
  }

  sync(): Eventually<void> {
    return attempt(() => this.#inner.sync());
  }

  getFlags(): number {
    return this.#inner.getFlags();
  }

  getType(): DescriptorType {
    return toType(this.#inner.getType());
  }

  setSize(size: bigint): Eventually<void> {
    return attempt(() => this.#inner.setSize(position(size)));
  }

  setTimes(accessed: NewTimestamp, modified: NewTimestamp): Eventually<void> {
    return attempt(() => this.#inner.setTimes(accessed, modified));
  }

  setTimesAt(
    flags: number,
    path: string,
    accessed: NewTimestamp,
    modified: NewTimestamp,
  ): Eventually<void> {
    return attempt(() => this.#inner.setTimesAt(flags, checked(path), accessed, modified));
  }

  stat(): Eventually<DescriptorStat> {
    return attempt(() => then(this.#inner.stat(), toStat));
  }

  statAt(flags: number, path: string): Eventually<DescriptorStat> {
    return attempt(() => then(this.#inner.statAt(flags, checked(path)), toStat));
  }

  openAt(
    pathFlags: number,
    path: string,
    openFlags: number,
    flags: number,
  ): Eventually<Descriptor> {
    const { read, write: writes } = p2.DescriptorFlags;
    // As in Wasmtime: reading is the default, and to create or truncate a file is to write it.
    let access = (flags & (read | writes)) === 0 ? flags | read : flags;
    if ((openFlags & (p2.OpenFlags.create | p2.OpenFlags.truncate)) !== 0) access |= writes;
    return attempt(() =>
      then(
        this.#inner.openAt(pathFlags, checked(path), openFlags, access),
        (opened) => new AsyncDescriptor(opened),
      ),
    );
  }

  createDirectoryAt(path: string): Eventually<void> {
    return attempt(() => this.#inner.createDirectoryAt(checked(path)));
  }

  removeDirectoryAt(path: string): Eventually<void> {
    const remove = (): Eventually<void> => this.#inner.removeDirectoryAt(checked(path));
    if (!path.endsWith('/')) return attempt(remove);
    // The slash follows a symbolic link, and one that leads out of the directory is not permitted.
    return attempt(() => then(this.#inner.statAt(0, checked(path)), remove));
  }

  unlinkFileAt(path: string): Eventually<void> {
    return attempt(() => this.#inner.unlinkFileAt(checked(path)));
  }

  linkAt(
    flags: number,
    oldPath: string,
    directory: AsyncDescriptor,
    newPath: string,
  ): Eventually<void> {
    return attempt(() =>
      this.#inner.linkAt(flags, checked(oldPath), directory.#inner, checked(newPath)),
    );
  }

  renameAt(oldPath: string, directory: AsyncDescriptor, newPath: string): Eventually<void> {
    return attempt(() =>
      this.#inner.renameAt(checked(oldPath), directory.#inner, checked(newPath)),
    );
  }

  symlinkAt(target: string, path: string): Eventually<void> {
    return attempt(() => this.#inner.symlinkAt(target, checked(path)));
  }

  readlinkAt(path: string): Eventually<string> {
    return attempt(() => this.#inner.readlinkAt(checked(path)));
  }

  isSameObject(other: AsyncDescriptor): boolean {
    return this.#inner.isSameObject(other.#inner);
  }

  metadataHash(): Eventually<MetadataHashValue> {
    return attempt(() => this.#inner.metadataHash());
  }

  metadataHashAt(flags: number, path: string): Eventually<MetadataHashValue> {
    return attempt(() => this.#inner.metadataHashAt(flags, checked(path)));
  }
}

function write(data: Stream<Uint8Array>, open: () => OutputStream): Ending {
  try {
    return writeTo(data, open(), fileStream);
  } catch (error) {
    data.drop();
    return failed(codeIn(error));
  }
}

/** The entries of a directory, which may still be loading. */
function list(
  opening: Eventually<p2.DirectoryEntryStream>,
): [Stream<readonly DirectoryEntry[]>, Ending] {
  const { future, resolve } = Future.withResolvers<Outcome<ErrorCode>>();
  const fail = (error: unknown): false => (resolve({ tag: 'err', val: codeIn(error) }), false);
  // A failure belongs in the future, also if nothing is ever read.
  if (opening instanceof Promise) opening.catch(fail).catch(() => undefined);
  const take = async (limit: number): Promise<DirectoryEntry[]> => {
    const source = await opening;
    const entries: DirectoryEntry[] = [];
    while (entries.length < limit) {
      const entry = await source.readDirectoryEntry();
      if (entry === undefined) break;
      entries.push({ type: toType(entry.type), name: entry.name });
    }
    return entries;
  };
  const stream = Stream.from<readonly DirectoryEntry[]>({
    ...alwaysReady,
    read: (limit, target) =>
      take(limit).then((entries) => {
        target.put(entries);
        return entries.length > 0;
      }, fail),
    close() {
      resolve({ tag: 'ok' });
      const dispose = (source: p2.DirectoryEntryStream): void => source[Symbol.dispose]?.();
      if (opening instanceof Promise) opening.then(dispose, () => undefined);
      else dispose(opening);
    },
  });
  return [stream, future];
}

/** Runs an operation of 0.2, and turns its error codes into those of 0.3. */
function attempt<T>(operation: () => Eventually<T>): Eventually<T> {
  const rethrow = (error: unknown): never => {
    throw new WitError(codeIn(error));
  };
  try {
    const result = operation();
    return result instanceof Promise ? result.catch(rethrow) : result;
  } catch (error) {
    return rethrow(error);
  }
}

function then<T, U>(value: Eventually<T>, convert: (value: T) => Eventually<U>): Eventually<U> {
  return value instanceof Promise ? value.then(convert) : convert(value);
}

/** The code of what a function of 0.2 has thrown. Anything else is thrown on. */
function codeIn(error: unknown): ErrorCode {
  if (!(error instanceof WitError)) throw error;
  // cast: what the functions of wasi:filesystem throw.
  return toErrorCode(error.payload as p2.ErrorCode);
}

function toErrorCode(code: p2.ErrorCode): ErrorCode {
  // cast: the compiler does not distribute a union of so many tags.
  return code === 'would-block' ? { tag: 'other', val: code } : ({ tag: code } as ErrorCode);
}

/** A NUL would make a path one of the kernel's requests. */
function checked(path: string): string {
  if (path.includes('\0')) throw new WitError('invalid');
  return path;
}

function position(offset: bigint): number {
  if (offset >= OFFSET_LIMIT) throw new WitError('invalid');
  return Number(offset);
}

function toType(type: p2.DescriptorType): DescriptorType {
  return type === 'unknown' ? { tag: 'other', val: undefined } : { tag: type };
}

function toStat(stat: p2.DescriptorStat): DescriptorStat {
  const signed = (time: Instant | undefined): Instant | undefined =>
    time && { ...time, seconds: BigInt.asIntN(64, time.seconds) };
  return {
    type: toType(stat.type),
    linkCount: stat.linkCount,
    size: BigInt(stat.size),
    dataAccessTimestamp: signed(stat.dataAccessTimestamp),
    dataModificationTimestamp: signed(stat.dataModificationTimestamp),
    statusChangeTimestamp: signed(stat.statusChangeTimestamp),
  };
}
