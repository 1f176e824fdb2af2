/** Prepares a folder of drizzle-kit for Drizzle's own migrator, which can read one only from a file system. */
import { renamedTables, type Table } from './renamed-tables.ts';

/** The options of `migrate`. */
export interface MigrateOptions {
  /**
   * The contents of the folder's files, by path. The paths may have a common prefix, as those of Vite's
   * `import.meta.glob` do.
   */
  readonly files: Readonly<Record<string, unknown>>;
  /**
   * For a database that the option `init` has made from this folder: the name of the last migration that it had
   * then, such as `0001_add_notes`. Those up to it are recorded and not run. It has no effect on other databases.
   */
  readonly baseline?: string | undefined;
  /** As for Drizzle's own `migrate`. The default is `__drizzle_migrations`. */
  readonly migrationsTable?: string | undefined;
}

/** A migration, as Drizzle's migrator takes it. */
export interface Migration {
  readonly name: string;
  readonly sql: string[];
  readonly bps: boolean;
  readonly folderMillis: number;
  readonly hash: string;
}

interface Entry {
  readonly name: string;
  readonly path: string;
  readonly folderMillis: number;
}

const JOURNAL = /(?<=^|\/)meta\/_journal\.json$/;

/** The layout of version 1, which has no journal. */
const DATED = /(?:^|\/)((\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)[^/]*)\/migration\.sql$/;

/** As drizzle-kit writes it. The groups are the schema and the name. */
const CREATES_TABLE =
  /\bcreate\s+table\s+(?:if\s+not\s+exists\s+)?(?:["`]([^"`]+)["`]\.)?["`]([^"`]+)/gi;

async function textOf(files: MigrateOptions['files'], path: string): Promise<string> {
  const data = files[path];
  if (data === undefined) throw new Error(`files lacks ${path}, which the journal lists; add it`);
  if (typeof data === 'string' || ArrayBuffer.isView(data) || 'slice' in Object(data))
    // cast: buffers and Blobs have that method. Decoding also drops a byte order mark.
    return await new Blob([data as BlobPart]).text();
  throw new TypeError(
    `files has no text for ${path}; give import.meta.glob the options { query: '?raw', import: 'default', eager: true }`,
  );
}

async function entriesOf(files: MigrateOptions['files'], isVersion1: boolean): Promise<Entry[]> {
  const paths = Object.keys(Object(files) as object).sort();
  const [journal, other] = paths.filter((path) => JOURNAL.test(path));
  if (other !== undefined)
    throw new Error(`files has both ${journal} and ${other}; give one folder`);
  if (journal !== undefined) {
    if (isVersion1)
      throw new Error(`Drizzle 1 cannot use ${journal}; convert the folder with drizzle-kit up`);
    const given = files[journal];
    // cast: drizzle-kit writes it. A bundler may have parsed it.
    const { entries } = (
      'entries' in Object(given) && !ArrayBuffer.isView(given)
        ? given
        : JSON.parse(await textOf(files, journal))
    ) as { entries: { tag: string; when: number }[] };
    const folder = journal.replace(JOURNAL, '');
    return entries.map(({ tag, when }) => ({
      name: tag,
      path: `${folder}${tag}.sql`,
      folderMillis: when,
    }));
  }
  const entries = paths.flatMap((path) => {
    const [, name, year, month, day, ...time] = DATED.exec(path) ?? [];
    const folderMillis = Date.parse(`${year}-${month}-${day}T${time.join(':')}Z`);
    return name === undefined ? [] : { name, path, folderMillis };
  });
  if (entries.length > 0) return entries;
  throw new Error(
    "files has neither meta/_journal.json nor a dated folder with migration.sql; give all files of drizzle-kit's folder",
  );
}

/** Whether the folder has the layout of version 0. */
export const hasJournal = ({ files }: MigrateOptions): boolean =>
  Object.keys(files).some((path) => JOURNAL.test(path));

/** Reads the migrations in order, with the hashes that Drizzle gives them. */
export async function migrationsOf(
  options: MigrateOptions,
  isVersion1: boolean,
): Promise<Migration[]> {
  const { files, baseline } = Object(options) as MigrateOptions;
  const entries = await entriesOf(files, isVersion1);
  if (baseline !== undefined && !entries.some(({ name }) => name === baseline))
    throw new TypeError(`baseline must name a migration, such as "${entries[0]?.name}"`);
  return await Promise.all(
    entries.map(async ({ name, path, folderMillis }) => {
      const text = await textOf(files, path);
      const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text));
      const hash = Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, '0'));
      const sql = text.split('--> statement-breakpoint');
      return { name, sql, bps: true, folderMillis, hash: hash.join('') };
    }),
  );
}

/**
 * Applies the option `baseline`, and lets `run` migrate.
 *
 * @param historySchema - The schema of Drizzle's table in PostgreSQL. MariaDB has none.
 * @param hasTable - Whether the database has a table, by default in the current schema.
 * @param run - Also gets the name of Drizzle's table, if that exists.
 */
export async function runMigrations(
  migrations: readonly Migration[],
  { baseline, migrationsTable = '__drizzle_migrations' }: MigrateOptions,
  historySchema: string | undefined,
  hasTable: (name: string, schema: string | undefined) => Promise<boolean>,
  run: (migrations: Migration[], historyTable?: string) => Promise<unknown>,
): Promise<void> {
  if (await hasTable(migrationsTable, historySchema)) {
    await run([...migrations], migrationsTable);
    return;
  }
  const last = migrations.findIndex(({ name }) => name === baseline);
  const texts = (some: readonly Migration[]): string[] => some.flatMap(({ sql }) => sql);
  const created = Array.from(
    texts(migrations).join('\n').matchAll(CREATES_TABLE),
    ([, schema, name = '']): Table => [name, schema],
  );
  const loaded = last < 0 ? migrations : migrations.slice(0, last + 1);
  const renamed = renamedTables(texts(loaded), historySchema !== undefined, last < 0);
  let found: string | undefined;
  for (const [name, schema] of [...created, ...renamed])
    found ??= (await hasTable(name, schema)) ? name : undefined;
  const isFromInit = found !== undefined;
  // In MariaDB, a failed attempt would leave Drizzle's table, after which `baseline` could not tell.
  if (isFromInit && last < 0)
    throw new Error(
      `the database has the table "${found}" but no record of migrations; if init has made it, name its last migration in the option baseline`,
    );
  await run(
    migrations.map((each, index) => (isFromInit && index <= last ? { ...each, sql: [] } : each)),
  );
}
