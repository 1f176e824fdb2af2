/**
 * The suite `databases`: what a test pays for PostgreSQL, beside PGlite. Prints a table and writes
 * build/bench/databases.json. BACKTAB_SERVERS=postgres-17 chooses another package.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ServerProject } from '../../servers/testing.ts';
import { numberSetting } from '../../tests/support/settings.ts';
import { installTools, ports } from '../../tools/gallery.ts';
import { installPeers } from '../support/build.ts';
import { median, output, save, table } from '../support/report.ts';
import type { Figures } from './process.ts';

const rounds = numberSetting('BACKTAB_ROUNDS', 3);

const name = process.env['BACKTAB_SERVERS']?.match(/postgres\S*/)?.[0] ?? 'postgres-18';
await installTools([ports.recipes.get(name)]);
installPeers('databases');
const runs = { backtab: [] as Figures[], pglite: [] as Figures[] };
{
  using project = new ServerProject();
  const entries = { backtab: join(await project.install(name), 'node.js'), pglite: '' };
  for (let round = 0; round < rounds; round++) {
    for (const engine of ['backtab', 'pglite'] as const) {
      const args = [
        join(import.meta.dirname, 'process.ts'),
        join(output, 'databases/'),
        entries[engine],
      ];
      const printed = execFileSync(process.execPath, ['--expose-gc', ...args], {
        encoding: 'utf8',
      });
      // cast: process.ts prints it.
      runs[engine].push(JSON.parse(printed) as Figures);
    }
  }
}

const rows = Object.keys(runs.backtab[0] ?? {}).map((what) => {
  const [ours = NaN, theirs = NaN] = [runs.backtab, runs.pglite].map((figures) =>
    median(figures.map((each) => each[what] ?? NaN)),
  );
  const compared = Number.isNaN(theirs)
    ? ['', '']
    : [theirs.toFixed(0), (ours / theirs).toFixed(2)];
  return [what, ours.toFixed(0), ...compared];
});
console.log(table([['Measurement', name, 'PGlite', 'Ratio'], ...rows]));
save('databases', runs);
