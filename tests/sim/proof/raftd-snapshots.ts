/** A workload in which raftd applies writes while it saves a snapshot, and then restarts from that. */
import { keyValueModel, OperationHistory, type World } from '../../../shim/src/sim/index.ts';
import { outcomeOf, pick, RaftdClient } from './raftd-clients.ts';

const ROUNDS = 6;
const WRITERS = 4;

/** raftd writes 64 KiB of a snapshot in one step. */
const LARGE_VALUE = 'x'.repeat(70_000);

export async function snapshotWorkload(world: World, nodes: readonly string[]): Promise<void> {
  const history = new OperationHistory(keyValueModel);
  const withClient = async (
    among: readonly string[],
    use: (client: RaftdClient) => Promise<unknown>,
  ): Promise<void> => {
    const client = new RaftdClient(world, among);
    await use(client);
    client.close();
  };
  await withClient(nodes, async (client) => {
    for (let key = 0; key < 6; key++) await client.insist('SET', `large${key}`, LARGE_VALUE);
  });
  for (let round = 0; round < ROUNDS; round++) {
    const node = pick(world, nodes);
    const keys = Array.from({ length: WRITERS }, (_, writer) => `key${round}.${writer}`);
    let saving: Promise<void> | undefined;
    const write = (key: string): Promise<void> =>
      withClient(nodes, async (client) => {
        for (let count = 0; count < 6 && (await client.connect()); count++) {
          if (count === 2) saving ??= withClient([node], (admin) => admin.insist('RAFT.SNAPSHOT'));
          const operation = history.invoke({ f: 'append', key, value: String(count) });
          const outcome = outcomeOf(await client.ask('APPEND', key, count));
          if (outcome === 'ok') operation.ok();
          else if (outcome === 'failed') operation.fail();
          await world.sleep(world.random());
        }
      });
    await Promise.all(keys.map(write));
    await saving;
    world.faults.powerOff(node)();
    await withClient([node], async (client) => {
      for (const key of keys) {
        const operation = history.invoke({ f: 'get', key });
        const value = await client.insist('GET', key);
        operation.ok(value === null ? null : String(value));
      }
    });
  }
  history.check();
}
