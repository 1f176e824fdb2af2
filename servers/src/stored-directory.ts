/** The files of a mounted directory of this machine, as a server's launcher needs them. */

/** What a named disk and a directory of this machine have in common. */
export interface StoredFiles {
  read(path: string): Promise<Uint8Array>;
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
  const isUrl = typeof directory !== 'string' || /^file:/i.test(directory);
  const root = isUrl ? process.getBuiltinModule('node:url').fileURLToPath(directory) : directory;
  const inside = async (path: string): Promise<string> => {
    const real = await fs.realpath(join(root, path));
    if (!(real + sep).startsWith(join(await fs.realpath(root), sep))) throw missing();
    return real;
  };
  return {
    read: async (path) => fs.readFile(await inside(path)),
    list: async (path) => (await fs.readdir(await inside(path))).map((name) => ({ path: name })),
    async stat(path) {
      const { ino, mtime } = await fs.stat(await inside(path));
      return { ino, modified: mtime };
    },
    async write(path, bytes) {
      const target = join(await inside(dirname(path)), basename(path));
      const temporary = `${target}.${crypto.randomUUID()}`;
      await fs.writeFile(temporary, bytes, { flag: 'wx', flush: true });
      await fs.rename(temporary, target);
    },
  };
}
