import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealHost } from './real-host.ts';

test('the time passes if a fake hides the method of the original performance', (t) => {
  const host = new RealHost();
  const start = host.now();
  t.mock.method(performance, 'now', () => 0);
  assert.ok(host.now() >= start);
});
