/** pgbench's two built-in scripts on PGlite, which has no socket for pgbench itself. */

import { answerWith } from '../support/worker.ts';

/** What of PGlite is used here. The package is installed only for this suite. */
interface Database {
  exec(sql: string): Promise<unknown>;
  transaction(body: (inside: Pick<Database, 'exec'>) => Promise<void>): Promise<void>;
}

export type Script = 'select-only' | 'tpcb-like';

/** The answer has the transactions per second of each run. */
export interface PgliteRequest {
  readonly runs: readonly { readonly script: Script; readonly seconds: number }[];
}

/** What `pgbench --initialize` creates. */
const SCHEMA = `
  create table pgbench_branches (bid int primary key, bbalance int, filler char(88));
  create table pgbench_tellers (tid int primary key, bid int, tbalance int, filler char(84));
  create table pgbench_accounts (aid int primary key, bid int, abalance int, filler char(84));
  create table pgbench_history
    (tid int, bid int, aid int, delta int, mtime timestamp, filler char(22));
  insert into pgbench_branches values (1, 0);
  insert into pgbench_tellers select generate_series(1, 10), 1, 0;
  insert into pgbench_accounts select generate_series(1, 100000), 1, 0, ''`;

function statementsOf(script: Script): string[] {
  const upTo = (last: number): number => 1 + Math.floor(Math.random() * last);
  const [aid, tid, delta] = [upTo(100_000), upTo(10), upTo(10_001) - 5001];
  const select = `SELECT abalance FROM pgbench_accounts WHERE aid = ${aid}`;
  if (script === 'select-only') return [select];
  return [
    `UPDATE pgbench_accounts SET abalance = abalance + ${delta} WHERE aid = ${aid}`,
    select,
    `UPDATE pgbench_tellers SET tbalance = tbalance + ${delta} WHERE tid = ${tid}`,
    `UPDATE pgbench_branches SET bbalance = bbalance + ${delta} WHERE bid = 1`,
    `INSERT INTO pgbench_history (tid, bid, aid, delta, mtime)
      VALUES (${tid}, 1, ${aid}, ${delta}, CURRENT_TIMESTAMP)`,
  ];
}

async function transact(database: Database, script: Script): Promise<unknown> {
  const statements = statementsOf(script);
  if (statements.length === 1) return database.exec(statements.join());
  // This sends BEGIN and COMMIT. Without it, PGlite would flush after every statement.
  return database.transaction(async (inside) => {
    for (const statement of statements) await inside.exec(statement);
  });
}

async function measure({ runs }: PgliteRequest): Promise<number[]> {
  const address = new URL('node_modules/@electric-sql/pglite/dist/index.js', import.meta.url).href;
  // cast: the suite installs the package at this address.
  const { PGlite } = (await import(address)) as {
    PGlite: { create(directory: string): Promise<Database> };
  };
  // With this file system PGlite flushes its files after each transaction.
  const database = await PGlite.create('opfs-ahp://pgbench');
  await database.exec(SCHEMA);
  await database.exec('vacuum analyze');
  const rates = [];
  for (const { script, seconds } of runs) {
    const start = performance.now();
    let count = 0;
    for (; performance.now() - start < seconds * 1000; count++) await transact(database, script);
    rates.push((count * 1000) / (performance.now() - start));
  }
  return rates;
}

answerWith(measure);
