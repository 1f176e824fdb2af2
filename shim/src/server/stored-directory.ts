/** The files of a mounted directory of this machine, as a server's launcher needs them. */
import { readKeepingLocks } from '../common/held-files.ts';
import type { FrozenFiles } from '../page/frozen-disks.ts';
import { makeDirectory, replaceEntry, syncDirectory } from './replace-file.ts';

/** What a named disk and a directory of this machine have in common. */
export interface StoredFiles {
  read(path: string): Promise<Uint8Array>;
  readAll?(paths: readonly string[]): Promise<(Uint8Array | undefined)[]>;
  list(path: string): Promise<readonly { readonly path: string }[]>;
  stat(path: string): Promise<{ readonly ino: number; readonly modified: Date }>;
  /** Replaces a file atomically. */
  write(path: string, bytes: Uint8Array<ArrayBuffer>): Promise<void>;
}

/**
 * Opens a directory by its path or `file:` URL. A symbolic link that leads out of it counts as
 * missing, because an earlier run of the server may have created it.
 *
 * @throws Error with the code `ENOENT` in a page, where `spawn` then explains the problem.
 */
export function storedDirectory(directory: URL | string): StoredFiles {
  const missing = (): Error => Object.assign(new Error('no such file'), { code: 'ENOENT' });
  // Not imports, which a bundler for browsers would refuse.
  if (typeof process === 'undefined' || !('getBuiltinModule' in process)) throw missing();
  const fs = process.getBuiltinModule('node:fs/promises');
  const { basename, dirname, join, sep } = process.getBuiltinModule('node:path');
  const root = pathOf(directory);
  const inside = async (path: string): Promise<string> => {
    const real = await fs.realpath(join(root, path));
    if (!(real + sep).startsWith(join(await fs.realpath(root), sep))) throw missing();
    return real;
  };
  return {
    read: async (path) => readKeepingLocks(await inside(path)),
    list: async (path) => (await fs.readdir(await inside(path))).map((name) => ({ path: name })),
    async stat(path) {
      const { ino, mtime } = await fs.stat(await inside(path));
      return { ino, modified: mtime };
    },
    async write(path, bytes) {
      // A new file is a copy of one that may be private, or a record of such files.
      await replaceEntry(join(await inside(dirname(path)), basename(path)), bytes, 0o600);
    },
  };
}

/** The permissions of what a rename to this path would replace, unless that is a link. */
async function permissionsAt(path: string): Promise<number | undefined> {
  const fs = process.getBuiltinModule('node:fs/promises');
  const status = await fs.lstat(path).catch(() => undefined);
  return status?.isSymbolicLink() === false ? status.mode & 0o777 : undefined;
}

function pathOf(directory: URL | string): string {
  const isUrl = typeof directory !== 'string' || /^file:/i.test(directory);
  return isUrl ? process.getBuiltinModule('node:url').fileURLToPath(directory) : directory;
}

/**
 * Copies the files and directories at `from` to a new path `to` in a directory. The copy gets its name when
 * it is complete and durable. Nothing is written through a symbolic link, which may lead anywhere.
 */
export async function copyToDirectory(
  files: FrozenFiles,
  from: string,
  directory: URL | string,
  to: string,
): Promise<void> {
  // `spawn` explains what is wrong with a directory in a page, or with one that is missing.
  if (typeof process === 'undefined' || !('getBuiltinModule' in process)) return;
  const fs = process.getBuiltinModule('node:fs/promises');
  const { join } = process.getBuiltinModule('node:path');
  let parent = await fs.realpath(pathOf(directory)).catch(() => undefined);
  if (parent === undefined) return;
  const names = to.split('/').filter(Boolean);
  for (const name of names.slice(0, -1)) {
    parent = join(parent, name);
    const existing = await fs.lstat(parent).catch(() => undefined);
    if (existing === undefined) await makeDirectory(parent);
    else if (!existing.isDirectory())
      throw Object.assign(new Error(`${parent} is not a directory; remove it`), {
        code: 'ENOTDIR',
      });
  }
  const target = join(parent, names.at(-1) ?? '');
  if ((await fs.readdir(target).catch(() => [])).length > 0) {
    const message = `the new data directory ${target} is not empty; start again if another server has just created it, or else empty it`;
    throw Object.assign(new Error(message), { code: 'ENOTEMPTY' });
  }
  const temporary = `${target}.new`;
  await fs.rm(temporary, { recursive: true, force: true });
  const entries = await files.tree(from);
  const directories = entries.filter(({ type }) => type === 'directory');
  // The copy may replace an empty directory that the user has made private.
  const allowed = 0o7700 | ((await permissionsAt(target)) ?? 0o777);
  for (const { path, mode } of directories)
    await fs.mkdir(join(temporary, path), { mode: mode & allowed });
  const pending = entries.filter(({ type }) => type === 'file').values();
  // On macOS, each sync of Node.js empties the drive's cache, which is slow. O_SYNC only hands the data to the
  // drive there, and the syncs of the directories then flush all of it, with the names. Windows cannot sync those.
  // Bun and Deno reimplement node:fs, and might drop the flag.
  const { O_CREAT, O_EXCL, O_SYNC, O_WRONLY } = fs.constants;
  const durably =
    process.platform === 'win32' || 'bun' in process.versions || 'deno' in process.versions
      ? { flag: 'wx', flush: true }
      : { flag: O_WRONLY | O_CREAT | O_EXCL | O_SYNC };
  const copyFiles = async (): Promise<void> => {
    for (const { path, mode } of pending) {
      const bytes = await files.read(`${from}/${path}`);
      await fs.writeFile(join(temporary, path), bytes, { mode, ...durably });
    }
  };
  // Concurrent writes share the file system's commits.
  await Promise.all(Array.from({ length: 8 }, copyFiles));
  for (const { path } of directories) await syncDirectory(join(temporary, path));
  // Windows renames nothing over a directory, even an empty one. The rename reports any other obstacle.
  if (process.platform === 'win32') await fs.rmdir(target).catch(() => undefined);
  await fs.rename(temporary, target);
  await syncDirectory(parent);
}
