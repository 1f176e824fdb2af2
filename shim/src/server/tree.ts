/** Trees of the user's files: given as contents, or as a directory of this machine. */
import type { Stats } from 'node:fs';
import { HeldFiles, readKeepingLocks } from '../common/held-files.ts';
import { leavesOut } from '../common/special-files.ts';
import { xxh32 } from '../disk/commit/checksum.ts';
import type { Reader } from '../json.ts';
import { warnOnce } from '../warn-once.ts';
import { isUrl, locate, nameOf } from './locations.ts';
import type { Files } from './options.ts';
import { files } from './read-options.ts';
import { bytesOf } from './text.ts';

/** A file whose contents may be costly to get. */
export interface Entry {
  /** It changes with the contents. */
  readonly digest: string;
  /** Resolves to the contents. */
  read(): Promise<Uint8Array>;
}

/** Files by relative path. That of an empty directory ends in a slash. */
export type Tree = Map<string, Entry>;

/** What a project's directory has for the tools of its machine. Python's bytecode is valid only with its source's time. */
const UNWANTED = new Set(['.git', '__pycache__', 'node_modules']);

/** An entry for contents that are at hand. */
export function entryOf(data: string | Uint8Array): Entry {
  const bytes = bytesOf(data);
  return {
    digest: `${xxh32(bytes, 0, bytes.length, 0).toString(36)}-${bytes.length}`,
    read: () => Promise.resolve(bytes),
  };
}

/** Whether a value is a path or a URL. */
export function isLocation(value: unknown): value is string | URL {
  return typeof value === 'string' || isUrl(value);
}

/** Whether a location is a directory of this machine. */
export function isDirectory(url: URL): boolean {
  if (url.protocol !== 'file:') return false;
  const status = process
    .getBuiltinModule('node:fs')
    .statSync(nameOf(url), { throwIfNoEntry: false });
  return status?.isDirectory() ?? false;
}

/** Whether a relative path stays below its directory. */
export function staysBelow(path: string): boolean {
  return !path.split('/').includes('..');
}

/** Reads an option for `userFiles.treeOf`. */
export const directory: Reader<unknown> = (value) => {
  if (isLocation(value.raw)) return;
  const outside = Object.keys(files(value)).find((path) => !staysBelow(path));
  if (outside !== undefined) throw value.error(`the path "${outside}" leads out of its directory`);
};

/** The tree of the given files, or of a directory of this machine. Any other location is an error. */
export function treeOf(source: Files | string | URL): Tree {
  if (isLocation(source)) return directoryTree(locate(source));
  const entries = Object.entries(source)
    .filter(([path]) => !path.split('/').includes('__pycache__'))
    .map(([path, data]) => [path.replace(/^(\.?\/)+/, ''), entryOf(data)] as const);
  return new Map(entries.filter(([path]) => path !== ''));
}

function directoryTree(url: URL): Tree {
  if (!isDirectory(url)) {
    const problem =
      url.protocol === 'file:'
        ? 'is not a directory; check the path'
        : "cannot be listed, as it is not a directory of this machine; give its files by name, as in { 'src/main': text }";
    throw Object.assign(new Error(`${nameOf(url)} ${problem}`), { code: 'ENOENT' });
  }
  const tree: Tree = new Map();
  const held = new HeldFiles();
  for (const [name, { path, status }] of walk(nameOf(url))) {
    if (name.endsWith('/')) tree.set(name, entryOf(''));
    else if (status === undefined) warnOnce(`"${path}" is a broken link, so it is left out`);
    else if (!leavesOut(path, status, warnOnce))
      tree.set(name, entryOf(readKeepingLocks(path, held)));
  }
  return tree;
}

/** The relative paths of the files below a directory of this machine, also of broken links. None is read. */
export function pathsBelow(url: URL): string[] {
  return Array.from(walk(nameOf(url)), ([name]) => name).filter((name) => !name.endsWith('/'));
}

/**
 * Yields the relative path of all that is not a directory, and of each empty directory.
 *
 * @param above - The real paths of the directories that lead here.
 */
function* walk(
  folder: string,
  prefix = '',
  above: readonly string[] = [],
): Generator<[string, { path: string; status?: Stats | undefined }]> {
  // Not an import, which bundlers for pages would try to resolve.
  const fs = process.getBuiltinModule('node:fs');
  const names = fs.readdirSync(folder).sort();
  const real = fs.realpathSync(folder);
  // A link may lead back up. A virtual environment has this machine's interpreter.
  if (above.includes(real) || (prefix !== '' && names.includes('pyvenv.cfg'))) return;
  if (names.length === 0 && prefix !== '') yield [prefix, { path: folder }];
  for (const name of names.filter((each) => !UNWANTED.has(each))) {
    const path = `${folder}/${name}`;
    const status = fs.statSync(path, { throwIfNoEntry: false });
    if (status?.isDirectory()) yield* walk(path, `${prefix}${name}/`, [...above, real]);
    else yield [prefix + name, { path, status }];
  }
}
