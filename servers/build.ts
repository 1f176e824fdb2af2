/**
 * `node servers/build.ts DIRECTORY [NAME…]` writes the package `@backtab/NAME` to DIRECTORY/NAME, for the
 * named servers or for all that `make gallery` has built. `--list` prints the names of all servers.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { catalog } from './catalog.ts';
import { stageNotices } from './notices.ts';
import { packageOf, root, stageCode, stageTypes } from './stage.ts';

function isBuilt(name: string): boolean {
  return Object.values(packageOf(name).assets).every((path) => existsSync(join(root, path)));
}

function fail(message: string): never {
  console.error(`backtab: ${message}`);
  process.exit(2);
}

const [target, ...named] = process.argv.slice(2);
const all = Object.keys(catalog);
if (target === '--list') {
  console.log(all.join('\n'));
} else {
  if (target === undefined) fail('usage: node servers/build.ts DIRECTORY [NAME…], or --list');
  for (const name of named) {
    if (!all.includes(name)) fail(`there is no server "${name}"; choose from ${all.join(', ')}`);
    if (!isBuilt(name)) fail(`${name} is not built; run make gallery PROGRAM=${name}`);
  }
  const names = named.length > 0 ? named : all.filter(isBuilt);
  const directories = new Map(names.map((name) => [name, resolve(target, name)]));
  for (const [name, directory] of directories) {
    await stageCode(name, directory);
    stageNotices(name, directory);
  }
  stageTypes(directories);
}
