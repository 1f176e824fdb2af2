/** Gives histories to the linearizability checker, raft-sim/judge_history. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const judge = join(import.meta.dirname, '../../build/native/raft-sim/judge_history');

/** If the history is not linearizable, its file stays, and the error names it and the faults. */
export function assertLinearizable(history: string, faults: readonly string[] = []): void {
  const directory = mkdtempSync(join(tmpdir(), 'raftd-history-'));
  const path = join(directory, 'history.log');
  writeFileSync(path, history);
  const { stdout } = spawnSync(judge, [path], { encoding: 'utf8' });
  assert.match(stdout, /: linearizable$/m, [stdout + path, ...faults].join('\n'));
  rmSync(directory, { recursive: true });
}
