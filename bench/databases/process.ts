/**
 * Measures one engine in a new process, and prints JSON: `process.ts PEERS/ [PACKAGE]`. Without the entry of
 * a server's package, the engine is PGlite.
 */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type * as Postgres from '../../ports/postgres/server.ts';
import { median } from '../support/report.ts';

/** By what was measured. */
export type Figures = Record<string, number>;

interface Database {
  /** Runs SQL, on a new connection if there are any. Resolves to the last statement's number of rows. */
  run(sql: string): Promise<number | undefined>;
  stop(): Promise<void>;
  /** Resolves to two ways to get the present state afresh. The second replaces the last result. */
  freeze(): Promise<Record<'copy' | 'reset', () => Promise<Database>>>;
}

/** What is used of the peers, which are installed only for this suite. */
interface Result {
  readonly rows: readonly unknown[];
}
interface Client {
  connect(): Promise<unknown>;
  query(sql: string): Promise<Result | Result[]>;
  end(): Promise<void>;
}
interface PGlite {
  exec(sql: string): Promise<Result[]>;
  clone(): Promise<PGlite>;
  close(): Promise<void>;
}

const [peers = '', entry = ''] = process.argv.slice(2);
const require = createRequire(peers);
// cast: the driver's class.
const pg = require('pg') as { Client: new (url: string) => Client };

function ours(start: typeof Postgres.start, server: Postgres.Server): Database {
  const database: Database = {
    async run(sql) {
      const client = new pg.Client(server.url);
      await client.connect();
      const results = [await client.query(sql)].flat();
      await client.end();
      return results.at(-1)?.rows.length;
    },
    stop: () => server.stop(),
    async freeze() {
      const from = await server.snapshot();
      return {
        copy: async () => ours(start, await start({ from })),
        reset: () => server.restore(from).then(() => database),
      };
    },
  };
  return database;
}

function theirs(pglite: PGlite): Database {
  const copy = async (): Promise<Database> => theirs(await pglite.clone());
  let last: Database | undefined;
  return {
    run: async (sql) => (await pglite.exec(sql)).at(-1)?.rows.length,
    stop: () => pglite.close(),
    freeze: () =>
      Promise.resolve({ copy, reset: async () => (await last?.stop(), (last = await copy())) }),
  };
}

async function create(): Promise<Database> {
  if (entry !== '') {
    // cast: the package's entry.
    const { start } = (await import(pathToFileURL(entry).href)) as typeof Postgres;
    return ours(start, await start());
  }
  // cast: the package's class.
  const { PGlite } = require('@electric-sql/pglite') as { PGlite: { create(): Promise<PGlite> } };
  return theirs(await PGlite.create());
}

const figures: Figures = {};

/**
 * Records the median time until a database has answered a query with one row. The CPU time includes `use`,
 * during which the next copy may be starting.
 */
async function measure(
  what: string,
  count: number,
  make: () => Promise<Database>,
  sql: string,
  use: (database: Database) => unknown,
): Promise<void> {
  const [wall, cpu]: [number[], number[]] = [[], []];
  while (wall.length < count) {
    const [before, usage] = [performance.now(), process.cpuUsage()];
    const database = await make();
    assert.equal(await database.run(sql), 1);
    wall.push(performance.now() - before);
    await use(database);
    const { user, system } = process.cpuUsage(usage);
    cpu.push((user + system) / 1000);
  }
  figures[`${what}, ms`] = median(wall);
  figures[`${what}, ms of CPU time`] = median(cpu);
}

async function residentMiB(): Promise<number> {
  gc?.();
  // Buffers are freed in the background.
  await delay(100);
  return process.memoryUsage.rss() / 2 ** 20;
}

const running: Database[] = [];
const keep = (database: Database): unknown => running.push(database);
const stop = (database: Database): unknown => database.stop();
const empty = await residentMiB();
await measure('First start', 1, create, 'select 1', keep);
const withOne = await residentMiB();
await measure('Start beside it', 1, create, 'select 1', keep);
figures['Memory of the first instance, MiB'] = withOne - empty;
figures['Memory of the second, MiB'] = (await residentMiB()) - withOne;
await running.pop()?.stop();
// PGlite is slow here, and does not get faster.
await measure('Start after a stop', entry === '' ? 1 : 5, create, 'select 1', stop);

const [first = assert.fail()] = running;
const createTable = (_: unknown, index: number): string =>
  `create table t${index}(id serial primary key, a text); insert into t${index} default values;`;
await first.run(Array.from({ length: 20 }, createTable).join(''));
const { copy, reset } = await first.freeze();
const count = entry === '' ? 3 : 11;
// It gives one row only if that of the last round is gone.
const insert = 'insert into t1 default values; select from t1 where id > 1';
await measure('Reset', count, reset, insert, () => undefined);
await measure('Fresh copy', count, copy, insert, stop);
// PGlite copies on the test's own thread when it is asked to, so a pause makes no difference to it.
if (entry !== '')
  await measure('Copy after a test', 5, copy, insert, (used) => delay(200).then(() => used.stop()));
console.log(JSON.stringify(figures));
process.exit();
