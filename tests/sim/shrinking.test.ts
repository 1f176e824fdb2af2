/** A report describes the failure that the seed has found, also where one status stands for several. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatReport, simulation, type Finding } from '../../shim/src/sim/index.ts';
import { buildRace } from './races/build.ts';

const program = await buildRace('ledger.c', '-O1');

/** The findings of the first seeds that lose records, up to the first for which `isLast` holds. */
async function losses(args: string[], isLast: (finding: Finding) => boolean): Promise<Finding[]> {
  const sim = await simulation({
    nodes: [{ name: 'n', program, args }],
    faults: ['kill', 'power'],
  });
  const found: Finding[] = [];
  for (let seed = 1; seed <= 1000; seed++) {
    const { failure } = await sim.run(seed, { isQuick: true });
    if (!failure?.output['n']?.includes('are lost')) continue;
    const finding = (await sim.search({ seeds: [seed, seed] })).finding ?? assert.fail();
    if (found.push(finding) && isLast(finding)) return found;
  }
  return assert.fail('no seed was the last');
}

const keepsLoss = ({ shrunk }: Finding): boolean =>
  /are lost/.test(shrunk.failure.output['n'] ?? '');

test('shrinking keeps the last line, and the report shows both failures if that is the same', async () => {
  const mixed = await losses(['exiting\n'], (finding) => !keepsLoss(finding));
  const slid = mixed.at(-1) ?? assert.fail();
  assert.match(formatReport(slid), /needs a repair.*Before shrinking.*records are lost/s);

  // Without the common last line, the same seed keeps its failure.
  const found = await losses([], ({ original }) => original.seed >= slid.original.seed);
  assert(found.every(keepsLoss));
  assert(found.some(({ original, shrunk }) => shrunk.faults.length < original.faults.length));
  for (const finding of found) assert.doesNotMatch(formatReport(finding), /Before shrinking/);
});
