import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { FaultControl } from '../../../shim/src/net/carrier/fault-control.ts';
import type { Faults } from '../../../shim/src/index.ts';
import { Links } from './links.ts';

/** Faults whose nodes answer when the test says so. */
class SlowFaults extends FaultControl<Promise<void>> {
  readonly answers: (() => void)[] = [];

  protected publish(): Promise<void> {
    return new Promise((resolve) => this.answers.push(resolve));
  }
}

test('a cut is reported only once the nodes have applied it', async () => {
  const faults = new SlowFaults();
  const shown: string[] = [];
  // cast: links need no faults of disks.
  const links = new Links(faults as unknown as Faults, 0, (cuts) => {
    shown.push(cuts.map(({ from, to }) => `${from}>${to}`).join());
  });
  const first = links.set([[1, 2]], true);
  const firstAnswers = faults.answers.splice(0);
  void links.set([[1, 3]], true);
  const repeated = links.set([[1, 3]], true).then(() => shown.push('resolved'));
  for (const answer of firstAnswers) answer();
  await first;
  await setImmediate();
  assert.deepEqual(shown, ['1>2']);
  for (const answer of faults.answers) answer();
  await repeated;
  assert.deepEqual(shown, ['1>2', '1>2,1>3', 'resolved']);
});
