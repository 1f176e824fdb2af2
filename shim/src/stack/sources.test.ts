import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { machineSource } from './sources.ts';

test('a process keeps its locks on a file that a stack copies', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'backtab-sources-'));
  const path = join(directory.path, 'app.db');
  // An earlier read must not hide the files that are opened after it.
  await machineSource.read(import.meta.filename);
  using database = new DatabaseSync(path);
  database.exec('BEGIN EXCLUSIVE');
  await machineSource.read(path);
  const lock = 'new (require("node:sqlite").DatabaseSync)(process.argv[1]).exec("BEGIN EXCLUSIVE")';
  assert.match(
    String(spawnSync(process.execPath, ['-e', lock, path]).stderr),
    /database is locked/,
  );
});
