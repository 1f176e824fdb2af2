/** Makes the image of the libraries, with their bytecode. */
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as python from '../python-3.13/server.ts';

/** @param project - The directory with the files of the recipe. */
export async function prepare(project: string): Promise<void> {
  // cast: the package is the bundle of that source.
  const { makeImage } = createRequire(join(project, 'stack.json'))(
    '@backtab/python-3.13',
  ) as typeof python;
  const packages = join(project, 'packages');
  writeFileSync(`${packages}.img`, await makeImage([packages]));
  rmSync(packages, { recursive: true });
}
