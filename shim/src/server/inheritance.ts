/** Which of a server's options its snapshots keep, and how a copy combines them with its own. */
import type { Files, ServerOptions } from './options.ts';
import type { Kind, Recipe } from './recipe.ts';
import type { SnapshotContents } from './snapshot-file.ts';
import { fileBytesOf } from './spawn-options.ts';
import type { Storage } from './storage.ts';

type Members = Readonly<Record<string, unknown>>;

function keysOf<Options extends ServerOptions>(kind: Kind<Options>): string[] {
  const omitted: readonly PropertyKey[] = [...(kind.seeds ?? []), ...(kind.local ?? [])];
  const own = Object.keys(kind.options).filter((key) => !omitted.includes(key));
  return [...own, 'port', 'args'];
}

function pick(members: object, keys: readonly string[]): Members {
  const entries: [string, unknown][] = Object.entries(members);
  return Object.fromEntries(entries.filter(([key]) => keys.includes(key)));
}

/**
 * The user's files that a start on the server's old root disk has to write again: those that are not on it,
 * and those that replace the recipe's. Writing the others again would undo the server's changes.
 */
export function repeatedFiles(options: ServerOptions, recipe: Recipe, storage: Storage): Files {
  const isRepeated = ([path]: [string, unknown]): boolean =>
    storage.isTemporary(path) || path in (recipe.files ?? {});
  return Object.fromEntries(Object.entries(options.files ?? {}).filter(isRepeated));
}

/** The options for a start on files that have the seeds' data already. */
export function withoutSeeds<Options extends ServerOptions>(
  { seeds = [] }: Kind<Options>,
  options: Options,
): Options {
  return { ...options, ...Object.fromEntries(seeds.map((key) => [key, undefined])) };
}

/** What a snapshot says about its server's options. It leaves out the user's `env`, which may hold secrets. */
export function heritageOf<Options extends ServerOptions>(
  kind: Kind<Options>,
  options: Options,
  recipe: Recipe,
): Pick<SnapshotContents, 'options' | 'files'> {
  return {
    // A copy, as the file has it, which the user's later changes do not reach.
    // cast: an object stays one.
    options: JSON.parse(
      JSON.stringify({ ...pick(options, keysOf(kind)), env: recipe.env }),
    ) as Members,
    files: fileBytesOf(options.files),
  };
}

/** The options of a snapshot's server. A file cannot give others, such as `mounts` or `publish`. */
export function inheritedFrom<Options extends ServerOptions>(
  kind: Kind<Options>,
  { options, files }: SnapshotContents,
): Members {
  return { ...pick(options, [...keysOf(kind), 'env']), files };
}

/** Given options replace inherited ones. Dictionaries, such as `settings`, are combined. */
export function combine<Options extends ServerOptions>(
  { command = [] }: Kind<Options>,
  origin: object,
  given: object,
): Members {
  const entries: [string, unknown][] = Object.entries(given);
  const runsOther = entries.some(
    ([key, value]) => value !== undefined && command.some((each) => each === key),
  );
  const dropped: readonly PropertyKey[] = runsOther ? [...command, 'args', 'port'] : [];
  const inherited = pick(
    origin,
    Object.keys(origin).filter((key) => !dropped.includes(key)),
  );
  const isDictionary = (value: unknown): value is object =>
    Object.prototype.toString.call(value) === '[object Object]';
  const overrides = entries
    .filter(([, value]) => value !== undefined)
    .map(([key, value]): [string, unknown] => {
      const old = inherited[key];
      return [key, isDictionary(old) && isDictionary(value) ? { ...old, ...value } : value];
    });
  return { ...inherited, ...Object.fromEntries(overrides) };
}
