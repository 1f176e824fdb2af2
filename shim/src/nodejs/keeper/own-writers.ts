import fs from 'node:fs';
import { HeldFiles, identityOf } from '../../common/held-files.ts';
import { directOpener, type Opener } from './opener.ts';

/**
 * The opener for a node whose origin is a worker thread. When that is terminated, Node.js may close the
 * keeper's descriptors while the node still writes, and their numbers then stand for other files. So the
 * node's own thread opens a file for writing, unless the user's code has that file open.
 */
export class OwnWriters implements Opener {
  readonly #keeper: Opener;
  readonly #own = new Set<number>();

  constructor(keeper: Opener) {
    this.#keeper = keeper;
  }

  open(path: string | Buffer, flags: number): number {
    const writes = (flags & (fs.constants.O_WRONLY | fs.constants.O_RDWR)) !== 0;
    if (!writes || this.#isHeld(path)) return this.#keeper.open(path, flags);
    const fd = directOpener.open(path, flags);
    this.#own.add(fd);
    return fd;
  }

  close(fd: number): void {
    (this.#own.delete(fd) ? directOpener : this.#keeper).close(fd);
  }

  flush(): void {
    this.#keeper.flush();
  }

  #isHeld(path: string | Buffer): boolean {
    const stats = fs.statSync(path, { bigint: true, throwIfNoEntry: false });
    return stats !== undefined && new HeldFiles((fd) => this.#own.has(fd)).has(identityOf(stats));
  }
}
