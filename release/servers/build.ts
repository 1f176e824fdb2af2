/** Writes the servers' packages. Their declarations and notices take long, and come from the store. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../builder/checkout.ts';
import { digest, digestOfPath } from '../../builder/digest.ts';
import { installTools, portsWith } from '../../builder/gallery.ts';
import { copyFiles } from '../../builder/ports/files.ts';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { openStore } from '../../builder/store.ts';
import { stageNotices } from './notices.ts';
import { stageCode, stageTypes } from './stage.ts';

const digestsOf = (paths: string): string[] =>
  paths.split(' ').map((path) => digestOfPath(join(root, path), /\.test\.ts$/));

/** A folder for each server, since one run of the compiler makes all. */
export function declarations(): Promise<string> {
  const inputs = digestsOf('shim/src ports release/servers tsconfig.json package-lock.json');
  return openStore().entry('declarations', digest(...inputs), (directory) => {
    const servers = portsWith('server.ts');
    for (const { name } of servers) mkdirSync(join(directory, name));
    return stageTypes(directory, servers);
  });
}

/** Builds a server, and replaces a directory by its package `@backtab/NAME`. */
export async function stageServer(server: Recipe, directory: string): Promise<void> {
  await installTools([server]);
  const upstreams = await stageCode(server, directory);
  await stageNotices(server, upstreams, directory);
  copyFiles(join(await declarations(), server.name), directory);
}
