/** The examples of compiled workloads in C and C++. Those in Rust and Go are tested in tests/languages. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { start } from '../../cli/tests/built-tool.ts';
import { converse } from './debugged/lldb.ts';
import { checkExample, compile, copyExample } from './scripted/example.ts';

for (const source of ['workload.c', 'workload.cc']) {
  test(`${source} finds a lost write`, async (t) => {
    const folder = copyExample(t);
    await checkExample(folder, await compile(folder, source));
  });
}

test('the failure opens in LLDB, and the workload refuses to run without the simulator', async (t) => {
  const folder = copyExample(t);
  await compile(folder, 'store.c');
  const workload = await compile(folder, 'workload.c');
  const file = join(folder, 'failure.json');
  await start(['sim', join(folder, 'cluster.json'), '--jobs', '1', '--save', file]).result;
  converse([file], 1, [
    ['b backtab_power_off'],
    ['b backtab_ok_get'],
    ['continue', 'node="store"'],
    ['continue', 'backtab_ok_get(client=1'],
    ['continue', 'stop reason = the history is not linearizable'],
    ['continue', 'exited with status = 1'],
  ]);
  const outside = await start(['run', '--runtime', 'node', workload]).result;
  assert.notEqual(outside.status, 0);
  assert.match(outside.err, /this workload needs backtab sim/);
});
