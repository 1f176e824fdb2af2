import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { treeOf } from './tree.ts';

test("a directory's special files and broken links are left out with a warning", (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-tree-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'main.py'), 'pass');
  execFileSync('mkfifo', [join(directory, 'queue')]);
  symlinkSync('missing', join(directory, 'broken'));
  symlinkSync('/dev/null', join(directory, 'empty'));
  const { mock } = t.mock.method(console, 'warn', () => undefined);
  assert.deepEqual([...treeOf(directory).keys()], ['empty', 'main.py']);
  assert.deepEqual(
    mock.calls.map((call): unknown => call.arguments[0]),
    [
      `backtab: "${directory}/broken" is a broken link, so it is left out`,
      `backtab: "${directory}/queue" is a FIFO, so it is left out`,
    ],
  );
});
