/** Builds the projects in this folder, which vendor the upstream archives that Debian keeps. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { root, toolchain } from '../../../builder/checkout.ts';
import { digest } from '../../../builder/digest.ts';
import { libraryKey, linkerKey } from '../../../builder/ports/keys.ts';
import { download, lock, unpack } from '../../../builder/toolchain/debian.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { runOk } from '../../support/sdk.ts';

// An installed package would look for a toolchain of its own.
process.env['BACKTAB_TOOLCHAIN'] = toolchain;

/** Unpacks the source of `PACKAGE` or `PACKAGE/RELEASE`, without Debian's patches. */
export async function unpackSource(source: string, directory: string): Promise<void> {
  const [name = '', release = 'trixie'] = source.split('/');
  await unpack((await download({ name, release })).path, directory);
}

/** A path for a source tree that a project vendors. */
export const vendored = (name: string): string => join(root, 'build/libraries/sources', name);

/**
 * Builds a project. That takes long, so a build continues as long as the toolchain stays the same.
 *
 * @param trees - the names of its {@link vendored} trees, which CMake gets as `NAME_SOURCE`
 * @param prepare - adds what else it needs
 * @returns the build directory
 */
export async function buildProject(
  project: string,
  trees: readonly string[],
  prepare?: () => Promise<void>,
): Promise<string> {
  const directory = join(root, 'build/libraries', project);
  const inputs = [libraryKey(root, toolchain), linkerKey(toolchain), JSON.stringify(lock)];
  const stamp = join(directory, digest(backtabCommand, ...inputs));
  if (!existsSync(stamp)) {
    for (const old of [directory, ...trees.map(vendored)])
      rmSync(old, { recursive: true, force: true });
    for (const tree of trees) await unpackSource(tree, vendored(tree));
    await prepare?.();
    mkdirSync(directory);
    writeFileSync(stamp, '');
  }
  const cmake = (...args: string[]) => runOk(backtabCommand, ['cmake', ...args]);
  const sources = trees.map((tree) => `-D${tree.toUpperCase()}_SOURCE=${vendored(tree)}`);
  await cmake('-G', 'Ninja', '-S', join(import.meta.dirname, project), '-B', directory, ...sources);
  await cmake('--build', directory, `-j${availableParallelism()}`);
  return directory;
}
