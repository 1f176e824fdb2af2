import { closeSync, openSync } from 'node:fs';

/** Opens and closes the user's files. */
export interface Opener {
  /**
   * A new file gets the mode 0644, less the umask. The descriptor may have been used before, so its
   * position is unknown, and the flags must not have `O_TRUNC`.
   */
  open(path: string | Buffer, flags: number): number;
  /** It may take effect later. */
  close(fd: number): void;
  /** Lets the earlier calls of {@link close} take effect. */
  flush(): void;
}

/** Uses the calling thread, without regard to the process's locks. */
export const directOpener: Opener = {
  open: (path, flags) => openSync(path, flags, 0o644),
  close(fd) {
    try {
      closeSync(fd);
    } catch {
      // The descriptor is closed nevertheless, and dropping a resource cannot fail in WASI.
    }
  },
  flush() {},
};
