/**
 * Applies the user's umask to a program's new files. The kernel, whose own umask starts at 022, creates
 * a file, reads its mode, and sets the wanted one if that differs. Compiled programs do not mark that
 * request, so it is told from `chmod` by its place in this sequence.
 */
import fs, { type BigIntStats } from 'node:fs';

const STICKY = 0o1000;
const KERNEL_UMASK = 0o022;

/** The process's umask on Linux, and otherwise 0. `process.umask()` clears it briefly for all threads. */
export function readUmask(): number {
  try {
    const status = fs.readFileSync('/proc/self/status', 'utf8');
    return Number.parseInt(/^Umask:\s*(\d+)/m.exec(status)?.[1] ?? '0', 8);
  } catch {
    return 0;
  }
}

/** The permissions beyond the kernel's umask that the host's, or a default ACL, denies a new file. */
export function deniedTo(created: BigIntStats, umask: number): number {
  const mode = Number(created.mode);
  const granted = created.isDirectory() ? mode : withExecute(mode, umask);
  return ~granted & 0o077 & ~KERNEL_UMASK;
}

/** Lets those execute a file who can read it. */
export function withExecute(mode: number, umask: number): number {
  return mode | (((mode & 0o444) >> 2) & ~umask);
}

/** The state of a file between its creation and its first mode. */
export class FirstMode {
  #denied: number;
  #wasRead = false;

  constructor(denied: number) {
    this.#denied = denied;
  }

  /**
   * Bits to add to the mode that the program reads. They make the kernel set the first mode even if the
   * file has it already, or a `chmod` would be taken for it.
   */
  read(): number {
    if (this.#wasRead) this.#denied = 0;
    this.#wasRead = true;
    return this.#denied === 0 ? 0 : STICKY;
  }

  /** The mode to set. One that the kernel's umask rules out shows that the program has chosen its own. */
  limit(mode: number): number {
    return (mode & KERNEL_UMASK) === 0 ? mode & ~this.#denied : mode;
  }
}
