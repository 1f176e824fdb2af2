import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { tiers } from '../tiers.ts';
import { select } from './selection.ts';

function chosen(words: string, isLong = false): string[] {
  return select(words.split(' '), isLong).flatMap((part) =>
    part.kind === 'node' ? part.files.map((file) => `${part.name} ${file}`) : part.name,
  );
}

test('every file of tests belongs to a tier, or to a target of its own', () => {
  const included = chosen(`check ${Object.keys(tiers).join(' ')}`, true).map(
    (each) => each.split(' ')[1],
  );
  const files = execFileSync('git', ['ls-files', '*.test.ts'], { encoding: 'utf8' }).match(/.+/g);
  // Those of `make gallery TEST=1` and `make minimal`.
  const elsewhere = /^ports\/|^tests\/package\/minimal\./;
  assert.deepEqual(
    files?.filter((file) => !included.includes(file) && !elsewhere.test(file)),
    [],
  );
});

test('a path selects the tests below it, in each browser that runs them', () => {
  assert.deepEqual(chosen('./tests/crash/kills.test.ts'), [
    'crash-chromium tests/crash/kills.test.ts',
    'crash-firefox tests/crash/kills.test.ts',
  ]);
  assert.deepEqual(chosen('tests/redis/'), chosen('tests/redis tests/redis/random.test.ts'));
  assert.deepEqual(chosen('tests/red'), []);
});

test('a long part runs in a long run, or when nothing else is meant', () => {
  const hasWebkit = (words: string, isLong = false): boolean =>
    chosen(words, isLong).some((each) => each.startsWith('webkit '));
  assert.deepEqual(
    [
      hasWebkit('browser'),
      hasWebkit('browser', true),
      hasWebkit('webkit'),
      hasWebkit('tests/webkit'),
    ],
    [false, true, true, true],
  );
});

test('the names of earlier releases select their tests', () => {
  const names =
    `abi wasi disk net node nats nodejs outside package native seeds sdk http libcxx page gallery
    chromium install examples languages firefox demo demo-firefox cli sqlite-firefox raftd-firefox webkit
    release machines conformance crash-firefox sqlite-chromium raftd-chromium crash-chromium sqlite docs
    redis raftd raft power-loss sanitized fuzz first-run background lint lint-changes`.split(/\s+/);
  assert.deepEqual(
    names.filter((name) => chosen(name).length === 0),
    [],
  );
  assert.deepEqual(
    chosen('sqlite-chromium').filter((each) => each.includes('browser')),
    ['gallery ports/sqlite/browser.test.ts'],
  );
  assert.ok(chosen('disk').some((each) => each.includes('/disk/tree/')));
});
