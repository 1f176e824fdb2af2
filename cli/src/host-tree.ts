/**
 * The one place where names from a program or a disk become paths of this machine. Such a name may be
 * anything that Linux allows, and may have been chosen to reach a file of the user.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { errorCode, fileProblem, ToolError } from './errors.ts';
import { thisPlatform, type Platform } from './platform.ts';
import { printable } from './terminal.ts';

/** A directory of this machine that has been entered. */
interface Directory {
  readonly path: string;
  /** The names that it had then, less those that have been written since. */
  readonly untouched: Set<string>;
  /** The names that have been written, in Unicode's NFC. */
  readonly written: Set<string>;
  readonly children: Map<string, Directory>;
}

/** Where an entry goes, and what is there. */
interface Place {
  readonly path: string;
  readonly existing: fs.Stats | undefined;
}

const { O_CREAT, O_EXCL, O_NOFOLLOW, O_TRUNC, O_WRONLY } = fs.constants;

/**
 * Writes below one directory, and nowhere else. It follows no symbolic link below that directory, and
 * replaces a file only if it has exactly the same name and was there before. Paths are relative, with
 * `/` between their names. Directories on the way are created.
 *
 * A method that throws has refused one entry; the others can still be written.
 */
export class HostTree {
  readonly #root: Directory;
  readonly #platform: Platform;
  /** How to give each file or symbolic link that has been written another name. */
  readonly #linkers = new Map<string, (path: string) => void>();
  #firstProblem: string | undefined;
  #problems = 0;

  /** @param root - is the user's choice, so it may be a symbolic link */
  constructor(root: string, platform = thisPlatform()) {
    fs.mkdirSync(root, { recursive: true });
    this.#root = enter(root);
    this.#platform = platform;
  }

  /** @returns its path on this machine */
  makeDirectory(path: string, mode = 0o777): string {
    const [parent, name] = this.#parentOf(path);
    return this.#child(parent, name, mode).path;
  }

  /**
   * Opens a file for writing. As with cp, an existing one is emptied and keeps its mode.
   *
   * @param existing - `replace` removes an existing file first, as tar does
   * @returns the descriptor, and the path on this machine
   */
  openFile(
    path: string,
    mode = 0o666,
    existing: 'empty' | 'replace' = 'empty',
  ): { fd: number; path: string } {
    const place = this.#placeOfFile(path);
    // Its other hard links may be outside the directory.
    const isKept = existing === 'empty' && place.existing?.nlink === 1;
    if (!isKept) remove(place);
    const flags = O_WRONLY | (isKept ? O_TRUNC | O_NOFOLLOW : O_CREAT | O_EXCL);
    const fd = fs.openSync(place.path, flags, mode & 0o777);
    this.#linkers.set(path, (other) => {
      const link = this.#placeOfFile(other);
      remove(link);
      fs.linkSync(place.path, link.path);
    });
    return { fd, path: place.path };
  }

  /** Makes a symbolic link, which may lead anywhere. @returns its path on this machine */
  makeSymlink(path: string, target: string): string {
    if (!this.#platform.allowsLinkTarget(target)) {
      throw new Error(`Windows would misread its target, ${target}; change it`);
    }
    const place = this.#claim(...this.#parentOf(path));
    if (place.existing?.isSymbolicLink() !== true) checkIsFile(place);
    remove(place);
    fs.symlinkSync(target, place.path);
    // On macOS, link(2) would follow it.
    this.#linkers.set(path, (other) => void this.makeSymlink(other, target));
    return place.path;
  }

  /** Makes a hard link to something that this object has written. */
  makeLink(path: string, first: string): void {
    const link = this.#linkers.get(first);
    if (link === undefined) throw new Error(`it is a hard link to ${first}, which was not copied`);
    link(path);
  }

  /** Notes why an entry was not written. */
  skip(path: string, error: unknown): void {
    this.#firstProblem ??= printable(`"${path}" was not copied: ${fileProblem(error)}`);
    this.#problems++;
  }

  /** @throws ToolError if an entry was skipped */
  checkComplete(): void {
    if (this.#firstProblem === undefined) return;
    const more = this.#problems > 1 ? ` (${this.#problems - 1} more not copied)` : '';
    throw new ToolError(this.#firstProblem + more);
  }

  #parentOf(path: string): [parent: Directory, name: string] {
    const names = path.split('/');
    for (const name of names) {
      const problem = this.#platform.nameProblem(name);
      if (problem !== undefined) throw new Error(`${problem}; rename it`);
    }
    const name = names.pop() ?? '';
    return [names.reduce((parent, next) => this.#child(parent, next, 0o777), this.#root), name];
  }

  #child(parent: Directory, name: string, mode: number): Directory {
    const known = parent.children.get(name);
    if (known !== undefined) return known;
    const place = this.#claim(parent, name);
    try {
      if (place.existing === undefined) fs.mkdirSync(place.path, mode);
    } catch (error) {
      // Another run may be writing to the same directory.
      if (errorCode(error) !== 'EEXIST') throw error;
    }
    const existing = fs.lstatSync(place.path);
    if (!existing.isDirectory()) throw inTheWay({ ...place, existing }, 'a directory');
    const child = enter(place.path);
    parent.children.set(name, child);
    return child;
  }

  #placeOfFile(path: string): Place {
    const place = this.#claim(...this.#parentOf(path));
    checkIsFile(place);
    return place;
  }

  /**
   * File systems differ in which names they take for the same: by case, by Unicode normalization, or as
   * the short name of another. So the file system is asked: such a name exists, but is not listed.
   */
  #claim({ path: parent, untouched, written }: Directory, name: string): Place {
    const path = join(parent, name);
    const existing = fs.lstatSync(path, { throwIfNoEntry: false });
    const isFree =
      existing === undefined ||
      untouched.has(name) ||
      // HFS+ lists a name in another normalization than it was given.
      (!written.has(name.normalize()) && fs.readdirSync(parent).includes(name));
    if (!isFree) {
      throw new Error(
        `it would overwrite another file, which is also called ${path} on this file system; rename one of them`,
      );
    }
    untouched.delete(name);
    written.add(name.normalize());
    return { path, existing };
  }
}

function enter(path: string): Directory {
  const untouched = new Set(fs.readdirSync(path));
  return { path, untouched, written: new Set(), children: new Map() };
}

function remove({ path, existing }: Place): void {
  if (existing !== undefined) fs.unlinkSync(path);
}

function checkIsFile(place: Place): void {
  if (place.existing?.isFile() === false) throw inTheWay(place, 'a regular file');
}

function inTheWay({ path, existing }: Place, wanted: string): Error {
  const what = existing?.isSymbolicLink() === true ? 'a symbolic link' : `not ${wanted}`;
  return new Error(`${path} is ${what}; remove it, or copy to another directory`);
}
