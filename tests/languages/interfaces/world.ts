/** Gives a C program a world without wit-bindgen. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, runOk } from '../../support/sdk.ts';
import { directory } from './support.ts';

/** Resolves to the path of an assembly file that has the types of a world. */
export async function worldOf(wit: string, world: string): Promise<string> {
  const embed = [join(root, 'sdk/link/component-type.mjs'), wit, world];
  const path = join(directory, `${world}.s`);
  writeFileSync(path, (await runOk(process.execPath, embed)).stdout);
  return path;
}
