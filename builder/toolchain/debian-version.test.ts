import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { compareVersions } from './debian-version.ts';

test('versions are ordered as dpkg orders them', () => {
  const versions = `1:4.13.1+dfsg1 1:4.13+dfsg1 10:0 2:1 9 0:9 1.0 1.00 1.0-0 1.0.0 1.0. 1.0~ 1.0~~ 1.0~~a
    1.0~rc1 1.0a 1.0A 1.0Z 1.0+ 1.0-1 1.0-1~deb12u1 1.0-1+b1 1.0-1+deb12u10 1.0-1+deb12u9 1.0-1.1 1.0-1-1
    1.0-~ 1.0-0~ 1.0-a 1.0-0a 1:1:1 1.10 1.9 0~1 0 1.90071992547409931 1.90071992547409930`;
  const sorted = versions.split(/\s+/).sort(compareVersions);
  for (const [index, newer] of sorted.slice(1).entries()) {
    const older = sorted[index] ?? '';
    const claim = [older, compareVersions(older, newer) === 0 ? 'eq' : 'lt', newer];
    assert.equal(spawnSync('dpkg', ['--compare-versions', ...claim]).status, 0, claim.join(' '));
  }
});
