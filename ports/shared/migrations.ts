/** What the names in a folder say about its migrations, whichever tool has written them. */
import { FolderError, RUN_THE_TOOL } from './listing.ts';

export const SQL = /\.(p|pg|my)?sql(\.(gz|zst|xz|bz2))?$/i;
const CODE = /\.([cm]?[jt]s|py|rb|go|php|exs|java|kt|cs|rs|pl|sh)$|^up\.yaml$/i;
const TEST = /[._](test|spec|d)\.\w+$/;

/** The file of a migration that has a folder of its own. */
const NESTED = /^(migration|up)\.sql(\.\w+)?$/i;
const VERSION = /^(?:v|B(?=[\d._]+__))?(\d+(?:[._-]\d+(?![a-z\d]))*)/i;
/** People leave out the time of day where their tool writes it. */
const DATE = /^20\d\d[01]\d[0-3]\d(\d\d){0,2}(?!\d)/;
const FLYWAY = /^([VB]\d+([._]\d+)*|R)__/;
const UNDESCRIBED = /^V\d+([._]\d+)*\.sql/;
const CALLBACK = /^((?:before|after)[A-Z][A-Za-z]+|createSchema)(?:__|\.)/;

/** Names that can only be those of down migrations. */
const DOWN =
  /^U\d+([._]\d+)*__|^\d+\.undo\.|^(?!\d+\.do\.)(.*\.)?(down|undo|rollback|revert)\.\w*sql\b/i;
const DOWN_FOLDER = /(^|\/)(down|undo|rollback|revert)s?\//i;

/** In any other name this may be an ordinary word, as in `3_add_drop_down.sql`. */
const DOWN_WORD = /(^|[._-])(down|undo|rollback|revert)(?=[._-])/gi;

const baseOf = (path: string): string => path.replace(/.*\//s, '');

/** Whether a name or path begins with a version. */
export const isNumbered = (name: string): boolean => VERSION.test(name);

/** Whether a path has a version, in its name or in that of a folder. */
export const hasVersion = (path: string): boolean =>
  path.split('/').some(isNumbered) || FLYWAY.test(baseOf(path));

/** Whether its name says that all of a file is an up migration. */
export const isOnlyUp = (path: string): boolean =>
  [NESTED, FLYWAY, /\.up\.sql|^\d+\.do\./i].some((form) => form.test(baseOf(path)));

/** Whether its path can only be that of a down migration. */
export const isOnlyDown = (path: string): boolean =>
  DOWN.test(baseOf(path)) || DOWN_FOLDER.test(path);

/** Whether a script has the name of a migration or callback of Flyway. */
export const isFlyways = (path: string): boolean =>
  !isOnlyDown(path) && [FLYWAY, UNDESCRIBED, CALLBACK].some((form) => form.test(baseOf(path)));

/** Whether a script has the name of a callback, other than for Flyway's other commands or for a failure. */
export function isDueCallback(path: string): boolean {
  const [, event] = CALLBACK.exec(baseOf(path)) ?? [];
  return event !== undefined && !/Clean|Undo|Info|Repair|Baseline|Error/.test(event);
}

/** The error for a folder with these paths, which has nothing to run. */
export function emptyError(all: readonly string[]): Error {
  const code = all.find((path) => !/(^|\/)\./.test(path) && CODE.test(baseOf(path)));
  if (code !== undefined) return codeError(code);
  const other = all.find((path) => SQL.test(path) && !baseOf(path).startsWith('.'));
  return new FolderError(
    other === undefined
      ? 'has no SQL migration; name the folder that has the .sql files'
      : `has no SQL migration to run; give files such as ${other} in an array, in their order`,
  );
}

/** The error for a migration that is not SQL. */
export function codeError(path: string): Error {
  return new FolderError(
    `has code such as ${path}, and only SQL can be loaded; give the SQL files in an array, or ${RUN_THE_TOOL}`,
  );
}

/** The files directly in a folder, and the paths below each of its folders, whose names end in a slash. */
function split(paths: readonly string[]): [files: string[], folders: [string, string[]][]] {
  const { '': files = [], ...folders } = Object.groupBy(paths, (path) =>
    path.slice(0, path.indexOf('/') + 1),
  );
  const below = Object.entries(folders).map(([name, each = []]): [string, string[]] => [
    name,
    each.map((path) => path.slice(name.length)),
  ]);
  return [files, below];
}

/**
 * A folder's own scripts, in the order of their numbers.
 *
 * @param prefix - Its path from the folder that the option names.
 */
export function scriptsOf(all: readonly string[], prefix: string): string[] {
  const paths = all.filter((path) => !DOWN_FOLDER.test(path));
  const own = ownScripts(paths, prefix);
  // This folder was chosen for its migrations, and has only a seed or a dump itself.
  if (prefix !== '' && own[0] !== undefined && !own.some(hasVersion))
    throw new FolderError(
      `has ${own[0]} beside a folder of migrations; name one, or give them in an array`,
    );
  const relative = own.map((path) => path.slice(prefix.length));
  return ordered(withCallbacks(relative, paths));
}

/** The only folder directly below that has migrations. */
export function innerFolder(all: readonly string[], prefix: string): string | undefined {
  const paths = all.filter((path) => !DOWN_FOLDER.test(path));
  const candidates = split(paths)[1].filter(([, below]) =>
    below.some((path) => SQL.test(path) && hasVersion(path)),
  );
  const [first, second] = candidates;
  if (first !== undefined && second !== undefined) {
    throw new FolderError(
      `has migrations in several folders, such as ${prefix + first[0]} and ${prefix + second[0]}; name one, or give them in an array`,
    );
  }
  return first?.[0];
}

function ownScripts(paths: readonly string[], prefix: string): string[] {
  const [files, folders] = split(paths);
  const names = new Set(files.map((name) => name.toLowerCase()));
  const ups = files.filter((name) => !isDown(name, names));
  const code = ups.find((name) => isNumbered(name) && CODE.test(name) && !TEST.test(name));
  if (code !== undefined) throw codeError(prefix + code);
  const scripts = [
    ...ups.filter((name) => SQL.test(name)).map((name) => prefix + name),
    ...folders.flatMap(([name, below]) => nestedScripts(name, below, prefix + name)),
  ];
  // Beside migrations, such a file is a tool for people.
  const isTool = (path: string): boolean => /\.psql$/i.test(path) && !hasVersion(path);
  return scripts.some(hasVersion) ? scripts.filter((path) => !isTool(path)) : scripts;
}

function nestedScripts(folder: string, paths: readonly string[], prefix: string): string[] {
  const nested = paths.filter((path) => NESTED.test(path) && SQL.test(path));
  if (nested.length > 0) return nested.map((path) => prefix + path);
  if (!isNumbered(folder)) {
    // Flyway searches all folders.
    const named = paths.filter((path) => FLYWAY.test(baseOf(path)));
    return named.flatMap((path) => ownScripts([baseOf(path)], prefix + path.replace(/[^/]*$/, '')));
  }
  const scripts = ownScripts(paths, prefix);
  const code = paths.find((path) => CODE.test(path));
  if (scripts.length === 0 && code !== undefined) throw codeError(prefix + code);
  return scripts;
}

/** Flyway also finds its callbacks in all folders. */
function withCallbacks(scripts: readonly string[], paths: readonly string[]): readonly string[] {
  if (!scripts.some((path) => FLYWAY.test(baseOf(path)))) return scripts;
  const callbacks = paths.filter((path) => CALLBACK.test(baseOf(path)) && SQL.test(path));
  return [...new Set([...scripts, ...callbacks])];
}

/** @param names - Those of its folder, in lower case. */
function isDown(name: string, names: ReadonlySet<string>): boolean {
  const lower = name.toLowerCase();
  const counterparts = ['$1up', '$1do', ''].map((word) => lower.replaceAll(DOWN_WORD, word));
  if (DOWN.test(name) || counterparts.some((each) => each !== lower && names.has(each)))
    return true;
  if (!/(^|[_-])(down|undo|rollback|revert)([_-]\d[^/]*)?\.sql$/.test(lower)) return false;
  const version = versionOf(lower.replace(/^[a-z]+[_-]/, ''));
  const isPartner = (other: string): boolean =>
    other !== lower && SQL.test(other) && !DOWN.test(other) && versionOf(other) === version;
  return version !== undefined && !/[_-]up[._-]/.test(lower) && [...names].some(isPartner);
}

/** Makes numbers of any length sort as text. */
const padded = (text: string): string =>
  text.replaceAll(/\d+/g, (digits) => digits.padStart(40, '0'));

function versionOf(name: string): string | undefined {
  // Diesel has written its times with dashes and without.
  const plain = name
    .replace(/^(\d{4})-(\d\d)-(\d\d)-(?=\d{6})/, '$1$2$3')
    .replace(DATE, (digits) => digits.padEnd(14, '0'));
  const version = VERSION.exec(plain)?.[1];
  return version && padded(version.replaceAll(/\D/g, '.').replace(/(\.0+)+$/, ''));
}

/** Versions come first, then other names, and then Flyway's repeatable migrations. */
export function ordered(paths: readonly string[]): string[] {
  const keyOfName = (name: string): string => {
    if (name.startsWith('R__')) return `3${name.replace(SQL, '').replaceAll('_', ' ')}`;
    const stem = name.replace(SQL, '');
    const version = versionOf(name);
    if (version === undefined) return `2${padded(stem.toLowerCase())}`;
    return `1${version} ${padded(stem)}`;
  };
  const keyOf = (path: string): string =>
    (FLYWAY.test(baseOf(path)) ? [baseOf(path)] : path.split('/')).map(keyOfName).join('\0');
  return paths
    .map((path) => ({ path, key: `${keyOf(path)}\0${path}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ path }) => path);
}

/** A script, and all that run in its session. Only Flyway's callbacks share one with a migration. */
interface Group {
  readonly main: string;
  readonly paths: readonly string[];
}

const alone = (main: string): Group => ({ main, paths: [main] });

/** Applies baselines and callbacks, if the scripts are Flyway's. */
export function withFlywayRules(scripts: readonly string[]): Group[] {
  if (!scripts.some((path) => FLYWAY.test(baseOf(path)))) return scripts.map(alone);
  const eventOf = (path: string): string | undefined => CALLBACK.exec(baseOf(path))?.[1];
  const on = (...events: string[]): string[] =>
    events.flatMap((event) => scripts.filter((path) => eventOf(path) === event));
  const starting = (letter: string): string[] =>
    scripts.filter((path) => FLYWAY.test(baseOf(path)) && baseOf(path).startsWith(letter));
  const flywayVersion = (path: string): string => versionOf(baseOf(path)) ?? '';
  for (const [first, second] of Map.groupBy(starting('V'), flywayVersion).values()) {
    if (second !== undefined)
      throw new FolderError(
        `has ${first} and ${second} with the same version; keep only one of them`,
      );
  }
  const [baselines, repeatable] = [starting('B'), starting('R')];
  const baseline = baselines.at(-1);
  const replaced = starting('V').filter(
    (path) => baseline !== undefined && flywayVersion(path) <= flywayVersion(baseline),
  );
  const left = new Set([...baselines.slice(0, -1), ...replaced, ...repeatable]);
  const versioned = scripts.filter((path) => !left.has(path) && eventOf(path) === undefined);
  const callbacks = (...events: string[]): Group[] => on(...events).map(alone);
  const wrapped = (main: string): Group => ({
    main,
    paths: [...on('beforeEachMigrate'), main, ...on('afterEachMigrate')],
  });
  return [
    ...callbacks('beforeMigrate'),
    ...versioned.map(wrapped),
    ...callbacks('afterVersioned', 'beforeRepeatables'),
    ...repeatable.map(wrapped),
    ...callbacks('afterMigrateApplied', 'afterMigrate'),
  ].map(({ main, paths }) => ({ main, paths: [...on('afterConnect'), ...paths] }));
}
