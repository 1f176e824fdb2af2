/**
 * `node site/gallery-restore.ts ROOT` copies the gallery's programs and bundles from the store into a checkout,
 * and builds nothing. It prints a JSON object with what each other card lacks, by its id. It is a process of
 * its own because reading the recipes and computing their keys would block the demo's server.
 */
import { existsSync, globSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { toolchain } from '../builder/checkout.ts';
import { ToolError } from '../builder/errors.ts';
import { PortCache } from '../builder/ports/cache.ts';
import { cpuSecondsOf, linkCpuSecondsOf, wallSecondsOf } from '../builder/ports/estimates.ts';
import { copyFiles } from '../builder/ports/files.ts';
import { withDependencies, type Recipe } from '../builder/ports/recipe.ts';
import { openStore } from '../builder/store.ts';
import { textOf } from '../builder/toolchain/steps.ts';
import { bundleOf, serverNames } from './applications.ts';
import type { MissingBuild } from './src/gallery/entry.ts';
import { findBundle, sourcesKey, stampOf } from './stored-bundles.ts';

const root = resolve(process.argv[2] ?? '.');
const ports = new PortCache(root, toolchain);

/** `KIND/NAME` of each entry. A key needs the port's source, which must not be downloaded for nothing. */
const candidates = new Set(
  globSync('{bundles,libraries,programs,trees}/*', { cwd: openStore().directory }).map((path) =>
    path.replace(/-[\da-f]+$/, ''),
  ),
);

/** Many cards share a port, and each look hashes the toolchain's libraries. */
const answers = new Map<string, boolean>();

let ofSources: string | undefined;
const currentSources = (): string => (ofSources ??= sourcesKey(root));

async function isStored(
  recipe: Recipe,
  kind: 'libraries' | 'programs' | 'trees',
): Promise<boolean> {
  if (!recipe.functions.has(kind === 'libraries' ? 'build' : 'programs')) return true;
  if (!candidates.has(`${kind}/${recipe.name}`)) return false;
  try {
    return await (kind === 'trees' ? ports.isCompiled(recipe) : ports.isBuilt(recipe, kind));
  } catch (error) {
    // The entry is of another version, and the source of this one cannot be downloaded now.
    if (error instanceof ToolError) return false;
    throw error;
  }
}

async function lacking(
  recipes: readonly Recipe[],
  kind: Parameters<typeof isStored>[1],
): Promise<Recipe[]> {
  const found = [];
  for (const each of recipes) {
    const name = `${kind}/${each.name}`;
    if (!answers.has(name)) answers.set(name, await isStored(each, kind));
    if (!answers.get(name)) found.push(each);
  }
  return found;
}

async function estimate(programs: readonly Recipe[]): Promise<MissingBuild> {
  const libraries = withDependencies(programs.flatMap(({ depends }) => depends));
  const compiled = [
    ...(await lacking(programs, 'trees')),
    ...(await lacking(libraries, 'libraries')),
  ];
  const linked = programs.filter((each) => !compiled.includes(each));
  const parts = [...compiled.map(cpuSecondsOf), ...linked.map(linkCpuSecondsOf)];
  const seconds = wallSecondsOf(parts.reduce((sum, each) => sum + each, 0));
  return { isCompiled: compiled.length === 0, minutes: Math.ceil(seconds / 60) };
}

/** Copies a port with all its companions or not at all, since a card cannot tell that its `/bin` is partial. */
async function restorePrograms(recipe: Recipe): Promise<MissingBuild | undefined> {
  const all = ports.recipes.withCompanions([recipe]);
  const missing = await lacking(all, 'programs');
  if (missing.length > 0) return await estimate(missing);
  for (const each of all.filter(({ functions }) => functions.has('programs')).reverse())
    copyFiles(await ports.programs(each), join(root, 'build/gallery'));
  return undefined;
}

async function restoreApplication(recipe: Recipe): Promise<MissingBuild | undefined> {
  const { name, folder } = recipe;
  const target = bundleOf(root, name);
  if (existsSync(target) && textOf(stampOf(root, name)) === currentSources()) return undefined;
  const site = candidates.has(`bundles/${name}`) && findBundle(name, currentSources());
  if (site) {
    copyFiles(site, `${target}.${process.pid}`);
    rmSync(target, { recursive: true, force: true });
    renameSync(`${target}.${process.pid}`, target);
    writeFileSync(stampOf(root, name), currentSources());
    return undefined;
  }
  const servers = serverNames(folder).map((each) => ports.recipes.get(each));
  const missing = await lacking(ports.recipes.withCompanions(servers), 'programs');
  return { ...(await estimate([recipe, ...missing])), isCompiled: false };
}

// An entry may be evicted between the look and the copy.
process.env['BACKTAB_NO_BUILD'] = '1';
const missing: Record<string, MissingBuild | undefined> = {};
for (const file of globSync('*/{cluster,stack}.json', { cwd: ports.recipes.directory })) {
  const id = dirname(file);
  if (!existsSync(join(ports.recipes.directory, id, 'recipe.sh'))) continue;
  const restore = basename(file) === 'stack.json' ? restoreApplication : restorePrograms;
  try {
    missing[id] = await restore(ports.recipes.get(id));
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    console.error(`backtab: ${error.message}`);
  }
}
console.log(JSON.stringify(missing));
