import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { Descriptors } from './descriptors.ts';

test("a file that the user's code had open is not closed until nodes stop using it", () => {
  const descriptors = new Descriptors();
  const use = (): void =>
    descriptors.close([descriptors.open(import.meta.filename, fs.constants.O_RDONLY)]);
  use();
  const wasClosed = [descriptors.isEmpty];
  const users = fs.openSync(import.meta.filename, 'r');
  use();
  fs.closeSync(users);
  for (const step of [use, () => descriptors.sweep(), () => descriptors.sweep()]) {
    step();
    wasClosed.push(descriptors.isEmpty);
  }
  assert.deepEqual(wasClosed, [true, false, false, true]);
});
