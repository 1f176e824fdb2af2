/** The kernel's requests about files, which arrive in the arguments of WASI's functions. */
import type { ByteSink } from '../../abi/byte-sink.ts';
import type { Descriptor, MetadataHashValue } from '../../generated/filesystem.ts';
import { LOAD_LENGTH, READ_CACHED_LENGTH, specialPaths } from '../extensions.ts';
import { failWith } from './error.ts';
import { modeInAdvice } from './modes.ts';

type Eventual<T> = T | Promise<T>;

/** A 32-bit program's buffers are smaller than this. */
const BUFFER_LIMIT = 2 ** 32;

/**
 * The functions of a descriptor that can carry a request. They decode it, so a subclass implements
 * plain operations. ../extensions.ts says what each request means.
 */
export abstract class ExtendedDescriptor {
  protected abstract readRange(
    length: number,
    offset: number,
    sink: ByteSink,
    mayWait: boolean,
  ): Eventual<boolean>;
  protected abstract load(offset: number, length: number): Promise<void>;
  protected abstract setMode(mode: number): void;
  protected abstract describeMount(): MetadataHashValue;
  protected abstract space(): Eventual<MetadataHashValue>;
  /** An empty path means the descriptor's own file. */
  protected abstract allocatedSize(pathFlags: number, path: string): Eventual<number>;
  protected abstract hashAt(pathFlags: number, path: string): Eventual<MetadataHashValue>;
  protected abstract open(...args: Parameters<Descriptor['openAt']>): Eventual<Descriptor>;
  protected abstract reopen(flags: number): Descriptor;
  protected abstract createUnnamed(flags: number): Eventual<Descriptor>;
  /** Without a path, it links the descriptor's own file. */
  protected abstract link(
    pathFlags: number,
    path: string | undefined,
    to: Descriptor,
    newPath: string,
  ): Eventual<void>;
  protected abstract symlink(target: string, path: string): Eventual<void>;
  protected abstract readlink(path: string): Eventual<string>;
  protected abstract rename(
    path: string,
    to: Descriptor,
    newPath: string,
    exchanges: boolean,
  ): Eventual<void>;

  read(length: number, offset: number, sink: ByteSink): Eventual<boolean> {
    if (length >= READ_CACHED_LENGTH) {
      if (hasMark(length, LOAD_LENGTH)) {
        return this.load(offset, length - LOAD_LENGTH).then(() => {
          throw failWith('already');
        });
      }
      if (hasMark(length, READ_CACHED_LENGTH)) {
        return this.readRange((length - READ_CACHED_LENGTH) >>> 0, offset, sink, false);
      }
    }
    return this.readRange(length, offset, sink, true);
  }

  advise(offset: number, length: number): void {
    // Advice is free to be ignored: the cache reads ahead by what it sees.
    const mode = modeInAdvice(offset, length);
    if (mode !== undefined) this.setMode(mode);
  }

  metadataHashAt(pathFlags: number, path: string): Eventual<MetadataHashValue> {
    if (!path.startsWith('\0')) return this.hashAt(pathFlags, path);
    if (path === specialPaths.mount) return this.describeMount();
    if (path === specialPaths.space) return this.space();
    const asked = after(specialPaths.allocated, path)?.slice(1);
    if (asked === undefined) return this.hashAt(pathFlags, path);
    const size = this.allocatedSize(pathFlags, asked);
    const value = (bytes: number): MetadataHashValue => ({ lower: BigInt(bytes), upper: 0n });
    return typeof size === 'number' ? value(size) : size.then(value);
  }

  openAt(pathFlags: number, path: string, openFlags: number, flags: number): Eventual<Descriptor> {
    if (path === specialPaths.self) return this.reopen(flags);
    if (path === specialPaths.unnamed) return this.createUnnamed(flags);
    return this.open(pathFlags, path, openFlags, flags);
  }

  linkAt(pathFlags: number, path: string, to: Descriptor, newPath: string): Eventual<void> {
    return this.link(pathFlags, path === specialPaths.self ? undefined : path, to, newPath);
  }

  symlinkAt(target: string, path: string): Eventual<void> {
    const marked = after(specialPaths.anyTarget, path);
    if (marked === undefined) checkRelative(target);
    if (target.includes('\0')) throw failWith('invalid');
    return this.symlink(target, marked ?? path);
  }

  readlinkAt(path: string): Eventual<string> {
    const marked = after(specialPaths.anyTarget, path);
    if (marked !== undefined) return this.readlink(marked);
    const target = this.readlink(path);
    return typeof target === 'string' ? checkRelative(target) : target.then(checkRelative);
  }

  renameAt(path: string, to: Descriptor, newPath: string): Eventual<void> {
    const exchanged = after(specialPaths.exchange, newPath);
    return this.rename(path, to, exchanged ?? newPath, exchanged !== undefined);
  }
}

/** Whether the length of a read is a mark plus the length of a buffer. */
function hasMark(length: number, mark: number): boolean {
  return length >= mark && length < mark + BUFFER_LIMIT;
}

/** What follows the prefix, or undefined if the path does not start with it. */
function after(prefix: string, path: string): string | undefined {
  return path.startsWith(prefix) ? path.slice(prefix.length) : undefined;
}

/** WASI allows no absolute target of a symbolic link. */
function checkRelative(target: string): string {
  if (target.startsWith('/')) throw failWith('not-permitted');
  return target;
}
