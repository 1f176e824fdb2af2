/**
 * Times short statements in a new process, and prints JSON: `statements-process.ts PEERS/ ENGINE`. The
 * engine is `pglite`, the URL of a running server, or the entry of a server's package.
 */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type * as Postgres from '../../ports/postgres/server.ts';
import { median } from '../support/report.ts';

/** In milliseconds. */
export interface StatementTimes {
  /** Creating the tables, and the first 2,000 statements. */
  readonly first: number;
  /** The median of the next rounds of 2,000. */
  readonly later: number;
}

/** What `pg` and PGlite have in common. */
interface Session {
  query(sql: string, values?: unknown[]): Promise<{ rows: Record<string, unknown>[] }>;
}

interface Peers {
  (name: 'pg'): { Client: new (url: string) => Session & { connect(): Promise<unknown> } };
  (name: '@electric-sql/pglite'): { PGlite: { create(): Promise<Session> } };
}

const TABLES = 20;
const LATER_ROUNDS = 3;

const [peers = '', engine = ''] = process.argv.slice(2);
const require: Peers = createRequire(peers);

async function open(): Promise<Session> {
  if (engine === 'pglite') return await require('@electric-sql/pglite').PGlite.create();
  let url = engine;
  if (!engine.startsWith('postgres:')) {
    // cast: the package's entry.
    const { start } = (await import(pathToFileURL(engine).href)) as typeof Postgres;
    ({ url } = await start());
  }
  const client = new (require('pg').Client)(url);
  await client.connect();
  return client;
}

/** Runs 2,000 statements with parameters, each in its own transaction. Half of them write. */
async function runStatements(session: Session): Promise<void> {
  for (let count = 0; count < 500; count++) {
    const table = `t${count % TABLES}`;
    const insert = `insert into ${table}(name, n) values ($1, $2) returning id`;
    const id = (await session.query(insert, [`name ${count}`, count])).rows[0]?.['id'];
    await session.query(`select * from ${table} where id = $1`, [id]);
    await session.query(`update ${table} set n = n + 1 where id = $1`, [id]);
    const { rows } = await session.query(`select n from ${table} where id = $1`, [id]);
    assert.equal(rows[0]?.['n'], count + 1);
  }
}

async function timeOf(work: () => Promise<void>): Promise<number> {
  const before = performance.now();
  await work();
  return performance.now() - before;
}

const session = await open();
const first = await timeOf(async () => {
  const columns = 'id serial primary key, name text, n int, created timestamptz default now()';
  for (let index = 0; index < TABLES; index++) {
    await session.query(`create table t${index}(${columns})`);
  }
  await runStatements(session);
});
const later: number[] = [];
while (later.length < LATER_ROUNDS) later.push(await timeOf(() => runStatements(session)));
console.log(JSON.stringify({ first, later: median(later) } satisfies StatementTimes));
process.exit();
