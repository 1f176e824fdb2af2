import { isLong } from './support/settings.ts';

/** What `make` builds by these names. */
export type Build =
  | 'typescript'
  | 'native-programs'
  | 'unit-tests'
  | 'native'
  | 'sanitized'
  | 'page-programs'
  | 'wasm';

/** One group of tests that is started, timed and counted together. */
export type Suite = {
  name: string;
  /** Part of `make check`, the loop of under five minutes; `'only'` if another suite covers it all. */
  check?: boolean | 'only';
  /** Whether it runs only in long runs, or by its name. */
  long?: boolean;
  /** What has to be built before (default: the TypeScript, and the programs natively and for tabs). */
  needs?: readonly Build[];
  /** Whether no other suite may run beside it, because it measures the machine or builds what they use. */
  alone?: boolean;
} & (
  | {
      kind: 'node';
      /** Globs of node:test files, from the root of the checkout. */
      files: string[];
      /** How many files run at once (default: 2, the cores of the smallest machine supported). */
      concurrency?: number;
      env?: Record<string, string>;
    }
  | {
      kind: 'ctest';
      directory: string;
      /** A regular expression for the names of those that run (default: all). */
      tests?: string;
    }
  | { kind: 'commands'; commands: [string, ...string[]][] }
);

/** What only a real browser can do to a disk; `BACKTAB_TEST_BROWSER` says which. */
const crashTests = (...names: string[]): string[] =>
  names.map((name) => `tests/crash/${name}.test.ts`);

/** Chromium as people have it, which most suites do without (see support/runner.ts). */
const wholeChromium = { BACKTAB_CHROMIUM: process.env['BACKTAB_CHROMIUM'] ?? '' };

/**
 * In the order in which they start once what they need is built: first what says soonest that something
 * is wrong, then what takes longest, so that nothing long is left for the end.
 */
export const suites: Suite[] = [
  {
    name: 'lint',
    kind: 'commands',
    needs: ['typescript'],
    commands: [['make', '--silent', 'lint']],
  },
  {
    name: 'lint-changes',
    kind: 'commands',
    check: 'only',
    needs: ['typescript'],
    commands: [['make', '--silent', 'lint', 'CHANGED=1']],
  },
  {
    name: 'abi',
    kind: 'node',
    check: true,
    needs: ['typescript'],
    files: ['shim/src/abi/**/*.test.ts', 'shim/generate/**/*.test.ts'],
  },
  {
    name: 'wasi',
    kind: 'node',
    check: true,
    needs: ['typescript', 'page-programs'],
    files: ['shim/src/wasi/**/*.test.ts'],
  },
  {
    name: 'disk',
    kind: 'node',
    check: true,
    needs: ['typescript'],
    files: ['shim/src/disk/**/*.test.ts'],
  },
  {
    name: 'net',
    kind: 'node',
    check: true,
    needs: ['typescript'],
    files: ['shim/src/net/**/!(cluster|isolation|restart).test.ts'],
  },
  {
    name: 'node',
    kind: 'node',
    check: true,
    needs: ['typescript'],
    files: ['shim/src/{host,common,page,worker,service-worker,nodejs}/**/*.test.ts'],
  },
  {
    name: 'nats',
    kind: 'node',
    // Mostly waits for elections.
    needs: ['typescript'],
    files: ['shim/src/net/carrier/nats/{cluster,isolation,restart}.test.ts'],
  },
  { name: 'nodejs', kind: 'node', files: ['tests/nodejs/*.test.ts'] },
  { name: 'outside', kind: 'node', files: ['tests/outside/*.test.ts'] },
  {
    name: 'package',
    kind: 'node',
    check: true,
    needs: ['typescript'],
    files: [
      'tests/package/{package,worker-size}.test.ts',
      'tests/support/**/*.test.ts',
      'tools/{dist,lint}/*.test.ts',
    ],
  },
  {
    name: 'native',
    kind: 'ctest',
    // The suite `sanitized` has the same tests.
    check: isLong() ? true : 'only',
    needs: ['unit-tests'],
    directory: 'build/native',
    // All but those of the suite `seeds`.
    tests: '[.]|_test$',
  },
  {
    name: 'seeds',
    kind: 'ctest',
    needs: ['native-programs'],
    directory: 'build/native/raft-sim',
    tests: '^(explore|find_planted_bugs)$',
  },
  { name: 'sdk', kind: 'node', needs: ['typescript'], files: ['sdk/**/*.test.ts'] },
  {
    name: 'http',
    kind: 'node',
    // It downloads Rust and jco, and each JavaScript component takes 20 s to make.
    long: true,
    needs: ['typescript'],
    files: ['tests/http/*.test.ts'],
  },
  {
    name: 'libcxx',
    kind: 'node',
    // Most of its time goes into LLVM's sources, and other suites use all that it tests.
    long: true,
    needs: ['typescript'],
    files: ['tests/libcxx/*.test.ts'],
  },
  {
    name: 'page',
    kind: 'node',
    check: 'only',
    needs: ['typescript', 'page-programs'],
    files: ['tests/e2e/page.test.ts'],
    concurrency: 1,
    env: wholeChromium,
  },
  // One of its programs; `make gallery TEST=1` has all.
  {
    name: 'gallery',
    kind: 'node',
    needs: ['typescript'],
    files: ['ports/redis/*.test.ts'],
  },
  { name: 'chromium', kind: 'node', files: ['tests/e2e/chromium.test.ts'], concurrency: 1 },
  {
    name: 'install',
    kind: 'node',
    files: ['tests/package/{bundlers,cmake,install,worker-alone}.test.ts'],
    env: wholeChromium,
  },
  {
    name: 'examples',
    kind: 'node',
    files: ['examples/{kv,raft}/*.test.ts', 'ports/{leveldb,lmdb}/*.test.ts'],
  },
  {
    name: 'languages',
    kind: 'node',
    // It downloads Rust and Go, and compiles their libraries.
    long: true,
    needs: ['typescript'],
    files: ['tests/languages/*.test.ts', 'examples/rust/*.test.ts'],
  },
  { name: 'firefox', kind: 'node', files: ['tests/e2e/firefox.test.ts'], concurrency: 1 },
  {
    name: 'demo',
    kind: 'node',
    files: ['site/**/*.test.ts'],
    concurrency: 1,
    // Only with windows pages in the background draw nothing.
    env: isLong() ? wholeChromium : {},
  },
  {
    name: 'demo-firefox',
    kind: 'node',
    // The simulator and the static files ask no more of a browser than the other pages.
    files: [`site/{cluster,page${isLong() ? ',simulator,site' : ''}}.test.ts`],
    concurrency: 1,
    env: { BACKTAB_TEST_BROWSER: 'firefox' },
  },
  { name: 'cli', kind: 'node', files: ['cli/**/*.test.ts'] },
  {
    name: 'sqlite-firefox',
    kind: 'node',
    // `crash-firefox` kills programs in this browser, and `sqlite-chromium` kills SQLite.
    long: true,
    files: ['ports/sqlite/browser.test.ts'],
    env: { BACKTAB_TEST_BROWSER: 'firefox' },
  },
  {
    name: 'raftd-firefox',
    kind: 'node',
    // `demo-firefox` runs a cluster in this browser, and `raftd-chromium` injects the same faults.
    long: true,
    files: ['raft-wasm/jepsen.test.ts'],
    env: { BACKTAB_TEST_BROWSER: 'firefox' },
  },
  {
    name: 'webkit',
    kind: 'node',
    // Safari's engine is a download of 210 MB.
    long: true,
    files: ['tests/webkit/*.test.ts'],
    concurrency: 1,
  },
  {
    name: 'release',
    kind: 'node',
    // It builds the compiler driver as WebAssembly, and a port.
    long: true,
    needs: ['typescript'],
    files: ['tests/package/release.test.ts'],
  },
  { name: 'machines', kind: 'node', files: ['tests/machines/*.test.ts'] },
  { name: 'conformance', kind: 'node', files: ['tests/conformance/**/*.test.ts'] },
  {
    name: 'crash-firefox',
    kind: 'node',
    files: crashTests('kills', 'storage', ...(isLong() ? ['raft-storage'] : [])),
    concurrency: 1,
    env: { BACKTAB_TEST_BROWSER: 'firefox' },
  },
  { name: 'sqlite-chromium', kind: 'node', files: ['ports/sqlite/browser.test.ts'] },
  {
    name: 'raftd-chromium',
    kind: 'node',
    files: ['raft-wasm/jepsen.test.ts'],
    env: { BACKTAB_TEST_BROWSER: 'chromium' },
  },
  { name: 'kill', kind: 'node', files: ['tests/kill/*.test.ts'] },
  {
    name: 'crash-chromium',
    kind: 'node',
    files: crashTests('kills', 'storage', 'raft-storage'),
    concurrency: 1,
    env: wholeChromium,
  },
  { name: 'sqlite', kind: 'node', files: ['ports/sqlite/programs.test.ts'] },
  {
    name: 'docs',
    kind: 'node',
    needs: ['typescript', isLong() ? 'native' : 'native-programs', 'wasm'],
    files: ['tests/docs/**/*.test.ts'],
  },
  { name: 'redis', kind: 'node', files: ['tests/redis/*.test.ts'] },
  { name: 'raftd', kind: 'node', needs: ['native-programs'], files: ['raft-wasm/**/*.test.ts'] },
  { name: 'raft', kind: 'node', files: ['raft-sim/**/*.test.ts'] },
  {
    name: 'power-loss',
    kind: 'node',
    files: ['tests/crash/{power-loss,lives,logged,migration}.test.ts'],
  },
  { name: 'sanitized', kind: 'ctest', needs: ['sanitized'], directory: 'build/sanitized' },
  {
    name: 'fuzz',
    kind: 'commands',
    needs: ['sanitized', 'typescript'],
    // With the same inputs each time: what is new is found by longer runs.
    commands: [['make', '--silent', 'fuzz', `SECONDS=${isLong() ? 30 : 10}`, 'SEED=1']],
  },
  {
    name: 'first-run',
    kind: 'commands',
    alone: true,
    commands: [['make', '--silent', 'demo', 'HEADLESS=1']],
  },
  {
    name: 'background',
    kind: 'node',
    alone: true,
    files: ['tests/soak/background.test.ts'],
    // Without windows no tab is in the background.
    env: wholeChromium,
  },
];
