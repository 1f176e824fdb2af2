/** Three tabs with raftd's defaults take a large snapshot. `BACKTAB_TEST_BROWSER` names the browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seriesSeed } from '../tests/support/random.ts';
import { browserSetting } from '../tests/support/settings.ts';
import { Story } from './testing/chaos.ts';
import { fill } from './testing/data.ts';
import { FaultyTabs } from './testing/faulty-tabs.ts';
import { Load } from './testing/load.ts';
import { findLeader } from './testing/raftd-node.ts';
import { largeValues } from './testing/workloads.ts';

const seed = seriesSeed();
const workload = { ...largeValues(4, 1350), operations: ['put'] as const };

/** Native nodes take several hundred writes during such a snapshot. */
const leastWrites = 100;

/** The entry at which a node began its snapshot, and the leader's last one when it was complete. */
interface Span {
  readonly first: number;
  readonly last: number;
}

interface Sample {
  readonly ms: number;
  readonly applied: number;
}

/** The rates depend on the machine's load, so they are only shown. */
function describe(spans: readonly Span[], samples: readonly Sample[]): string {
  const steps = samples.flatMap((from, index) => {
    const to = samples[index + 1];
    return to === undefined ? [] : [{ from, to }];
  });
  const rateOf = (isSaving: boolean): string => {
    let [writes, ms] = [0, 0];
    for (const { from, to } of steps) {
      const saves = ({ first, last }: Span): boolean => from.applied >= first && to.applied <= last;
      if (spans.some(saves) !== isSaving) continue;
      writes += to.applied - from.applied;
      ms += to.ms - from.ms;
    }
    return ((1000 * writes) / ms).toFixed(0);
  };
  const entries = spans.map(({ first, last }) => `${first} to ${last}`).join(', ');
  return `snapshots from entry ${entries}; ${rateOf(true)} writes/s then, and ${rateOf(false)} otherwise`;
}

test(`the leader stays and writes go on during a snapshot of 135 MB (seed ${seed})`, async (context) => {
  const tabs = await FaultyTabs.start(browserSetting(), 'opfs', { args: [], connectMs: 10_000 });
  let load: Load | undefined;
  try {
    await fill(await findLeader(tabs.nodes), workload.keys);
    const leader = await findLeader(tabs.nodes);
    const { term, applied: filled } = await leader.status();
    load = new Load(seed, [leader], [workload]);
    const samples: Sample[] = [];
    const snapshots = new Map<number, Span>();
    await load.until('each node has a snapshot of all keys', async () => {
      const { applied, term: now } = await leader.status();
      assert.equal(now, term, 'the leader has stayed');
      samples.push({ ms: performance.now(), applied });
      for (const node of tabs.nodes.filter(({ id }) => !snapshots.has(id))) {
        const { snapshot } = await node.status();
        if (snapshot >= filled) snapshots.set(node.id, { first: snapshot, last: applied });
      }
      return snapshots.size === tabs.nodes.length;
    });
    await load.goesOn(20);
    const spans = [...snapshots.values()];
    const summary = describe(spans, samples);
    context.diagnostic(summary);
    assert.equal((await leader.status()).term, term, 'the leader has stayed');
    assert.deepEqual(load.tally(workload).errors, []);
    for (const { first, last } of spans) assert.ok(last - first >= leastWrites, summary);
    const starts = spans.map(({ first }) => first);
    const spread = Math.max(...starts) - Math.min(...starts);
    assert.ok(spread > 2 * workload.clients, `all nodes began at once: ${summary}`);
    assert.deepEqual(tabs.failures, []);
  } catch (error) {
    throw new Story().explain(error, tabs.nodes);
  } finally {
    await tabs.close();
    await load?.stop();
  }
});
