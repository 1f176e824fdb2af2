/** The suites, each with its script in bench/. */

/**
 * Those that report the rows of docs/reference/performance.md, in the order of their rows. Each builds
 * what it needs. With `LONG=1` they measure more, and their results are not kept for the page.
 */
export const pageSuites: Readonly<Record<string, string>> = {
  'test-suites': 'test-suites/main.ts',
  databases: 'databases/main.ts',
  mariadb: 'mariadb/main.ts',
  servers: 'servers/main.ts',
  takeover: 'takeover/main.ts',
  queries: 'queries/main.ts',
  processes: 'processes/main.ts',
  bulk: 'bulk/main.ts',
  threads: 'threads/main.ts',
  compute: 'compute/main.ts',
  vectorizer: 'vectorizer/main.ts',
  rust: 'rust/main.ts',
  go: 'go/main.ts',
  edits: 'edits/main.ts',
  python: 'python/main.ts',
  applications: 'applications/main.ts',
  start: 'start/main.ts',
  disk: 'disk/main.ts',
  net: 'net/main.ts',
  growth: 'growth/main.ts',
  interfaces: 'interfaces/main.ts',
  sim: 'sim/main.ts',
  cluster: 'cluster/main.ts',
  snapshots: 'cluster/snapshots.ts',
};

/** Those that run only by name, and only print their figures. */
export const otherSuites: Readonly<Record<string, string>> = {
  calls: 'calls/main.ts',
  kernel: 'kernel/main.ts',
  http: 'http/main.ts',
  machines: 'machines/main.ts',
  capacity: 'machines/capacity.ts',
  sqlite: 'sqlite/main.ts',
  raft: 'raft/main.ts',
};
