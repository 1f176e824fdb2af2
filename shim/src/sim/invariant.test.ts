import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Outbox } from '../net/carrier/outbox.ts';
import { watCommand } from '../wasi/testing/wat.ts';
import { simulation } from './index.ts';

test('a broken invariant ends a run as a bug of backtab, and not as a failure of the workload', async (t) => {
  const program = await watCommand({ body: '' });
  const simulated = await simulation({
    nodes: [{ name: 'idle', program }],
    faults: [],
    async workload(world) {
      await new world.TCPServerSocket('0.0.0.0', { localPort: 9 }).opened;
      const connection = await world.connect('workload', 9);
      // The bug of a send queue that loses bytes.
      t.mock.method(Outbox.prototype, 'push', () => undefined, { times: 1 });
      await connection.write(new Uint8Array((1 << 20) + 10));
      connection.close();
      await assert.rejects(connection.read(), /a bug in backtab/);
      assert.fail('the workload reports a bug of its own');
    },
  });
  await assert.rejects(simulated.run(1), { name: 'InvariantError', message: /a bug in backtab/ });
});
