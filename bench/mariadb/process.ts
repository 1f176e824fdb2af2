/**
 * Measures one server in a new process, and prints JSON: `process.ts PEERS/ SERVER`. The server is the
 * package's entry, or Debian's program.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startNative } from '../../ports/mariadb-11/tests/native.ts';
import type * as MariaDB from '../../ports/mariadb-11/server.ts';
import { freePort } from '../../shim/src/net/testing/ports.ts';
import { median } from '../support/report.ts';

/** Milliseconds, by what was measured. */
export type Times = Record<string, number>;

interface Database {
  readonly url: string;
  stop(): Promise<void>;
  /** Resolves to a function that brings the present data back. */
  freeze(): Promise<() => Promise<void>>;
}

/** What is used of the driver, which is installed only for this suite. */
interface Connection {
  query(sql: string, values?: unknown[]): Promise<[unknown[]]>;
  end(): Promise<void>;
}

const [peers = '', server = ''] = process.argv.slice(2);
// cast: the driver's entry.
const mysql = createRequire(peers)('mysql2/promise') as {
  createConnection(url: string): Promise<Connection>;
};

async function startOurs(): Promise<Database> {
  // cast: the package's entry.
  const { start } = (await import(pathToFileURL(server).href)) as typeof MariaDB;
  const running = await start();
  return {
    url: running.url,
    stop: () => running.stop(),
    async freeze() {
      const snapshot = await running.snapshot();
      return () => running.restore(snapshot);
    },
  };
}

/** Debian's server also starts from a prepared directory in memory, with the same settings. */
async function prepareTheirs(): Promise<() => Promise<Database>> {
  const scratch = mkdtempSync('/dev/shm/backtab-bench-');
  process.on('exit', () => rmSync(scratch, { recursive: true }));
  const [saved, data] = [join(scratch, 'saved'), join(scratch, 'data')];
  const root = resolve(import.meta.dirname, '../..');
  const args = [
    `--defaults-file=${root}/ports/mariadb-11/my.cnf`,
    ...[`--datadir=${data}`, `--socket=${scratch}/socket`, `--pid-file=${scratch}/pid`],
    // Its key for TLS would take most of the time.
    '--skip-ssl',
    '--user=root',
  ];
  const copy = (from: string, to: string): void => {
    rmSync(to, { recursive: true, force: true });
    execFileSync('cp', ['-r', '--sparse=always', from, to]);
  };
  const tables = readFileSync(join(root, 'build/gallery/mariadb-11/system-tables.sql'));
  const input = `${tables.toString()}CREATE DATABASE test;\n`;
  mkdirSync(data);
  execFileSync(server, [...args, '--bootstrap'], { input, stdio: 'pipe' });
  copy(data, saved);
  const port = await freePort();
  return async () => {
    const begin = () => (copy(saved, data), startNative(server, args, port));
    let running = await begin();
    const stop = (signal?: NodeJS.Signals): Promise<void> => running.stop(signal);
    return {
      url: `mysql://root@127.0.0.1:${port}/test`,
      stop,
      async freeze() {
        await stop('SIGTERM');
        copy(data, saved);
        return async () => void (await stop(), (running = await begin()));
      },
    };
  };
}

const create = server.endsWith('.js') ? startOurs : await prepareTheirs();
const times: Times = {};

/** Records the median time until a database has answered with one row, on a new connection. */
async function measure(
  what: string,
  count: number,
  make: () => Promise<Database>,
  sql: string,
  after?: (database: Database) => Promise<void>,
): Promise<void> {
  const all: number[] = [];
  while (all.length < count) {
    const began = performance.now();
    const database = await make();
    const connection = await mysql.createConnection(database.url);
    assert.equal((await connection.query(sql))[0].length, 1);
    all.push(performance.now() - began);
    await connection.end();
    await after?.(database);
  }
  times[what] = median(all);
}

await measure('First start', 1, create, 'SELECT 1', (database) => database.stop());
await measure('A start after a stop', 3, create, 'SELECT 1', (database) => database.stop());

const database = await create();
const connection = await mysql.createConnection(database.url);
const began = performance.now();
for (let table = 0; table < 20; table++)
  await connection.query(`CREATE TABLE t${table} (id INT AUTO_INCREMENT PRIMARY KEY, a TEXT)`);
for (let id = 1; id <= 500; id++) {
  await connection.query('INSERT INTO t0 (a) VALUES (?)', ['new']);
  await connection.query('SELECT a FROM t0 WHERE id = ?', [id]);
  await connection.query('UPDATE t0 SET a = ? WHERE id = ?', ['changed', id]);
  await connection.query('SELECT a FROM t0 WHERE id = ?', [id]);
}
times['20 tables and 2,000 short statements'] = performance.now() - began;
await connection.end();

const reset = await database.freeze();
// It fails unless the row of the last round is gone.
await measure(
  'A reset',
  5,
  () => reset().then(() => database),
  'INSERT INTO t1 (id) VALUES (1) RETURNING id',
);
await database.stop();
console.log(JSON.stringify(times));
process.exit();
