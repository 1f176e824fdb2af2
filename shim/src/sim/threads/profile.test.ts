import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CURRENT_RULES, type Rules } from '../rules.ts';
import { pointKind } from './points.ts';
import { Profile } from './profile.ts';

function classOfCall(name: string, rules: Rules): string {
  const profile = new Profile(rules);
  const site = pointKind.beforeSystemCall;
  profile.note({ site, address: 0, thread: 2, held: [] }, () => name);
  return profile.classOf(site);
}

test('seeds that aim at system calls include munmap, but not the calls that run threads', () => {
  assert.equal(classOfCall('munmap', CURRENT_RULES), classOfCall('fsync', CURRENT_RULES));
  assert.equal(classOfCall('munmap', CURRENT_RULES), 'call');
  assert.equal(classOfCall('futex', CURRENT_RULES), 'other');
});

test('munmap keeps its class in the replay of an older failure file', () => {
  assert.equal(classOfCall('munmap', 4), 'other');
});
