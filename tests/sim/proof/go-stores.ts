/** Debian's stores in Go, in the program of `stores/`. */
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { toolchain } from '../../../builder/checkout.ts';
import type { FaultFamily, SimulationOptions } from '../../../shim/src/sim/index.ts';
import { GoProject } from '../../languages/go/support.ts';
import { followLedger } from './embedded.ts';
import { afterLastCrash, outputOf } from './native.ts';
import { filesAfter, root, type Confirmation, type Scenario } from './scenario.ts';

const libraries = ['badger', 'go-stores'];
const setup = [...libraries, 'strace'];
const native = join(root, 'build/sim-proof/stores');
const program = `${native}.wasm`;

/** With no entries, all faults fall into the first start. Otherwise the store exists beforehand. */
const [FIRST_START, ENTRIES] = [0, 30];

let isBuilt = !isMainThread;

function build(): void {
  if (isBuilt) return;
  const GOPATH = libraries.map((part) => join(toolchain, part, 'usr/share/gocode')).join(':');
  const env = { GO111MODULE: 'off', CGO_ENABLED: '0', GOPATH };
  const project = new GoProject(join(import.meta.dirname, 'stores'), env);
  project.go(['build', '-buildvcs=false', '-o', program]);
  project.nativeGo(['build', '-buildvcs=false', '-o', native]);
  isBuilt = true;
}

/** @param name - begins with the store's name */
function scenario(name: string, count: number, faults: FaultFamily[], finds?: RegExp): Scenario {
  const [store = ''] = name.split('-');
  const args = [store, 'db', String(count)];
  async function options(): Promise<SimulationOptions> {
    build();
    const first = { program, args: [store, 'db', '1'], files: { '/db/.keep': '' } };
    const files = count === FIRST_START ? first.files : await filesAfter(first, ['/db']);
    return {
      ...{ nodes: [{ name: store, program, args, files }], faults, fileSystem: 'ext4' },
      workload(world) {
        void followLedger(world, /^(\d+)$/, count, true);
        return new Promise((resolve) => world.onOutput((line) => line === 'done' && resolve()));
      },
    };
  }
  if (finds === undefined) return { name, setup, seeds: 60, options };
  const command = [native, ...args];
  return {
    ...{ name, setup, seeds: 300, options, finds },
    native: (failure) => outputOf(command, afterLastCrash(failure, command)),
  };
}

/** A limit on the size of files makes Linux cut one append to the manifest, as a full disk does. */
function cutManifest({ directory }: Confirmation): string {
  const limit = (bytes: string): string =>
    `python resource.prlimit(gdb.selected_inferior().pid, resource.RLIMIT_FSIZE, (${bytes}, -1))`;
  const steps = [
    ...['python import os, resource', 'handle SIGXFSZ nostop'],
    ...["tbreak 'github.com/dgraph-io/badger.(*manifestFile).addChanges'", 'run'],
    limit("os.path.getsize('MANIFEST') + 12"),
    ...["tbreak 'github.com/dgraph-io/badger.(*defaultLog).Errorf'", 'continue'],
    ...[limit('-1'), 'continue'],
  ];
  const command = [native, 'badger', '.', String(ENTRIES)];
  const gdb = ['gdb', '-nx', '-batch', ...steps.flatMap((step) => ['-ex', step])];
  outputOf([...gdb, '--args', ...command], directory);
  return outputOf(command, directory);
}

export const goScenarios: Scenario[] = [
  scenario('bbolt-first-start', FIRST_START, ['power'], /file size too small/),
  scenario('bbolt', ENTRIES, ['kill', 'power', 'disk']),
  // A log is created before it gets its size.
  scenario('badger-empty-log', FIRST_START, ['kill'], /Create a new file/),
  {
    // The retry appends its record behind the partial one.
    ...scenario('badger-manifest', ENTRIES, ['disk'], /manifest has checksum mismatch/),
    ...{ setup: [...setup, 'gdb'], native: cutManifest },
  },
  scenario('buntdb-torn-entry', ENTRIES, ['power'], /unexpected EOF/),
  // A manifest without CURRENT counts as a damaged database, even if it is the first.
  scenario('goleveldb-first-start', FIRST_START, ['kill'], /entry point either missing/),
  // CURRENT names a new manifest that is not synced.
  scenario('goleveldb-manifest', ENTRIES, ['power'], /manifest corrupted/),
  // BootstrapCluster stores the term before the members, and refuses a node that has a term.
  scenario('hashicorp-bootstrap', FIRST_START, ['kill'], /bootstrapped, but has no members/),
  scenario('hashicorp', ENTRIES, ['kill', 'power', 'disk']),
  scenario('wal-torn-entry', ENTRIES, ['power'], /log corrupt/),
];
