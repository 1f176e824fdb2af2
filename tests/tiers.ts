/** The parts of both levels of tests: `make test` runs those that are not `long`, and `make release` all. */
import { packageParts } from '../release/parts.ts';
import { make, node, withLong, type Part } from './support/part.ts';
import { isLong, variants } from './support/settings.ts';

const needs = ['typescript'] as const;
const long = true;
const ofCheckout = true;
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
  { needs, ofCheckout },
);
/** Some of the tests of `chromium`, in the whole browser. */
const page = node('page', 'tests/e2e/page', {
  long,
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
    node('chromium', 'tests/e2e/chromium', { seconds: 150 }),
    node('firefox', 'tests/e2e/firefox', { seconds: 150 }),
    // Only with windows do pages in the background draw nothing.
    ...withLong(
      node('demo', 'site/**/*', { ofCheckout, env: isLong() ? wholeChromium : {} }),
      'site/{gallery,page,replay,simulator,site}',
    ),
    node('demo-firefox', 'site/{cluster,page,simulator,site}', { long, ofCheckout, env: firefox }),
    node('crash-chromium', 'tests/crash/{kills,storage,raft-storage}', {
      env: wholeChromium,
    }),
    node('crash-firefox', `tests/crash/{kills,storage${isLong() ? ',raft-storage' : ''}}`, {
      env: firefox,
    }),
    node('cli', '{builder,cli}/**/*'),
    node('network', 'tests/machines/!(raft) tests/outside/*'),
    node('mixed-raft', 'tests/machines/raft', { long }),
    node('examples', 'examples/!(rust|stack)/*'),
    node('examples', 'examples/stack/*', { ports: variants(1, ['redis', 'nginx']), seconds: 40 }),
    ...withLong(node('sim', 'tests/sim/*', { seconds: 10 }), 'tests/sim/{protocols,raftd,rust}', {
      setup: ['rust'],
    }),
    node('kill', 'tests/kill/*'),
    node('raftd-chromium', 'raft-wasm/jepsen', { long, env: { BACKTAB_TEST_BROWSER: 'chromium' } }),
    node('raftd-firefox', 'raft-wasm/jepsen', { long, env: firefox }),
    node('languages', 'examples/rust/*', { needs, setup: ['rust'] }),
    node('languages', 'tests/languages/*', { long, needs, setup: ['rust', 'go'] }),
    node('http', 'tests/http/*', { long, needs, setup: ['rust', 'servers'] }),
    // Without windows no tab is in the background.
    node('background', 'tests/soak/*', { alone: true, env: wholeChromium }),
  ],
  release: [
    node('install', 'tests/package/!(minimal|package|release*|worker-size)', {
      ofCheckout,
      long,
      env: wholeChromium,
    }),
    ...packageParts,
    make('first-run', 'demo HEADLESS=1', { alone: true }),
  ],
  integration: [
    ...withLong(
      node('sdk', 'sdk/**/*', { needs, ofCheckout }),
      'sdk/tests/{cmake,continuations,large-functions,programs,wasm-driver}',
    ),
    node('nats', `shim/src/**/@(${slowNats})`, { needs }),
    node('conformance', 'tests/conformance/**/*'),
    ...withLong(node('nodejs', 'tests/nodejs/*'), 'tests/nodejs/example', { ports: ['redis'] }),
    // The first two need namespaces.
    ...withLong(
      node('raftd', 'raft-{wasm,sim}/**/* tests/redis/*', { cores: 0.5 }),
      'raft-wasm/{jepsen,slow-link} raft-sim/simulate tests/redis/suite',
      { cores: 1 },
    ),
    node('power-loss', 'tests/crash/!(kills|storage|raft-storage)'),
    node('libcxx', 'tests/libcxx/*', { long, needs, setup: ['libcxx-tests'] }),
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
