import assert from 'node:assert/strict';
import { test } from 'node:test';
import { foldLibraryFrames } from './library-frames.ts';
import { formatReport } from './report.ts';
import type { FailedRun, Failure, FaultPlace } from './result.ts';
import { investigate } from './search.ts';
import { splitTrap } from './stacks.ts';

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

function reportOf(failure: Partial<Failure>, faults = runOf(20).faults): string {
  const run = { ...runOf(20), faults, failure: { ...runOf(20).failure, ...failure } };
  return formatReport({ original: run, shrunk: run, isReplayable: true });
}

test("a sanitizer's report keeps the access, the release and the allocation", () => {
  const stacks = ['READ', 'freed', 'allocated', 'created', 'created'].map((what) =>
    [
      what,
      ...many(30, (i) => `    #${i} ${i < 9 ? 'std::f() /include/c++/v1/map' : 'F() a.cc'}:${i}`),
    ].join('\n'),
  );
  assert.match(
    reportOf({ message: ['was stopped', ...stacks].join('\n\n') }),
    /READ\n(.+\n)*.*a\.cc:9[^]*freed\n.*8 library frames\n(.+\n)*.*a\.cc:9[^]*allocated\n(.+\n)*.*a\.cc:9/,
  );
});

test('a deadlock keeps the threads that wait for locks', () => {
  const waits = many(40, (i) => (i === 17 || i === 22 ? 'mutex' : 'cond'));
  const report = reportOf({
    kind: 'deadlock',
    message: waits.map((wait, i) => `    t${i} waits for a ${wait}`).join('\n'),
    stacks: waits.map((wait, i) => ({
      node: 'n0',
      frames: `    at pthread_${wait}_ (?)\n    at F (a.c:${i})`,
    })),
  });
  assert.match(report, /t17 waits.*t22 waits.*a\.c:17.*a\.c:22/s);
});

test('a power loss among many faults keeps its place, and the file that the failure names', () => {
  const detail = [
    ...many(50, (i) => `/db/${i}.sst loses bytes 0-9 [rule unsynced-data]`),
    'at Flush (a.c:1)',
  ].join('\n');
  const faults = runOf(40).faults.map((fault, i) =>
    i === 3 ? { ...fault, text: 'power loss', detail } : fault,
  );
  assert.match(
    reportOf({ message: 'cannot read 31.sst.' }, faults),
    /power loss.*\/db\/31\.sst loses.*at Flush/s,
  );
});

test('a run under ext4 with the same status shows its other error', () => {
  const shrunk = { ...runOf(1), faults: runOf(1).faults.map((it) => ({ ...it, kind: 'power' })) };
  const run = { ...shrunk, failure: { ...shrunk.failure, output: { n0: 'bad checksum\n' } } };
  const ext4 = { verdict: 'fails', runs: 1, run } as const;
  assert.match(
    formatReport({ original: shrunk, shrunk, isReplayable: true, ext4 }),
    /ends differently: bad checksum/,
  );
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
  assert.equal(
    fold(...many(4, () => 'core::Put (db.cc:1:1)'), ...many(4, () => '__db_put (db.c:1:1)')).length,
    8,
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

test("frames lose their module's name, whatever it is", () => {
  for (const module of ['a.wasm', 'redis-server', 'python3.13']) {
    const frames = ['f', '__main_void'].map(
      (name) => `    at ${module}.${name} (wasm-function[1])`,
    );
    assert.equal(splitTrap(['trap', ...frames].join('\n')).frames, '    at f (wasm-function[1])');
  }
});
