/**
 * What `make test` runs: a real path through each capability, with no more builds than those take.
 * `make test-more` runs all other short tests of tiers.ts, so a new test file is in continuous
 * integration without being named here.
 */
import { programs, type Build, type Group } from './support/group.ts';

/** A word is the name of a group, or a glob of files without their ending `.test.ts`. */
export const capabilities: Record<string, string> = {
  'C++ in tabs: files, sockets, threads, processes, sites and the page API':
    'tests/browser/e2e/{chromium,firefox}',
  'Synced data survives a killed browser or process': 'tests/durability/crash/*-kills',
  'Synced data survives a power loss': 'tests/durability/crash/power-loss',
  'Disks and their archives': 'shim/src/disk/{tree/disk,tar/tar}',
  'TCP and UDP': 'shim/src/net/{tcp/tcp,udp/udp}',
  'WASI 0.1, 0.2 and 0.3': 'shim/src/wasi/{filesystem,sockets,p1/p1,p3/command,http/serve}',
  'The compiler and the build wrappers': 'sdk/tests/{driver,cross,handlers,standard-library}',
  'Mappings, signals and modules': 'sdk/tests/{mappings,outside-signals,dlopen}',
  "A component's own interfaces": 'tests/languages/interfaces/library',
  Sanitizers: 'sanitizers',
  Rust: 'examples/rust/journal',
  Go: 'tests/languages/go/server',
  'The examples': 'examples/{kv,raft-component}/* examples/raft/raft',
  'Raft: native, and in the tabs of the demo': 'raft-wasm/raftd site/cluster',
  'Node.js, its directories and stack files': 'tests/nodejs/{api,tool,host-modes}',
  'A network of several machines': 'tests/network/machines/machines',
  'The network outside': 'tests/network/outside/program',
  'The simulator': 'tests/sim/{command,races,coverage,debugger,suites,check-history}',
  'A server package in tests': 'ports/redis/tests/{package,runners,clock,snapshots,with}',
  'Bundles and their check': 'cli/src/{bundle/bundle,check/command}',
  'The npm package': 'tests/packages/npm/package',
};

const basicBuilds: Partial<Record<Build, Build>> = {
  'native-programs': 'basic-native',
  'page-programs': 'basic-wasm',
  wasm: 'basic-wasm',
};

/** These tests run only the programs of CMake's target `basic-programs`. */
export function withBasicBuilds(group: Group): Group {
  return { ...group, needs: (group.needs ?? programs).map((build) => basicBuilds[build] ?? build) };
}
