/**
 * Path resolution, which is what confines a program to its directory. The host is given one name at
 * a time, below a directory that is already held. It never sees `..` or a final slash, and never
 * follows a symbolic link.
 */
import fs, { type BigIntStats } from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';
import type { LastLink } from '../../disk/index.ts';
import { failWith } from '../../wasi/filesystem/error.ts';
import { escapeBytes, unescapeBytes } from './escapes.ts';
import { isSameFile, lstat, type HostFile } from './host-file.ts';
import type { HostMount } from './mount.ts';
import { nameProblem } from './names.ts';

/** Symbolic links followed in one path, and its length in bytes with the NUL, as on Linux. */
const MAX_LINKS_FOLLOWED = 40;
const MAX_PATH_LENGTH = 4096;

/** Where a path leads. It is valid until the function that receives it returns. */
export interface Place {
  readonly directory: HostFile;
  /** For the host. It may be passed only to calls that do not follow its last name. */
  readonly path: string;
  /** What is there, or undefined. */
  readonly stats: BigIntStats | undefined;
  /** The last component, if it is not a name. */
  readonly dots: '.' | '..' | undefined;
  readonly trailingSlash: boolean;
}

/**
 * Walks a relative path from `base`, which no step may leave, and passes its end to `use`.
 *
 * @param creates - A slash behind the last name fails with `is-directory`, as for `O_CREAT`.
 */
export function walk<T>(
  mount: HostMount,
  base: HostFile,
  path: string,
  lastLink: LastLink,
  use: (place: Place) => T,
  creates = false,
): T {
  if (!base.initial.isDirectory()) throw failWith('not-directory');
  if (path.includes('\0')) throw failWith('invalid');
  if (Buffer.byteLength(unescapeBytes(path)) >= MAX_PATH_LENGTH) throw failWith('name-too-long');
  const rest = components(path);
  let trailingSlash = path.endsWith('/');
  const follows = lastLink === 'follow' || (lastLink === 'followBeforeSlash' && trailingSlash);
  let linksLeft = MAX_LINKS_FOLLOWED;
  // `..` returns to the previous one of these, wherever the current one has been moved.
  const entered: HostFile[] = [];
  try {
    for (;;) {
      const name = rest.pop() ?? '.';
      const isLast = rest.length === 0;
      if (name === '..') {
        if (entered.length === 0) throw failWith('not-permitted');
        entered.pop()?.release();
      }
      const directory = entered.at(-1) ?? base;
      if (name === '.' || name === '..') {
        if (!isLast) continue;
        const own = `${directory.path}/.`;
        return use({ directory, path: own, stats: directory.stat(), dots: name, trailingSlash });
      }
      if (isLast && creates && trailingSlash) throw failWith('is-directory');
      const child = `${directory.path}/${checkName(mount, name)}`;
      const stats = lstat(child);
      if (stats?.isSymbolicLink() === true) {
        if (!isLast || follows) {
          if (linksLeft-- === 0) throw failWith('loop');
          const target = readLink(mount, child);
          rest.push(...components(target));
          if (isLast && target.endsWith('/')) trailingSlash = true;
          continue;
        }
      } else if (stats !== undefined && stats.dev !== directory.initial.dev) {
        if (mount.fileSystems.isHidden(stats.dev, child)) throw failWith('no-entry');
      }
      if (isLast) return use({ directory, path: child, stats, dots: undefined, trailingSlash });
      if (stats === undefined) throw failWith('no-entry');
      if (!stats.isDirectory()) throw failWith('not-directory');
      entered.push(mount.table.pin(child));
    }
  } finally {
    for (const directory of entered) directory.release();
  }
}

/** The status of what is at a place. */
export function existing({ stats, trailingSlash }: Place): BigIntStats {
  if (stats === undefined) throw failWith('no-entry');
  if (trailingSlash && !stats.isDirectory()) throw failWith('not-directory');
  return stats;
}

/** Passes the present name of an open file to `use`. It fails if that name is not in the mount. */
export function locate<T>(mount: HostMount, file: HostFile, use: (place: Place) => T): T {
  const path = relative(mount.root.visiblePath, file.visiblePath);
  if (isAbsolute(path) || path.split(sep)[0] === '..') throw failWith('no-entry');
  return walk(mount, mount.root, path.replaceAll(sep, '/') || '.', 'keep', (place) => {
    if (!isSameFile(existing(place), file.initial)) throw failWith('no-entry');
    return use(place);
  });
}

/** The target of the symbolic link at a place's path. */
export function readLink({ system }: HostMount, path: string): string {
  const target = escapeBytes(fs.readlinkSync(unescapeBytes(path), 'buffer'));
  return system === 'win32' ? target.replaceAll('\\', '/') : target;
}

/** The components of a relative path, last first. */
function components(path: string): string[] {
  if (path === '') throw failWith('no-entry');
  if (path.startsWith('/')) throw failWith('not-permitted');
  return path
    .split('/')
    .filter((name) => name !== '')
    .reverse();
}

function checkName({ system }: HostMount, name: string): string {
  // Windows would replace the bytes, so that two names became one.
  const isLost = !name.isWellFormed() || (system === 'win32' && unescapeBytes(name) !== name);
  if (isLost) throw failWith('illegal-byte-sequence');
  if (nameProblem(name, system) !== undefined) throw failWith('invalid');
  return name;
}
