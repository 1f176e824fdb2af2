import fs from 'node:fs';
import { HeldFiles, identityOf } from '../../common/held-files.ts';
import { directOpener } from './opener.ts';

const { O_CREAT, O_EXCL, O_NOCTTY, O_NOFOLLOW, O_RDWR, O_WRONLY, R_OK, W_OK } = fs.constants;

/** The flags that mean nothing once the file is open. */
const LOOKUP_FLAGS = O_CREAT | O_EXCL | O_NOCTTY | O_NOFOLLOW;

/**
 * The keeper's descriptors. One that cannot be closed yet is parked, and serves the next open of its
 * file, so their number does not grow with the number of opens or of nodes.
 */
export class Descriptors {
  /** The flags of each, parked or not. */
  readonly #flags = new Map<number, number>();
  /** The identity of each parked one's file. */
  readonly #parked = new Map<number, string>();
  /**
   * The files that the user's code was seen to have open, and whether a node has used each since the last
   * sweep. That code may lock one again between our look and our close, so they are closed seldom.
   */
  readonly #contested = new Map<string, boolean>();

  get isEmpty(): boolean {
    return this.#flags.size === 0;
  }

  open(path: string | Buffer, flags: number): number {
    const fd = this.#unpark(path, flags) ?? directOpener.open(path, flags);
    this.#flags.set(fd, flags & ~LOOKUP_FLAGS);
    return fd;
  }

  /** Closes these, except those of files that the user's code has open, or recently had. */
  close(descriptors: Iterable<number>): void {
    for (const fd of descriptors) {
      const identity = identityAt(fd);
      this.#parked.set(fd, identity);
      if (this.#contested.has(identity)) this.#contested.set(identity, true);
    }
    const candidates = [...this.#parked].filter(([, identity]) => !this.#contested.has(identity));
    if (candidates.length === 0) return;
    const held = new HeldFiles((fd) => this.#flags.has(fd));
    for (const [fd, identity] of candidates) {
      if (held.has(identity)) {
        this.#contested.set(identity, false);
      } else {
        directOpener.close(fd);
        this.#parked.delete(fd);
        this.#flags.delete(fd);
      }
    }
  }

  /** Tries again to close the files that no node has used since the last sweep. */
  sweep(): void {
    for (const [identity, wasUsed] of this.#contested) {
      if (wasUsed) this.#contested.set(identity, false);
      else this.#contested.delete(identity);
    }
    this.close([]);
  }

  #unpark(path: string | Buffer, flags: number): number | undefined {
    if (this.#parked.size === 0 || (flags & O_EXCL) !== 0) return undefined;
    const stat = (flags & O_NOFOLLOW) === 0 ? fs.statSync : fs.lstatSync;
    const stats = stat(path, { bigint: true, throwIfNoEntry: false });
    const wanted = stats && identityOf(stats);
    for (const [fd, identity] of this.#parked) {
      if (identity !== wanted || this.#flags.get(fd) !== (flags & ~LOOKUP_FLAGS)) continue;
      // The file's mode may have changed.
      fs.accessSync(path, flags & O_RDWR ? R_OK | W_OK : flags & O_WRONLY ? W_OK : R_OK);
      this.#parked.delete(fd);
      return fd;
    }
    return undefined;
  }
}

function identityAt(fd: number): string {
  try {
    return identityOf(fs.fstatSync(fd, { bigint: true }));
  } catch {
    // A stale file of NFS, which has no locks left.
    return '';
  }
}
