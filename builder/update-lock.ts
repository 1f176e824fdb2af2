/**
 * `make lock`: puts Debian's current files into sources.lock.json, for all downloads or the named ones.
 *
 *     node builder/update-lock.ts [RELEASE/source|binary|closure/PACKAGE…]
 */
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from './checkout.ts';
import { ToolError } from './errors.ts';
import { downloadsOf, Recipes } from './ports/recipe.ts';
import { closures } from './setup/components.ts';
import { currentFiles, lock, lockName, type DebianRequest } from './toolchain/debian.ts';
import { say } from './toolchain/steps.ts';

const ofPorts = new Recipes(root).all().flatMap(downloadsOf);

function requestOf(entry: string): DebianRequest {
  const known = [...Object.values(closures), ...ofPorts].find((each) => lockName(each) === entry);
  if (known?.closure !== undefined) return known;
  const [, release = '', kind, name] = /^(\w+)\/(source|binary)\/([^/]+)$/.exec(entry) ?? [];
  if (name === undefined) throw new ToolError('name a download as in bookworm/source/redis');
  return { name, release, isBinary: kind === 'binary' };
}

const named = process.argv.slice(2);
const all = [...Object.keys(lock), ...ofPorts.map(lockName)];
const updated = { ...lock };
for (const entry of new Set(named.length > 0 ? named : all)) {
  try {
    const files = await currentFiles(requestOf(entry));
    if (
      entry.includes('/source/') &&
      Object.keys(files).length < Object.keys(lock[entry] ?? {}).length
    )
      throw new ToolError("it would lose Debian's patches; try another mirror");
    const added = Object.keys(files).filter((path) => lock[entry]?.[path] !== files[path]);
    if (added.length > 0) console.log(`${entry}: ${added.map((path) => basename(path)).join(' ')}`);
    updated[entry] = files;
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    say(`${entry} was not updated: ${error.message}`);
    process.exitCode = 1;
  }
}
const sorted = Object.fromEntries(Object.entries(updated).sort(([a], [b]) => (a < b ? -1 : 1)));
writeFileSync(join(root, 'builder/sources.lock.json'), `${JSON.stringify(sorted, null, 2)}\n`);
