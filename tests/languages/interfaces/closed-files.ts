/** Checks that the files of endings.cc or endings.rs survive a signal that comes while it computes. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { openDisk, setDiskDirectory, type Node } from 'backtab/node';
import { directory, start } from './support.ts';

setDiskDirectory(join(directory, 'disks'));
let disks = 0;

type Call = readonly [name: 'save' | 'compute', first: number, count: number, renames?: boolean];

/**
 * Queues the calls, of which a command takes none, and sends the signal once the program computes.
 *
 * @returns how many files are on the disk, and whether /renamed is one of them
 */
export async function filesAfter(
  t: TestContext,
  program: string,
  signal: Parameters<Node['kill']>[0],
  calls: readonly Call[] = [],
): Promise<[count: number, isRenamed: boolean]> {
  const disk = `disk-${++disks}`;
  const node = start(t, { program, disk });
  for (const [name, ...args] of calls) (await node.exports)[name](...args).catch(() => undefined);
  await node.stderr.getReader().read();
  node.kill(signal);
  assert.equal((await node.exited).reason, 'killed');
  const files = await openDisk(disk).list('/');
  for (const { size } of files) assert.equal(size, 'saved'.length);
  return [files.length, files.some(({ path }) => path.endsWith('renamed'))];
}

/** Checks a library with files of earlier calls, beyond the budget of write-backs, and of the same call. */
export async function checkLibrary(t: TestContext, program: string): Promise<void> {
  const manyCalls = Array.from({ length: 500 }, (_, i): Call => ['save', i, 1]);
  const compute: Call = ['compute', 0, 0, false];
  const outcomes = await Promise.all([
    filesAfter(t, program, 'SIGTERM', [['save', 0, 1], compute]),
    filesAfter(t, program, 'SIGINT', [['save', 0, 500], compute]),
    filesAfter(t, program, 'SIGTERM', [...manyCalls, compute]),
    filesAfter(t, program, 'SIGINT', [['compute', 0, 5, true]]),
  ]);
  assert.deepEqual(outcomes, [
    [1, false],
    [500, false],
    [500, false],
    [5, true],
  ]);
}
