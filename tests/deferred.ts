/** The slower of the short tests, which continuous integration leaves to the core of a release to stay within its time. */
import { globSync } from 'node:fs';
import { jobsOf, testFiles, type Group } from './support/group.ts';

/** Whole groups, by name. */
const names = ['database-life', 'examples-firefox', 'native', 'rust'];

const files = new Set(
  globSync(
    testFiles(`cli/tests/{exit,tool} examples/rust/rust examples/stack/*
      ports/redis/tests/{client,own-database,reuse,sim,test-pool,test-runners}
      release/dist/pack site/gallery-restore tools/ccache/ccache tools/lint/sources
      sdk/tests/{build-commands,busy-nodes,collectors,concurrent-ports,control-flow,demo-setup,exec-commands}
      sdk/tests/{fast-paths,port-needs,ports,processes,setup,stable-mirror,traps,untested-llvm,wide-joins}
      tests/browser/e2e/{chromium,firefox}-details tests/browser/mistakes/* tests/compatibility/back
      tests/languages/go/runtime tests/languages/interfaces/jco
      tests/linux/conformance/{host-directory,restarts,unit-tests}
      tests/network/outside/{http,tunnel} tests/nodejs/{disk-files,stack,timeouts}
      tests/packages/npm/types tests/support/runner
      tests/sim/{engines,ext4,faults,memory,memory-errors,scripted,unflushed,watchdog}`),
  ),
);

/** Divides a short group into what stays in continuous integration and what does not. */
export function withoutDeferred(group: Group): Group[] {
  if (group.long === true || group.releaseOnly === true) return [group];
  const deferred = { long: true, part: group.part === 'core-sdk' ? group.part : 'core' } as const;
  if (names.includes(group.name)) return [{ ...group, ...deferred }];
  if (group.kind !== 'node') return [group];
  const own = jobsOf(group).flatMap(({ file }) => file ?? []);
  const [staying, leaving] = [
    own.filter((file) => !files.has(file)),
    own.filter((file) => files.has(file)),
  ];
  if (leaving.length === 0) return [group];
  return [
    ...(staying.length > 0 ? [{ ...group, files: staying }] : []),
    { ...group, ...deferred, files: leaving },
  ];
}
