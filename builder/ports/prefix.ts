/** The ports that are installed in a prefix. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { withLock } from '../toolchain/lock.ts';
import { prefixPlaceholder } from '../toolchain/sdk-package.ts';
import { copyFiles } from './files.ts';

/** How a port was installed. */
export interface Origin {
  readonly about: string;
  readonly depends: readonly string[];
  /** The key in the cache. A prebuilt port has none. */
  readonly key?: string;
  /** The digest of the SDK package that the port came from, or was built with. */
  readonly sdk?: string | undefined;
}

/** A directory of libraries. A port is installed if `share/backtab/ports/NAME` lists its files. */
export class Prefix {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  #record = (name = ''): string => join(this.directory, 'share/backtab/ports', name);

  #originFile = (name: string): string => join(this.directory, 'share/backtab/origins', name);

  /** The names of the installed ports. */
  get installed(): string[] {
    return existsSync(this.#record()) ? readdirSync(this.#record()) : [];
  }

  /** Undefined for a port that an earlier release has installed. */
  originOf(name: string): Origin | undefined {
    const file = this.#originFile(name);
    // cast: written by install.
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Origin) : undefined;
  }

  /** Runs `work` while no other process changes the prefix. */
  locked(work: () => void | Promise<void>): Promise<void> {
    mkdirSync(this.#record(), { recursive: true });
    return withLock(`${this.#record()}.pid`, work);
  }

  /**
   * Installs a port, or replaces it.
   *
   * @param parts - directories to copy, each with its place in the prefix
   * @param written - the prefix, as text files are to name it
   */
  install(
    name: string,
    origin: Origin,
    parts: readonly (readonly [string, string])[],
    written: string,
  ): void {
    this.remove(name);
    const lines = parts.flatMap(([from, place]) =>
      copyFiles(from, join(this.directory, place), [prefixPlaceholder, written]).map(
        (file) => `${place}${file}\n`,
      ),
    );
    mkdirSync(dirname(this.#originFile(name)), { recursive: true });
    writeFileSync(this.#originFile(name), JSON.stringify(origin));
    writeFileSync(this.#record(name), lines.join(''));
  }

  /** Deletes a port's files, if it is installed, and the folders that this leaves empty. */
  remove(name: string): void {
    if (!this.installed.includes(name)) return;
    for (const file of readFileSync(this.#record(name), 'utf8').match(/.+/g) ?? []) {
      rmSync(join(this.directory, file), { force: true });
      for (let folder = dirname(file); folder.includes('/'); folder = dirname(folder)) {
        const path = join(this.directory, folder);
        if (!existsSync(path) || readdirSync(path).length > 0) break;
        rmdirSync(path);
      }
    }
    for (const file of [this.#record(name), this.#originFile(name)]) rmSync(file, { force: true });
  }
}
