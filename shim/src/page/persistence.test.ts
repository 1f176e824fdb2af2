import assert from 'node:assert/strict';
import { test } from 'node:test';
import { askForPersistence } from './persistence.ts';

test('persistent storage is requested only where navigator.storage exists', (context) => {
  Object.assign(globalThis, { isSecureContext: true });
  // Node's navigator lacks it, like that of some WebKit builds.
  assert.equal('storage' in navigator, false);
  askForPersistence(true);

  const persist = context.mock.fn(() => Promise.resolve(true));
  Object.assign(navigator, { storage: { persist } });
  askForPersistence(true);
  assert.equal(persist.mock.callCount(), 1);
});
