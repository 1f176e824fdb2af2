/** Packs files of this machine as a tar archive for a disk or an image. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Readable } from 'node:stream';
import type { TarHeader } from 'modern-tar';
import { packTar } from 'modern-tar/fs';
import { startsAsProgram } from '../../../../shim/src/tool/files.ts';
import { checkPackedPath } from './host-names.ts';
import { leavesOut } from './special-files.ts';
import { thisPlatform, type Platform } from '../../../../builder/platform.ts';

/** A file or a tree, and its name in the archive. */
export interface PackedFile {
  readonly type: 'file' | 'directory';
  readonly source: string;
  readonly target: string;
}

/**
 * Packs what is in a directory.
 *
 * @param command - takes an archive instead, for names that cannot be packed
 */
export function packDirectory(
  directory: string,
  command: string,
  platform = thisPlatform(),
): Readable {
  return packTar(directory, {
    filter: (path, stats) =>
      !leavesOut(path, stats) && checkPackedPath(relative(directory, path), command),
    map: (header) => forLinux(header, (name) => join(directory, name), platform),
  });
}

/** Packs files and trees, whose names the caller has checked. */
export function packFiles(files: readonly PackedFile[], platform = thisPlatform()): Readable {
  const sourceOf = (name: string): string | undefined => {
    const [top, ...below] = name.split('/');
    const trees = files.filter(({ target }) => target === top);
    // Trees of the same name are merged, and the last one wins.
    return trees.map(({ source }) => join(source, ...below)).findLast((path) => existsSync(path));
  };
  return packTar([...files], {
    filter: (path, stats) => !leavesOut(path, stats),
    map: (header) => forLinux(header, sourceOf, platform),
  });
}

/** Where files have no modes, their contents decide which are executable, as for `--file`. */
function forLinux(
  header: TarHeader,
  sourceOf: (name: string) => string | undefined,
  platform: Platform,
): TarHeader {
  if (platform.hasModes) return header;
  const { type, name, mode = 0o666, linkname = '' } = header;
  if (type === 'directory') return { ...header, mode: 0o755 };
  if (type === 'symlink')
    return { ...header, mode: 0o777, linkname: platform.withSlashes(linkname) };
  const source = sourceOf(name);
  const isProgram = source !== undefined && startsAsProgram(startOf(source));
  return { ...header, mode: (mode & 0o644) | (isProgram ? 0o111 : 0) };
}

function startOf(path: string): Uint8Array {
  const fd = openSync(path, 'r');
  try {
    const start = new Uint8Array(4);
    return start.subarray(0, readSync(fd, start));
  } finally {
    closeSync(fd);
  }
}
