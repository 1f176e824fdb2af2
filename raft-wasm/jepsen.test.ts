/**
 * Clusters in which things go wrong, and a judge of what their clients saw: it has to be what one
 * key-value store could have answered. The nodes are processes of this machine, or tabs of the browser
 * that `BACKTAB_TEST_BROWSER` names. `BACKTAB_ROUNDS=n` sets the number of rounds, and
 * `BACKTAB_SEED=n` the seed of the first.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Random } from '../shim/src/disk/testing/random.ts';
import { testSeeds } from '../tests/support/random.ts';
import { browserSetting, isSet, numberSetting, roundsSetting } from '../tests/support/settings.ts';
import { runRound, type Round } from './testing/chaos.ts';
import { FaultyProcesses } from './testing/faulty-processes.ts';
import { FaultyTabs } from './testing/faulty-tabs.ts';
import { assertLinearizable } from './testing/judge.ts';
import { findLeader } from './testing/raftd-node.ts';
import { until } from '../tests/support/until.ts';
import { RedisError } from './testing/redis-client.ts';

const browser = isSet('BACKTAB_TEST_BROWSER') ? browserSetting() : undefined;
// The simulator covers the protocol. These rounds cover real sockets, and both kinds of storage in tabs.
const [few, many] = browser === undefined ? [4, 20] : browser === 'chromium' ? [2, 10] : [1, 4];
const rounds = roundsSetting(few, many);
const seeds = isSet('BACKTAB_SEED')
  ? Array.from({ length: rounds }, (_, round) => numberSetting('BACKTAB_SEED', 1) + round)
  : testSeeds(rounds);

async function run(seed: number): Promise<Round> {
  const random = new Random(seed);
  if (browser !== undefined) {
    const length = { steps: 8, pauseMs: 500, operations: 50 };
    const tabs = await FaultyTabs.start(browser, seed % 2 === 0 ? 'indexeddb' : 'opfs');
    return await runRound(seed, random, tabs, length);
  }
  const cluster = await FaultyProcesses.start(random.pick([3, 5]));
  return await runRound(seed, random, cluster, { steps: 12, pauseMs: 300, operations: 100 });
}

// Processes wait more than they work.
const concurrency = browser === undefined ? 4 : 1;

describe(`clients see one store in ${browser ?? 'processes'}`, { concurrency }, () => {
  for (const seed of seeds) {
    test(`seed ${seed}`, async (context) => {
      const where = browser === undefined ? '' : ` BROWSER=${browser}`;
      const again = `again: make jepsen ROUNDS=1 SEED=${seed}${where}`;
      try {
        const round = await run(seed);
        assertLinearizable(round.history, round.faults);
      } catch (error) {
        context.diagnostic(again);
        throw error;
      }
    });
  }
});

if (browser !== undefined) {
  test('a tab whose disk is full refuses writes, and takes them again', async () => {
    const tabs = await FaultyTabs.start(browser);
    try {
      const node = await findLeader(tabs.nodes);
      await tabs.net?.fill(node.name);
      const answer = await until('a write is refused', async () => {
        const reply = await node.ask('SET', 'key', 'refused');
        return reply instanceof RedisError ? reply.message : undefined;
      });
      assert.match(answer, /^(MISCONF|TRYAGAIN|UNCONFIRMED) /);
      await tabs.heal(node);
      await until('it takes a write', async () => (await node.ask('SET', 'key', 'a')) === 'OK');
      assert.equal(await node.ask('GET', 'key'), 'a');
    } finally {
      await tabs.close();
    }
  });
}
