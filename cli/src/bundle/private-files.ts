/** Finds the files that a bundle publishes, although that was probably not intended. */
import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { messageOf } from '../../../builder/errors.ts';
import {
  GitIgnores,
  isWithin,
  machineSource,
  pathsUpTo,
  type Cluster,
  type Source,
} from '../../../shim/src/tool/cluster.ts';
import { printable } from '../common/output/terminal.ts';
import { LISTING } from './output.ts';

/** What projects have that is rarely meant to be published. */
const PRIVATE_NAME = /^(\.env(\..+)?|\.git|node_modules)$/;

/** The marks of a virtual environment, and of another bundle, which may have files that are now excluded. */
const PRIVATE_MARKS = ['pyvenv.cfg', LISTING];

/** How many files of a directory a warning names. */
const NAMED_FILES = 20;

const real = (path: string): string => realpathSync.native(path);
const isLink = (path: string): boolean => lstatSync(path).isSymbolicLink();

/** Records what is read for a cluster file, and then warns of it. */
export class PublishedFiles {
  readonly #cluster: string;
  readonly #folder: string;
  readonly #site: string;
  readonly #files = new Set<string>();
  readonly #programs = new Set<string | undefined>();
  /** The copied directories, each with the test of what it leaves out. */
  readonly #directories = new Map<string, (path: string) => boolean>();
  /** All that is copied from them. */
  readonly #listed = new Set<string>();
  readonly #git = new GitIgnores();
  #gitProblem: string | undefined;

  /** The files of this machine, without the site's last version. */
  readonly source: Source = {
    ...machineSource,
    read: (path) => {
      if (path !== this.#cluster) this.#files.add(path);
      return machineSource.read(path);
    },
    list: async (directory, isExcluded, warn) => {
      if (this.#isSite(directory))
        throw new Error('the site would contain itself; write it to another directory');
      const listing = await machineSource.list(
        directory,
        (path) => isExcluded(path) || this.#isSite(path),
        warn,
      );
      this.#directories.set(directory, isExcluded);
      for (const path of listing.values()) this.#listed.add(path);
      return listing;
    },
  };

  constructor(clusterFile: string, site: string) {
    this.#cluster = clusterFile;
    this.#folder = dirname(resolve(clusterFile));
    this.#site = existsSync(site) ? real(site) : resolve(site);
  }

  /** Exempts the nodes' programs, which git normally ignores. */
  allowPrograms({ nodes }: Cluster): void {
    for (const { path } of nodes) this.#programs.add(path);
  }

  /** One line for each suspect file, link or directory. */
  warnings(): string[] {
    const reasons = new Map<string, string | undefined>();
    const isSuspect = (path: string): boolean => {
      if (!reasons.has(path)) reasons.set(path, this.#reasonFor(path));
      return reasons.get(path) !== undefined;
    };
    const groups = new Map<string, string[]>();
    for (const file of [...this.#files].filter((each) => !this.#programs.has(each)).sort()) {
      for (const path of pathsUpTo(this.#folder, file).filter(isSuspect)) {
        if (!groups.has(path)) groups.set(path, []);
        if (file !== path) groups.get(path)?.push(relative(dirname(path), file));
      }
    }
    const lines = Array.from(groups, ([path, files]) => {
      const remedy = this.#remedyFor(path);
      return `every visitor can read ${path}${summaryOf(files)}${reasons.get(path)}; to leave it out, ${remedy}`;
    });
    if (this.#gitProblem !== undefined)
      lines.push(`the site may have ignored files, since ${this.#gitProblem}`);
    return lines.map(printable);
  }

  /** Either may be named through a link. */
  #isSite(path: string): boolean {
    return existsSync(path) && real(path) === this.#site;
  }

  /** A clause that says why a path is suspect. It is empty if the name says that. */
  #reasonFor(path: string): string | undefined {
    const target = isLink(path) ? real(path) : undefined;
    if (target !== undefined && !this.#isInProject(target))
      return `, which links out of the project to ${target}`;
    if (this.#isIgnored(path)) return ', which git ignores';
    if (target !== undefined && this.#isExcluded(target))
      return `, which links to the excluded ${target}`;
    const isCopied = this.#listed.has(path) || this.#files.has(path);
    const isPrivate =
      [path, target ?? path].some((each) => PRIVATE_NAME.test(basename(each))) ||
      PRIVATE_MARKS.some((name) => this.#files.has(join(path, name)));
    const isInLibrary = relative(this.#folder, dirname(path)).split(sep).includes('node_modules');
    return isCopied && isPrivate && !isInLibrary ? '' : undefined;
  }

  /** The project is the cluster file's folder, and the copied directories that no link leads to. */
  #isInProject(target: string): boolean {
    return [this.#folder, ...this.#directories.keys()].some(
      (each) => isWithin(real(each), target) && !pathsUpTo(this.#folder, each).some(isLink),
    );
  }

  #isExcluded(target: string): boolean {
    return [...this.#directories].some(([directory, isExcluded]) =>
      pathsUpTo(directory, resolve(directory, relative(real(directory), target)))
        .filter(existsSync)
        .some(isExcluded),
    );
  }

  #isIgnored(path: string): boolean {
    try {
      return this.#gitProblem === undefined && this.#git.matches(path, this.#folder);
    } catch (error) {
      this.#gitProblem = messageOf(error);
      return false;
    }
  }

  #remedyFor(path: string): string {
    if (!this.#listed.has(path)) return 'remove it from the cluster file';
    if (this.#isIgnored(path)) return 'set "gitignore": true';
    return `add ${JSON.stringify(basename(path).replaceAll(/^!|[?[{\\]/g, '*'))} to the key "exclude"`;
  }
}

function summaryOf(files: readonly string[]): string {
  if (files.length === 0) return '';
  if (files.length > NAMED_FILES) return ` (${files.length} files, which --list names)`;
  return ` (${files.join(', ')})`;
}
