import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ToolError } from '../errors.ts';
import { causeIn, Steps } from './steps.ts';

test('a signal ends a step with an error for users', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-steps-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const running = new Steps(directory, directory).run('failed', ['sleep', '600']);
  process.emit('SIGTERM');
  await assert.rejects(running, ToolError);
});

test('an option that LLVM lacks is the cause of a failure', () => {
  const cause = "clang (LLVM option parsing): Unknown command line argument '-gone'.";
  assert.equal(causeIn(`${cause}\nDid you mean '--done'?\nmake: *** [all] Error 1\n`), cause);
});
