/**
 * The cache of built ports, in the toolchain's directory. Each port has a directory there:
 *
 *     source/, sources/, native/    the trees of its build, kept if it has programs to link
 *     prefix/                       the libraries that it depends on
 *     library/                      what it installs, with a placeholder for the prefix
 *     out/                          its programs
 *     built, linked                 the keys of these two, written last
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ToolError } from '../errors.ts';
import { isExecutable } from '../executables.ts';
import { thisPlatform } from '../platform.ts';
import { download, unpack, type DebianFile, type DebianRequest } from '../toolchain/debian.ts';
import { withLock } from '../toolchain/lock.ts';
import { prefixPlaceholder } from '../toolchain/sdk-package.ts';
import { copyFiles } from './files.ts';
import { digest, libraryKey, linkerKey, recipeKey } from './keys.ts';
import { Recipes, withDependencies, type Recipe } from './recipe.ts';
import { Steps } from './steps.ts';

/** Debug information, which some projects ask for, would name the toolchain's directory. */
const OPTIMIZED = '-O2 -g0';

/** The variables with which the user has chosen other flags than those of a release. */
export function chosenFlags(): Record<string, string> {
  return Object.fromEntries(
    ['CFLAGS', 'CXXFLAGS', 'CPPFLAGS', 'LDFLAGS'].flatMap((name) => {
      const value = process.env[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

/** The Debian packages of the tools that these ports need and this machine lacks, by tool. */
export function missingTools(recipes: readonly Recipe[]): Map<string, string> {
  const tools = withDependencies(recipes).flatMap((recipe) => recipe.tools);
  const missing = tools.filter(
    ([tool = '']) => !thisPlatform().commandPlaces(tool).some(isExecutable),
  );
  return new Map(missing.map(([tool = '', name = tool]) => [tool, name]));
}

/** How a {@link PortCache} builds. */
export interface CacheOptions {
  /** As {@link chosenFlags} returns them. By default ports are built as for a release. */
  readonly flags?: Readonly<Record<string, string>>;
  /** The directory with the library of one of backtab's ports, if that need not be built. */
  readonly prebuilt?: (name: string) => string | undefined;
}

/** Builds ports unless they are up to date. */
export class PortCache {
  readonly recipes: Recipes;
  readonly #root: string;
  readonly #toolchain: string;
  readonly #options: CacheOptions;
  readonly #keys = new Map<Recipe, string>();
  #steps: Steps | undefined;
  #libraryKey: string | undefined;

  constructor(root: string, toolchain: string, options: CacheOptions = {}) {
    this.recipes = new Recipes(root);
    this.#root = root;
    this.#toolchain = toolchain;
    this.#options = options;
  }

  /** How builds run on this machine. */
  get steps(): Steps {
    return (this.#steps ??= new Steps(this.#root, this.#toolchain));
  }

  /** Downloads the archive with a port's source. Resolves to undefined if it has none. */
  async source({ source }: Recipe): Promise<DebianFile | undefined> {
    return source && (await this.#download(source));
  }

  /** Puts the unchanged source of a port into a directory. */
  async unpack(recipe: Recipe, directory: string): Promise<void> {
    const source = await this.source(recipe);
    mkdirSync(directory, { recursive: true });
    if (source !== undefined) await unpack(source.path, directory);
  }

  /** A digest of all that a port's objects depend on, apart from the flags. */
  async key(recipe: Recipe): Promise<string> {
    const known = this.#keys.get(recipe);
    if (known !== undefined) return known;
    const parts = [
      (this.#libraryKey ??= libraryKey(this.#root, this.#toolchain)),
      // Without the function `build`, it is `programs` that compiles.
      recipeKey(recipe, this.recipes.directory, !recipe.functions.has('build')),
    ];
    for (const each of [recipe, ...recipe.sources])
      parts.push((await this.source(each))?.sha256 ?? '');
    for (const each of recipe.binaries) parts.push((await this.#download(each)).sha256);
    for (const each of recipe.depends) parts.push(this.#prebuilt(each) ?? (await this.key(each)));
    this.#keys.set(recipe, digest(...parts));
    return digest(...parts);
  }

  /** Builds a port's library. Resolves to the directory with its files, which is missing if it has none. */
  async library(recipe: Recipe): Promise<string> {
    return this.#prebuilt(recipe) ?? join(await this.#update(recipe, false), 'library');
  }

  /** Builds a port's programs. Resolves to the directory with them, which is missing if it has none. */
  async programs(recipe: Recipe): Promise<string> {
    return join(await this.#update(recipe, recipe.functions.has('programs')), 'out');
  }

  /** Builds the programs of ports and of their companions. Resolves to the files that each has in `directory`. */
  async copyPrograms(
    recipes: readonly Recipe[],
    directory: string,
  ): Promise<Map<Recipe, string[]>> {
    const copied = new Map<Recipe, string[]>();
    for (const recipe of this.recipes.withCompanions(recipes)) {
      copied.set(recipe, copyFiles(await this.programs(recipe), directory));
    }
    return copied;
  }

  #isOurs = (recipe: Recipe): boolean => dirname(recipe.folder) === this.recipes.directory;

  #download(request: DebianRequest): Promise<DebianFile> {
    return download(request, join(this.#toolchain, 'debian'));
  }

  #prebuilt(recipe: Recipe): string | undefined {
    return this.#isOurs(recipe) ? this.#options.prebuilt?.(recipe.name) : undefined;
  }

  /** Resolves to the port's directory. */
  async #update(recipe: Recipe, links: boolean): Promise<string> {
    const chosen = this.#options.flags ?? {};
    // Other flags, and a user's port of the same name, do not evict the usual build.
    const variant = [
      ...Object.entries(chosen).flat(),
      ...(this.#isOurs(recipe) ? [] : [recipe.folder]),
    ];
    const suffix = variant.length === 0 ? '' : `+${digest(...variant).slice(0, 8)}`;
    const work = join(this.#toolchain, 'ports', recipe.name + suffix);
    const flags = {
      CFLAGS: OPTIMIZED,
      CXXFLAGS: OPTIMIZED,
      CPPFLAGS: undefined,
      LDFLAGS: undefined,
      ...chosen,
    };
    // A tree is configured for the path at which its build sees it, and one without programs is not kept.
    const hasPrograms = recipe.functions.has('programs');
    const built = digest(await this.key(recipe), this.steps.visible(work), String(hasPrograms));
    const unless = async (stamp: string, key: string, step: () => Promise<void>): Promise<void> => {
      const file = join(work, stamp);
      if (existsSync(file) && readFileSync(file, 'utf8') === key) return;
      rmSync(file, { force: true });
      await step();
      writeFileSync(file, key);
    };
    mkdirSync(dirname(work), { recursive: true });
    await withLock(`${work}.pid`, async () => {
      let activity = 'linking';
      await unless('built', built, async () => {
        activity = '';
        await this.#build(recipe, work, flags);
      });
      if (!links) return;
      const linked = digest(
        linkerKey(this.#toolchain),
        recipeKey(recipe, this.recipes.directory, true),
      );
      await unless('linked', linked, async () => {
        if (activity !== '') console.error(`backtab: ${activity} ${recipe.name}`);
        rmSync(join(work, 'out'), { recursive: true, force: true });
        mkdirSync(join(work, 'out'));
        await this.steps.run('programs', recipe, work, flags);
      });
    });
    return work;
  }

  async #build(recipe: Recipe, work: string, flags: NodeJS.ProcessEnv): Promise<void> {
    const libraries = [];
    for (const each of withDependencies(recipe.depends)) libraries.push(await this.library(each));
    if (recipe.functions.size > 0) console.error(`backtab: building ${recipe.name}`);
    rmSync(work, { recursive: true, force: true });
    const prefix = this.steps.visible(join(work, 'prefix'));
    for (const library of libraries)
      copyFiles(library, join(work, 'prefix'), [prefixPlaceholder, prefix]);
    await this.unpack(recipe, join(work, 'source'));
    for (const each of recipe.sources) await this.unpack(each, join(work, 'sources', each.name));
    for (const each of recipe.binaries)
      await unpack((await this.#download(each)).path, join(work, 'sources', each.name));
    if (recipe.functions.has('native')) await this.unpack(recipe, join(work, 'native'));
    await this.steps.run('native', recipe, work, flags);
    await this.steps.run('build', recipe, work, flags);
    copyFiles(join(work, 'stage', prefix), join(work, 'library'), [prefix, prefixPlaceholder]);
    const hasPrograms = recipe.functions.has('programs');
    // Its programs use the library as any others would.
    if (hasPrograms) copyFiles(join(work, 'stage', prefix), join(work, 'prefix'));
    const trees = hasPrograms ? [] : ['source', 'sources', 'native', 'prefix'];
    for (const part of ['stage', ...trees])
      rmSync(join(work, part), { recursive: true, force: true });
  }
}

/** @throws ToolError if this machine lacks a tool that these ports need */
export function requireTools(recipes: readonly Recipe[]): void {
  const missing = missingTools(recipes);
  if (missing.size === 0) return;
  const tools = `${[...missing.keys()].join(', ')} ${missing.size === 1 ? 'is' : 'are'}`;
  const packages = [...new Set(missing.values())].join(' ');
  throw new ToolError(`${tools} not installed; as root run: apt-get install ${packages}`);
}
