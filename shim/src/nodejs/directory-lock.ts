/**
 * Keeps a second server off a data directory of this machine.
 *
 * The lock is a file in the directory, which every path, user and container finds. But programs such as
 * initdb need a missing or empty directory to stay so. Each server therefore first locks the directory's
 * real path among the temporary files, and keeps that lock until the directory has data.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, sep } from 'node:path';
import { takeLock, type Release } from '../disk/store/file/lock.ts';
import { sleep } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import type { DirectoryLock } from '../page/platform.ts';
import { nativeServerIn } from './native-servers.ts';

/** How long a start waits for a server that has just been killed, in milliseconds. */
const OWNER_WAIT_MS = 2000;
const RETRY_MS = 50;

/** The file is `backtab-lock`. It has no dot, so that `rm *` leaves an empty directory after a kill. */
const LOCK_NAME = 'backtab';

/** The lock of the directory at the path `inside` of the mounted directory `root`, or of one `file` in it. */
export class HostDirectoryLock implements DirectoryLock {
  readonly #host: Host;
  readonly #root: string;
  readonly #path: string;
  readonly #file: string | undefined;
  #releaseOuter: Release | undefined;
  #releaseInner: Release | undefined;

  constructor(host: Host, root: string, inside: string, file?: string) {
    this.#file = file;
    this.#host = host;
    this.#root = realPathOf(root);
    this.#path = realPathOf(join(this.#root, inside));
  }

  async take(): Promise<void> {
    if (this.#releaseInner !== undefined) return;
    // The server cannot follow a link out of its mount, so nothing is written there.
    if (!join(this.#path, sep).startsWith(join(this.#root, sep))) return;
    const native = this.#file === undefined ? nativeServerIn(this.#path) : undefined;
    if (native !== undefined) throw this.#inUse(native);
    const deadline = this.#host.now() + OWNER_WAIT_MS;
    const inner = join(
      this.#path,
      this.#file === undefined ? LOCK_NAME : `${LOCK_NAME}-${this.#file}`,
    );
    this.#releaseOuter ??= await this.#lock(outerPathOf(inner), deadline);
    if (!hasEntries(this.#path)) return;
    this.#releaseInner = await this.#lock(inner, deadline);
    if (this.#releaseInner === undefined) return;
    this.#releaseOuter?.();
    this.#releaseOuter = undefined;
  }

  release(): void {
    this.#releaseInner?.();
    this.#releaseOuter?.();
    this.#releaseInner = this.#releaseOuter = undefined;
  }

  /** Resolves to undefined if that place cannot have a lock, in which case the other one serves. */
  async #lock(path: string, deadline: number): Promise<Release | undefined> {
    for (;;) {
      try {
        // A link, which a program may have left, could lead to any of the user's files.
        const existing = fs.lstatSync(`${path}-lock`, { throwIfNoEntry: false });
        if (existing?.isFile() === false) return undefined;
        const release = await takeLock(path);
        if (release !== undefined) return release;
      } catch {
        return undefined;
      }
      if (this.#host.now() >= deadline) throw this.#inUse('another server');
      await sleep(this.#host, RETRY_MS);
    }
  }

  #inUse(owner: string): Error {
    const message = `the data directory ${this.#path} is in use by ${owner}; stop that server, or mount another directory`;
    return Object.assign(new Error(message), { code: 'EBUSY' });
  }
}

/** Resolves the links in the part of a path that exists. */
function realPathOf(path: string): string {
  try {
    return fs.realpathSync.native(path);
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
  }
}

function hasEntries(directory: string): boolean {
  try {
    return fs.readdirSync(directory).length > 0;
  } catch {
    return false;
  }
}

function outerPathOf(inner: string): string {
  // Loading it would slow down every import of backtab.
  const { createHash } = process.getBuiltinModule('node:crypto');
  const digest = createHash('sha256').update(inner).digest('hex').slice(0, 32);
  // Not TMPDIR, on which two processes may disagree.
  const temporary = process.platform === 'win32' ? tmpdir() : '/tmp';
  return join(temporary, `backtab-${process.geteuid?.() ?? 0}-${digest}`);
}
