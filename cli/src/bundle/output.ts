/** Writes a bundle into a directory, which may also have an earlier one and files of the user's. */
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
import { fileError, ToolError } from '../../../builder/errors.ts';

/** Lists the files that the last run has written, one on a line. Only these are replaced or removed. */
export const LISTING = 'backtab-files.txt';

/** The paths that a bundle can have. A listing that was edited must not remove others. */
const OWN_PATH =
  /^(index\.html|service-worker\.js|(files|runtime|licenses)(\/(?!\.\.?(\/|$))[^/\\]+)+)$/;

/** @throws ToolError if that would replace a file of the user's, or if a file cannot be written */
export function writeSite(
  directory: string,
  files: ReadonlyMap<string, Uint8Array | string>,
): void {
  const at = (path: string): string => join(directory, path);
  try {
    const listed = existsSync(at(LISTING)) ? readFileSync(at(LISTING), 'utf8').split(/\r?\n/) : [];
    const old = listed.filter((path) => OWN_PATH.test(path));
    const foreign = [...files.keys()].find((path) => !old.includes(path) && existsSync(at(path)));
    if (foreign !== undefined) {
      throw new ToolError(
        `${at(foreign)} exists, and is not part of a bundle; remove it, or choose another directory`,
      );
    }
    const list = (paths: Iterable<string>): void =>
      writeFileSync(at(LISTING), `${[...new Set(paths)].sort().join('\n')}\n`);
    mkdirSync(directory, { recursive: true });
    // If this run is interrupted, the next one still knows all files.
    list([...old, ...files.keys()]);
    for (const [path, content] of files) {
      mkdirSync(dirname(at(path)), { recursive: true });
      writeFileSync(at(path), content);
    }
    // Old files may have what the user has just excluded. A page that misses them loads the new version.
    for (const path of old.filter((each) => !files.has(each) && existsSync(at(each)))) {
      rmSync(at(path));
      for (
        let folder = dirname(path);
        readdirSync(at(folder)).length === 0;
        folder = dirname(folder)
      )
        rmdirSync(at(folder));
    }
    list(files.keys());
  } catch (error) {
    throw fileError(directory, error);
  }
}
