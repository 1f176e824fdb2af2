import assert from 'node:assert/strict';
import { test } from 'node:test';
import { foldLibraryFrames } from './library-frames.ts';
import { formatReport } from './report.ts';
import type { FailedRun, FaultPlace } from './result.ts';
import { investigate } from './search.ts';

const many = <T>(length: number, make: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => make(index));

function runOf(size: number): FailedRun {
  const frames = (name: string) =>
    many(size, (i) => `    at ${name}<${'T, '.repeat(size)}> (${'/dir'.repeat(size)}/a.cc:${i}:1)`);
  const output = [...many(size, () => '😀'.repeat(size * 9)), 'last words'].join('\n');
  return {
    ...{ seed: 1, hash: '', timeMs: 1, steps: 1, coverage: [], childCrashes: [], untested: [] },
    faults: many(size, (index) => ({
      ...{ node: 'n0', kind: 'kill', event: 'write', index, timeMs: index, text: 'killed' },
      detail: many(size, (i) => `${' '.repeat(19)}detail ${i}`).join('\n'),
    })),
    failure: {
      ...{ kind: 'status', node: 'n0', message: many(size, () => 'why '.repeat(size)).join('\n') },
      stacks: many(size, (i) => ({
        node: 'n0',
        thread: `t${i}`,
        frames: frames(`f${i}`).join('\n'),
      })),
      output: Object.fromEntries(many(size, (i) => [`n${i}`, output])),
    },
  };
}

test('a report of any size fits two screens, and keeps what matters most', () => {
  for (const size of [1, 3, 10, 45]) {
    const finding = { original: runOf(size), shrunk: runOf(size), isReplayable: true };
    const [text, full] = [formatReport(finding), formatReport(finding, { full: true })];
    const lines = text.split('\n');
    assert.ok(lines.length <= 68, text);
    assert.ok(
      lines.every((line) => line.length <= 160 && line.isWellFormed()),
      text,
    );
    assert.match(text, new RegExp(`write #${size - 1}\\)\n +detail 0$`, 'm'));
    assert.match(text, /^Seed 1 [^]*at f0<.*a\.cc:0:1\)[^]*output of n0:[^]*last words/);
    assert.equal(text.includes('--full-report'), text !== full);
    assert.equal(full.match(/detail|a\.cc/g)?.length, 2 * size ** 2);
  }
});

test("only a language's own frames are folded", () => {
  const fold = (...names: string[]) =>
    foldLibraryFrames(names.map((name) => `    at ${name}`)).map((line) => line.trim());
  assert.deepEqual(
    fold(
      'core::panicking::panic',
      '<std::fs::File as Write>::write',
      'std::fs::write',
      'redb::open',
    ),
    ['… 2 library frames', 'at std::fs::write', 'at redb::open'],
  );
  assert.deepEqual(fold('Put(std::string)', 'main.main', 'runtime.main', 'runtime.goexit'), [
    ...['at Put(std::string)', 'at main.main', '… 2 library frames'],
  ]);
});

test('a report says when shrinking was cut short, and it can go on from there', async () => {
  const whole = runOf(9);
  const run = ({ faults = [] }: { faults?: readonly FaultPlace[] | undefined }) => {
    const { failure, ...rest } = whole;
    const kept = whole.faults.filter((fault) => faults.includes(fault));
    const fails = kept.some(({ index }) => index === 4);
    return Promise.resolve({ ...rest, faults: kept, ...(fails && { failure }) });
  };
  const cut = await investigate(run, whole, 0);
  assert.match(formatReport(cut), /cut short.*\n.*--shrink-time/);
  const done = await investigate(run, cut.shrunk, Infinity);
  assert.equal(done.shrunk.faults.length, 1);
  assert.doesNotMatch(formatReport(done), /cut short/);
});
