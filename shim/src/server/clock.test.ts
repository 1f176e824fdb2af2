import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { readDuration, readTime } from './clock.ts';

const NOON = Date.UTC(2020, 1, 29, 12);

test('a time is a Date of any realm, a number or an ISO string', (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: NOON });
  const times: unknown[] = [
    ...[new Date(), runInNewContext(`new Date(${NOON})`) as unknown, NOON],
    ...['2020-02-29T12:00Z', '2020-02-29t12:00:00.000000z', '2020-02-29T13:30:00+01:30'],
    ...['2020-02-29 07:00:00-05', '2020-02-29T13:30:00+0130'],
  ];
  for (const time of times) assert.equal(readTime(time), NOON, String(time));
  assert.equal(readTime('2020-02-29'), Date.UTC(2020, 1, 29));
  assert.equal(readTime('2020-02-29T12:00'), new Date(2020, 1, 29, 12).getTime());
});

test('other times and durations are refused', () => {
  const texts = ['', '2020', '1582977600000', '1/2/2020', '2021-02-29', '2020-01-01T25:00Z'];
  for (const time of [...texts, new Date(NaN), NaN, Infinity, undefined, null, 1n, {}, [NOON]])
    assert.throws(() => readTime(time), { name: 'TypeError', message: /^time: / });
  for (const ms of [-1, NaN, Infinity, '1', undefined, new Date()])
    assert.throws(() => readDuration(ms), { name: 'TypeError', message: /^ms: / });
});
