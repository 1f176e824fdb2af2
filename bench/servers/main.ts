/**
 * The suite `servers`: real servers under load, on Linux and in a tab, by each way to them. Prints a table
 * for each browser and writes build/bench/servers.json. BACKTAB_SERVERS='redis nginx' chooses servers,
 * and BACKTAB_TEST_BROWSER a browser.
 */
import { execFileSync } from 'node:child_process';
import { root } from '../../tests/e2e/support/tool.ts';
import { browsers } from '../support/in-browsers.ts';
import { save } from '../support/report.ts';
import { measureServer } from './paths.ts';
import { measurePostgres } from './postgres.ts';
import { print, type Row } from './results.ts';
import { servers } from './servers.ts';

const all = [...servers.map(({ name }) => name), 'postgres'];
const chosen = process.env['BACKTAB_SERVERS']?.split(' ') ?? all;

execFileSync('make', ['gallery', `PROGRAM=${chosen.join(' ')}`], { cwd: root, stdio: 'inherit' });
execFileSync('sdk/setup.sh', ['servers', 'postgres'], { cwd: root, stdio: 'inherit' });

const results: Record<string, Row[]> = {};
for (const browser of browsers) {
  const rows: Row[] = [];
  for (const server of servers.filter(({ name }) => chosen.includes(name))) {
    rows.push(...(await measureServer(browser, server)));
  }
  if (chosen.includes('postgres')) rows.push(...(await measurePostgres(browser)));
  print(browser, rows);
  results[browser] = rows;
}
save('servers', results);
