/**
 * Times short statements in a new process, and prints JSON: `statements-process.ts PEERS/ ENGINE
 * [pipelined]`. The engine is `pglite`, `canned` for a server that only answers, the URL of a running server,
 * or the entry of a server's package. With `pipelined`, no statement waits for the previous answer.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import type * as Postgres from '../../ports/postgres/server.ts';
import { median } from '../support/report.ts';
import { openPipeline, type Statement } from './pipeline.ts';

/** In milliseconds. */
export interface StatementTimes {
  /** Creating the tables, and the first 2,000 statements. */
  readonly first: number;
  /** The median of the next rounds of 2,000. */
  readonly later: number;
}

/** What `pg` and PGlite have in common. */
interface Session {
  query(sql: string, values?: readonly unknown[]): Promise<{ rows: Record<string, unknown>[] }>;
}

interface Peers {
  (name: 'pg'): { Client: new (url: string) => Session & { connect(): Promise<unknown> } };
  (name: '@electric-sql/pglite'): { PGlite: { create(): Promise<Session> } };
}

const TABLES = 20;
/** How many a round inserts. */
const ROWS = 500;
const LATER_ROUNDS = 3;

const [peers = '', engine = '', mode] = process.argv.slice(2);
const require: Peers = createRequire(peers);

async function urlOfEngine(): Promise<string> {
  if (engine.startsWith('postgres:')) return engine;
  if (engine === 'canned') {
    const worker = new Worker(new URL('canned-postgres.ts', import.meta.url));
    return `postgres://tester@127.0.0.1:${String(await once(worker, 'message'))}`;
  }
  // cast: the package's entry.
  const { start } = (await import(pathToFileURL(engine).href)) as typeof Postgres;
  return (await start()).url;
}

async function open(): Promise<Session> {
  if (engine === 'pglite') return await require('@electric-sql/pglite').PGlite.create();
  const client = new (require('pg').Client)(await urlOfEngine());
  await client.connect();
  return client;
}

/** 2,000 statements with parameters, each in its own transaction. Half of them write. */
function statementsOf(round: number): Statement[] {
  return Array.from({ length: ROWS }, (_, count): Statement[] => {
    const table = `t${count % TABLES}`;
    const id = Math.floor((round * ROWS + count) / TABLES) + 1;
    return [
      [`insert into ${table}(name, n) values ($1, $2) returning id`, [`name ${count}`, count]],
      [`select * from ${table} where id = $1`, [id]],
      [`update ${table} set n = n + 1 where id = $1`, [id]],
      [`select n from ${table} where id = $1`, [id]],
    ];
  }).flat();
}

/** Runs statements one after the other, and resolves to their time in milliseconds. */
async function runInTurn(session: Session, statements: readonly Statement[]): Promise<number> {
  const before = performance.now();
  let checked = 0;
  for (const [sql, values] of statements) {
    const { rows } = await session.query(sql, values);
    if (sql.startsWith('select n')) assert.equal(rows[0]?.['n'], ++checked);
  }
  return performance.now() - before;
}

const run =
  mode === 'pipelined'
    ? await openPipeline(new URL(await urlOfEngine()))
    : runInTurn.bind(undefined, await open());
const columns = 'id serial primary key, name text, n int, created timestamptz default now()';
const tables = Array.from({ length: TABLES }, (_, index): Statement => [
  `create table t${index}(${columns})`,
]);
const first = await run([...tables, ...statementsOf(0)]);
const later: number[] = [];
while (later.length < LATER_ROUNDS) later.push(await run(statementsOf(later.length + 1)));
console.log(JSON.stringify({ first, later: median(later) } satisfies StatementTimes));
process.exit();
