/** The key `once` of a cluster file: a job that does not run again on a disk on which it has succeeded. */
import { codeOf, messageOf } from '../common/errors.ts';
import { failureOf } from './server-node.ts';
import type { NodeExit, Run } from './supervisor.ts';

/** Has an empty file for each such job. */
const RECORDS = '/var/lib/backtab/once';

/** A job's root disk. */
export interface JobDisk {
  /** Rejects with the code `ENOENT` if the file or the disk does not exist. */
  stat(path: string): Promise<unknown>;
  /** Creates an empty file, and releases the disk. */
  create(path: string): Promise<void>;
}

/**
 * Launches a job, unless its disk records a success. A job that fails or is killed leaves no record.
 *
 * @internal
 */
export async function runOnce(
  name: string,
  disk: JobDisk,
  launch: () => Promise<Run>,
): Promise<Run> {
  const record = `${RECORDS}/${name}`;
  const isDone = await disk.stat(record).then(
    () => true,
    (error: unknown) => {
      if (codeOf(error) === 'ENOENT') return false;
      throw error;
    },
  );
  if (isDone) {
    const message = 'skipped, because it has already run on this disk';
    return {
      started: new Promise(() => undefined),
      exited: Promise.resolve({ status: 0, reason: 'exit', message }),
      kill: () => undefined,
    };
  }
  const run = await launch();
  let wasSignalled = false;
  const recorded = async (exit: NodeExit): Promise<NodeExit> => {
    // A job may answer SIGTERM with the status 0, although its work is not done.
    if (exit.status !== 0 || wasSignalled) return exit;
    try {
      await disk.create(record);
      return exit;
    } catch (error) {
      return failureOf(new Error(`its success could not be recorded: ${messageOf(error)}`));
    }
  };
  return {
    started: run.started,
    exited: run.exited.then(recorded),
    kill(signal) {
      wasSignalled = true;
      run.kill(signal);
    },
  };
}
