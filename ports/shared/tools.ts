/** The rules of the migration tools, with their default settings, for an empty database. */
import { FolderError, marked, RUN_THE_TOOL, uncompressed, type Listing } from './listing.ts';
import {
  changelogFiles,
  changelogsOf,
  JOURNAL,
  journalFiles,
  LIQUIBASE_HEADER,
  plannedFiles,
  sqitchPlan,
} from './manifests.ts';
import { hasVersion, isFlyways, isNumbered, ordered, SQL } from './migrations.ts';
import { NODE_PG_MIGRATE_UP, TERN_DOWN } from './sections.ts';

/** @param files - The paths that match the tool's `files`, sorted as text. */
type Rule<T> = (folder: Listing, files: readonly string[]) => T | Promise<T>;

/** What a tool does with a folder. */
export interface Tool {
  readonly name: string;
  /** The paths that it takes for migrations. A folder that has none is not the tool's. */
  readonly files: RegExp;
  /** Whether the folder has its markers. */
  readonly isUsed: Rule<boolean>;
  /** The migrations in order. By default they are all `files`, sorted as text. */
  readonly list?: Rule<readonly string[]>;
  /** Its other scripts, which need no warning. */
  readonly others?: RegExp;
  /** The start of a path that it wants to be unique. */
  readonly version?: RegExp;
  /** What one transaction spans. For `query` it sends a file as one query, which is atomic only in PostgreSQL. */
  readonly transaction?: 'folder' | 'file' | 'query';
  /** Where it runs a statement that allows no transaction, without a directive. */
  readonly needsNoDirective?: 'alone' | 'among such statements' | 'anywhere';
  /** The directive that turns the transaction off, in a migration or in its `settings`. */
  readonly noTransaction?: RegExp;
  /** Whether it sends a migration as one query also with that directive, which PostgreSQL makes a transaction. */
  readonly sendsOneQuery?: true;
  /** Whether it ends a statement at each line that ends in a semicolon, unless a directive encloses the statement. */
  readonly cutsAtSemicolons?: true;
  /** By default, all migrations share a session. With `reset`, each gets the settings with which that began. */
  readonly sessions?: 'reset' | 'separate';
  /** The path of the file with a migration's settings. */
  readonly settings?: (path: string) => string;
  readonly hasDownSections?: true;
  /** The line that begins a part of a file with its own transaction. */
  readonly part?: RegExp;
  /** The line before which it ignores everything. */
  readonly start?: RegExp;
  /** The line before which it refuses SQL. */
  readonly strictStart?: RegExp;
  /** The first line of a file that has changesets. To other files `part`, `start` and `noTransaction` do not apply. */
  readonly header?: RegExp;
  /** The comment that ends a statement, also without a semicolon. */
  readonly statementEnd?: RegExp;
  /** The directive that includes a file of the folder `fixtures`. */
  readonly include?: RegExp;
  /** What only the tool can apply, in a migration or in its `settings`. */
  readonly refused?: RegExp;
  /** What only the tool applies, although an empty database seldom differs without it. */
  readonly ignored?: RegExp;
  /** What depends on its version or configuration, and the end of the warning. */
  readonly doubtful?: readonly [RegExp, string];
}

const hasPath =
  (form: RegExp): Rule<boolean> =>
  (folder) =>
    folder.paths.some((path) => form.test(folder.path + path));

const inFile =
  (path: string, marker = /\S/): Rule<boolean> =>
  async (folder) =>
    marker.test(await folder.text(path));

/** A project's file speaks only for its folder `migrations`, and not for one of seeds. */
const inProject =
  (path: string, marker?: RegExp): Rule<boolean> =>
  (folder, files) =>
    folder.path.endsWith('/migrations/') && inFile(`../${path}`, marker)(folder, files);

const inSome =
  (marker: RegExp): Rule<boolean> =>
  async (folder, files) =>
    (await marked(folder, files, marker)).length > 0;

/** For a tool that fails at a migration without the marker. */
const inAll =
  (marker: RegExp): Rule<boolean> =>
  async (folder, files) => {
    const found = await marked(folder, files, marker);
    if (found.length === 0) return false;
    const other = files.find((path) => isNumbered(path) && !found.includes(path));
    if (other !== undefined) {
      folder.warn(
        `is loaded without the rules of a migration tool, because ${other} lacks the marker of an up section that ${found[0]} has; add it`,
      );
    }
    return other === undefined;
  };

const either =
  (...rules: Rule<boolean>[]): Rule<boolean> =>
  async (folder, files) => {
    for (const rule of rules) if (await rule(folder, files)) return true;
    return false;
  };

function sortedBy(files: readonly string[], key: (path: string) => string): string[] {
  return files.toSorted((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
}

const folderOf = (path: string): string => path.replace(/\/.*/s, '');

/** Only the first number counts. Names without one are last. */
const byNumber = (files: readonly string[]): string[] =>
  sortedBy(files, (path) => /^\d+/.exec(path)?.[0].padStart(40, '0') ?? 'none');

const byCollation = (files: readonly string[]): string[] =>
  files.toSorted((a, b) => folderOf(a).localeCompare(folderOf(b), 'en'));

/** For a tool that has changed its order, since a folder does not tell the tool's version. */
function olderOrder(folder: Listing, tool: string, older: string[], newer: string[]): string[] {
  const moved = newer.find((path, index) => path !== older[index]);
  if (moved !== undefined) {
    folder.warn(
      `has ${moved}, which newer versions of ${tool} run earlier than older ones and init; rename it, or ${RUN_THE_TOOL}`,
    );
  }
  return older;
}

/** People write some markers without the tool, and then name their down migrations freely. */
const withoutDowns = ({ scripts }: Listing, files: readonly string[]): string[] =>
  scripts.filter((path) => files.includes(path));

/** The files that a migration of yoyo depends on. */
async function dependenciesOf(folder: Listing, path: string): Promise<string[]> {
  const lines = (await folder.text(path)).match(/(?<=^--[ \t]*depends:).*/gm) ?? [];
  return lines.flatMap((line) => line.match(/\S+/g) ?? []).map((name) => `${name}.sql`);
}

const NUMBER = /^\d+/;
const NUMBERED = /^\d+_[^/]*\.sql$/;
const ANY_SCRIPT = /^[^/]+\.sql$/;
const BREAKPOINT = /--> statement-breakpoint/;
const CHANGESET = /^\s*--\s*changeset\s+\S.*:/i;
const DBMATE_UP = /^--\s*migrate:up\b/m;
const GOOSE_UP = /^--\s*\+goose\s+up\b/im;
const GRAPHILE_INCLUDE = /^--!\s*include\s+/m;
const SQL_MIGRATE_UP = /^-- \+migrate\s+Up\b/m;
const SQLX_DIRECTIVE = /^-- no-transaction/;
const TERN_DIRECTIVE = /^---- tern: disable-tx ----$/m;

/** The first tool that is used applies, so certain markers precede those that others may have too. */
const tools: readonly Tool[] = [
  {
    name: 'Drizzle',
    files: /^meta\/_journal\.json$/,
    isUsed: inFile(JOURNAL),
    list: journalFiles,
    transaction: 'folder',
    statementEnd: BREAKPOINT,
  },
  {
    // Since version 1.
    name: 'Drizzle',
    files: /^[^/]+\/migration\.sql$/,
    isUsed: (folder, files) =>
      folder.paths.some((path) => /^[^/]+\/snapshot\.json$/.test(path)) ||
      (files.every((path) => /^\d{14}_/.test(path)) && inSome(BREAKPOINT)(folder, files)),
    list: (_, files) => byCollation(files),
    transaction: 'folder',
    statementEnd: BREAKPOINT,
  },
  {
    name: 'Prisma',
    files: /^[^/]+\/migration\.sql$/,
    isUsed: either(hasPath(/\/migration_lock\.toml$/), inProject('schema.prisma')),
    list: (folder, files) =>
      olderOrder(folder, 'Prisma', sortedBy(files, folderOf), byCollation(files)),
    transaction: 'query',
    needsNoDirective: 'anywhere',
    doubtful: [
      /^SET\s+LOCAL\b(?<!\b(BEGIN|START\s+TRANSACTION)\b[^]*)/im,
      'but Prisma 7.4 and later may begin no transaction; put BEGIN and COMMIT into the file',
    ],
  },
  {
    name: 'Sqitch',
    files: SQL,
    async isUsed(folder) {
      const { scripts } = folder;
      if ((await sqitchPlan(folder)).text !== '') return true;
      const originals = scripts.filter((path) => path.includes('@'));
      if (originals.some((path) => scripts.includes(path.replace(/@.*/, '.sql')))) return true;
      const headed = await marked(folder, scripts, /^-- Deploy \S+:\S+ to (pg|mysql)\b/);
      return headed.length > 1 && !headed.every(hasVersion);
    },
    list: plannedFiles,
    others: /^verify\//,
    sessions: 'separate',
  },
  {
    name: 'graphile-migrate',
    files: /^(committed\/\d[^/]*|current(\/\d[^/]*)?)\.sql$/,
    isUsed: (folder, files) =>
      files.some((path) => path.startsWith('committed/')) ||
      (!folder.scripts.some(hasVersion) && inSome(GRAPHILE_INCLUDE)(folder, files)),
    list: (_, files) => ordered(files),
    others: /^(?!committed\/|current\/)/,
    transaction: 'file',
    noTransaction: /^--!\s*no-transaction\b/m,
    sendsOneQuery: true,
    include: GRAPHILE_INCLUDE,
  },
  {
    name: 'Liquibase',
    files: /\.(sql|xml|ya?ml|json|groovy)$/i,
    isUsed: async (folder) =>
      (await changelogsOf(folder)).length > 0 ||
      (await inSome(LIQUIBASE_HEADER)(folder, folder.scripts)),
    async list(folder) {
      const files = await changelogFiles(folder);
      const named = String.raw`(!?\w+, ?)*(all|${folder.server})\b`;
      const notExcluded = String.raw`(!(?!${folder.server}\b)\w+\b(, ?)?)+\b(?![\w,])`;
      const forOthers = String.raw`^[ \t]*--\s*changeset\b.*\sdbms:(?!"?(${named}|${notExcluded}))`;
      const [path] = await marked(folder, files, new RegExp(forOthers, 'im'));
      if (path !== undefined)
        throw new FolderError(`has ${path}, whose dbms only Liquibase can apply; ${RUN_THE_TOOL}`);
      return files;
    },
    transaction: 'file',
    noTransaction: /^[ \t]*--\s*changeset\b.*\srunInTransaction:\s*"?false/im,
    header: LIQUIBASE_HEADER,
    start: CHANGESET,
    part: CHANGESET,
    refused:
      /--(?<=^[ \t]*--)[ \t]*(property(?= +name:[^]*\$\{)|ignoreLines|changeset\b.*\s(ignore:true|context\w*:"?@\w+))/im,
    ignored:
      /--(?<=^[ \t]*--)[ \t]*(precondition-[\w-]+|include(All)?(?= +(file|path):)|changeset\b.*\srunOrder:\w+)/im,
  },
  {
    name: 'dbmate',
    files: /^\d[^/]*\.sql$/,
    isUsed: inAll(DBMATE_UP),
    version: NUMBER,
    transaction: 'file',
    noTransaction: /^--\s*migrate:up\b.*[ \t]transaction:false\b/m,
    hasDownSections: true,
    sendsOneQuery: true,
    strictStart: DBMATE_UP,
    doubtful: [
      /^--\s*migrate:up\b(?![^]*?^--\s*migrate:down\b)/m,
      'but no -- migrate:down after it, which dbmate requires; add that line',
    ],
  },
  {
    name: 'goose',
    files: /^0*[1-9]\d*_[^/]*\.sql$/,
    isUsed: inAll(GOOSE_UP),
    list: (_, files) => byNumber(files),
    version: NUMBER,
    transaction: 'file',
    noTransaction: /^--\s*\+goose\s+no transaction/im,
    hasDownSections: true,
    cutsAtSemicolons: true,
    strictStart: GOOSE_UP,
    statementEnd: /^--\s*\+goose\s+StatementEnd.*/i,
    // Only a variable before the end of the section matters.
    refused:
      /^--\s*\+goose\s+envsub on(?=(?:(?!^--\s*\+goose\s+(?:envsub off|down))[^])*?^(?![ \t]*--).*\$[{a-z_])/im,
  },
  {
    name: 'sql-migrate',
    files: ANY_SCRIPT,
    isUsed: inAll(SQL_MIGRATE_UP),
    list: async (folder, files) => byNumber(await marked(folder, files, SQL_MIGRATE_UP)),
    transaction: 'file',
    noTransaction: /^-- \+migrate\s+Up\b.*[ \t]notransaction\b/m,
    hasDownSections: true,
    cutsAtSemicolons: true,
    start: SQL_MIGRATE_UP,
    statementEnd: /^-- \+migrate\s+StatementEnd.*/,
  },
  {
    name: 'tern',
    files: NUMBERED,
    isUsed: either(inSome(TERN_DOWN), inSome(TERN_DIRECTIVE), inFile('tern.conf')),
    list: (_, files) => byNumber(files),
    version: NUMBER,
    transaction: 'file',
    noTransaction: TERN_DIRECTIVE,
    sessions: 'reset',
    hasDownSections: true,
    refused:
      /\{\{(?<!^[ \t]*--.*)-?\s*(\.[a-z]|(template|env|if|range|install_snapshot)\s).*?\}\}/im,
  },
  {
    name: 'Flyway',
    files: SQL,
    isUsed: ({ scripts }) =>
      scripts.some((path) => /(^|\/)[VB]\d[\d._]*__[^/]*$/.test(path)) ||
      (scripts.some(hasVersion) &&
        scripts.filter(hasVersion).every((path) => /(^|\/)R__/.test(path))),
    async list(folder, files) {
      const settings = folder.paths.filter((path) => path.endsWith('.conf'));
      const disabled = await marked(folder, settings, /^\s*shouldExecute\s*=\s*false\s*$/im);
      return ordered(files.filter((path) => isFlyways(path) && !disabled.includes(`${path}.conf`)));
    },
    transaction: 'file',
    needsNoDirective: 'among such statements',
    noTransaction: /^executeInTransaction\s*=\s*false/im,
    sessions: 'reset',
    settings: (path) => `${path}.conf`,
    ignored: /^shouldExecute(?=\s*=(?!\s*true\s*$))/im,
    doubtful: [/\$\{[\w:.-]+\}/, `but init replaces no placeholders; ${RUN_THE_TOOL}`],
  },
  {
    name: 'Diesel',
    files: /^[^/]+\/up\.sql$/,
    isUsed: either(
      hasPath(/\/(0+_diesel_initial_setup|\d{4}-\d\d-\d\d-\d{6}[^/]*)\/up\.sql$/),
      hasPath(/\/metadata\.toml$/),
      inProject('diesel.toml'),
    ),
    list: (_, files) => sortedBy(files, (path) => path.replaceAll(/-|[_/].*/gs, '')),
    version: /^[^_/]+/,
    transaction: 'file',
    noTransaction: /^run_in_transaction\s*=\s*false/m,
    sendsOneQuery: true,
    settings: (path) => `${folderOf(path)}/metadata.toml`,
  },
  {
    name: 'Hasura',
    files: /^\d+_[^/]*\/up\.sql$/,
    isUsed: (_, files) => files.some((path) => /^\d{13}_/.test(path)),
    list: (_, files) => byNumber(files),
    transaction: 'file',
  },
  {
    name: 'Supabase',
    files: NUMBERED,
    isUsed: either(
      ({ path }) => path.endsWith('/supabase/migrations/'),
      inProject('config.toml', /^project_id\s*=/m),
    ),
    list(folder, all) {
      // Its early versions wrote a first migration that later ones skip.
      const files = all.filter(
        (path, index) => index > 0 || !/^\d{14}_init\./.test(path) || path > '20211209',
      );
      const byVersion = sortedBy(files, (path) => path.replace(/_.*/s, ''));
      return olderOrder(folder, 'Supabase', files, byVersion);
    },
    version: NUMBER,
    transaction: 'file',
    needsNoDirective: 'anywhere',
    noTransaction: /^-- pg-delta: transaction=false/,
    sessions: 'reset',
  },
  {
    name: 'sqlx',
    files: /^\d+_[^/]*(?<!\.down)\.sql$/,
    isUsed: either(
      inSome(SQLX_DIRECTIVE),
      inSome(/^-- Add (up )?migration script here/),
      inProject('Cargo.toml', /^(\[[\w.-]*)?sqlx\b/m),
    ),
    list: (_, files) => byNumber(files),
    version: NUMBER,
    transaction: 'file',
    noTransaction: SQLX_DIRECTIVE,
    sendsOneQuery: true,
  },
  {
    name: 'golang-migrate',
    files: /^\d+_[^/]*(\.up\.\w*|\.)sql$/,
    isUsed: (_, files) => files.some((path) => path.includes('.up.')),
    // The folder may as well be one of sqlx.
    list(folder, files) {
      const ups = withoutDowns(folder, files);
      const plain = ups.filter((path) => !path.includes('.up.'));
      if (plain.length > 0) {
        folder.warn(
          `has ${plain.join(', ')}, which init and sqlx run, but golang-migrate ignores; use the ending .up.sql`,
        );
      }
      return byNumber(ups);
    },
    version: NUMBER,
    transaction: 'query',
    needsNoDirective: 'alone',
    hasDownSections: true,
  },
  {
    name: 'Atlas',
    files: ANY_SCRIPT,
    isUsed: either(
      ({ paths }) => paths.includes('atlas.sum'),
      inSome(/^-- atlas:(checkpoint|txmode|txtar)\b/m),
    ),
    async list(folder, files) {
      const sum = await folder.text('atlas.sum');
      const listed: string[] = sum.match(/^.+(?= h1:)/gm) ?? [];
      const own = files.filter((path) => isNumbered(path) || listed.includes(path));
      const names = own.map(uncompressed);
      const odd = [...names, ...listed].find(
        (each) => names.includes(each) !== listed.includes(each),
      );
      if (sum !== '' && odd !== undefined)
        folder.warn(
          `differs from its atlas.sum in ${odd}, which Atlas refuses; run atlas migrate hash`,
        );
      return own;
    },
    transaction: 'file',
    noTransaction: /^-- atlas:txmode\s+none\b/m,
    hasDownSections: true,
  },
  {
    name: 'postgrator',
    files: /^\d+\.do(\.[^/]*)?\.sql$/,
    isUsed: () => true,
    list: (_, files) => byNumber(files),
    version: NUMBER,
    transaction: 'query',
    needsNoDirective: 'alone',
  },
  {
    name: 'node-pg-migrate',
    files: /^\d[^/]*\.sql$/,
    isUsed: inSome(/^--[ -]*up migration[ -]*$/im),
    list: (folder, files) => byNumber(withoutDowns(folder, files)),
    transaction: 'folder',
    hasDownSections: true,
    start: NODE_PG_MIGRATE_UP,
  },
  {
    name: 'yoyo',
    files: /^[^/]+(?<!\.rollback)\.sql$/,
    isUsed: either(
      hasPath(/\/\d+\.[^/]+\.rollback\.sql$/),
      inSome(/^-- (depends:|transactional: *([Tt]rue|[Ff]alse)) *$/m),
      async (folder, files) => {
        // People write such comments without yoyo, which would run their down migrations.
        if (withoutDowns(folder, files).length < files.length) return false;
        for (const path of await marked(folder, files, /^-- depends:/m))
          if ((await dependenciesOf(folder, path)).some((each) => files.includes(each)))
            return true;
        return false;
      },
    ),
    async list(folder, files) {
      for (const path of files) {
        const needed = await dependenciesOf(folder, path);
        const later = needed.find((each) => each > path && files.includes(each));
        if (later !== undefined)
          folder.warn(
            `has ${path}, which depends on the later ${later}, but runs first; ${RUN_THE_TOOL}`,
          );
      }
      return sortedBy(files, (path) => (path.startsWith('post-apply') ? 'last' : ''));
    },
    transaction: 'file',
    noTransaction: /^--\s*transactional:\s*false/im,
  },
];

/** The tool whose markers a folder has, and the migrations that it would run. */
export async function recognize(
  folder: Listing,
): Promise<{ tool: Tool; migrations: readonly string[] } | undefined> {
  for (const tool of tools) {
    const files = folder.paths.filter((path) => tool.files.test(uncompressed(path))).sort();
    if (files.length === 0 || !(await tool.isUsed(folder, files))) continue;
    const migrations = (await tool.list?.(folder, files)) ?? files;
    const versionOf = (path: string): string =>
      tool.version?.exec(path)?.[0].replace(/^0+/, '') ?? path;
    const versions = [...Map.groupBy(migrations, versionOf).values()];
    const repeated = versions.filter((paths) => paths.length > 1).flat();
    if (repeated.length > 0) {
      folder.warn(
        `has ${repeated[0]} and ${repeated[1]} with the same version, so ${tool.name} would not apply both; renumber one`,
      );
    }
    // Since the tool fails at such a pair, a down migration in it is one that people run by hand.
    const isDown = (path: string): boolean =>
      repeated.includes(path) && !folder.scripts.includes(path);
    return { tool, migrations: migrations.filter((path) => !isDown(path)) };
  }
  return undefined;
}
