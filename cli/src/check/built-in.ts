/** What an installed server package has built in. release/servers/built-in.ts writes that from its build. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { ToolError } from '../../../builder/errors.ts';

/** The languages whose projects can be checked. */
export type Language = 'Python' | 'PHP';

/** A package's file `built-in.json`. */
export interface BuiltInFile {
  readonly language: Language;
  readonly version: string;
  /** Versions, by the normalized name of a Python distribution or the name of a platform package of Composer. */
  readonly libraries: Readonly<Record<string, string>>;
  /** Libraries that work in any version, each with the built-in part that does their compiled work. */
  readonly supported?: Readonly<Record<string, string>>;
  /** Python's top-level modules that belong to `libraries`. */
  readonly modules?: readonly string[];
  /** The ranges of constraints.txt that allow more than the built-in version. */
  readonly wider?: Readonly<Record<string, string>>;
  /** What only the full package has. */
  readonly inFull?: readonly string[];
}

/** The same, with the package's name. */
export interface BuiltIn {
  readonly package: string;
  readonly directory: string;
  readonly language: Language;
  readonly version: string;
  readonly libraries: ReadonlyMap<string, string>;
  readonly supported: ReadonlyMap<string, string>;
  readonly modules: readonly string[];
  readonly wider: ReadonlyMap<string, string>;
  readonly inFull: readonly string[];
}

/** The name of that file. */
export const BUILT_IN = 'built-in.json';

const plainPackages = { Python: '@backtab/python-3.13', PHP: '@backtab/php-8.4' };

/** Reads a package's directory. It returns undefined for another kind of server, or one of an earlier release. */
export function readBuiltIn(directory: string): BuiltIn | undefined {
  if (!existsSync(join(directory, BUILT_IN))) return undefined;
  const parse = (name: string): unknown => JSON.parse(readFileSync(join(directory, name), 'utf8'));
  // cast: the release has written both files.
  const [file, { name }] = [
    parse(BUILT_IN) as BuiltInFile,
    parse('package.json') as { name: string },
  ];
  return {
    ...file,
    package: name,
    directory,
    libraries: new Map(Object.entries(file.libraries)),
    supported: new Map(Object.entries(file.supported ?? {})),
    modules: file.modules ?? [],
    wider: new Map(Object.entries(file.wider ?? {})),
    inFull: file.inFull ?? [],
  };
}

/**
 * Finds the package for a language in the working directory's project, in that of `path`, or beside the tool.
 *
 * @param servers - The user's choices, as names or directories. Without one, the full package is preferred.
 * @throws ToolError if there is none
 */
export function findBuiltIn(language: Language, path: string, servers: readonly string[]): BuiltIn {
  const plain = plainPackages[language];
  const places = [resolve('package.json'), resolve(path, 'package.json'), import.meta.url];
  const read = (name: string, directory = locate(name, places)): BuiltIn => {
    if (directory === undefined) {
      const remedy =
        'add it to the project of the working directory, since it has the list of what is built in';
      throw new ToolError(`the package ${name} is not installed; ${remedy}`);
    }
    const found = readBuiltIn(directory);
    if (found !== undefined) return found;
    throw new ToolError(`${name} has no ${BUILT_IN}; use a Python or PHP package of this release`);
  };
  if (servers.length === 0)
    return read(plain, locate(`${plain}-full`, places) ?? locate(plain, places));
  const found = servers
    .map((name) => read(/[/\\]/.test(name) ? name : `@backtab/${name}`))
    .find((each) => each.language === language);
  if (found !== undefined) return found;
  throw new ToolError(`${path} needs ${language}; add --server ${plain.replace('@backtab/', '')}`);
}

function locate(name: string, places: readonly string[]): string | undefined {
  if (!name.startsWith('@') && existsSync(join(name, 'package.json'))) return resolve(name);
  for (const place of places) {
    try {
      return dirname(createRequire(place).resolve(`${name}/package.json`));
    } catch {
      // The next place may have it.
    }
  }
  return undefined;
}
