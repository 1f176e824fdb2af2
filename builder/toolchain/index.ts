/** What cli/launcher.mjs needs of the built tool for the commands of the toolchain. */
import { join } from 'node:path';
import { toolchainFromSource } from './from-source.ts';
import { setUpFromPackage } from './prebuilt.ts';
import { copySources } from './scripts.ts';
import { commonComponents, setUp, wantedComponents } from './setup.ts';

export { checkToolchain, defaultToolchain } from './prebuilt.ts';
export { requireBash } from './scripts.ts';

/** `backtab setup` of the installed package in `root`. */
export async function setUpInstalled(
  root: string,
  toolchain: string,
  words: readonly string[],
): Promise<void> {
  const wanted = wantedComponents(words);
  const isBuilt = wanted.includes('toolchain') && !(await setUpFromPackage(root, toolchain));
  const sources = isBuilt ? copySources(root, toolchain) : root;
  const compiler = isBuilt
    ? toolchainFromSource(join(sources, 'build/cli/link'), { toolRoot: root })
    : {};
  await setUp(sources, toolchain, commonComponents({}, compiler), wanted);
}
