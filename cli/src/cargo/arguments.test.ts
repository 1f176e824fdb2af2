import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandLine } from '../command-line.ts';
import { runnerOptions, watchOptions } from '../toolchain/runner-options.ts';
import { divideArguments } from './arguments.ts';

function divide(words: string, env = {}, configuration = {}): string {
  const { args, runner } = divideArguments(words.split(' '), env, configuration);
  return `${args.join(' ')} | ${runner.join(' ')}`;
}

test("cargo keeps its options, and the program's", () => {
  for (const words of [
    'run --profile small --jobs 2',
    'run -- --disk a --sim',
    'new --name a b',
    'run serve --name a',
    'exec editor --sim',
  ])
    assert.equal(divide(words), `${words} | `);
});

test('options of run choose that command, which gets only the variables of Rust', () => {
  assert.equal(
    divide('run --disk a --bin b --trace --publish=1:2 -- c', { RUST_LOG: 'info', TOKEN: 'x' }),
    'run --bin b -- c | run --env=RUST_LOG=info --disk=a --trace --publish=1:2',
  );
});

test('--sim chooses the simulator, whose --faults takes a value', () => {
  assert.equal(
    divide('test name --faults all --sim -j2', { RAYON_NUM_THREADS: '2' }),
    'test name -j2 | sim --env=RAYON_NUM_THREADS=2 --faults=all --jobs=2 --test',
  );
});

test("a manifest's path is no argument of the program", () => {
  assert.equal(divide('run -m a/Cargo.toml --disk b'), 'run -m a/Cargo.toml | run --disk=b');
});

test("cargo's jobs limit a search", () => {
  assert.match(divide('test --sim'), /sim --test$/);
  for (const words of ['--jobs 1', '--jobs=1', '-j 1', '-qj1', '-j -9999'])
    assert.match(divide(`test --sim ${words}`, {}, { jobs: '3' }), /sim --jobs=1 --test$/);
  assert.match(divide('run --sim serve -j1', {}, { jobs: '3' }), /sim --jobs=3$/);
});

test('configured variables choose no command, and yield to --env', () => {
  const configuration = { variables: { A: '1' } };
  assert.equal(divide('run', {}, configuration), 'run | ');
  assert.equal(divide('run --env A=2', {}, configuration), 'run | run --env=A=1 --env=A=2');
});

test('every option of run and sim is known', () => {
  const all = commandLine(() => undefined)
    .commands.filter((command) => ['run', 'sim'].includes(command.name()))
    .flatMap(({ options }) => options)
    .filter(
      ({ long = '', hidden }) =>
        !hidden && !/^--(profile|jobs|keep-going|test|workload|build)$/.test(long),
    )
    .map(({ long = '', required }) => (required && long !== '--trace' ? `${long}=` : long));
  assert.deepEqual([...runnerOptions, ...watchOptions].sort(), [...new Set(all)].sort());
});
