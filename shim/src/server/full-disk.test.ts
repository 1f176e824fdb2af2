/** Which output makes the watch end a run, or blame its exit on the disk. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { ManualHost } from '../host/testing/hosts.ts';
import '../nodejs/index.ts';
import { FullDiskWatch } from './full-disk.ts';
import type { ServerOptions } from './options.ts';
import { Output } from './output.ts';
import type { FullDiskRules, Recipe } from './recipe.ts';
import { Storage } from './storage.ts';

const REFUSAL = 'backtab: disk "default/data" has no space left';
const HANG = 'waiting: No space left on device';
const FAILURE = { status: 1, reason: 'exit', outputs: {} } as const;
const rules: FullDiskRules = { hangs: (line) => line === HANG };

function watched(options: ServerOptions, fullDisk?: FullDiskRules) {
  const recipe: Recipe = { title: 'Server', shutdown: 'SIGTERM', url: () => '', port: 1 };
  const server = { output: new Output(undefined), isDiskFull: false, kills: 0 };
  const host = new ManualHost();
  const whole = { ...recipe, ...(fullDisk && { fullDisk }) };
  const watch = new FullDiskWatch(server, whole, new Storage(options), host, () => server.kills++);
  return { watch, server, host };
}

test('no output ends a server whose data is in memory', () => {
  const { watch, server } = watched({ mounts: { '/logs': { disk: 'data' } } }, rules);
  for (const line of [REFUSAL, HANG]) watch.read(line);
  assert.deepEqual([server.kills, watch.explain(FAILURE)], [0, undefined]);
});

test('a server on a named disk is ended only after that has refused a write', () => {
  const { watch, server } = watched({ disk: 'data' }, rules);
  for (const line of [`ERROR: ${REFUSAL}`, HANG]) watch.read(line);
  assert.equal(server.kills, 0);
  for (const line of [REFUSAL, HANG]) watch.read(line);
  assert.equal(server.kills, 1);
});

test('the exit of a server without rules is not blamed on the disk', () => {
  const { watch } = watched({ disk: 'data' });
  watch.read('429 quota exceeded');
  assert.equal(watch.explain(FAILURE), undefined);
});

test('only an exit soon after the report is blamed on the disk', async () => {
  const { watch, host } = watched({ disk: 'data' }, rules);
  watch.read(REFUSAL);
  assert.match(watch.explain(FAILURE)?.message ?? '', /no space/);
  await host.advance(3_600_000, settle);
  assert.equal(watch.explain(FAILURE), undefined);
});

for (const resumes of [false, true]) {
  test(`under the fault, a server that ${resumes ? 'resumes' : 'is stuck'} waits for heal`, () => {
    const { watch, server } = watched({}, { ...rules, resumes });
    server.isDiskFull = true;
    watch.read(HANG);
    assert.deepEqual([server.kills, watch.heal()], [0, !resumes]);
    assert.deepEqual([watch.isHung, watch.explain(FAILURE)], [false, undefined]);
  });
}
