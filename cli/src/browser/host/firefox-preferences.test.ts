import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { awaitRestoredPreferences } from './firefox-preferences.ts';

for (const [own, temporary] of [
  ['prefs.js', 'user.js'],
  ['prefs.js', 'prefs.js.puppeteer'],
  ['user.js', 'user.js.puppeteer'],
] as const) {
  test(`a second start in a profile with ${own} waits until ${temporary} is gone`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'backtab-profile-'));
    t.after(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, own), '');
    await awaitRestoredPreferences(directory);
    const file = join(directory, temporary);
    writeFileSync(file, '');
    setImmediate(() => rmSync(file));
    await awaitRestoredPreferences(directory);
    assert.ok(!existsSync(file));
  });
}
