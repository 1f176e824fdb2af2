/** The keys `once` and `ifChanged` of a cluster file: jobs that their own disk records as done. */
import { codeOf, messageOf } from '../thrown.ts';
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { frozenDisks, openDisk } from '../index.ts';
import { digestOf } from './job-inputs.ts';
import type { Plan } from './plan.ts';
import type { NodePlan } from './cluster.ts';
import { failureOf } from './server-node.ts';
import type { NodeExit, Run } from './supervisor.ts';

/** Has an empty file for each job with `once`. */
const ONCE = '/var/lib/backtab/once';

/**
 * Has a file for each job with `ifChanged`. After a success, that has the digest of its inputs and an ID of the run.
 * From the start of the next run, it is empty.
 */
const IF_CHANGED = '/var/lib/backtab/if-changed';

/** A named disk. Its methods reject with the code `ENOENT` if it or the file does not exist, and leave it free. */
export interface JobDisk {
  stat(path: string): Promise<unknown>;
  read(path: string): Promise<string>;
  write(path: string, text: string): Promise<void>;
}

/** Opens a disk of the stack's network. */
export type JobDisks = (name: string) => JobDisk;

/** The disks of a network in this page or process. */
export function localDisks(network: string): JobDisks {
  return (name) => {
    const disk = openDisk(name, { network });
    const close = (): Promise<void> => disk.close();
    return {
      stat: (path) => disk.stat(path).finally(close),
      read: async (path) => new TextDecoder().decode(await disk.read(path).finally(close)),
      write: (path, text) => disk.write(path, text).finally(close),
    };
  };
}

/**
 * Launches a node, unless it is a job whose disk records that it is done. A job that fails or is killed leaves no
 * record.
 */
export async function runUnlessDone(
  { name, description, once, ifChanged, isDone }: NodePlan,
  disks: JobDisks,
  launch: () => Promise<Run>,
): Promise<Run> {
  if (description.disk === undefined || !(once || ifChanged)) return await launch();
  const disk = disks(description.disk);
  const path = `${ifChanged ? IF_CHANGED : ONCE}/${name}`;
  const record = await unlessMissing(disk.read(path));
  if (ifChanged === undefined) {
    if (record !== undefined) return skipped('it has already run on this disk');
    const run = isDone ? skipped('it has already run on this data') : await launch();
    return recorded(run, () => disk.write(path, ''));
  }
  const earlier = ifChanged.jobs.map((job) =>
    unlessMissing(disks(job.disk).read(`${IF_CHANGED}/${job.name}`)),
  );
  const digest = await digestOf([ifChanged.settings, ifChanged.files, await Promise.all(earlier)]);
  if (record?.startsWith(digest) === true)
    return skipped('its inputs have not changed since it last succeeded');
  // If this run is interrupted, the data fits neither these inputs nor the last ones.
  if (record) await disk.write(path, '');
  return recorded(await launch(), () => disk.write(path, `${digest} ${crypto.randomUUID()}\n`));
}

/** Whether a disk has the record of a job with `once`. */
export async function hasRunOnce({ name }: NodePlan, disk: JobDisk): Promise<boolean> {
  return (await unlessMissing(disk.stat(`${ONCE}/${name}`))) !== undefined;
}

/** Makes a job with `once` run again. */
export async function forgetOnce({ name, description }: NodePlan, network: string): Promise<void> {
  if (description.disk === undefined) return;
  const disk = openDisk(description.disk, { network });
  await unlessMissing(disk.remove(`${ONCE}/${name}`).finally(() => disk.close()));
}

/**
 * Makes the jobs with `ifChanged` run again whose work may have been on a disk that is gone. Call it before anything
 * creates such a disk again.
 *
 * @param unwritten - Disks that count as gone, although they can be opened.
 */
export async function forgetLostWork(
  { nodes }: Plan,
  disks: JobDisks,
  unwritten: readonly string[] = [],
): Promise<void> {
  for (const { name, description, ifChanged } of nodes) {
    if (ifChanged === undefined || description.disk === undefined) continue;
    const [disk, path] = [disks(description.disk), `${IF_CHANGED}/${name}`];
    if (!(await unlessMissing(disk.read(path)))) continue;
    const roots = ifChanged.disks.map(async (each) =>
      unwritten.includes(each) ? undefined : await unlessMissing(disks(each).stat('/')),
    );
    if ((await Promise.all(roots)).includes(undefined)) await disk.write(path, '');
  }
}

/**
 * Returns the first contents of a disk, without the records of jobs with `ifChanged` that have worked on other copies
 * of the disks that exist.
 */
export async function withoutForeignWork(
  { nodes }: Plan,
  disk: string,
  frozen: FrozenDisk,
  existing: readonly string[],
): Promise<FrozenDisk> {
  const jobs = nodes.filter(
    ({ description, ifChanged }) =>
      description.disk === disk && ifChanged?.disks.some((each) => existing.includes(each)),
  );
  if (jobs.length === 0) return frozen;
  return await frozenDisks.pruned(frozen, async (files) => {
    for (const { name } of jobs) await unlessMissing(files.remove(`${IF_CHANGED}/${name}`));
  });
}

function unlessMissing<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  });
}

/** The run of a job that need not run. */
export function skipped(reason: string): Run {
  return {
    started: new Promise(() => undefined),
    exited: Promise.resolve({ status: 0, reason: 'exit', message: `skipped, because ${reason}` }),
    kill: () => undefined,
  };
}

function recorded(run: Run, record: () => Promise<void>): Run {
  let wasSignalled = false;
  const finish = async (exit: NodeExit): Promise<NodeExit> => {
    // A job may answer SIGTERM with the status 0, although its work is not done.
    if (exit.status !== 0 || wasSignalled) return exit;
    try {
      await record();
      return exit;
    } catch (error) {
      return failureOf(new Error(`its success could not be recorded: ${messageOf(error)}`));
    }
  };
  return {
    started: run.started,
    exited: run.exited.then(finish),
    kill(signal) {
      wasSignalled = true;
      run.kill(signal);
    },
  };
}
