/** The first seeds of raftd under all faults. `make sim-proof SCENARIO='raftd*'` runs thousands. */
import { test } from 'node:test';
import { formatReport, simulation } from '../../shim/src/sim/index.ts';
import { isLong } from '../support/settings.ts';
import { raftdScenarios } from './proof/raftd.ts';

for (const scenario of raftdScenarios.filter(({ finds }) => finds === undefined)) {
  // The nemesis has nine strategies.
  const seeds = isLong() ? 90 : scenario.name === 'raftd' ? 9 : 2;
  test(`the histories of ${scenario.name} are linearizable`, async () => {
    const { finding } = await (await simulation(await scenario.options())).search({ seeds });
    if (finding !== undefined) throw new Error(formatReport(finding));
  });
}
