import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { mock } from 'node:test';
import type { Random } from './random.ts';

/** What a power loss may tear a write at. */
const SECTOR = 512;

type Change = { readonly at: number; readonly bytes: Buffer } | { readonly size: number };

interface Inode {
  synced: Buffer;
  changes: Change[];
}

/**
 * Intercepts node:fs for the real files of one directory, which starts empty. It limits their total
 * size, and tells what a power loss may leave of them. Syncs are only recorded, which is faster.
 */
export class FaultyFiles {
  /** Writes that would exceed this total size are short, or fail with ENOSPC. */
  capacity = Infinity;
  /** Called after each change. */
  oninstant: (() => void) | undefined;
  readonly #directory: string;
  readonly #random: Random;
  readonly #byDescriptor = new Map<number, Inode>();
  readonly #byPath = new Map<string, Inode>();
  #syncedNames = new Map<string, Inode>();

  constructor(directory: string, random: Random) {
    this.#directory = directory;
    this.#random = random;
    const real = { ...fs };
    const writeThrough = new Set<number>();
    mock.method(fs, 'openSync', (path: string, flags: string | number, mode?: number) => {
      const syncs = typeof flags === 'number' && (flags & fs.constants.O_DSYNC) !== 0;
      const fd = real.openSync(path, syncs ? 'r+' : flags, mode);
      writeThrough[syncs ? 'add' : 'delete'](fd);
      if (flags === 'wx' && path.startsWith(directory)) {
        this.#byPath.set(path, { synced: Buffer.alloc(0), changes: [] });
      }
      const inode = this.#byPath.get(path);
      if (inode === undefined) this.#byDescriptor.delete(fd);
      else this.#byDescriptor.set(fd, inode);
      return fd;
    });
    mock.method(fs, 'writevSync', (fd: number, pieces: Uint8Array[], at: number) => {
      const room = real.fstatSync(fd).size + Math.max(0, this.capacity - this.usedBytes) - at;
      if (room <= 0) throw noSpace();
      const bytes = Buffer.concat(pieces).subarray(0, room);
      real.writevSync(fd, [bytes], at);
      for (let done = 0; done < bytes.length;) {
        const end = done + SECTOR - ((at + done) % SECTOR);
        this.#byDescriptor
          .get(fd)
          ?.changes.push({ at: at + done, bytes: bytes.subarray(done, end) });
        done = end;
      }
      this.oninstant?.();
      const inode = writeThrough.has(fd) ? this.#byDescriptor.get(fd) : undefined;
      if (inode !== undefined) inode.synced = applied(inode.synced, [{ at, bytes }]);
      return bytes.length;
    });
    mock.method(fs, 'ftruncateSync', (fd: number, size: number) => {
      if (size - real.fstatSync(fd).size > this.capacity - this.usedBytes) throw noSpace();
      real.ftruncateSync(fd, size);
      this.#byDescriptor.get(fd)?.changes.push({ size });
      this.oninstant?.();
    });
    mock.method(fs, 'fdatasyncSync', (fd: number) => {
      const inode = this.#byDescriptor.get(fd);
      if (inode === undefined) return;
      inode.synced = applied(inode.synced, inode.changes.splice(0));
      this.oninstant?.();
    });
    mock.method(fs, 'fsyncSync', () => void (this.#syncedNames = new Map(this.#byPath)));
    mock.method(fs, 'renameSync', (from: string, to: string) => {
      real.renameSync(from, to);
      const inode = this.#byPath.get(from);
      this.#byPath.delete(from);
      if (inode !== undefined) this.#byPath.set(to, inode);
      this.oninstant?.();
    });
    syncBuiltinESMExports();
  }

  get usedBytes(): number {
    const paths = fs.readdirSync(this.#directory).map((name) => join(this.#directory, name));
    return paths.reduce((sum, path) => sum + fs.statSync(path).size, 0);
  }

  /** What the file of that name may contain after a power loss, or undefined if it is missing. */
  afterPowerLoss(path: string): Buffer | undefined {
    const inode = this.#random.pick([this.#byPath, this.#syncedNames]).get(path);
    const percent = this.#random.pick([0, 50, 95, 100]);
    const survivors = inode?.changes.filter(() => this.#random.below(100) < percent) ?? [];
    return inode && applied(inode.synced, survivors);
  }

  restore(): void {
    mock.reset();
    syncBuiltinESMExports();
  }
}

function noSpace(): Error {
  return Object.assign(new Error('no space'), { code: 'ENOSPC' });
}

function applied(before: Buffer, changes: readonly Change[]): Buffer {
  const endOf = (change: Change): number =>
    'size' in change ? change.size : change.at + change.bytes.length;
  const bytes = Buffer.alloc(Math.max(before.length, ...changes.map(endOf)));
  let size = before.copy(bytes);
  for (const change of changes) {
    if ('size' in change) bytes.fill(0, change.size);
    else change.bytes.copy(bytes, change.at);
    size = 'size' in change ? change.size : Math.max(size, endOf(change));
  }
  return bytes.subarray(0, size);
}
