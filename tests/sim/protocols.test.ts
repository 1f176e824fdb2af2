/** Planted bugs in protocols are found, and no correct twin is accused. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultFamilies, formatReport, simulation } from '../../shim/src/sim/index.ts';
import { isLong, roundsSetting } from '../support/settings.ts';
import { nodesOf, plantedBugs } from './protocols.ts';

const TWIN_SEEDS = roundsSetting(3, 500);

for (const bug of plantedBugs.filter(({ isRare }) => isLong() || !isRare)) {
  const { name, faults, output } = bug;
  test(`${faults.join(' and ')}: ${name}`, async (t) => {
    const sim = await simulation({ nodes: nodesOf(bug, true), faults });
    for (let seed = 1; seed <= (bug.isRare ? 3000 : 300); seed++) {
      const { failure } = await sim.run(seed);
      if (failure === undefined) continue;
      t.diagnostic(`seed ${seed}`);
      assert.equal(failure.output[failure.node ?? '']?.trim(), output);
      return;
    }
    assert.fail('no seed has failed');
  });
}

const twins = new Map(plantedBugs.map((bug) => [bug.nodes.join(', ').replaceAll('!', ''), bug]));

for (const [name, bug] of twins) {
  test(`${name}: the correct twin passes ${TWIN_SEEDS} seeds of all faults`, async () => {
    const sim = await simulation({ nodes: nodesOf(bug, false), faults: faultFamilies });
    const { finding } = await sim.search({ seeds: TWIN_SEEDS });
    assert.equal(finding && formatReport(finding), undefined);
  });
}
