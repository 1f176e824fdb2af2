/** Copies the files of ports. */
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/** The files below a directory, also behind symbolic links, as sorted relative paths. None if it is missing. */
export function filesBelow(directory: string): string[] {
  return (existsSync(directory) ? readdirSync(directory).sort() : []).flatMap((name) => {
    const found = statSync(join(directory, name), { throwIfNoEntry: false });
    if (found?.isDirectory())
      return filesBelow(join(directory, name)).map((file) => `${name}/${file}`);
    return found?.isFile() ? [name] : [];
  });
}

/**
 * Copies the files below a directory. Each appears whole, an unchanged one is left alone, and hard links
 * stay hard links.
 *
 * @param replaced - a text in the text files, and what it becomes
 * @returns the relative paths of the files
 */
export function copyFiles(
  from: string,
  to: string,
  replaced?: readonly [string, string],
): string[] {
  const files = filesBelow(from);
  const copies = new Map<bigint, string>();
  for (const file of files) {
    const target = join(to, file);
    let content = readFileSync(join(from, file));
    if (replaced !== undefined && content.includes(replaced[0]) && !content.includes(0)) {
      const [old = '', fresh = ''] = replaced.map((text) => Buffer.from(text).toString('latin1'));
      content = Buffer.from(content.toString('latin1').split(old).join(fresh), 'latin1');
    }
    const { ino, nlink, mode } = statSync(join(from, file), { bigint: true });
    const twin = copies.get(ino);
    if (nlink > 1) copies.set(ino, target);
    if (existsSync(target) && readFileSync(target).equals(content)) continue;
    mkdirSync(dirname(target), { recursive: true });
    const draft = `${target}.${process.pid}`;
    if (twin === undefined) writeFileSync(draft, content, { mode: mode & 0o100n ? 0o755 : 0o644 });
    else linkSync(twin, draft);
    renameSync(draft, target);
  }
  return files;
}
