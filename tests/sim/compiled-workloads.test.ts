/** The examples of compiled workloads in C and C++. Those in Rust and Go are tested in tests/languages. */
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { start } from '../../cli/tests/built-tool.ts';
import { root, run, runOk, temporaryDirectory } from '../support/sdk.ts';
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

test('CTest takes the options for ext4, restarts and reports, and LLDB repeats its failure', async (t) => {
  const cwd = temporaryDirectory(t);
  cpSync(join(import.meta.dirname, 'scripted/subject.c'), join(cwd, 'subject.c'));
  writeFileSync(
    join(cwd, 'CMakeLists.txt'),
    `cmake_minimum_required(VERSION 3.20)
    project(subject C)
    enable_testing()
    add_executable(subject subject.c)
    add_test(NAME recovers COMMAND subject once exit 3)
    add_test(NAME gives-up COMMAND subject crash-once exit 3)`,
  );
  const backtab = join(root, 'backtab');
  const env = {
    BACKTAB_PREFIX: join(cwd, 'prefix'),
    BACKTAB_SIM_OPTIONS:
      '--seeds 2 --file-system ext4:1 --restart-on 3 --full-report --shrink-time 5',
  };
  await runOk(backtab, ['cmake', '--sim', '-S.', '-Bout', '-DCMAKE_BUILD_TYPE=Debug'], {
    cwd,
    env,
  });
  await runOk('cmake', ['--build', 'out'], { cwd, env });
  const { stdout } = await run('ctest', ['--test-dir', 'out', '--output-on-failure'], { cwd, env });
  assert.match(stdout, /recovers \.+ +Passed/);
  assert.match(stdout, /undoes mkdir \/mark \[rule ext4-journal\].*Restarts:.*stays down/s);
  converse([join(cwd, 'out/gives-up.seed-1.json')], 1, [
    ['b CrashOnce'],
    ...Array.from({ length: 7 }, () => ['continue', 'CrashOnce'] as const),
    ['continue', 'stop reason = exited with status 3'],
    ['continue', 'exited with status = 1'],
  ]);
});
