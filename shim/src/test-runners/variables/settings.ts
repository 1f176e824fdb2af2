/** The user's own variables, from the environment and from the files that tools load into it. */
import { existsSync, readdirSync, readFileSync, statSync, type Dirent } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { encodingOf } from '../../stack/text.ts';

/** One value of a variable. Several files may each have one. */
export interface Setting {
  readonly name: string;
  readonly value: string;
  /** Undefined for the environment. */
  readonly file?: string;
}

/** `.env`, `.env.test.local` or `test.env`, but no template. */
const ENV_FILE = /^(?!.*\b(example|sample|template|dist)\b)(\.env([.-].*)?|.+\.env)$/;

/** Loaders differ in what they accept, and a line that any of them reads must be found. */
const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?(\w+)[ \t]*[=:][ \t]*(?:(["'`])(.*?)\2|(.*?)(?:[ \t]#|$))/gm;

const REFERENCE = /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g;

/**
 * Reads the environment, and the files in `root` and above it, as far as its repository reaches.
 *
 * @param isThorough - Also reads those that a command may load, but a test does not: the files of deployments, and
 *   those of a monorepo's packages.
 */
export function readSettings(env: NodeJS.ProcessEnv, root: string, isThorough = false): Setting[] {
  const all: Setting[] = [
    ...settingsOf(env),
    ...settingsFiles(root, isThorough).flatMap((path) => settingsIn(path, relative(root, path))),
  ];
  // As dotenv-expand does. Few levels suffice, and a cycle then ends.
  const expand = ({ value, file }: Setting, levels = 3): string => {
    if (file === undefined || levels === 0) return value;
    return value.replace(REFERENCE, (whole, braced?: string, fallback?: string, bare?: string) => {
      const found = all.filter((each) => each.name === (braced ?? bare) && each.value !== value);
      const nearest = found.find((each) => each.file === file) ?? found[0];
      return nearest ? expand(nearest, levels - 1) : (fallback ?? whole);
    });
  };
  return all.map((each) => ({ ...each, value: expand(each) })).filter(({ value }) => value !== '');
}

/** The files that {@link readSettings} reads. */
export function settingsFiles(root: string, isThorough: boolean): string[] {
  const files = [...filesIn(root, isThorough ? 2 : 0), ...filesIn(join(root, 'prisma'), 0)];
  for (const parent of parentsOf(root)) files.push(...filesIn(parent, 0));
  return [...new Set(files)].filter(
    (path) => isThorough || !/\b(prod(uction)?|staging)\b/.test(basename(path)),
  );
}

/** Those of the environment alone. */
export const settingsOf = (env: NodeJS.ProcessEnv): Setting[] =>
  Object.entries(env).map(([name, value = '']) => ({ name, value }));

/** The directories above a project, as far as its repository reaches. */
export function parentsOf(root: string): string[] {
  const isTop = existsSync(join(root, '.git')) || dirname(root) === root;
  return isTop ? [] : [dirname(root), ...parentsOf(dirname(root))];
}

/** Names variables with their files, and without their values, which hold passwords. */
export function describeSettings(settings: readonly Setting[]): string {
  return [...new Set(settings.map(({ name, file }) => (file ? `${name} in ${file}` : name)))].join(
    ', ',
  );
}

function filesIn(directory: string, depth: number): string[] {
  let entries: Dirent[];
  try {
    entries = readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
  return entries.flatMap((entry) => {
    const path = join(directory, entry.name);
    if (!entry.isDirectory()) return ENV_FILE.test(entry.name) ? [path] : [];
    return depth > 0 && !/^(\.|node_modules$)/.test(entry.name) ? filesIn(path, depth - 1) : [];
  });
}

function settingsIn(path: string, file: string): Setting[] {
  let bytes;
  try {
    // Password managers put a pipe there, and reading it would block.
    if (!statSync(path).isFile()) return [];
    bytes = readFileSync(path);
  } catch {
    // The user's tools cannot read it either.
    return [];
  }
  const lines = new TextDecoder(encodingOf(bytes)).decode(bytes).matchAll(ASSIGNMENT);
  return Array.from(lines, ([, name = '', , quoted, bare = '']) => ({
    name,
    file,
    value: (quoted ?? bare).trim(),
  }));
}
