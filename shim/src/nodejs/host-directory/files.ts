/** Whole files and trees of a host directory, for a node's options `files` and `outputs`. */
import fs from 'node:fs';
import { readAt, writeAt } from '../../disk/store/file/io.ts';
import { failWith } from '../../wasi/filesystem/error.ts';
import { codeOf } from './errors.ts';
import { escapeBytes, unescapeBytes } from './escapes.ts';
import { withExecute } from './first-mode.ts';
import type { HostFile } from './host-file.ts';
import type { HostMount } from './mount.ts';
import { existing, walk, type Place } from './walk.ts';

const { O_CREAT, O_RDONLY, O_WRONLY } = fs.constants;

/** Writes a file and the directories on its way. A path that ends in `/` has only directories. */
export function writeFile(
  mount: HostMount,
  path: string,
  bytes: Uint8Array,
  isProgram: boolean,
): void {
  if (mount.readOnly) throw failWith('read-only');
  for (let end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
    walk(mount, mount.root, path.slice(0, end), 'follow', (place) => {
      if (place.stats === undefined) fs.mkdirSync(unescapeBytes(place.path), 0o755);
      else if (!place.stats.isDirectory()) throw failWith('not-directory');
    });
  }
  if (path.endsWith('/')) return;
  walk(mount, mount.root, path, 'follow', (place) => {
    if (place.stats?.isFile() === false) throw failWith('exist');
    withFile(mount.table.open(place.path, O_WRONLY | O_CREAT), ({ fd, initial }) => {
      // Without the set-ID bits, which root's writes would keep.
      const permissions = Number(initial.mode) & 0o777;
      const mode = isProgram ? withExecute(permissions, mount.umask) : permissions;
      if (mode !== (Number(initial.mode) & 0o7777)) fs.fchmodSync(fd, mode);
      fs.ftruncateSync(fd);
      writeAt(fd, 0, [bytes]);
    });
  });
}

/**
 * The regular files and directories at and below a path, each with what follows that path in its own.
 * A directory's ends in `/`. What does not exist is left out.
 */
export function readTree(mount: HostMount, path: string): [suffix: string, bytes: Uint8Array][] {
  const found: [string, Uint8Array][] = [];
  const read = (suffix: string, place: Place): void => {
    if (existing(place).isFile()) {
      withFile(mount.table.open(place.path, O_RDONLY), ({ fd, initial }) => {
        found.push([suffix, readAt(fd, 0, Number(initial.size))]);
      });
    } else if (existing(place).isDirectory()) {
      found.push([`${suffix}/`, new Uint8Array(0)]);
      withFile(mount.table.pin(place.path), (directory) => {
        const names = fs.readdirSync(unescapeBytes(directory.path), 'buffer').map(escapeBytes);
        for (const name of names) visit(directory, name, `${suffix}/${name}`);
      });
    }
  };
  const visit = (base: HostFile, below: string, suffix: string): void => {
    try {
      walk(mount, base, below, 'keep', (place) => read(suffix, place));
    } catch (error) {
      if (codeOf(error) !== 'no-entry') throw error;
    }
  };
  visit(mount.root, path, '');
  return found;
}

function withFile(file: HostFile, use: (file: HostFile) => void): void {
  try {
    use(file);
  } finally {
    file.release();
  }
}
