import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resultCodeOf, resultCodes } from './sqlite.ts';

test("SQLite's errors are told apart without a result code, as Deno 2.9 reports them", () => {
  const codeFor = (message: string, code = 'ERR_SQLITE_ERROR'): number | undefined =>
    resultCodeOf(Object.assign(new Error(message), { code }));
  assert.equal(codeFor('database is locked'), resultCodes.busy);
  assert.equal(codeFor('unable to open database file: file:///a?mode=rw'), resultCodes.cannotOpen);
  assert.equal(codeFor('disk I/O error'), resultCodes.other);
  assert.equal(codeFor('database is locked', 'EBUSY'), undefined);
});
