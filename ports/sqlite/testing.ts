/** Builds SQLite and the programs over it, for the tests and the measurements alike. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** The root of the checkout. */
export const root = join(import.meta.dirname, '../..');

/** Where the programs are that are measured, from the root: `NAME.wasm` for the tab, `NAME` for Linux. */
export const programs = 'build/sqlite';

/** Where those of the tests are. */
export const testPrograms = 'build/sqlite/tests';

/**
 * Builds what is not up to date: minutes the first time, nothing after that.
 *
 * @param target - what is measured, or the programs of the tests
 * @throws Error when the source cannot be downloaded or compiled
 */
export function buildSqlite(target: 'all' | 'tests'): void {
  const run = (command: string, ...args: string[]): void => {
    execFileSync(command, args, { cwd: root, encoding: 'utf8', stdio: 'pipe' });
  };
  run('sdk/fetch-debian-source.sh', 'sqlite3', 'build/sources/sqlite3');
  // Suites that run at the same time build it once.
  const makefile = 'tests/load/sqlite/Makefile';
  run('flock', makefile, 'make', '--silent', '-f', makefile, target);
}

/** What threads.cc prints when every transfer of every thread is in the database. */
export function threadsOutput(journal: string, threads: number, transfers: number): string {
  const numbers = [...Array(threads).keys()];
  const balances = Array<number>(10).fill(0);
  const add = (account: number, amount: number): void => {
    balances[account] = (balances[account] ?? 0) + amount;
  };
  for (const thread of numbers) {
    for (let number = 1; number <= transfers; number++) {
      add((thread + number) % 10, -number);
      add((number * 7) % 10, number);
    }
  }
  const counts = numbers.map((thread) => `${thread}:${transfers}`);
  return `${journal}\nok\n${counts.join()}\n${balances.join()}\n`;
}
