/** The slower of the short tests, which continuous integration leaves to a release to stay within its time. */
import { globSync } from 'node:fs';
import { jobsOf, testFiles, type Group } from './support/group.ts';

/** Whole groups, by name. */
const names = ['database-life', 'examples-firefox', 'native', 'rust', 'seeds'];

const files = new Set(
  globSync(
    testFiles(`cli/src/{command-line,disk/cp} cli/tests/{exit,tool} examples/rust/rust examples/stack/*
      ports/redis/tests/{client,leases,own-database,reuse,sim,test-pool,test-runners}
      release/{dist/pack,servers/licenses} tools/ccache/ccache tools/lint/sources
      sdk/tests/{build-commands,busy-nodes,calls,collectors,concurrent-ports,control-flow,demo-setup}
      sdk/tests/{exec-commands,fast-paths,narrow-long,network,own-headers,port-needs,ports,processes}
      sdk/tests/{setup,stable-mirror,tail-calls,traps,untested-llvm,wide-joins}
      shim/src/{disk/archive/archive,net/scale} site/{gallery-restore,src/simulator/history}
      tests/browser/e2e/{chromium,firefox}-details tests/browser/mistakes/* tests/compatibility/{back,types}
      tests/languages/go/runtime tests/languages/interfaces/{jco,refusals}
      tests/linux/conformance/{host-directory,restarts,unit-tests}
      tests/network/machines/connections tests/network/outside/{http,tunnel}
      tests/nodejs/{disk-files,fake-timers,mistakes,mistakes-of-tools,stack,timeouts}
      tests/packages/npm/types tests/support/runner
      tests/sim/{engines,ext4,faults,memory,memory-errors,recording,reports,scripted,unflushed,watchdog}`),
  ),
);

/** Divides a short group into what stays in continuous integration and what does not. Both stay in its part. */
export function withoutDeferred(group: Group): Group[] {
  if (group.long === true || group.releaseOnly === true) return [group];
  if (names.includes(group.name)) return [{ ...group, long: true }];
  if (group.kind !== 'node') return [group];
  const own = jobsOf(group).flatMap(({ file }) => file ?? []);
  const [staying, leaving] = [
    own.filter((file) => !files.has(file)),
    own.filter((file) => files.has(file)),
  ];
  if (leaving.length === 0) return [group];
  return [
    ...(staying.length > 0 ? [{ ...group, files: staying }] : []),
    { ...group, long: true, files: leaving },
  ];
}
