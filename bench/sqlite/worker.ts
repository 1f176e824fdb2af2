/**
 * The worker in which a peer runs one script; it answers with the milliseconds that this took. The
 * peers' modules come from the page's server as their packages hold them.
 */
import { answerWith } from '../support/worker.ts';
import type { Journal, PeerSide } from './sides.ts';

/** What the page asks for. */
export interface Request {
  readonly side: PeerSide;
  /** Names the database, a new one each time. */
  readonly database: string;
  /** SQL that comes first and is not timed. */
  readonly preparation: string;
  /** The journal mode that it chooses. */
  readonly journal: Journal;
  /** The script that is timed. */
  readonly sql: string;
}

/** An open database of a peer. */
interface Database {
  run(sql: string): void | Promise<void>;
  journalMode(): unknown;
}

answerWith(run);

async function run({ side, database, preparation, journal, sql }: Request): Promise<number> {
  const handle =
    side.host === 'wa-sqlite'
      ? await openWaSqlite(side.vfs, side.build, database)
      : await openSqliteWasm(database);
  await handle.run(preparation);
  const mode = await handle.journalMode();
  if (mode !== journal) throw new Error(`the journal mode is ${String(mode)}`);
  const start = performance.now();
  await handle.run(sql);
  return performance.now() - start;
}

const WA_SQLITE = '/node_modules/@journeyapps/wa-sqlite';

/** What is used of the package @journeyapps/wa-sqlite. */
interface WaSqlite {
  vfs_register(vfs: object, makeDefault: boolean): void;
  open_v2(name: string): Promise<number>;
  exec(database: number, sql: string, onrow?: (row: unknown[]) => void): Promise<void>;
}

async function openWaSqlite(vfs: string, build: string, database: string): Promise<Database> {
  const load = (path: string): Promise<unknown> => import(`${WA_SQLITE}/${path}`);
  // casts: the three modules are the package's own, see its src/types/index.d.ts.
  const { default: createModule } = (await load(`dist/${build}.mjs`)) as {
    default: () => Promise<object>;
  };
  const { Factory } = (await load('src/sqlite-api.js')) as {
    Factory: (module: object) => WaSqlite;
  };
  const { [vfs]: FileSystem } = (await load(`src/examples/${vfs}.js`)) as Record<
    string,
    { create(name: string, module: object): Promise<object> } | undefined
  >;
  if (FileSystem === undefined) throw new Error(`the package has no ${vfs}`);
  const module = await createModule();
  const sqlite = Factory(module);
  sqlite.vfs_register(await FileSystem.create(database, module), true);
  const handle = await sqlite.open_v2(`${database}.db`);
  return {
    run: (sql) => sqlite.exec(handle, sql),
    journalMode: async () => {
      let mode: unknown;
      await sqlite.exec(handle, 'PRAGMA journal_mode', (row) => (mode = row[0]));
      return mode;
    },
  };
}

/** What is used of the package @sqlite.org/sqlite-wasm. */
interface SqliteWasm {
  readonly capi: { sqlite3_exec(database: object, sql: string, ...none: [0, 0, 0]): number };
  installOpfsSAHPoolVfs(options: { name: string }): Promise<{
    OpfsSAHPoolDb: new (name: string) => { selectValue(sql: string): unknown };
  }>;
}

async function openSqliteWasm(database: string): Promise<Database> {
  const path = '/node_modules/@sqlite.org/sqlite-wasm/dist/index.mjs';
  // cast: the module is the package's own, see its dist/index.d.mts.
  const { default: initialize } = (await import(path)) as { default: () => Promise<SqliteWasm> };
  const sqlite = await initialize();
  const pool = await sqlite.installOpfsSAHPoolVfs({ name: database });
  const handle = new pool.OpfsSAHPoolDb(`/${database}.db`);
  return {
    // Its own exec() copies the rest of the script for each statement.
    run: (sql) => {
      const code = sqlite.capi.sqlite3_exec(handle, sql, 0, 0, 0);
      if (code !== 0) throw new Error(`sqlite3_exec gave ${code}`);
    },
    journalMode: () => handle.selectValue('PRAGMA journal_mode'),
  };
}
