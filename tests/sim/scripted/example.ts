/** What each workload of examples/workloads must do. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  formatReport,
  readFailureFile,
  simulation,
  type Simulation,
} from '../../../shim/src/sim/index.ts';
import { driverFor, runOk, temporaryDirectory } from '../../support/sdk.ts';

/** Returns the path of a copy of the folder. */
export function copyExample(context: TestContext): string {
  const folder = temporaryDirectory(context);
  cpSync(join(import.meta.dirname, '../../../examples/workloads'), folder, { recursive: true });
  return folder;
}

/** Compiles a source of the copy. Returns the program's path. */
export async function compile(folder: string, source: string): Promise<string> {
  const path = join(folder, source.replace(/\.\w+$/, '.wasm'));
  const flags = ['-g', '-Wall', '-Wextra', '-Werror'];
  await runOk(driverFor(source), [...flags, source, '-o', path], { cwd: folder });
  return path;
}

/** The workload finds the store's bug, and none once that is fixed. */
export async function checkExample(folder: string, workload: string): Promise<void> {
  const store = await compile(folder, 'store.c');
  const simulate = (env: Record<string, string>): Promise<Simulation> =>
    simulation({
      faults: ['threads', 'network', 'kill'],
      nodes: [
        { name: 'store', program: readFileSync(store), env },
        {
          name: 'client',
          program: readFileSync(workload),
          workload: true,
          waitFor: ['store:7000'],
        },
      ],
    });
  const buggy = await simulate({});
  const { finding } = await buggy.search();
  assert(finding?.isReplayable);
  assert(finding.shrunk.faults.length < finding.original.faults.length);
  assert.match(
    formatReport(finding),
    /client: the history is not linearizable.*store +power loss.*\/value/s,
  );
  const file = readFailureFile(await buggy.failureFile(finding.shrunk));
  const replay = await (
    await simulation(await file.options())
  ).run(file.seed, { faults: file.faults });
  assert.equal(replay.hash, file.hash);
  const { faultCounts } = await (await simulate({ SYNC: '1' })).check({ seeds: 20 });
  assert.equal(faultCounts['scripted-power'], 20);
}
