/** The simulator does the same natively and in the shim: event by event, in every scenario. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runGuest } from '../shim/src/wasi/testing/run-guest.ts';
import { testSeeds } from '../tests/support/random.ts';

const root = join(import.meta.dirname, '..');

function native(args: readonly string[]): string {
  return execFileSync(join(root, 'build/native/raft-sim/simulate'), args, {
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
}

/** Runs seeds in both forms and compares what each prints, the number that stands for the trace included. */
async function compare(args: readonly string[]): Promise<void> {
  const expected = native(args);
  const component = readFileSync(join(root, 'build/wasm/raft-sim/simulate.wasm'));
  const { stdout } = await runGuest(new Uint8Array(component), { args });
  assert.match(expected, /^trace [0-9a-f]{16}: all well$/m);
  assert.equal(stdout, expected);
}

for (const scenario of ['calm', 'members', 'everything']) {
  for (const seed of testSeeds(5)) {
    test(`scenario ${scenario} has the same trace in the shim, seed ${seed}`, () =>
      compare(['--scenario', scenario, '--seed', `${seed}`, '--quiet']));
  }
}

for (const seed of testSeeds(2)) {
  test(`a cluster under load has the same trace in the shim, seed ${seed}`, () =>
    compare(['--scenario', 'load-everything', '--seed', `${seed}`, '--quiet']));
}

test('under load, a first member that starts late loads one snapshot and catches up', () => {
  const args = ['--scenario', 'load', '--seed', '3', '--nodes', '3', '--actions'];
  const trace = native([...args, '0 kill 3 0 9000']);
  assert.equal(trace.match(/^\S+ node 3 has loaded a snapshot /gm)?.length, 1);
  assert.match(trace, /the load goes on$.*caught up$.*kept up$.*deleted their keys$.*all well$/ms);
});

test('a trace is the same line by line', () => compare(['--seed', '6']));

test('a recording has every line of the trace, and what is done by hand', () => {
  const args = ['--seed', '4', '--nodes', '5', '--scenario', 'calm', '--actions'];
  args.push('1000 kill 2 0 3000; 1200 start 2 0 0; 1500 remove 3 0 0');
  const trace = native(args).trimEnd().split('\n');
  const recording = native([...args, '--record'])
    .trimEnd()
    .split('\n');
  // cast: what raft-sim/recording.h says of each line.
  const objects = recording.map((line) => JSON.parse(line) as { trace?: string; hash?: string });
  const lines = objects.flatMap(({ trace }) => trace ?? []);
  assert.deepEqual([...lines, `trace ${objects.at(-1)?.hash}: all well`], trace);
  for (const done of [/^1200\.0 node 2 started$/m, /^\S+ node 3 is switched off$/m]) {
    assert.match(trace.join('\n'), done);
  }
});

/** Runs a native program of the simulator, which may fail. */
function run(program: string, ...args: string[]): { status: number | null; said: string } {
  const path = join(root, 'build/native/raft-sim', program);
  const { status, stdout, stderr } = spawnSync(path, args, { encoding: 'utf8' });
  return { status, said: stdout + stderr };
}

test('nothing is run, and called well, that was not asked for', () => {
  const refused: [command: string[], reason: RegExp][] = [
    [['simulate', '--scenario', 'clam'], /^unknown scenario; choose one of: calm /],
    [['simulate', '--seed', 'x'], /^--seed takes a number from 0 to \d+, not 'x'$/m],
    [['simulate', '--nodes', '0'], /^--nodes takes a number from 1 to 100, not '0'$/m],
    [['simulate', '7'], /^unexpected argument '7'$/m],
    [['simulate', '--actions', '99999999999999999 kill 1 0 0'], /^--actions takes 'TIME_MS KIND /m],
    [['explore', '--scenario', 'clam'], /^unknown scenario; choose one of: calm /],
    [['explore', '1000'], /^unexpected argument '1000'$/m],
    [['explore', '--seeds', '10k'], /^--seeds takes a number from 1 to \d+, not '10k'$/m],
    [
      ['explore', '--seeds', '2', '--first-seed', '18446744073709551615'],
      /^--first-seed plus --seeds exceeds the largest seed$/m,
    ],
    // An abbreviation of --seeds for getopt, and another option's name for everybody else.
    [['explore', '--seed', '7'], /^there is no --seed option: use --first-seed/],
    [['explore', '--seed=7'], /^there is no --seed option: /],
    [['explore', '--first-sede', '7'], /^did you mean --first-seed\?$/m],
    [['simulate', '--seeds', '7'], /^did you mean --seed\?$/m],
    [['judge_history', '--flie=x'], /^did you mean --file\?$/m],
    [['find_planted_bugs', '1', 'votes', 'again'], /^unexpected argument 'again'; put quotes /],
    [['find_planted_bugs', 'many'], /takes a number from 1 to \d+, not 'many'$/m],
    [['find_planted_bugs', '1', 'nonsense'], /^no bug has 'nonsense' in its name/],
  ];
  for (const [[program = '', ...args], reason] of refused) {
    const { status, said } = run(program, ...args);
    assert.equal(status, 2, [program, ...args].join(' '));
    assert.match(said, reason);
  }
  // Unambiguous abbreviations that mean what they look like.
  assert.match(run('explore', '--see', '3', '--sce', 'calm').said, /^3 seeds of scenario calm: /);
  assert.equal(run('simulate', '--see', '3', '--nod', '3', '--sce', 'calm', '--qui').status, 0);
  for (const program of ['simulate', 'explore']) {
    const { status, said } = run(program, '--help');
    assert.equal(status, 0);
    assert.match(said, /^usage: /);
  }
});

test('when the program breaks down, what it did last has been printed', () => {
  const program = join(root, 'build/native/raft-sim/simulate');
  const command = 'ulimit -c 0 -v 20000; exec "$0" --nodes 100 --scenario calm';
  const { stdout, signal } = spawnSync('bash', ['-c', command, program], {
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  assert.equal(signal, 'SIGABRT');
  assert.match(stdout.slice(-200), /\n$/);
});

test('what explore says to type fails the same way', () => {
  // Too little memory for so many nodes.
  const runHere = (command: string): { status: number | null; stdout: string; stderr: string } =>
    spawnSync('bash', ['-c', `ulimit -c 0 -v 10000; ${command}; exit $?`], {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: 1 << 28,
    });
  const explored = runHere('build/native/raft-sim/explore --nodes 100 --seeds 1 --jobs 1');
  assert.equal(explored.status, 1);
  const [, reason = '?'] = /^seed 1 fails: (.*)$/m.exec(explored.stdout) ?? [];
  const [, command = ''] = /^to reproduce: (.*)$/m.exec(explored.stdout) ?? [];
  const { status, stderr } = runHere(command);
  assert.equal(status, 128 + constants.signals.SIGABRT);
  assert.ok(stderr.includes(reason), stderr);
});

test('a bug that is planted shows itself, and no command that does not have it', () => {
  const { status, said } = run('find_planted_bugs', '100', 'votes again');
  assert.equal(status, 0);
  assert.match(said, /^seed \d+ fails: .*voted for both/m);
  assert.doesNotMatch(said, /simulate --seed/);
});

/** The trace of a quiet cluster of five in which these things are done. */
const traceOf = (actions: string): string =>
  native(['--seed', '4', '--nodes', '5', '--scenario', 'calm', '--actions', actions]);

test('a node that was started by hand stays down when it is killed again', () => {
  const trace = traceOf('600 kill 3 0 300; 700 start 3 0 0; 800 kill 3 0 3000');
  const starts = [...trace.matchAll(/^(\S+) node 3 started$/gm)].map(([, time]) => Number(time));
  assert.deepEqual(starts.slice(0, 2), [0, 700]);
  assert.ok(Number(starts[2]) >= 3800);
});

test('a frozen process that is killed leaves no frozen one behind', () => {
  assert.match(traceOf('600 pause 3 0 3000; 700 kill 3 0 50'), /^8\d\d\.\d \d>3 /m);
});

test('an operator who adds one node adds one node', () => {
  const trace = traceOf('600 membership 0 1 0');
  assert.match(trace, /^600\.0 operator asks for v6$/m);
  assert.doesNotMatch(trace, /node 7/);
});

test('the trace calls nodes by their ids, also when some are gone', () => {
  const trace = traceOf('600 remove 2 0 0; 1500 kill 2 0 100; 1700 cut 1 2 100');
  assert.match(trace, /^1500\.0 action: 1500 kill 3 0 100$/m);
  assert.match(trace, /^1700\.0 action: 1700 cut 1 3 100$/m);
});

test('in a calm cluster no node fails by itself', () => {
  const starts = ['1', '2', '3', '4', '5'].map((seed) => {
    const args = ['--nodes', '7', '--seed', seed, '--actions', '600 kill 1 0 5;700 kill 2 0 5'];
    return ['calm', 'starts'].map((scenario) =>
      /cannot start/.test(native([...args, '--scenario', scenario])),
    );
  });
  assert.ok(starts.every(([calm]) => calm === false));
  assert.ok(starts.some(([, other]) => other === true));
});

test('the trace says how fast a clock really runs, and why operators get nowhere', () => {
  const readsByLease = ['--seed', '8', '--nodes', '5', '--scenario', 'everything'];
  assert.match(native(readsByLease), /action: 1781 skew 1 97 /);
  for (const order of ['membership 0 1 0', 'remove 2 0 0', 'transfer 2 0 0']) {
    assert.match(traceOf(`2 ${order}`), /^2\.0 nobody leads$/m);
  }
});

test('actions that make no sense do no harm', () => {
  const trace = traceOf('1 cut 1 0 100; 2 kill 0 0 100; 3 skew 1 0 50; 60 skew 1 999999999 50');
  assert.match(trace, /^2\.0 nobody leads$/m);
  assert.match(trace, /: all well$/m);
});
