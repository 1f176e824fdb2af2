/** Limits the work of concurrent builds, with one jobserver of GNU make for all of them. */
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';

/** Each port has a tree on the disk, and may run a tool that ignores the jobserver. */
const MOST_PORTS = 8;

/** The smallest pipe holds this many tokens. */
const MOST_JOBS = 4096;

function chosenJobs(): number | undefined {
  const text = process.env['BACKTAB_JOBS']?.trim();
  if (!text) return undefined;
  if (!/^0*[1-9]\d*$/.test(text))
    throw new ToolError(`BACKTAB_JOBS is "${text}"; set it to a number of compilers, such as 4`);
  return Math.min(Number(text), MOST_JOBS);
}

/** The number of concurrent jobs. The extra one uses the core of a job that waits for the disk or sleeps. */
export const jobLimit = (): number => chosenJobs() ?? availableParallelism() + 1;

/** The number of ports or packages that are built concurrently. */
export const buildLimit = (): number =>
  Math.min(chosenJobs() ?? availableParallelism(), MOST_PORTS);

/** Two descriptors of a pipe that holds one byte for each job that may start. */
export interface Jobserver {
  /** make sets this one to non-blocking mode. */
  readonly forMake: number;
  readonly blocking: number;
}

function openJobserver(): Jobserver {
  const tokens = '+'.repeat(jobLimit());
  const directory = mkdtempSync(join(tmpdir(), 'backtab-jobs-'));
  try {
    const path = join(directory, 'pipe');
    execFileSync('mkfifo', [path]);
    const [forMake, blocking] = [openSync(path, 'r+'), openSync(path, 'r+')];
    writeSync(blocking, tokens);
    return { forMake, blocking };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

let shared: Jobserver | undefined;
let users = 0;

/** Runs a job, which must take one token before it works. That token is returned however the job ends. */
export async function withJobserver<T>(job: (server: Jobserver) => Promise<T>): Promise<T> {
  const server = (shared ??= openJobserver());
  users++;
  try {
    return await job(server);
  } finally {
    writeSync(server.blocking, '+');
    // A killed make loses its tokens, so later builds get a new pipe.
    if (--users === 0) {
      closeSync(server.forMake);
      closeSync(server.blocking);
      shared = undefined;
    }
  }
}
