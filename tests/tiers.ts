/** The tiers of `make test`, and their parts. tests/run.ts chooses among them. */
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

/** Tests that need the same builds and settings, and are started, timed and counted together. */
export type Part = {
  name: string;
  /** Whether it runs only in long runs, or by its name. */
  long?: boolean;
  /** What has to be built before (default: the TypeScript, and the programs natively and for tabs). */
  needs?: readonly Build[];
  /** Whether no other part may run beside it, because it measures the machine or builds what they use. */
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
  | { kind: 'make'; args: string[] }
);

type NodePart = Part & { kind: 'node' };

/** @param files globs without their ending `.test.ts`, separated by spaces */
function node(name: string, files: string, more: Partial<NodePart> = {}): NodePart {
  return { name, kind: 'node', files: files.split(' ').map((glob) => `${glob}.test.ts`), ...more };
}

function make(name: string, args: string, more: Pick<Part, 'needs' | 'alone'>): Part {
  return { name, kind: 'make', args: args.split(' '), ...more };
}

const needs = ['typescript'] as const;
const long = true;
const firefox = { BACKTAB_TEST_BROWSER: 'firefox' };
/** Chromium with its windows; most parts use its headless shell (see support/runner.ts). */
const wholeChromium = { BACKTAB_CHROMIUM: process.env['BACKTAB_CHROMIUM'] ?? '' };
/** These mostly wait for the elections of real NATS clusters. */
const slowNats = 'cluster|isolation|restart';

const shim = node('shim', `shim/{src,generate}/**/!(${slowNats})`, {
  needs: ['typescript', 'page-programs'],
});
const tools = node(
  'tools',
  'tests/support/**/* {release,tools}/**/* bench/publish/* tests/package/{package,worker-size}',
  {
    needs,
  },
);
/** The unit tests of `sanitized`, built by g++. */
const native: Part = {
  name: 'native',
  kind: 'ctest',
  long,
  needs: ['unit-tests'],
  directory: 'build/native',
  // All but those of the part `seeds`.
  tests: '[.]|_test$',
};

/**
 * Parts start in this order, as soon as their builds are ready: first those that fail soonest, then the
 * longest, so that no core is idle at the end. `long` marks large downloads, and repetitions in Firefox
 * of what does not depend on the browser.
 */
export const tiers: Record<string, Part[]> = {
  lint: [make('lint', 'lint', { needs })],
  unit: [
    shim,
    tools,
    native,
    {
      name: 'seeds',
      kind: 'ctest',
      needs: ['native-programs'],
      directory: 'build/native/raft-sim',
      tests: '^(explore|find_planted_bugs)$',
    },
    { name: 'sanitized', kind: 'ctest', needs: ['sanitized'], directory: 'build/sanitized' },
    // With the same inputs each time; longer runs find what is new.
    make('fuzz', `fuzz SECONDS=${isLong() ? 30 : 10} SEED=1`, { needs: ['sanitized', ...needs] }),
  ],
  browser: [
    node('chromium', 'tests/e2e/chromium'),
    node('firefox', 'tests/e2e/firefox'),
    // Only with windows do pages in the background draw nothing.
    node('demo', 'site/**/*', { concurrency: 1, env: isLong() ? wholeChromium : {} }),
    node('demo-firefox', `site/{cluster,page${isLong() ? ',simulator,site' : ''}}`, {
      concurrency: 1,
      env: firefox,
    }),
    node('crash-chromium', 'tests/crash/{kills,storage,raft-storage}', {
      concurrency: 1,
      env: wholeChromium,
    }),
    node('crash-firefox', `tests/crash/{kills,storage${isLong() ? ',raft-storage' : ''}}`, {
      concurrency: 1,
      env: firefox,
    }),
    node('gallery', 'ports/{redis,leveldb,lmdb}/* ports/sqlite/{browser,programs}'),
    node('cli', '{builder,cli}/**/*'),
    node('network', 'tests/machines/!(raft) tests/outside/*'),
    node('mixed-raft', 'tests/machines/raft', { long }),
    node('examples', 'examples/!(rust)/*'),
    node('sim', 'tests/sim/*'),
    node('kill', 'tests/kill/*'),
    node('raftd-chromium', 'raft-wasm/jepsen', { env: { BACKTAB_TEST_BROWSER: 'chromium' } }),
    node('raftd-firefox', 'raft-wasm/jepsen', { long, env: firefox }),
    node('sqlite-firefox', 'ports/sqlite/browser', { long, env: firefox }),
    node('languages', 'tests/languages/* examples/rust/*', { long, needs }),
    node('http', 'tests/http/*', { long, needs }),
    node('webkit', 'tests/webkit/*', { long, concurrency: 1 }),
    // Without windows no tab is in the background.
    node('background', 'tests/soak/*', { alone: true, env: wholeChromium }),
  ],
  release: [
    node('install', 'tests/package/!(minimal|package|release|worker-size)', { env: wholeChromium }),
    node('docs', 'tests/docs/**/*', {
      needs: ['typescript', isLong() ? 'native' : 'native-programs', 'wasm'],
    }),
    node('dist', 'tests/package/release', { long, needs }),
    make('first-run', 'demo HEADLESS=1', { alone: true }),
  ],
  integration: [
    node('postgres', 'tests/databases/guide', { needs }),
    node('sdk', 'sdk/**/* ports/libffi/*', { needs }),
    node('nats', `shim/src/**/@(${slowNats})`, { needs }),
    node('conformance', 'tests/conformance/**/*'),
    node('nodejs', 'tests/nodejs/*'),
    node('raftd', 'raft-{wasm,sim}/**/* tests/redis/*'),
    node('power-loss', 'tests/crash/!(kills|storage|raft-storage)'),
    node('databases', 'tests/databases/!(guide)', { long, needs, concurrency: 1 }),
    node('libcxx', 'tests/libcxx/*', { long, needs }),
  ],
};

/** What `make check` runs. */
export const check: Part[] = [
  make('lint-changes', 'lint CHANGED=1', { needs }),
  shim,
  tools,
  native,
  node('page', 'tests/e2e/page', { needs: ['typescript', 'page-programs'], env: wholeChromium }),
];
