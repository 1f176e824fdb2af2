import type { Descriptor } from '../../generated/filesystem.ts';
import type { World } from '../../generated/world.ts';
import { failure } from './errno.ts';
import { DiskFile, StandardInput, StandardOutput, type OpenFile } from './open-files.ts';

/** As many as a component may have handles. */
const MAX_DESCRIPTORS = 2 ** 20;

/** A program's file descriptors: the standard streams, then the preopened directories. */
export class DescriptorTable {
  readonly #files: (OpenFile | undefined)[];
  /** No lower number is free. */
  #searchFrom = 0;

  constructor(world: World) {
    this.#files = [
      new StandardInput(
        world['wasi:cli/stdin'].getStdin(),
        world['wasi:cli/terminal-stdin'].getTerminalStdin() !== undefined,
      ),
      new StandardOutput(
        world['wasi:cli/stdout'].getStdout(),
        world['wasi:cli/terminal-stdout'].getTerminalStdout() !== undefined,
      ),
      new StandardOutput(
        world['wasi:cli/stderr'].getStderr(),
        world['wasi:cli/terminal-stderr'].getTerminalStderr() !== undefined,
      ),
      ...world['wasi:filesystem/preopens']
        .getDirectories()
        .map(([descriptor, path]) => new DiskFile(descriptor, 0, path)),
    ];
  }

  /** Gives a file the lowest free number. */
  add(file: OpenFile): number {
    let fd = this.#searchFrom;
    while (this.#files[fd] !== undefined) fd++;
    if (fd >= MAX_DESCRIPTORS) {
      file.close();
      throw failure('too-many-files');
    }
    this.#files[fd] = file;
    this.#searchFrom = fd + 1;
    return fd;
  }

  get(fd: number): OpenFile {
    const file = this.#files[fd];
    if (file === undefined) throw failure('bad-descriptor');
    return file;
  }

  /** @param ofStream - the error if it is a standard stream */
  diskFile(fd: number, ofStream: Parameters<typeof failure>[0]): DiskFile {
    const file = this.get(fd);
    if (!(file instanceof DiskFile)) throw failure(ofStream);
    return file;
  }

  /** What a path is relative to. */
  directory(fd: number): Descriptor {
    const file = this.diskFile(fd, 'not-directory');
    if (file.type !== 'directory') throw failure('not-directory');
    return file.descriptor;
  }

  close(fd: number): void {
    this.#remove(fd).close();
  }

  /** Moves a file to the number of another, which is closed. */
  renumber(from: number, to: number): void {
    const replaced = this.get(to);
    if (from === to) return;
    this.#files[to] = this.#remove(from);
    replaced.close();
  }

  closeAll(): void {
    for (const file of this.#files.splice(0)) file?.close();
  }

  #remove(fd: number): OpenFile {
    const file = this.get(fd);
    this.#files[fd] = undefined;
    this.#searchFrom = Math.min(this.#searchFrom, fd);
    return file;
  }
}
