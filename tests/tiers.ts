/**
 * The parts of all levels of tests. `make test` and `make test-more` divide those that are not `long`
 * between them, as capabilities.ts says, and `make release` runs all.
 */
import { packageParts } from '../release/parts.ts';
import { make, node, withLong, type Part } from './support/part.ts';
import { isLong, variants } from './support/settings.ts';

const needs = ['typescript'] as const;
const long = true;
const ofCheckout = true;
const firefox = { BACKTAB_TEST_BROWSER: 'firefox' };
/** Chromium keeps IndexedDB in SQLite instead of LevelDB. */
const sqlite = { BACKTAB_TEST_SQLITE: '1' };
/** Chromium with its windows; most parts use its headless shell (see support/execute.ts). */
const wholeChromium = { BACKTAB_CHROMIUM: process.env['BACKTAB_CHROMIUM'] ?? '' };
/** These wait for the elections and restarts of real NATS servers. */
const slowNats = node('nats', 'shim/src/net/carrier/nats/{cluster,isolation,random,restart}', {
  long,
  needs,
});

const shim = node('shim', 'shim/{src,generate}/**/*', {
  except: slowNats.files,
  needs: ['typescript', 'page-programs'],
  cores: 0.75,
});
const tools = node(
  'tools',
  'tests/support/**/* {release,tools}/**/* ports/shared/tests/* bench/publish/* tests/packages/npm/{package,types,worker-size}',
  { needs, ofCheckout },
);
/** Some of the tests of `chromium`, in the whole browser. */
const page = node('page', 'tests/browser/e2e/page', {
  long,
  needs: ['typescript', 'page-programs'],
  env: wholeChromium,
});
const goFirst = node('go', 'tests/languages/go/{runtime,server}', {
  needs,
  setup: ['go'],
  seconds: 40,
});
const buildSystems = node('build-systems', 'sdk/tests/build-systems/*', {
  long,
  needs,
  ofCheckout,
  setup: ['build-systems'],
  seconds: 40,
});
/** The unit tests of `sanitized`, built by g++. */
const native: Part = {
  name: 'native',
  kind: 'ctest',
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
    {
      name: 'sanitized',
      kind: 'ctest',
      needs: ['sanitized'],
      seconds: 90,
      directory: 'build/sanitized',
      // The part `seeds` runs `explore` too, without the sanitizers.
      ...(!isLong() && { tests: '[.]|[-_]test$' }),
    },
    // With the same inputs each time; longer runs find what is new.
    make('fuzz', `fuzz SECONDS=${isLong() ? 30 : 3} SEED=1`, {
      needs: ['sanitized', ...needs],
      cores: 2,
    }),
  ],
  browser: [
    page,
    node('chromium', 'tests/browser/e2e/chromium', { seconds: 150 }),
    node('firefox', 'tests/browser/e2e/firefox', { seconds: 150 }),
    // Only with windows do pages in the background draw nothing.
    ...withLong(
      node('demo', 'site/**/*', { ofCheckout, env: isLong() ? wholeChromium : {} }),
      'site/{building,gallery,page,replay,run,simulator,site} site/playground/*',
    ),
    node('demo-firefox', 'site/{cluster,page,simulator,site}', { long, ofCheckout, env: firefox }),
    ...withLong(
      node('crash-chromium', 'tests/durability/crash/{browser-kills,storage}', {
        env: isLong() ? wholeChromium : {},
        seconds: 20,
      }),
      'tests/durability/crash/raft-storage',
    ),
    ...withLong(
      node('crash-firefox', 'tests/durability/crash/browser-kills', { env: firefox, seconds: 30 }),
      'tests/durability/crash/{storage,raft-storage}',
    ),
    ...withLong(
      node('cli', '{builder,cli}/**/*', { cores: 0.75 }),
      'cli/tests/{loopback,reports,signals,watch-builds,watch-pages} cli/src/bundle/{deploy,downloads}',
    ),
    ...withLong(
      node('network', 'tests/network/machines/!(raft) tests/network/outside/*', { cores: 0.5 }),
      'tests/network/machines/{configurations,credentials}',
    ),
    node('mixed-raft', 'tests/network/machines/raft', { long, setup: ['node-20'] }),
    ...withLong(node('examples', 'examples/!(rust|stack)/*'), 'examples/raft/cluster'),
    node('examples-firefox', 'examples/raft-component/*', { env: firefox, seconds: 30 }),
    node('interfaces', 'tests/languages/interfaces/*', { needs, seconds: 10 }),
    node('examples', 'examples/stack/*', { ports: variants(1, ['redis', 'nginx']), seconds: 40 }),
    ...withLong(
      node('sim', 'tests/sim/*', { seconds: 10 }),
      'tests/sim/{compiled-workloads,failures,model,native,protocols,raftd,rust,stores}',
      {
        setup: ['rust', 'strace'],
      },
    ),
    ...withLong(
      node('assumptions', 'tests/assumptions/*', { needs }),
      'tests/assumptions/{flushes,nodejs,stack-traces}',
      { setup: ['strace'] },
    ),
    node('mistakes', 'tests/browser/mistakes/*', {
      env: wholeChromium,
    }),
    node('crash-sqlite', 'tests/durability/crash/browser-kills', { env: sqlite, seconds: 20 }),
    node('crash-sqlite', 'tests/durability/crash/{storage,raft-storage}', {
      long,
      env: sqlite,
      seconds: 20,
    }),
    node('assumptions-sqlite', 'tests/assumptions/chromium', { long, needs, env: sqlite }),
    node('frames-chromium', 'tests/browser/frames/*', { long, seconds: 20 }),
    node('frames-firefox', 'tests/browser/frames/*', { long, env: firefox, seconds: 40 }),
    node('site-chromium', 'tests/browser/bundled-site/*', { long, seconds: 60 }),
    node('site-firefox', 'tests/browser/bundled-site/*', { long, env: firefox, seconds: 60 }),
    node('differential-chromium', 'tests/browser/differential/*', { long, seconds: 250 }),
    node('differential-firefox', 'tests/browser/differential/*', {
      long,
      env: firefox,
      seconds: 500,
    }),
    node('sanitizers', 'tests/linux/sanitizers/*', { seconds: 10 }),
    node('kill', 'tests/durability/leaks/*'),
    node('raftd-chromium', 'raft-wasm/jepsen', { long, env: { BACKTAB_TEST_BROWSER: 'chromium' } }),
    node('raftd-firefox', 'raft-wasm/jepsen', { long, env: firefox }),
    node('languages', 'examples/rust/*', { needs, setup: ['rust'], seconds: 80 }),
    ...withLong(
      node('rust', 'tests/languages/rust/*', {
        needs,
        setup: variants(1, ['rust', 'rust-conda']),
        ports: variants(0, ['zlib']),
        package: 'backtab',
      }),
      'tests/languages/rust/{abi,analyzer,tools,watch,workload}',
    ),
    node('rust-upstream', 'tests/languages/rust/upstream/*', {
      releaseOnly: true,
      needs,
      setup: ['rust'],
      ports: ['shell'],
      package: 'backtab',
      seconds: 700,
    }),
    goFirst,
    node('go', 'tests/languages/go/*', {
      long,
      needs,
      setup: ['go', 'go-libraries', 'gopls'],
      except: goFirst.files,
    }),
    node('badger', 'tests/languages/go/badger/*', {
      releaseOnly: true,
      needs,
      setup: ['go', 'badger'],
      seconds: 150,
    }),
    node('go-upstream', 'tests/languages/go/upstream/*', {
      releaseOnly: true,
      needs,
      setup: ['go'],
      ports: ['shell'],
      seconds: 500,
    }),
    node('go-oldest', 'tests/languages/go/{calls,command,libraries,runtime,sqlite}', {
      releaseOnly: true,
      needs,
      setup: ['go-oldest', 'go-libraries'],
      env: { BACKTAB_TEST_GO: 'oldest' },
    }),
    node('languages', 'tests/languages/{page,wasip1/*}', { long, needs, setup: ['rust', 'go'] }),
    node('http', 'tests/languages/http/*', { long, needs, setup: ['rust', 'servers'] }),
    // Without windows no tab is in the background.
    node('background', 'tests/durability/soak/*', { long, env: wholeChromium }),
  ],
  release: [
    node('install', 'tests/packages/npm/!(minimal|package|release*|types|worker-size)', {
      ofCheckout,
      long,
      env: wholeChromium,
    }),
    ...packageParts,
    make('first-run', 'demo HEADLESS=1', { long, alone: true }),
  ],
  integration: [
    ...withLong(
      node('sdk', 'sdk/**/*', { needs, ofCheckout, except: buildSystems.files }),
      'sdk/tests/{cmake,continuations,dwarf,header-cache,large-functions,programs,reentry,wasm-driver}',
    ),
    buildSystems,
    slowNats,
    node('conformance', 'tests/linux/conformance/**/*', { seconds: 30 }),
    ...withLong(
      node('nodejs', 'tests/nodejs/* tests/durability/crash/nodejs-kills'),
      'tests/nodejs/{example,host-directory,stuck}',
      {
        ports: ['redis'],
      },
    ),
    // The first two need namespaces.
    ...withLong(
      node('raftd', 'raft-{wasm,sim}/**/*', { cores: 0.25, seconds: 10 }),
      'raft-wasm/{jepsen,slow-link} raft-sim/simulate raft-wasm/tests/redis/suite',
      { cores: 1 },
    ),
    ...withLong(
      node('power-loss', 'tests/durability/crash/!(*-kills|storage|raft-storage)', { cores: 0.5 }),
      'tests/durability/crash/migration',
    ),
    node('libcxx', 'tests/linux/libcxx/*', { long, needs, setup: ['libcxx-tests'] }),
    make('gcc', 'gcc-tests SAMPLE=100', { releaseOnly: true, needs, cores: 2, seconds: 150 }),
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
