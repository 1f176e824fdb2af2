import fs, { type BigIntStats } from 'node:fs';
import { promisify } from 'node:util';
import type { ByteSink } from '../../abi/byte-sink.ts';
import type { LastLink } from '../../disk/index.ts';
import {
  DescriptorFlags,
  OpenFlags,
  type Descriptor,
  type DescriptorStat,
  type DescriptorType,
  type DirectoryEntryStream,
  type MetadataHashValue,
  type NewTimestamp,
} from '../../generated/filesystem.ts';
import type { InputStream, OutputStream } from '../../generated/io.ts';
import { SHARED_MOUNT } from '../../wasi/extensions.ts';
import { lastLink } from '../../wasi/filesystem/descriptor.ts';
import { failWith } from '../../wasi/filesystem/error.ts';
import { ExtendedDescriptor } from '../../wasi/filesystem/requests.ts';
import { HostInputStream, HostOutputStream, readAt, writeAt } from './data.ts';
import { attempt, codeOf, translate } from './errors.ts';
import { unescapeBytes } from './escapes.ts';
import { deniedTo, FirstMode } from './first-mode.ts';
import { isSameFile, lstat, type HostFile } from './host-file.ts';
import { HostListing } from './listing.ts';
import type { HostMount } from './mount.ts';
import { allowsLinkTarget } from './names.ts';
import { replaceBySpecialFile } from './special-files.ts';
import { allocatedSize, hashOf, statOf, timesFor, typeOf } from './status.ts';
import { existing, locate, readLink, walk, type Place } from './walk.ts';

const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_SYNC, O_WRONLY, R_OK, W_OK } = fs.constants;

const { read: READ, write: WRITE, fileIntegritySync, dataIntegritySync } = DescriptorFlags;

const TYPE_BITS = 0o170000;
const SET_ID_BITS = 0o6000;

/** How often `open-at` looks again for a file that another process creates or removes meanwhile. */
const CREATE_ATTEMPTS = 16;

/** The `descriptor` resource for a file or directory of the host. */
export class HostDescriptor extends ExtendedDescriptor implements Descriptor {
  readonly #mount: HostMount;
  readonly #flags: number;
  #file: HostFile;
  /** The file with `O_APPEND`, once it is needed. */
  #appender: HostFile | undefined;
  #mayHaveSetId: boolean;
  /** Only while the file is new. */
  #firstMode: FirstMode | undefined;
  /** The file's time of change when it was one hole. */
  #blankAtNs: bigint | undefined;

  /** It takes over the reference to the file. */
  constructor(mount: HostMount, file: HostFile, flags: number) {
    super();
    this.#mount = mount;
    this.#file = file;
    this.#flags = flags;
    this.#mayHaveSetId = (Number(file.initial.mode) & SET_ID_BITS) !== 0;
  }

  [Symbol.dispose](): void {
    this.#file.release();
    this.#appender?.release();
  }

  // ---- data ----------------------------------------------------------------------------------

  readViaStream(offset: number): InputStream {
    return new HostInputStream(this.#readable().retain(), offset);
  }

  writeViaStream(offset: number): OutputStream {
    return attempt(() => new HostOutputStream(this.#writable().retain(), offset));
  }

  appendViaStream(): OutputStream {
    const file = attempt(() => this.#writable());
    try {
      this.#appender ??= this.#mount.table.reopen(file, hostFlags(this.#flags) | O_APPEND);
    } catch (error) {
      // Its mode no longer allows writing, or its name is gone: no other process can open it either.
      const isPrivate = ['access', 'no-entry', 'not-directory', 'loop'].some(
        (code) => code === codeOf(error),
      );
      if (isPrivate) return new HostOutputStream(file.retain(), 'end');
      throw translate(error);
    }
    return new HostOutputStream(this.#appender.retain(), 'append');
  }

  protected readRange(length: number, offset: number, sink: ByteSink): boolean {
    return attempt(() => readAt(this.#readable(), length, offset, sink)[1]);
  }

  protected load(): Promise<void> {
    return Promise.resolve();
  }

  write(buffer: Uint8Array, offset: number): number {
    return attempt(() => writeAt(this.#writable(), buffer, offset));
  }

  setSize(size: number): void {
    if (!this.#file.initial.isFile() || (this.#flags & WRITE) === 0) throw failWith('invalid');
    if (!Number.isSafeInteger(size)) throw failWith('file-too-large');
    attempt(() => {
      const wasEmpty = this.#file.stat().size === 0n;
      fs.ftruncateSync(this.#writable().fd, size);
      if (wasEmpty) this.#blankAtNs = this.#file.stat().ctimeNs;
    });
  }

  /** Node.js cannot seek to data, and some file systems count no blocks for it. */
  skipHole(offset: number): number {
    try {
      const { blocks, ctimeNs } = this.#file.stat();
      return blocks === 0n && ctimeNs === this.#blankAtNs ? Infinity : offset;
    } catch {
      // The read reports it.
      return offset;
    }
  }

  sync(): Promise<void> {
    return this.#sync(fs.fsync);
  }

  syncData(): Promise<void> {
    return this.#sync(fs.fdatasync);
  }

  // ---- metadata ------------------------------------------------------------------------------

  getFlags(): number {
    return this.#flags;
  }

  getType(): DescriptorType {
    return typeOf(this.#file.initial);
  }

  stat(): DescriptorStat {
    return attempt(() => statOf(this.#mount, this.#file.stat()));
  }

  statAt(pathFlags: number, path: string): DescriptorStat {
    return statOf(this.#mount, this.#existing(pathFlags, path));
  }

  metadataHash(): MetadataHashValue {
    // For a program without the kernel, the hash must stay the same.
    const added = this.#mount.hasSignedTimes === true ? this.#firstMode?.read() : 0;
    return attempt(() => hashOf(this.#mount, this.#file.stat(), added));
  }

  protected hashAt(pathFlags: number, path: string): MetadataHashValue {
    return hashOf(this.#mount, this.#existing(pathFlags, path));
  }

  isSameObject(other: Descriptor): boolean {
    return other instanceof HostDescriptor && isSameFile(other.#file.initial, this.#file.initial);
  }

  setTimes(accessed: NewTimestamp, modified: NewTimestamp): void {
    this.#checkWritable();
    attempt(() => {
      const file = this.#file;
      const times = timesFor(this.#mount, file.stat(), accessed, modified);
      if (file.isOpen) fs.futimesSync(file.fd, ...times);
      else fs.utimesSync(unescapeBytes(file.path), ...times);
    });
  }

  setTimesAt(flags: number, path: string, accessed: NewTimestamp, modified: NewTimestamp): void {
    this.#walk(path, lastLink(flags), (place) => {
      const times = timesFor(this.#mount, existing(place), accessed, modified);
      this.#checkWritable();
      fs.lutimesSync(unescapeBytes(place.path), ...times);
    });
  }

  protected setMode(wanted: number): void {
    this.#checkWritable();
    const mode = this.#firstMode?.limit(wanted) ?? wanted;
    this.#firstMode = undefined;
    attempt(() => {
      const type = mode & TYPE_BITS;
      if (type !== 0 && this.#file.initial.isFile()) this.#becomeSpecial(type);
      const file = this.#file;
      // A program of the host with these bits would give its author the user's rights.
      const added = file.initial.isDirectory() ? 0 : mode & ~Number(file.stat().mode);
      if ((added & SET_ID_BITS) !== 0) throw failWith('not-permitted');
      if (file.isOpen) fs.fchmodSync(file.fd, mode & ~TYPE_BITS);
      else fs.chmodSync(unescapeBytes(file.path), mode & ~TYPE_BITS);
    });
  }

  protected describeMount(): MetadataHashValue {
    this.#mount.hasSignedTimes = true;
    return { lower: this.#mount.readOnly ? 1n : 0n, upper: SHARED_MOUNT };
  }

  protected space(): MetadataHashValue {
    const { bsize, blocks, bavail } = attempt(() =>
      fs.statfsSync(unescapeBytes(this.#file.path), { bigint: true }),
    );
    return { lower: blocks * bsize, upper: bavail * bsize };
  }

  protected allocatedSize(pathFlags: number, path: string): number {
    return allocatedSize(
      path === '' ? attempt(() => this.#file.stat()) : this.#existing(pathFlags, path),
    );
  }

  // ---- directories ---------------------------------------------------------------------------

  readDirectory(): DirectoryEntryStream {
    return this.#walk('.', 'keep', (place) => new HostListing(place, this.#mount.listings));
  }

  protected open(pathFlags: number, path: string, how: number, flags: number): HostDescriptor {
    const creates = (how & OpenFlags.create) !== 0;
    const isExclusive = creates && (how & OpenFlags.exclusive) !== 0;
    if ((how & OpenFlags.directory) !== 0 && how !== OpenFlags.directory) throw failWith('invalid');
    const last = isExclusive ? 'keep' : lastLink(pathFlags);
    for (let attempts = 1; ; attempts++) {
      try {
        return this.#walk(path, last, (place) => this.#descriptorAt(place, how, flags), creates);
      } catch (error) {
        const isRace = creates && !isExclusive && codeOf(error) === 'exist';
        if (!isRace || attempts === CREATE_ATTEMPTS) throw error;
      }
    }
  }

  protected reopen(flags: number): Descriptor {
    const file = this.#file;
    const writes = (flags & WRITE) !== 0;
    if (writes) this.#checkWritable();
    return attempt(() => {
      if (file.initial.isFile()) {
        const opened = this.#mount.table.reopen(file, hostFlags(flags));
        return new HostDescriptor(this.#mount, opened, flags);
      }
      if (isDevice(file.initial)) throw failWith('access');
      // The kernel answers access(2) in this way, so the permission comes first.
      fs.accessSync(unescapeBytes(file.path), (flags & READ ? R_OK : 0) | (writes ? W_OK : 0));
      if (writes && file.initial.isDirectory()) throw failWith('is-directory');
      return new HostDescriptor(this.#mount, file.retain(), flags);
    });
  }

  protected createUnnamed(): never {
    this.#checkWritable();
    // Node.js could not give the file a name later.
    throw failWith('unsupported');
  }

  createDirectoryAt(path: string): void {
    this.#walk(path, 'keep', (place) => {
      if (place.stats !== undefined) throw failWith('exist');
      this.#checkWritable();
      fs.mkdirSync(unescapeBytes(place.path), 0o755);
      this.#mount.newDirectory = lstat(place.path);
    });
  }

  protected link(flags: number, path: string | undefined, to: Descriptor, newPath: string): void {
    const target = this.#same(to);
    const link = (source: Place): void => {
      const stats = existing(source);
      target.#addName(newPath, (name) => {
        // On macOS, link(2) would follow the symbolic link.
        const wouldFollow = stats.isSymbolicLink() && this.#mount.system !== 'linux';
        if (stats.isDirectory() || wouldFollow) throw failWith('not-permitted');
        fs.linkSync(unescapeBytes(source.path), name);
      });
    };
    if (path === undefined) attempt(() => locate(this.#mount, this.#file, link));
    else this.#walk(path, lastLink(flags), link);
  }

  protected symlink(target: string, path: string): void {
    if (!target.isWellFormed()) throw failWith('illegal-byte-sequence');
    if (!allowsLinkTarget(target, this.#mount.system)) throw failWith('invalid');
    this.#addName(path, (name) => fs.symlinkSync(unescapeBytes(target), name));
  }

  protected readlink(path: string): string {
    return this.#walk(path, 'followBeforeSlash', (place) => {
      if (!existing(place).isSymbolicLink()) throw failWith('invalid');
      return readLink(this.#mount, place.path);
    });
  }

  removeDirectoryAt(path: string): void {
    this.#walk(path, 'keep', (place) => {
      if (place.dots !== undefined) throw failWith(place.dots === '..' ? 'not-empty' : 'invalid');
      this.#checkWritable();
      if (!existing(place).isDirectory()) throw failWith('not-directory');
      fs.rmdirSync(unescapeBytes(place.path));
    });
  }

  unlinkFileAt(path: string): void {
    this.#walk(path, 'keep', (place) => {
      if (place.dots !== undefined) throw failWith('is-directory');
      this.#checkWritable();
      if (existing(place).isDirectory()) throw failWith('is-directory');
      this.#mount.table.unlink(place.path);
    });
  }

  protected rename(path: string, to: Descriptor, newPath: string, exchanges: boolean): void {
    const other = this.#same(to);
    this.#walk(path, 'keep', (source) => {
      other.#walk(newPath, 'keep', (target) => {
        if (source.dots !== undefined || target.dots !== undefined) throw failWith('busy');
        this.#checkWritable();
        if (!existing(source).isDirectory() && target.trailingSlash) {
          throw failWith('not-directory');
        }
        // Node.js has no renameat2, and three renames would not be atomic.
        if (exchanges) throw failWith('invalid');
        this.#mount.table.rename(source.path, target.path);
      });
    });
  }

  // ---- inside --------------------------------------------------------------------------------

  #walk<T>(path: string, last: LastLink, use: (place: Place) => T, creates = false): T {
    const noteAndUse = (place: Place): T => {
      if (place.stats === undefined) {
        for (const listing of this.#mount.listings) listing.noteAbsent(place);
      }
      return use(place);
    };
    return attempt(() => walk(this.#mount, this.#file, path, last, noteAndUse, creates));
  }

  #existing(pathFlags: number, path: string): BigIntStats {
    return this.#walk(path, lastLink(pathFlags), existing);
  }

  #addName(path: string, add: (name: string | Buffer) => void): void {
    this.#walk(path, 'keep', (place) => {
      if (place.stats !== undefined) throw failWith('exist');
      if (place.trailingSlash) throw failWith('no-entry');
      this.#checkWritable();
      add(unescapeBytes(place.path));
    });
  }

  #descriptorAt(place: Place, how: number, flags: number): HostDescriptor {
    const { newDirectory, umask } = this.#mount;
    this.#mount.newDirectory = undefined;
    const file = this.#open(place, how, flags);
    const descriptor = new HostDescriptor(this.#mount, file, flags);
    if (place.stats === undefined || (newDirectory && isSameFile(newDirectory, file.initial)))
      descriptor.#firstMode = new FirstMode(deniedTo(file.initial, umask));
    return descriptor;
  }

  #open(place: Place, how: number, flags: number): HostFile {
    const { table } = this.#mount;
    const creates = (how & OpenFlags.create) !== 0;
    if (creates && place.stats === undefined) {
      this.#checkWritable();
      return table.open(place.path, hostFlags(flags) | O_CREAT | O_EXCL);
    }
    if (creates && (how & OpenFlags.exclusive) !== 0) throw failWith('exist');
    const stats = existing(place);
    if ((how & OpenFlags.directory) !== 0 && !stats.isDirectory()) throw failWith('not-directory');
    if (stats.isSymbolicLink()) throw failWith('loop');
    const truncates = (how & OpenFlags.truncate) !== 0;
    const access = flags | (truncates ? WRITE : 0);
    const writes = (access & WRITE) !== 0;
    if (stats.isDirectory() && (creates || writes)) throw failWith('is-directory');
    if (place.dots !== undefined) return place.directory.retain();
    if ((access & (READ | WRITE)) === 0) return table.pin(place.path);
    if (isDevice(stats)) throw failWith('access');
    // Opening a FIFO would wake a process of the host that waits for its other end.
    if (!stats.isFile()) return table.pin(place.path);
    if (writes) this.#checkWritable();
    const file = table.open(place.path, hostFlags(access));
    try {
      if (truncates) new HostDescriptor(this.#mount, file, access).setSize(0);
    } catch (error) {
      file.release();
      throw error;
    }
    return file;
  }

  /** The file, if it may be read. */
  #readable(): HostFile {
    const file = this.#file;
    if (file.initial.isDirectory()) throw failWith('is-directory');
    if ((this.#flags & READ) === 0) throw failWith('bad-descriptor');
    if (!file.isOpen) throw failWith('no-such-device');
    return file;
  }

  /** The file, if it may be written, and made ready for that. */
  #writable(): HostFile {
    this.#blankAtNs = undefined;
    const file = this.#file;
    if ((this.#flags & WRITE) === 0) throw failWith('bad-descriptor');
    if (!file.isOpen) throw failWith('no-such-device');
    // Linux clears these bits at a write, but not for root.
    if (this.#mayHaveSetId && process.geteuid?.() === 0) {
      fs.fchmodSync(file.fd, Number(file.stat().mode) & ~(TYPE_BITS | SET_ID_BITS));
    }
    this.#mayHaveSetId = false;
    this.#firstMode = undefined;
    return file;
  }

  #becomeSpecial(type: number): void {
    const placeholder = this.#file;
    if (!placeholder.isOpen || placeholder.stat().size !== 0n) throw failWith('invalid');
    this.#file = replaceBySpecialFile(this.#mount, placeholder, type);
    placeholder.release();
  }

  async #sync(call: typeof fs.fsync): Promise<void> {
    const { initial, isOpen } = this.#file;
    if (!initial.isFile() && !initial.isDirectory()) throw failWith('invalid');
    // Windows flushes only what is open for writing, which a directory never is.
    const { system, readOnly, table } = this.#mount;
    const needsWriter = system === 'win32' && (this.#flags & WRITE) === 0;
    if (needsWriter && (initial.isDirectory() || readOnly)) return;
    const file = attempt(() =>
      isOpen && !needsWriter
        ? this.#file.retain()
        : table.reopen(this.#file, needsWriter ? O_WRONLY : O_RDONLY),
    );
    try {
      await promisify(call)(file.fd);
    } catch (error) {
      throw translate(error);
    } finally {
      file.release();
    }
  }

  /** The other descriptor of a rename or link, which must be in the same mount. */
  #same(other: Descriptor): HostDescriptor {
    if (other instanceof HostDescriptor && other.#mount === this.#mount) return other;
    throw failWith('cross-device');
  }

  #checkWritable(): void {
    if (this.#mount.readOnly) throw failWith('read-only');
  }
}

/** The flags of open(2) for those of a descriptor. */
function hostFlags(flags: number): number {
  const access = (flags & WRITE) === 0 ? O_RDONLY : (flags & READ) === 0 ? O_WRONLY : O_RDWR;
  return access | ((flags & (fileIntegritySync | dataIntegritySync)) === 0 ? 0 : O_SYNC);
}

function isDevice(stats: BigIntStats): boolean {
  return stats.isBlockDevice() || stats.isCharacterDevice();
}
