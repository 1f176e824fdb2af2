/** Turns a directory into an npm package. */
import { chmodSync, existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runTool } from '../../builder/toolchain/apt.ts';
import { nameProblem } from '../../shim/src/nodejs/host-directory/names.ts';
import { filesBelow, root, toolchain } from './files.ts';
import { checkCalls } from './trapping-calls.ts';

/** @throws Error for what would make a package depend on its build, or fail to install somewhere */
export function checkPortable(directory: string, localPaths: readonly string[]): void {
  if (!existsSync(join(directory, 'LICENSE'))) throw new Error(`${directory} has no LICENSE`);
  const folded = new Map<string, string>();
  for (const file of filesBelow(directory)) {
    const twin = folded.get(file.toLowerCase());
    if (twin !== undefined)
      throw new Error(`${twin} and ${file} are one file on macOS and Windows`);
    folded.set(file.toLowerCase(), file);
    if (file.split('/').some((name) => nameProblem(name, 'win32'))) {
      throw new Error(`Windows does not allow the file name ${file}`);
    }
    const content = readFileSync(join(directory, file));
    const named = localPaths.find((path) => content.includes(`${path}/`));
    if (named !== undefined) throw new Error(`${join(directory, file)} contains the path ${named}`);
  }
}

/**
 * Packs a directory. npm gives all files the same time and owner.
 *
 * @returns the name of the file that it has written to `destination`
 */
export async function pack(directory: string, destination: string): Promise<string> {
  checkPortable(directory, [root, toolchain]);
  const files = filesBelow(directory);
  checkCalls(files.map((file) => join(directory, file)));
  // Whatever the umask was.
  for (const path of files.map((file) => join(directory, file))) {
    chmodSync(path, statSync(path).mode & 0o100 ? 0o755 : 0o644);
  }
  const args = ['pack', '--json', '--ignore-scripts', '--pack-destination', destination];
  const report = await runTool('npm', args, directory);
  // cast: what `npm pack --json` prints, by its documentation.
  const [packed] = JSON.parse(report) as [{ filename: string; files: { path: string }[] }];
  // npm leaves out symbolic links and some names, without a word.
  const paths = new Set(packed.files.map(({ path }) => path));
  const lost = files.find((file) => !paths.has(file));
  if (lost !== undefined) throw new Error(`npm has left ${lost} out of ${packed.filename}`);
  return packed.filename;
}
