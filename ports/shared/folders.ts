/** Decides what runs of a folder of migrations, and warns where that differs from its tool. */
import { partsOf, type Part } from './directives.ts';
import { includedFiles } from './includes.ts';
import { searchable } from './lines.ts';
import { FolderError, RUN_THE_TOOL, type Listing } from './listing.ts';
import {
  codeError,
  emptyError,
  hasVersion,
  innerFolder,
  isDueCallback,
  isNumbered,
  isOnlyDown,
  scriptsOf,
  SQL,
  withFlywayRules,
} from './migrations.ts';
import type { Folder, Place, Script } from './places.ts';
import { residueOf } from './statements.ts';
import { recognize, type Tool } from './tools.ts';
import { warnOnce } from './warnings.ts';

/** How a folder is read. */
export interface FolderOptions {
  /** The server's name. */
  readonly title: string;
  readonly skipUnnumbered: boolean;
  /** Reads and decodes a file. */
  readonly read: (place: Place) => Promise<Uint8Array>;
}

/** The folder that has the migrations, which may be below the one that was named. */
interface Home extends Listing {
  at(path: string): Place;
  bytes(path: string): Promise<Uint8Array>;
  readonly tool?: Tool;
  /** Those of the tool, in order. */
  readonly migrations: readonly string[];
}

/** The scripts that run in one session. */
export interface Session extends Omit<Part, 'bytes'> {
  readonly scripts: readonly Script[];
}

/** @throws FolderError if the folder cannot be loaded whole. */
export async function sessionsOf(root: Folder, options: FolderOptions): Promise<Session[]> {
  const home = await homeOf(root, '', options);
  const own = new Set(home.migrations);
  const others = otherScripts(home, options.skipUnnumbered);
  const chosen = [...home.migrations, ...others];
  for (const path of root.paths.filter((each) => /^[^./][^/]*\.sh$/.test(each))) {
    if (home.tool === undefined && !chosen.some(hasVersion)) throw codeError(path);
    warnOnce(`the option init does not run ${root.at(path).name}, because it loads only SQL`);
  }
  const groups = withFlywayRules(chosen);
  const parts = new Map<string, Part[]>();
  const texts = new Map<string, string>();
  for (const path of new Set(groups.flatMap(({ paths }) => paths))) {
    const tool = own.has(path) ? home.tool : undefined;
    const each = await partsOf(home, path, await home.bytes(path), tool);
    parts.set(path, each);
    texts.set(path, each.map(({ bytes }) => searchable(bytes).trimStart()).join('\n'));
  }
  const included = includedFiles(texts, home.paths);
  const isMigration = (path: string): boolean => own.has(path) || hasVersion(path);
  // As a folder of Supabase or dbmate, whose other scripts are seeds and dumps.
  const hasMore = home.paths.some((path) => /^migrations\/.*\.sql$/.test(path) && hasVersion(path));
  if (hasMore && included.size === 0 && !chosen.some(isMigration)) {
    throw new FolderError(
      'has both scripts and the folder migrations; name one of them, or give them in an array',
    );
  }
  warnOfDifferences(home, others, included, options.skipUnnumbered);
  const callbacks = chosen.filter(
    (path) => !parts.has(path) && !included.has(path) && isDueCallback(path),
  );
  if (callbacks.length > 0)
    home.warn(
      `has ${namesOf(callbacks)}, which init takes for Flyway's callbacks, and does not run; ${RUN_THE_TOOL}`,
    );
  // Atlas begins with its last checkpoint.
  const first = groups.findLastIndex(({ main }) =>
    /^-- atlas:checkpoint\b/m.test(texts.get(main) ?? ''),
  );
  // A migration may run an earlier one again, but a script that includes them all is meant to run alone.
  const hasDriver = [...texts.keys()].every((path) => !isMigration(path) || included.has(path));
  const runs = (path: string): boolean => !included.has(path) || (isMigration(path) && !hasDriver);
  const running = groups.slice(Math.max(first, 0)).filter(({ main }) => runs(main));
  warnOfSessions(
    home,
    running.flatMap(({ main }) =>
      own.has(main) ? (parts.get(main) ?? []).map(({ bytes }) => [main, bytes] as const) : [],
    ),
  );
  return running.flatMap(({ main, paths }) =>
    (parts.get(main) ?? []).map((part) => ({
      transaction: part.transaction,
      unsplitBy: part.unsplitBy,
      scripts: paths.filter(runs).flatMap((path) => {
        const each = path === main ? [part] : (parts.get(path) ?? []);
        return each.map(({ bytes }) => ({ place: home.at(path), bytes }));
      }),
    })),
  );
}

function cached<T>(compute: (path: string) => T): (path: string) => T {
  const results = new Map<string, T>();
  return (path) => {
    const result = results.get(path) ?? compute(path);
    results.set(path, result);
    return result;
  };
}

/** The folder itself if it has markers or scripts, or else the only folder below it that has migrations. */
async function homeOf(root: Folder, prefix: string, options: FolderOptions): Promise<Home> {
  const paths = root.paths
    .filter((path) => path.startsWith(prefix) && !/(^|\/)\./.test(path))
    .map((path) => path.slice(prefix.length));
  const at = (path: string): Place => root.at(prefix + path);
  const bytes = cached((path) => options.read(at(path)));
  const listing: Listing = {
    path: `${root.isLocal ? root.name : ''}/${prefix}`.replaceAll(/[/\\]+/g, '/'),
    server: options.title.toLowerCase(),
    paths,
    scripts: scriptsOf(paths, prefix),
    text: cached((path) => bytes(path).then(searchable, () => '')),
    warn: (problem) => warnOnce(`${prefix === '' ? root.name : at('').name} ${problem}`),
  };
  const found = await recognize(listing);
  if (found !== undefined || listing.scripts.length > 0)
    return { ...listing, at, bytes, migrations: [], ...found };
  const inner = innerFolder(paths, prefix);
  if (inner === undefined) throw emptyError(root.paths);
  return await homeOf(root, prefix + inner, options);
}

/** The scripts that run although no tool would run them. */
function otherScripts(
  { tool, scripts, migrations }: Home,
  skipUnnumbered: boolean,
): readonly string[] {
  if (tool === undefined)
    return skipUnnumbered && scripts.some(hasVersion) ? scripts.filter(hasVersion) : scripts;
  // Where migrations have no numbers, such a script is a migration that the tool does not list.
  if (skipUnnumbered || (migrations.length > 0 && !migrations.some(hasVersion))) return [];
  return scripts.filter(
    (path) => !hasVersion(path) && !migrations.includes(path) && tool.others?.test(path) !== true,
  );
}

/** How many files a warning names. */
const MAX_NAMES = 20;

function namesOf(paths: readonly string[]): string {
  const more = paths.length > MAX_NAMES ? ` and ${paths.length - MAX_NAMES} more` : '';
  return paths.slice(0, MAX_NAMES).join(', ') + more;
}

function warnOfDifferences(
  home: Home,
  others: readonly string[],
  included: ReadonlySet<string>,
  skipUnnumbered: boolean,
): void {
  const { tool } = home;
  const strays = others.filter((path) => !included.has(path));
  if (tool !== undefined && strays.length > 0) {
    home.warn(
      `has ${namesOf(strays)}, which init runs although ${tool.name} would not; set the option skipUnnumbered to skip files without a number`,
    );
  }
  const used = new Set([...home.migrations, ...others, ...included]);
  const isExpected = (path: string): boolean =>
    isOnlyDown(path) || tool?.others?.test(path) === true || (skipUnnumbered && !hasVersion(path));
  const skipped = home.paths.filter(
    (path) => SQL.test(path) && !used.has(path) && !isExpected(path),
  );
  if (tool !== undefined && skipped.length > 0) {
    home.warn(
      `has ${namesOf(skipped)}, which ${tool.name} would not run, so neither does init; to run such a file, give it to init after the folder, or else move it elsewhere`,
    );
  }
  // A file that is included from another folder may include further ones there.
  const guessed = skipped.filter(
    (path) => included.size === 0 || isNumbered(path) || !path.includes('/'),
  );
  if (tool === undefined && guessed.length > 0) {
    home.warn(
      `has ${namesOf(guessed)}, which init skips, guessing from the name that it is a down migration or none; rename such a file, with the ending .down.sql if it is one, move it elsewhere, or ${RUN_THE_TOOL}`,
    );
  }
}

/** Each migration has a new session here, and most tools keep one for all. */
function warnOfSessions(
  home: Home,
  migrations: readonly (readonly [path: string, bytes: Uint8Array])[],
): void {
  const { tool, server } = home;
  // PostgreSQL's loader keeps the session for such a transaction.
  const isJoined = tool?.transaction === 'folder' && server === 'postgresql';
  if (tool === undefined || tool.sessions === 'separate' || isJoined) return;
  const residues = migrations.map(([path, bytes]) => ({
    path,
    ...residueOf(searchable(bytes), server),
  }));
  for (const [index, { path, setting, preset, tables }] of residues.slice(0, -1).entries()) {
    const table = tables.find((name) =>
      residues.slice(index + 1).some((later) => later.tables.includes(name)),
    );
    const [kept] = [tool.sessions === 'reset' ? undefined : setting, table].filter(
      (each) => each !== undefined,
    );
    if (preset === undefined && kept === undefined) continue;
    const effect =
      preset === undefined ? `do not keep its ${kept}` : `get its default of ${preset}`;
    home.warn(
      `has ${path}, after which init's new sessions ${effect}, unlike the single session of ${tool.name}; ${RUN_THE_TOOL}`,
    );
    return;
  }
}
