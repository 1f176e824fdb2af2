/**
 * The groups of all levels of tests. `make test` and `make test-more` divide those that are not `long`
 * between them, as capabilities.ts says, and `make release` runs all.
 */
import { packageGroups } from '../release/groups.ts';
import { withoutDeferred } from './deferred.ts';
import { make, node, withLong, type Group } from './support/group.ts';
import { isLong, variants } from './support/settings.ts';

const needs = ['typescript'] as const;
const long = true;
const ofCheckout = true;
const durability = { part: 'durability' } as const;
const simulator = { part: 'simulator' } as const;
const compiler = { part: 'core-sdk' } as const;
const packages = { part: 'core-packages' } as const;
const browsers = { part: 'browsers' } as const;
const languages = { part: 'languages' } as const;
const firefox = { BACKTAB_TEST_BROWSER: 'firefox' };
/** Chromium keeps IndexedDB in SQLite instead of LevelDB. */
const sqlite = { BACKTAB_TEST_SQLITE: '1' };
/** Chromium with its windows; most groups use its headless shell (see support/execute.ts). */
const wholeChromium = { BACKTAB_CHROMIUM: process.env['BACKTAB_CHROMIUM'] ?? '' };
/** These wait for the elections and restarts of real NATS servers. */
const slowNats = node('nats', 'shim/src/net/carrier/nats/{cluster,isolation,random,restart}', {
  ...durability,
  long,
  needs,
});
/** At full length, these take half of their part's time, so they have to start first. */
const manySeeds = node('sim', 'tests/sim/{disk,protocols}', { ...simulator, long, seconds: 2000 });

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
  ...compiler,
  long,
  needs,
  ofCheckout,
  setup: ['build-systems'],
  seconds: 40,
});
/** The unit tests of `sanitized`, built by g++. */
const native: Group = {
  name: 'native',
  ...durability,
  kind: 'ctest',
  needs: ['unit-tests'],
  directory: 'build/native',
  // All but those of the groups `seeds` and `planted-bugs`.
  tests: '[.]|_test$',
};

const listed: Record<string, Group[]> = {
  lint: [make('lint', 'lint', { needs, cores: 2, seconds: 300, script: 'tools/lint/sources.ts' })],
  unit: [
    shim,
    tools,
    native,
    {
      name: 'seeds',
      ...durability,
      kind: 'ctest',
      needs: ['native-programs'],
      directory: 'build/native/raft-sim',
      tests: '^explore$',
    },
    {
      name: 'planted-bugs',
      ...durability,
      kind: 'ctest',
      needs: ['native-programs'],
      directory: 'build/native/raft-sim',
      tests: '^find_planted_bugs$',
    },
    {
      name: 'sanitized',
      ...durability,
      kind: 'ctest',
      needs: ['sanitized'],
      seconds: 90,
      directory: 'build/sanitized',
      // The group `seeds` runs `explore` too, without the sanitizers.
      ...(!isLong() && { tests: '[.]|[-_]test$' }),
    },
    // With the same inputs each time; longer runs find what is new.
    make('fuzz', `fuzz SECONDS=${isLong() ? 30 : 1} SEED=1`, {
      needs: ['sanitized', ...needs],
      script: 'tests/fuzz/main.ts',
      ...durability,
      cores: 2,
    }),
  ],
  browser: [
    page,
    node('chromium', 'tests/browser/e2e/chromium{,-details}', { seconds: 80 }),
    node('firefox', 'tests/browser/e2e/firefox{,-details}', { seconds: 80 }),
    // Only with windows do pages in the background draw nothing.
    ...withLong(
      node('demo', 'site/**/*', { ofCheckout, env: isLong() ? wholeChromium : {} }),
      'site/{building,gallery,page,replay,run,simulator,site} site/playground/*',
    ),
    node('demo-firefox', 'site/{cluster,page,simulator,site}', {
      ...browsers,
      long,
      ofCheckout,
      env: firefox,
    }),
    ...withLong(
      node('crash-chromium', 'tests/durability/crash/{browser-kills,storage}', {
        ...durability,
        env: isLong() ? wholeChromium : {},
        seconds: 20,
      }),
      'tests/durability/crash/raft-storage',
    ),
    ...withLong(
      node('crash-firefox', 'tests/durability/crash/browser-kills', {
        ...durability,
        env: firefox,
        seconds: 30,
      }),
      'tests/durability/crash/{storage,raft-storage}',
    ),
    ...withLong(
      node('cli', '{builder,cli}/**/*', { cores: 0.75 }),
      'cli/tests/{loopback,reports,signals,watch-builds,watch-pages} cli/src/bundle/{deploy,downloads}',
    ),
    ...withLong(
      node('network', 'tests/network/machines/!(raft) tests/network/outside/*', {
        ...durability,
        cores: 0.5,
      }),
      'tests/network/machines/{configurations,credentials}',
    ),
    node('mixed-raft', 'tests/network/machines/raft', { ...durability, long, setup: ['node-20'] }),
    ...withLong(node('examples', 'examples/!(rust|stack)/*'), 'examples/raft/cluster'),
    node('examples-firefox', 'examples/raft-component/*', { env: firefox, seconds: 30 }),
    node('interfaces', 'tests/languages/interfaces/*', { needs, seconds: 10 }),
    node('examples', 'examples/stack/*', {
      part: 'core',
      ports: variants(1, ['redis', 'nginx']),
      seconds: 40,
    }),
    manySeeds,
    ...withLong(
      node('sim', 'tests/sim/*', { ...simulator, except: manySeeds.files, seconds: 10 }),
      'tests/sim/{compiled-workloads,failures,model,native,raftd,rust,stores}',
      { setup: ['rust', 'strace'], seconds: 200 },
    ),
    ...withLong(
      node('assumptions', 'tests/assumptions/*', { needs }),
      'tests/assumptions/{flushes,nodejs,stack-traces}',
      { setup: ['strace'] },
    ),
    node('mistakes', 'tests/browser/mistakes/*', {
      env: wholeChromium,
    }),
    node('crash-sqlite', 'tests/durability/crash/browser-kills', {
      ...durability,
      env: sqlite,
      seconds: 20,
    }),
    node('crash-sqlite', 'tests/durability/crash/{storage,raft-storage}', {
      ...durability,
      long,
      env: sqlite,
      seconds: 20,
    }),
    node('assumptions-sqlite', 'tests/assumptions/chromium', { long, needs, env: sqlite }),
    node('frames-chromium', 'tests/browser/frames/*', { long, seconds: 20 }),
    node('frames-firefox', 'tests/browser/frames/*', {
      ...browsers,
      long,
      env: firefox,
      seconds: 40,
    }),
    node('site-chromium', 'tests/browser/bundled-site/*', { long, seconds: 60 }),
    node('site-firefox', 'tests/browser/bundled-site/*', {
      ...browsers,
      long,
      env: firefox,
      seconds: 60,
    }),
    node('differential-chromium', 'tests/browser/differential/*', { long, seconds: 250 }),
    node('differential-firefox', 'tests/browser/differential/*', {
      ...browsers,
      long,
      env: firefox,
      seconds: 500,
    }),
    node('sanitizers', 'tests/linux/sanitizers/*', { ...compiler, seconds: 10 }),
    node('kill', 'tests/durability/leaks/*', { ...durability, long, seconds: 1100 }),
    node('raftd-chromium', 'raft-wasm/jepsen', {
      ...durability,
      long,
      env: { BACKTAB_TEST_BROWSER: 'chromium' },
    }),
    node('raftd-firefox', 'raft-wasm/jepsen', { ...browsers, long, env: firefox }),
    node('languages', 'examples/rust/journal', { needs, setup: ['rust-bare'], seconds: 120 }),
    node('languages', 'examples/rust/!(journal)', { needs, setup: ['rust'], seconds: 80 }),
    ...withLong(
      node('rust', 'tests/languages/rust/*', {
        ...compiler,
        needs,
        setup: variants(1, ['rust', 'rust-conda']),
        ports: variants(0, ['zlib']),
        package: 'backtab',
      }),
      'tests/languages/rust/{abi,analyzer,tools,watch,workload}',
      languages,
    ),
    node('rust-upstream', 'tests/languages/rust/upstream/*', {
      ...languages,
      releaseOnly: true,
      needs,
      setup: ['rust'],
      ports: ['shell'],
      package: 'backtab',
      seconds: 700,
    }),
    goFirst,
    node('go', 'tests/languages/go/*', {
      ...languages,
      long,
      needs,
      setup: ['go', 'go-libraries', 'gopls'],
      except: goFirst.files,
    }),
    node('badger', 'tests/languages/go/badger/*', {
      ...languages,
      releaseOnly: true,
      needs,
      setup: ['go', 'badger'],
      seconds: 150,
    }),
    node('go-upstream', 'tests/languages/go/upstream/*', {
      ...languages,
      releaseOnly: true,
      needs,
      setup: ['go'],
      ports: ['shell'],
      seconds: 500,
    }),
    node('go-oldest', 'tests/languages/go/{calls,command,libraries,runtime,sqlite}', {
      ...languages,
      releaseOnly: true,
      needs,
      setup: ['go-oldest', 'go-libraries'],
      env: { BACKTAB_TEST_GO: 'oldest' },
    }),
    node('languages', 'tests/languages/{page,wasip1/*}', {
      ...languages,
      long,
      needs,
      setup: ['rust', 'go'],
    }),
    node('http', 'tests/languages/http/*', {
      ...languages,
      long,
      needs,
      setup: ['rust', 'servers'],
    }),
    // Without windows no tab is in the background.
    node('background', 'tests/durability/soak/*', { ...durability, long, env: wholeChromium }),
  ],
  release: [
    node('install', 'tests/packages/npm/!(minimal|package|release*|types|worker-size)', {
      ...packages,
      ofCheckout,
      long,
      env: wholeChromium,
    }),
    ...packageGroups,
    make('first-run', 'demo HEADLESS=1', { ...packages, long, alone: true }),
  ],
  integration: [
    ...withLong(
      node('sdk', 'sdk/**/*', { ...compiler, needs, ofCheckout, except: buildSystems.files }),
      'sdk/tests/{cmake,continuations,dwarf,header-cache,large-functions,programs,reentry,wasm-driver}',
    ),
    buildSystems,
    slowNats,
    node('conformance', 'tests/linux/conformance/**/*', { ...compiler, seconds: 30 }),
    ...withLong(node('nodejs', 'tests/nodejs/*'), 'tests/nodejs/{example,host-directory,stuck}', {
      ports: ['redis'],
    }),
    node('nodejs', 'tests/durability/crash/nodejs-kills', { ...durability, seconds: 10 }),
    // The first two need namespaces.
    ...withLong(
      node('raftd', 'raft-{wasm,sim}/**/*', { ...durability, cores: 0.25, seconds: 10 }),
      'raft-wasm/{jepsen,slow-link} raft-sim/simulate raft-wasm/tests/redis/suite',
      { cores: 1 },
    ),
    ...withLong(
      node('power-loss', 'tests/durability/crash/!(*-kills|storage|raft-storage)', {
        ...durability,
        cores: 0.5,
        seconds: 10,
      }),
      'tests/durability/crash/migration',
    ),
    node('libcxx', 'tests/linux/libcxx/*', { ...compiler, long, needs, setup: ['libcxx-tests'] }),
    make('gcc', 'gcc-tests SAMPLE=100', {
      ...compiler,
      releaseOnly: true,
      needs,
      cores: 2,
      seconds: 150,
      script: 'tests/linux/gcc/main.ts',
    }),
  ],
};

/** The names of tiers and groups are words of `SUITE`. */
export const tiers: Record<string, Group[]> = Object.fromEntries(
  Object.entries(listed).map(([name, groups]) => [name, groups.flatMap(withoutDeferred)]),
);

export const allGroups: Group[] = Object.values(tiers).flat();

/** What `make check` runs. */
export const check: Group[] = [
  make('lint-changes', 'lint CHANGED=1', { needs }),
  ...allGroups.filter(({ name }) => ['shim', 'tools', 'native', 'page'].includes(name)),
];
