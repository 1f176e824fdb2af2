/**
 * Fifty clients overwrite 50 MB of large values, and others contend for small ones, while nodes are killed
 * and partitioned. The nodes are processes of this machine, or tabs of the browser that
 * `BACKTAB_TEST_BROWSER` names. The load lasts ten minutes in a release, or `BACKTAB_LOAD_SECONDS`.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '../shim/src/disk/testing/random.ts';
import { seriesSeed } from '../tests/support/random.ts';
import { browserSetting, isSet, numberSetting, scaled } from '../tests/support/settings.ts';
import { assertCatchUp } from './testing/catch-up.ts';
import { chooseCuts, Story, type FaultyCluster } from './testing/chaos.ts';
import { FaultyProcesses } from './testing/faulty-processes.ts';
import { FaultyTabs } from './testing/faulty-tabs.ts';
import { assertLinearizable } from './testing/judge.ts';
import { Load } from './testing/load.ts';
import { findLeader, type RaftdNode } from './testing/raftd-node.ts';
import { largeBytes, largeValues, smallValues } from './testing/workloads.ts';

const browser = isSet('BACKTAB_TEST_BROWSER') ? browserSetting() : undefined;
const seconds = numberSetting('BACKTAB_LOAD_SECONDS', scaled(30, 600));
const seed = seriesSeed();

const MIB = 1 << 20;
const large = largeValues(50, 500);
/** These clients wait behind the others. */
const small = { ...smallValues(9, 12), patienceMs: large.patienceMs };
const stateBytes = large.keys.length * largeBytes;
const maxMemory = 128 * MIB;
const args = ['--max-memory', `${maxMemory}`];

/** The bounds that docs/guide/raftd.md states. */
const bounds = {
  memory: 2 * maxMemory + 8 * largeBytes,
  disk: 6 * Math.max(stateBytes, 16 * MIB) + 32 * MIB + Math.max(256 * MIB, 3 * stateBytes),
};

/** A fault ends after so long, even if the cluster has taken no writes meanwhile. */
const longestFaultMs = 10_000;

interface MeasuredNode extends RaftdNode {
  diskBytes(): number | Promise<number | undefined>;
  peakResidentBytes?(): number;
}

/** Measures the nodes again and again, and keeps the highest figures. */
class Peaks {
  readonly #bytes = { memory: 0, disk: 0 };
  readonly #sampling: Promise<unknown>;
  #isOver = false;

  constructor(nodes: readonly MeasuredNode[]) {
    this.#sampling = Promise.all(nodes.map((node) => this.#sample(node)));
  }

  assertWithinBounds(): void {
    for (const name of ['memory', 'disk'] as const) {
      const message = `a node's ${name} has reached ${this.#bytes[name]} of ${bounds[name]} bytes`;
      assert.ok(this.#bytes[name] <= bounds[name], message);
    }
  }

  /** Ends the measurements, and describes them. */
  async stop(): Promise<string> {
    this.#isOver = true;
    await this.#sampling;
    const [memory, disk] = [this.#bytes.memory, this.#bytes.disk].map((n) => Math.ceil(n / MIB));
    return `at most ${memory} MiB of memory and ${disk} MiB of files`;
  }

  get isComplete(): boolean {
    return this.#bytes.memory > stateBytes && this.#bytes.disk > stateBytes;
  }

  async #sample(node: MeasuredNode): Promise<void> {
    while (!this.#isOver) {
      // A tab may be killed while it is measured. `isComplete` tells that some samples succeeded.
      await this.#measure(node).catch(() => undefined);
      await delay(browser === undefined ? 200 : 2000);
    }
  }

  async #measure(node: MeasuredNode): Promise<void> {
    const [info, disk = 0] = [await node.info(), await node.diskBytes()];
    const resident = node.peakResidentBytes?.() ?? 0;
    this.#bytes.memory = Math.max(this.#bytes.memory, resident, info?.peakMemory ?? 0);
    this.#bytes.disk = Math.max(this.#bytes.disk, disk);
  }
}

async function run<N extends MeasuredNode>(
  context: TestContext,
  cluster: FaultyCluster<N>,
): Promise<void> {
  const { nodes } = cluster;
  const random = new Random(seed);
  const story = new Story();
  const load = new Load(seed, nodes, [small, large]);
  const peaks = new Peaks(nodes);
  const kills = cluster.faults.filter(([name]) => name.startsWith('kill'));

  /** Waits until the clients have written so many times the state's size. */
  const write = async (states: number, limitMs = Infinity): Promise<void> => {
    const goal = load.tally(large).written + states * large.keys.length;
    const end = performance.now() + limitMs;
    await load.until(`the clients have written the state ${states} times`, () => {
      peaks.assertWithinBounds();
      return load.tally(large).written >= goal || performance.now() > end;
    });
  };
  const kill = async (node: N, [name, happen] = random.pick(kills)): Promise<void> => {
    story.note(`${name} ${node.id}`);
    await happen(node, random);
  };
  const partition = async (node: N): Promise<void> => {
    const others = nodes.filter((other) => other !== node);
    const [name, ways] = chooseCuts(node, others, random);
    story.note(`${node.id} ${name}`);
    await Promise.all(ways.map(async ([from, to]) => await cluster.cut?.(from, to)));
  };
  const recover = async (): Promise<void> => {
    story.note('heal');
    await assertCatchUp(nodes, load, async () => {
      for (const node of nodes) await cluster.heal(node);
    });
    story.note('all have caught up');
    await load.goesOn(50);
    peaks.assertWithinBounds();
    assert.deepEqual(cluster.failures, []);
  };

  try {
    const end = performance.now() + 1000 * seconds;
    // Every run has a node that misses more than a leader keeps for it, and so needs a snapshot.
    await kill(random.pick(nodes), kills[0]);
    await write(7);
    await recover();
    let faults = 1;
    for (; faults < 3 || performance.now() < end; faults++) {
      const node = random.below(2) === 0 ? await findLeader(nodes) : random.pick(nodes);
      await (faults % 2 === 0 ? kill(node) : partition(node));
      await write(1 + random.below(4), random.below(longestFaultMs));
      await recover();
    }
    assertLinearizable(await load.finish(), story.lines);
    const received = nodes.flatMap((node) => node.snapshotsReceived).length;
    context.diagnostic(
      `${faults} faults, ${received} snapshots sent, ${load.tally(large).written} large writes, ` +
        `${load.tally(small).answered} small operations, ${await peaks.stop()}`,
    );
    peaks.assertWithinBounds();
    assert.ok(peaks.isComplete, 'memory and files were measured');
    assert.ok(received > 0, 'a node needed a snapshot');
  } catch (error) {
    throw story.explain(error, nodes);
  } finally {
    await cluster.close();
    await Promise.all([load.stop(), peaks.stop()]);
  }
}

const name = `a cluster in ${browser ?? 'processes'} recovers from faults under load (seed ${seed})`;
test(name, async (context) => {
  if (browser === undefined) {
    await run(context, await FaultyProcesses.start(3, { args, isRoomy: true }));
  } else {
    await run(context, await FaultyTabs.start(browser, 'opfs', { args, connectMs: 10_000 }));
  }
});
