/** The suite `databases`: what a test pays for PostgreSQL, beside PGlite. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ServerProject } from '../../release/servers/packed.ts';
import { isLong, numberSetting } from '../../tests/support/settings.ts';
import { median, output, save, table } from '../support/report.ts';
import { report } from '../support/rows.ts';
import { costOf } from '../test-suites/cost.ts';
import { installIn, PACKAGE } from '../test-suites/project.ts';
import { pgliteSuite, vitestSuite } from '../test-suites/vitest.ts';
import type { Figures } from './process.ts';

const rounds = numberSetting('BACKTAB_ROUNDS', isLong() ? 3 : 2);

const runs = { backtab: [] as Figures[], pglite: [] as Figures[] };
{
  using project = new ServerProject();
  const entries = { backtab: join(await installIn(project), 'node.js'), pglite: '' };
  report({
    ...{ table: 'databases-in-tests', what: 'A Vitest suite of 300 tests', where: 'Node.js' },
    unit: 's',
    value: (await costOf(project, vitestSuite())).seconds,
    baseline: { name: 'PGlite', value: (await costOf(project, pgliteSuite)).seconds },
  });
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

const medianOf = (engine: keyof typeof runs, what: string): number =>
  median(runs[engine].map((each) => each[what] ?? NaN));

/** The rows of the page: their text, our figure, and that of PGlite if it has another name. */
const rows: readonly (readonly [what: string, ours: string, theirs?: string])[] = [
  ['Import and first start', 'First start, ms'],
  ['A start after a stop', 'Start after a stop, ms'],
  ['A fresh copy, one right after another', 'Fresh copy, ms'],
  ['A fresh copy, after a test of 200 ms', 'Copy after a test, ms', 'Fresh copy, ms'],
  ['A reset', 'Reset, ms'],
  ['The CPU time of a reset', 'Reset, ms of CPU time'],
  ['Memory of the first instance', 'Memory of the first instance, MiB'],
  ['Memory of the second instance', 'Memory of the second, MiB'],
];
for (const [what, ours, theirs = ours] of rows) {
  report({
    ...{ table: 'databases-in-tests', what, where: 'Node.js' },
    unit: ours.endsWith('MiB') ? 'MiB' : ours.endsWith('CPU time') ? 'CPU ms' : 'ms',
    value: medianOf('backtab', ours),
    baseline: { name: 'PGlite', value: medianOf('pglite', theirs) },
  });
}
if (isLong()) {
  const all = Object.keys(runs.backtab[0] ?? {}).map((what) => [
    what,
    ...[medianOf('backtab', what), medianOf('pglite', what)].map((value) =>
      Number.isNaN(value) ? '' : value.toFixed(0),
    ),
  ]);
  console.log(table([['Measurement', PACKAGE, 'PGlite'], ...all]));
}
save('databases', runs);
