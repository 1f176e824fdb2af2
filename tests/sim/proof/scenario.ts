/** What the scenarios of `make sim-proof` share. */
import { join } from 'node:path';
import {
  formatReport,
  simulation,
  type FailedRun,
  type SimConnection,
  type SimNodeOptions,
  type SimulationOptions,
  type World,
} from '../../../shim/src/sim/index.ts';

export const root = join(import.meta.dirname, '../../..');

/** The path of a program that `make gallery` builds. */
export const gallery = (name: string): string => join(root, 'build/gallery', name);

/** A simulation with a known outcome. */
export interface Scenario {
  readonly name: string;
  /** The ports whose programs it runs. */
  readonly ports?: readonly string[];
  /** The same for targets of `make wasm`. */
  readonly targets?: readonly string[];
  /** The components of `sdk/setup.sh` that it needs. */
  readonly setup?: readonly string[];
  /** How many seeds run by default. */
  readonly seeds: number;
  /** If there is a bug, what the report of a failing seed says. Otherwise all seeds must pass. */
  readonly finds?: RegExp;
  options(): SimulationOptions | Promise<SimulationOptions>;
  /** Repeats the bug with a native program, and returns its output, which `finds` must match too. */
  native?(failure: Confirmation): string | Promise<string>;
}

/** What a native check starts from. */
export interface Confirmation {
  /** The failure file of the shrunk run. */
  readonly file: string;
  /** A directory for the native program's files, which is removed afterwards. */
  readonly directory: string;
}

/** The report of a run as it is, without shrinking. */
export function reportOf(run: FailedRun): string {
  return formatReport({ original: run, shrunk: run, isReplayable: true }, { full: true });
}

/** Runs a program without faults, and returns the files that it leaves at and below these paths. */
export async function filesAfter(
  node: SimNodeOptions,
  paths: readonly string[],
): Promise<Record<string, Uint8Array>> {
  const files: Record<string, Uint8Array> = {};
  const prepared = await simulation({ nodes: [{ ...node, name: 'setup' }], faults: [] });
  const { failure, ...run } = await prepared.run(0, {
    async onstop(read) {
      for (const path of paths)
        Object.assign(files, Object.fromEntries((await read('setup', path)) ?? []));
    },
  });
  if (failure !== undefined) throw new Error(reportOf({ ...run, failure }));
  return files;
}

/** Resolves to undefined if the network fails. Other errors are the workload's verdict. */
export async function unlessCut<Result>(work: Promise<Result>): Promise<Result | undefined> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof Error && error.name === 'NetworkError') return undefined;
    throw error;
  }
}

/** Runs a session on new connections, until one is not cut short. */
export async function withServer(
  world: World,
  [host, port]: readonly [string, number],
  session: (connection: SimConnection) => Promise<boolean>,
  retryMs = 200,
): Promise<void> {
  for (;;) {
    await world.waitForListener(host, port);
    // After a power loss, only a timeout shows that the connection is gone.
    const connection = await unlessCut(world.connect(host, port, { timeoutMs: 15_000 }));
    const isDone = connection && (await unlessCut(session(connection)));
    connection?.close();
    if (isDone === true) return;
    await world.sleep(retryMs);
  }
}
