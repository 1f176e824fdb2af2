/** Tells from the names in a folder which files its migration tool would run, and in which order. */

/** The files to run. */
export interface Migrations {
  /** The paths in order, grouped by session. Only Flyway's callbacks share one with a migration. */
  readonly sessions: string[][];
  /** Shell scripts that Docker would run, but that look like the helpers of a project. */
  readonly skipped: string[];
}

const SQL = /\.(p|pg|my)?sql(\.(gz|zst|xz|bz2))?$/i;
const CODE = /\.([cm]?[jt]s|py|rb|go|php|exs|java|kt|cs|rs|pl|sh)$|^up\.yaml$/i;
const TEST = /[._](test|spec|d)\.\w+$/;

/** The file of a migration that has a folder of its own. */
const NESTED = /^(migration|up)\.sql(\.\w+)?$/i;
const VERSION = /^(?:v|B(?=[\d._]+__))?(\d+(?:[._-]\d+(?![a-z\d]))*)/i;
/** People leave out the time of day where their tool writes it. */
const DATE = /^20\d\d[01]\d[0-3]\d(\d\d){0,2}(?!\d)/;
const FLYWAY = /^([VB]\d+([._]\d+)*|R)__/;
const CALLBACK = /^((?:before|after)[A-Z][A-Za-z]+|createSchema)(?:__|\.)/;

/** Names that can only be those of down migrations. */
const DOWN =
  /^U\d+([._]\d+)*__|^\d+\.undo\.|^(?!\d+\.do\.)(.*\.)?(down|undo|rollback|revert)\.\w*sql\b/i;
const DOWN_FOLDER = /(^|\/)(down|undo|rollback|revert)s?\//i;

/** In any other name this may be an ordinary word, as in `3_add_drop_down.sql`. */
const DOWN_WORD = /(^|[._-])(down|undo|rollback|revert)(?=[._-])/gi;

const baseOf = (path: string): string => path.replace(/.*\//s, '');
const isNumbered = (name: string): boolean => VERSION.test(name);

/** Whether a path has a version, in its name or in that of a folder. */
export const hasVersion = (path: string): boolean =>
  path.split('/').some(isNumbered) || FLYWAY.test(baseOf(path));

/** Whether its name says that all of a file is an up migration. */
export const isOnlyUp = (path: string): boolean =>
  [NESTED, FLYWAY, /\.up\.sql|^\d+\.do\./i].some((form) => form.test(baseOf(path)));

/**
 * @param all - The relative paths of all files below the folder.
 * @param journal - The text of Drizzle's journal, which orders migrations of the same number.
 * @throws Error whose message continues a sentence about the folder.
 */
export function migrationsOf(all: readonly string[], journal = ''): Migrations {
  const paths = all.filter((path) => !/(^|\/)\./.test(path) && !DOWN_FOLDER.test(path));
  const found = graphileScripts(paths) ?? ordered(withCallbacks(scriptsOf(paths), paths), journal);
  const skipped = paths.filter((path) => /^[^/]+\.sh$/.test(path));
  if (skipped[0] !== undefined && !found.some(hasVersion)) throw codeError(skipped[0]);
  if (found.length > 0) return { sessions: withFlywayRules(found), skipped };
  const code = paths.find((path) => CODE.test(baseOf(path)));
  if (code !== undefined) throw codeError(code);
  const other = all.find((path) => SQL.test(path) && !baseOf(path).startsWith('.'));
  throw new Error(
    other === undefined
      ? 'has no SQL migration; name the folder that has the .sql files'
      : `has no SQL migration to run; give files such as ${other} in an array, in their order`,
  );
}

function codeError(path: string): Error {
  return new Error(
    `has code such as ${path}, and only SQL can be loaded; run it against the server's url and take a snapshot, or give the SQL files in an array`,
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

/** The folder's own scripts, or else those of the only folder below it that has migrations. */
function scriptsOf(paths: readonly string[], prefix = ''): string[] {
  const own = ownScripts(paths, prefix);
  // This folder was chosen for its migrations, and has only a seed or a dump itself.
  if (prefix !== '' && own[0] !== undefined && !own.some(hasVersion))
    throw new Error(
      `has ${own[0]} beside a folder of migrations; name one, or give them in an array`,
    );
  if (own.length > 0) return own;
  const candidates = split(paths)[1].filter(([, below]) =>
    below.some((path) => SQL.test(path) && hasVersion(path)),
  );
  const [first, second] = candidates;
  if (first !== undefined && second !== undefined) {
    throw new Error(
      `has migrations in several folders, such as ${prefix + first[0]} and ${prefix + second[0]}; name one, or give them in an array`,
    );
  }
  return first === undefined ? [] : scriptsOf(first[1], prefix + first[0]);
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

/** graphile-migrate has its history in one folder, and the migration that is being written beside that. */
function graphileScripts(paths: readonly string[]): string[] | undefined {
  const matching = (form: RegExp): string[] => ordered(paths.filter((path) => form.test(path)));
  const committed = matching(/^committed\/\d[^/]*\.sql$/);
  if (committed.length === 0) return undefined;
  return [...committed, ...matching(/^current(\/\d[^/]*)?\.sql$/)];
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
function ordered(paths: readonly string[], journal = ''): string[] {
  const keyOfName = (name: string): string => {
    if (name.startsWith('R__')) return `3${name.replace(SQL, '').replaceAll('_', ' ')}`;
    const stem = name.replace(SQL, '');
    const version = versionOf(name);
    if (version === undefined) return `2${padded(stem.toLowerCase())}`;
    return `1${version} ${padded(`${journal.indexOf(`"${stem}"`) + 1} ${stem}`)}`;
  };
  const keyOf = (path: string): string =>
    (FLYWAY.test(baseOf(path)) ? [baseOf(path)] : path.split('/')).map(keyOfName).join('\0');
  return paths
    .map((path) => ({ path, key: `${keyOf(path)}\0${path}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ path }) => path);
}

/** Applies baselines and callbacks, if the scripts are Flyway's. */
function withFlywayRules(scripts: readonly string[]): string[][] {
  if (!scripts.some((path) => FLYWAY.test(baseOf(path)))) return scripts.map((path) => [path]);
  const eventOf = (path: string): string | undefined => CALLBACK.exec(baseOf(path))?.[1];
  const on = (...events: string[]): string[] =>
    events.flatMap((event) => scripts.filter((path) => eventOf(path) === event));
  const starting = (letter: string): string[] =>
    scripts.filter((path) => FLYWAY.test(baseOf(path)) && baseOf(path).startsWith(letter));
  const flywayVersion = (path: string): string => versionOf(baseOf(path)) ?? '';
  for (const [first, second] of Map.groupBy(starting('V'), flywayVersion).values()) {
    if (second !== undefined)
      throw new Error(`has ${first} and ${second} with the same version; keep only one of them`);
  }
  const [baselines, repeatable] = [starting('B'), starting('R')];
  const baseline = baselines.at(-1);
  const replaced = starting('V').filter(
    (path) => baseline !== undefined && flywayVersion(path) <= flywayVersion(baseline),
  );
  const left = new Set([...baselines.slice(0, -1), ...replaced, ...repeatable]);
  const versioned = scripts.filter((path) => !left.has(path) && eventOf(path) === undefined);
  const callbacks = (...events: string[]): string[][] => on(...events).map((path) => [path]);
  const wrapped = (path: string): string[] => [
    ...on('beforeEachMigrate'),
    path,
    ...on('afterEachMigrate'),
  ];
  return [
    ...callbacks('beforeMigrate'),
    ...versioned.map(wrapped),
    ...callbacks('afterVersioned', 'beforeRepeatables'),
    ...repeatable.map(wrapped),
    ...callbacks('afterMigrateApplied', 'afterMigrate'),
  ].map((session) => [...on('afterConnect'), ...session]);
}
