/** The parts of both levels of tests: `make test` runs those that are not `long`, and `make release` all. */
import { packageParts } from '../release/parts.ts';
import { make, node, type Part } from './support/part.ts';
import { isLong } from './support/settings.ts';

const needs = ['typescript'] as const;
const long = true;
const firefox = { BACKTAB_TEST_BROWSER: 'firefox' };
/** Chromium with its windows; most parts use its headless shell (see support/execute.ts). */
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
const page = node('page', 'tests/e2e/page', {
  needs: ['typescript', 'page-programs'],
  env: wholeChromium,
});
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

/** The names of tiers and parts are words of `SUITE`. */
export const tiers: Record<string, Part[]> = {
  lint: [make('lint', 'lint', { needs, cores: 2, seconds: 300 })],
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
    page,
    node('chromium', 'tests/e2e/chromium'),
    node('firefox', 'tests/e2e/firefox'),
    // Only with windows do pages in the background draw nothing.
    node('demo', 'site/**/*', { env: isLong() ? wholeChromium : {} }),
    node('demo-firefox', `site/{cluster,page${isLong() ? ',simulator,site' : ''}}`, {
      env: firefox,
    }),
    node('crash-chromium', 'tests/crash/{kills,storage,raft-storage}', {
      env: wholeChromium,
    }),
    node('crash-firefox', `tests/crash/{kills,storage${isLong() ? ',raft-storage' : ''}}`, {
      env: firefox,
    }),
    node('cli', '{builder,cli}/**/*'),
    node('network', 'tests/machines/!(raft) tests/outside/*'),
    node('mixed-raft', 'tests/machines/raft', { long }),
    node('examples', 'examples/!(rust)/*'),
    node('sim', 'tests/sim/*'),
    node('kill', 'tests/kill/*'),
    node('raftd-chromium', 'raft-wasm/jepsen', { env: { BACKTAB_TEST_BROWSER: 'chromium' } }),
    node('raftd-firefox', 'raft-wasm/jepsen', { long, env: firefox }),
    node('languages', 'tests/languages/* examples/rust/*', { long, needs }),
    node('http', 'tests/http/*', { long, needs }),
    // Without windows no tab is in the background.
    node('background', 'tests/soak/*', { alone: true, env: wholeChromium }),
  ],
  release: [
    node('install', 'tests/package/!(minimal|package|release|worker-size)', { env: wholeChromium }),
    ...packageParts,
    make('first-run', 'demo HEADLESS=1', { alone: true }),
  ],
  integration: [
    node('sdk', 'sdk/**/*', { needs }),
    node('nats', `shim/src/**/@(${slowNats})`, { needs }),
    node('conformance', 'tests/conformance/**/*'),
    node('nodejs', 'tests/nodejs/*'),
    node('raftd', 'raft-{wasm,sim}/**/* tests/redis/*'),
    node('power-loss', 'tests/crash/!(kills|storage|raft-storage)'),
    node('libcxx', 'tests/libcxx/*', { long, needs }),
  ],
};

export const allParts: Part[] = Object.values(tiers).flat();

/** What `make check` runs. */
export const check: Part[] = [
  make('lint-changes', 'lint CHANGED=1', { needs }),
  shim,
  tools,
  native,
  page,
];
