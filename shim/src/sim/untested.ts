/** What a run was asked to test and could not. A search reports what all its runs agree on. */
import type { FaultFamily } from './fault-families.ts';
import type { Run } from './run.ts';
import { hasGoroutines, hasOnlyLibraryPoints } from './threads/index.ts';

/** What each family needs. */
const requirements: Record<FaultFamily, string> = {
  threads: 'a second thread, process or node',
  network: 'messages between nodes, as loopback has no faults',
  kill: 'a node that is not a workload',
  power: 'a node that is not a workload',
  disk: 'writes to the disk of a node that is not a workload',
  clock: 'a node that reads the time of day',
};

/** The functions that `-fsimulation` makes a program call, in C and in Go. */
const accessPoints = ['backtab_point_at_access', 'backtab:access'];

/** @param injected - the families of the run's faults */
export function untestedIn(run: Run, injected: ReadonlySet<FaultFamily>): string[] {
  if (run.isPilot) return [];
  const unused = run.setup.families.filter((family) => !injected.has(family));
  const plain = run.learned('nodes without access points', () =>
    run.nodes.filter(
      (node) =>
        (hasGoroutines(node) || hasOnlyLibraryPoints(node)) &&
        !accessPoints.some((name) => node.symbols.defines(name)),
    ),
  );
  return [
    ...plain.map((node) =>
      hasGoroutines(node)
        ? `races on memory in ${node.name}: its goroutines switch only where they synchronize or make system calls; build it with -fsimulation`
        : `races on memory in ${node.name}: its threads or processes switch only at system calls and locks; link it with -fsimulation`,
    ),
    ...unused.map(
      (family) => `the fault "${family}": none was injected; it needs ${requirements[family]}`,
    ),
  ];
}
