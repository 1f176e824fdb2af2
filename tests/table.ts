/**
 * Every test, with its level and the source folders that it guards. Nothing else decides when a test runs.
 *
 *     basic     `make test`: one path through each capability
 *     more      `make test-more`: with `basic`, the fixed set of continuous integration
 *     slow      `make test-more` too, if the change touches a folder that the test guards
 *     long      `make test LONG=1`, because it takes minutes, or needs a port or a large download
 *     release   only `make release`
 *
 * A section is `node(NAME, SETTINGS, ROW…)`, and a row is `LEVEL(TESTS, GUARDED FOLDERS, OWN SETTINGS)`. A later
 * row takes its tests away from the rows above it. TESTS are files, or parts of the names of tests by file.
 * support/rows.ts has the notation, and support/group.ts the
 * settings. A test also guards its own folder and those of its ports.
 */
import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { toolchain } from '../builder/checkout.ts';
import { manualJobs } from './compatibility/manuals/plan.ts';
import { ports as censusPorts } from './linux/census/list.ts';
import { blocksOf } from './packages/docs/blocks.ts';
import { followedPages, packagePages } from './packages/docs/pages.ts';
import { programs, type Group, type NodeGroup, type Settings } from './support/group.ts';
import { basic, ctest, long, make, more, node, release, slow } from './support/rows.ts';
import { isLong, scaled } from './support/settings.ts';

const COMPILER = 'sdk/{driver,link,rewrite}';
const KERNEL = 'sdk/{kernel,libc,libcxx,runtime} sdk/{build-musl,build-libcxx,compile-many}.sh';
const SETUP = 'builder/{setup,toolchain,*.ts} sdk/{setup,setup.sh}';
const WASI = 'shim/generate shim/src/{abi,wasi}';
const DISK = 'shim/src/disk';
const NET = 'shim/src/net';
const NODES = 'shim/src/{common,host,page,worker,*.ts}';
const SITES = 'shim/src/service-worker cli/src/bundle';
const STACKS = 'shim/src/stack cli/src/{bundle,up}';
const SERVERS = 'shim/src/server ports/shared';
const RUNNERS = 'shim/src/test-runners cli/src/with';
const SIMULATOR = 'shim/src/sim cli/src/sim';
const RAFT = 'raft-{core,storage}';
const RAFTD = `${RAFT} raft-wasm`;
const GO = 'sdk/go builder/go cli/src/go';
const RUST = 'sdk/rust builder/rust cli/src/cargo';
const PROMISED = `shim cli sdk ports release/servers ${RAFTD}`;
const PACKING = 'release/{bundling,dist,servers}';

const needs = ['typescript'] as const;
const ofCheckout = true;
const durability = { part: 'durability' } as const;
const compiler = { part: 'core-sdk' } as const;
const packages = { part: 'core-packages' } as const;
const browsers = { part: 'browsers' } as const;
const languages = { part: 'languages' } as const;
const testDatabases = { part: 'test-databases', needs } as const;
const withRedis = { needs, ports: ['redis'] };
const withNginx = { part: 'core', ports: ['redis', 'nginx'], seconds: 40 } as const;
const allOfRust = { setup: ['rust', 'rust-conda'], ports: ['zlib'] };
const firefox = { BACKTAB_TEST_BROWSER: 'firefox' };
const inFirefox = { ...browsers, env: firefox };
/** Chromium keeps IndexedDB in SQLite instead of LevelDB. */
const sqlite = { BACKTAB_TEST_SQLITE: '1' };
/** Only with its windows does Chromium have background tabs and a back/forward cache; see support/execute.ts. */
const wholeChromium = { BACKTAB_CHROMIUM: process.env['BACKTAB_CHROMIUM'] ?? '' };
const wholeAtFullSize = isLong() ? wholeChromium : {};
const withCompilers = (...setup: string[]): Settings => ({
  setup,
  path: setup.map((name) => join(toolchain, name, 'bin')),
});

/** These wait for the elections and restarts of real NATS servers. */
const REAL_NATS = 'shim/src/net/carrier/nats/{cluster,isolation,random,restart}';

const unit = [
  node(
    'shim',
    { needs: ['typescript', 'page-programs'], cores: 0.75, except: REAL_NATS },
    more('shim/{src,generate}/**/*', 'shim'),
    basic('shim/src/disk/{tree/disk,tar/tar}', DISK),
    basic('shim/src/net/{tcp/tcp,udp/udp}', NET),
    basic('shim/src/wasi/{filesystem,sockets,p1/p1,p3/command,http/serve}', WASI),
    slow('shim/src/disk/archive/archive', DISK),
    slow('shim/src/net/scale', NET),
    slow('shim/src/sim/**/*', `${SIMULATOR} ${DISK}`),
    slow(
      'shim/src/{prompt,stack,test-runners}/**/*',
      `shim/src/{prompt,stack} ${RUNNERS} ${SERVERS}`,
    ),
    slow('shim/src/service-worker/**/*', `${SITES} ${NET}/http`),
    slow('shim/src/net/carrier/nats/*', NET),
    slow('shim/src/nodejs/host-directory/*', 'shim/src/{nodejs,wasi}'),
    slow(
      {
        'shim/src/server/locations': 'more than 2 GiB',
      },
      'shim/src/server',
    ),
  ),
  node(
    'tools',
    { needs, ofCheckout },
    more('tests/support/**/* release/**/* bench/publish/*', 'release'),
    more('ports/shared/tests/*', 'ports/shared'),
    more('tests/linux/census/*', 'docs/guide/porting.md'),
    slow('tests/hosted/*', '.ci .github builder Makefile'),
    slow('tools/**/*', 'tools oxlint.config.ts'),
    slow('tools/system-calls/*', 'sdk/kernel'),
    slow(
      'release/{git-ids,memory,parts,record,sources}',
      'release tests/{support,table.ts} ports .github',
    ),
    basic('tests/packages/npm/package', PACKING),
    more('tests/packages/npm/worker-size', 'shim'),
    slow('release/{dist/pack,servers/licenses}', PACKING),
    slow('tests/packages/npm/types', `shim/src ${SERVERS} ${PACKING}`),
    slow('tests/support/runner', 'tests/support'),
    slow(
      {
        'tests/packages/npm/package': 'holds the manual',
      },
      PACKING,
    ),
  ),
  // The unit tests of `sanitized`, built by g++.
  ctest(
    'native',
    { ...durability, needs: ['unit-tests'], directory: 'build/native' },
    slow('[.]|_test$', `${RAFTD} raft-sim sdk/{driver,kernel,rewrite} examples/kv`),
  ),
  ctest(
    'seeds',
    { ...durability, needs: ['native-programs'], directory: 'build/native/raft-sim' },
    more('^explore$', `${RAFT} raft-sim`),
  ),
  ctest(
    'planted-bugs',
    { ...durability, needs: ['native-programs'], directory: 'build/native/raft-sim' },
    more('^find_planted_bugs$', `${RAFT} raft-sim`),
  ),
  ctest(
    'sanitized',
    { ...durability, needs: ['sanitized'], directory: 'build/sanitized', cores: 0.75, seconds: 90 },
    more('[.]|[-_]test$', `${RAFTD} raft-sim sdk/{driver,kernel,rewrite} examples/kv`),
    slow('^(explore|find_planted_bugs)$', `${RAFT} raft-sim`),
  ),
  make(
    'fuzz',
    { ...durability, needs: ['sanitized', ...needs], script: 'tests/fuzz/main.ts', cores: 2 },
    more(`fuzz SECONDS=${scaled(1, 30)} SEED=1`, `${RAFTD} shim/src tests/fuzz`),
  ),
];

const CRASH = 'tests/durability/crash';
const STORAGE = `${DISK} shim/src/worker`;

const browser = [
  node(
    'page',
    { needs: ['typescript', 'page-programs'], env: wholeChromium },
    slow('tests/browser/e2e/page', NODES),
  ),
  node(
    'chromium',
    { seconds: 80 },
    basic('tests/browser/e2e/chromium', 'shim cli'),
    more('tests/browser/e2e/chromium-failures', `${STORAGE} ${NET}`, { seconds: 10 }),
    slow('tests/browser/e2e/chromium-details', `${NODES} ${DISK} ${NET} ${WASI} ${KERNEL}`),
    slow(
      {
        'tests/browser/e2e/chromium': `return 0 is | return 1 is | exit 255 is | _exit 7 is
          abort and an uncaught | --trace shows | a trap and a deadlock | serves 200 clients
          a node without a listener | two networks cannot | a killed peer is | up publishes ports
          two nodes that ask | what a node wrote | kills of the whole browser | MiB of cache
          the browser is asked to keep | a busy node is killed | both choose the carrier
          a page is navigated away | links and forms that | pages that are left
          Linux: cpp-threads | Linux: blocking | Linux: the other calls | a log that was torn`,
        'tests/browser/e2e/chromium-failures': `while it sleeps | page is reloaded
          its page is navigated`,
      },
      `${NODES} ${DISK} ${NET} ${WASI} ${KERNEL}`,
    ),
  ),
  node(
    'firefox',
    { seconds: 80 },
    basic('tests/browser/e2e/firefox', 'shim cli'),
    slow('tests/browser/e2e/firefox-details', `${NODES} ${DISK} ${NET}`),
    slow(
      {
        'tests/browser/e2e/firefox': `abort and an uncaught | --trace shows | a trap and a deadlock
          serves 200 clients | a node without a listener | two networks cannot | a killed peer is
          up publishes ports | two nodes that ask | what a node wrote | kills of the whole browser
          MiB of cache | the browser is asked to keep | a busy node is killed
          both choose the carrier | a page is navigated away | links and forms that
          pages that are left | Linux: the other calls | as in Chromium`,
      },
      `${NODES} ${DISK} ${NET}`,
    ),
  ),
  node(
    'demo',
    { ofCheckout, env: wholeAtFullSize },
    slow('site/**/*', 'site release/site'),
    basic('site/cluster', `site ${RAFTD}`, { cores: 0.5 }),
    slow('site/simulator site/src/simulator/history', 'site raft-sim'),
    long('site/playground/*', `site ${COMPILER}`),
    slow(
      {
        'site/cluster': `links are cut | under load | a node joins | needs a majority
          never admitted | the page shows the program | healing starts no node | a full disk takes
          acts out the story | two tabs show | controls of the cluster | a link begins a story
          a tab of its own`,
      },
      'site raft-wasm',
    ),
  ),
  node(
    'demo-firefox',
    { ...inFirefox, ofCheckout },
    slow('site/{cluster,page,simulator,site}', 'site'),
  ),
  node(
    'crash-chromium',
    { ...durability, env: wholeAtFullSize, seconds: 20 },
    basic(`${CRASH}/browser-kills`, STORAGE),
    more(`${CRASH}/storage`, STORAGE),
    slow(`${CRASH}/raft-storage`, `${DISK} raft-storage`),
    slow(`${CRASH}/removed-space`, STORAGE),
    slow(
      {
        'tests/durability/crash/storage': 'write-ahead log | in a full origin | a large write that',
      },
      STORAGE,
    ),
  ),
  node(
    'crash-firefox',
    { ...durability, env: firefox, seconds: 30 },
    basic(`${CRASH}/browser-kills`, STORAGE),
    slow(`${CRASH}/{storage,raft-storage}`, `${DISK} raft-storage`),
    slow(`${CRASH}/removed-space`, STORAGE),
  ),
  node(
    'crash-sqlite',
    { ...durability, env: sqlite, seconds: 20 },
    basic(`${CRASH}/browser-kills`, STORAGE),
    slow(`${CRASH}/{storage,raft-storage}`, `${DISK} raft-storage`),
    slow(`${CRASH}/removed-space`, STORAGE),
  ),
  node(
    'cli',
    { cores: 0.75 },
    slow('builder/**/*', 'builder ports sdk/{setup,setup.sh}'),
    slow('cli/**/*', 'cli shim/src/tool'),
    basic('cli/src/bundle/bundle cli/src/check/command', 'cli/src/{bundle,check}'),
    slow('cli/src/disk/cp', `cli/src/disk ${DISK}`),
    slow('cli/src/bundle/{deploy,downloads,jobs}', SITES),
    slow('cli/tests/{exit,loopback,reports,signals,tool}', 'cli/src/{browser,common,ps,run,up}'),
    slow('cli/tests/watch{,-builds,-pages}', 'cli/src/watch'),
    slow('cli/tests/doctor', `cli/src/doctor ${SETUP}`),
    slow('cli/src/common/server-packages', SERVERS),
    slow(
      {
        'cli/src/bundle/bundle': `written around a directory | shows its last line
          a page cannot run | notices of its programs | links and idle patterns`,
      },
      SITES,
    ),
    long(
      {
        'builder/toolchain/wasm-llvm': 'LLVM as WebAssembly builds',
      },
      SETUP,
    ),
  ),
  node(
    'network',
    { ...durability, cores: 0.5, except: 'tests/network/machines/raft' },
    more('tests/network/{machines,outside}/*', NET),
    basic('tests/network/machines/machines tests/network/outside/program', NET),
    slow('tests/network/machines/connections', `${NET} sdk/kernel/net`),
    slow('tests/network/machines/{configurations,credentials}', `${NET}/carrier/nats cli/src/join`),
    slow(
      'tests/network/outside/{http,tunnel}',
      `${NET} shim/src/{nodejs,wasi/http} cli/src/gateway`,
    ),
    slow(
      {
        'tests/network/machines/machines': 'firefox reaches',
        'tests/network/outside/exit': 'with faults | in a browser',
        'tests/network/outside/program': 'many connections at once',
      },
      `${NET} cli/src/gateway`,
    ),
  ),
  node(
    'mixed-raft',
    { ...durability, setup: ['node-20'] },
    slow('tests/network/machines/raft', `${RAFTD} ${NET}/carrier`),
  ),
  node(
    'examples',
    {},
    more('examples/!(rust|stack)/*', 'examples'),
    basic('examples/{kv,raft-component}/* examples/raft/raft', RAFT, { cores: 0.5 }),
    slow('examples/raft/cluster', RAFT),
    slow('examples/stack/*', STACKS, { part: 'core', ports: ['redis'], seconds: 40 }),
    long('examples/stack/early-start', STACKS, withNginx),
    long(
      {
        'examples/stack/stack': 'behind nginx',
      },
      STACKS,
      withNginx,
    ),
  ),
  node(
    'examples-firefox',
    { env: firefox, seconds: 30 },
    slow('examples/raft-component/*', 'shim/src/interfaces'),
  ),
  node(
    'interfaces',
    { needs, seconds: 20 },
    slow(
      'tests/languages/interfaces/*',
      'shim/src/{abi,disk/commit,interfaces,wasi} sdk/{driver,kernel,runtime}',
    ),
    basic('tests/languages/interfaces/library', 'shim/src/{abi,interfaces}'),
  ),
  node(
    'sim',
    { part: 'simulator', seconds: 10 },
    slow('tests/sim/*', SIMULATOR),
    basic('tests/sim/{command,races,coverage,debugger,suites,check-history}', SIMULATOR),
    slow('tests/sim/{lifetimes,memory-errors}', `${SIMULATOR} ${COMPILER}`),
    slow('tests/sim/{assertions,compiled-workloads,failures,model,native,rust,stores}', SIMULATOR, {
      setup: ['rust', 'strace'],
      seconds: 200,
    }),
    slow('tests/sim/raftd', RAFTD, { seconds: 200 }),
    // At full size, these take half of their part's time, so they have to start first.
    long('tests/sim/{disk,protocols}', SIMULATOR, { seconds: 2000 }),
    slow(
      {
        'tests/sim/command': '--seed shows | a range of seeds | a loop that | cannot be simulated',
        'tests/sim/coverage': '-fwrite-barriers | ordinary runs write',
        'tests/sim/debugger': '(-g -O0) | further sessions',
        'tests/sim/races': `further races | -O0 | five threads | without -fsimulation
          runs outside the simulator`,
        'tests/sim/suites': `properties of CTest | Meson runs | the toolchain file
          emulator has precedence`,
      },
      `${SIMULATOR} ${COMPILER}`,
    ),
  ),
  // Nothing else compiles raftd with planted bugs. It builds in the directory whose programs the others run.
  make(
    'sim-proof',
    { part: 'simulator', ofCheckout, alone: true, script: 'tests/sim/proof/main.ts' },
    slow('sim-proof SCENARIO=planted-second-vote', RAFTD),
  ),
  node(
    'assumptions',
    { needs },
    more('tests/assumptions/*', 'shim'),
    slow('tests/assumptions/flushes', `${DISK}/store`, { setup: ['strace'] }),
    slow('tests/assumptions/{nodejs,stack-traces}', 'shim/src/{abi,nodejs}'),
    slow(
      {
        'tests/assumptions/v8': `flags keep V8 | a flag keeps V8 | flags make V8
          a lower heap limit | V8's optimizer takes`,
      },
      'shim/src/{abi,sim} sdk/rewrite',
    ),
  ),
  node(
    'assumptions-sqlite',
    { needs, env: sqlite },
    slow('tests/assumptions/chromium', `${DISK}/store`),
    // The power losses of the other tests are modelled, and rest on these flushes.
    slow('tests/assumptions/flushes', `${DISK}/store`, { setup: ['strace'] }),
  ),
  node(
    'mistakes',
    { env: wholeChromium },
    slow('tests/browser/mistakes/*', `${NODES} cli/src/browser`),
  ),
  node(
    'workers',
    { needs, env: wholeChromium, seconds: 60 },
    slow('tests/browser/workers/*', `${NODES} ${PACKING}`),
    slow('tests/browser/workers/source-map', `${NODES} ${PACKING}`, { ofCheckout }),
  ),
  node(
    'workers-firefox',
    { ...inFirefox, needs, seconds: 60 },
    long('tests/browser/workers/*', NODES),
    long('tests/browser/workers/source-map', NODES, { ofCheckout }),
  ),
  node('frames-chromium', { seconds: 20 }, slow('tests/browser/frames/*', SITES)),
  node('frames-firefox', { ...inFirefox, seconds: 40 }, slow('tests/browser/frames/*', SITES)),
  node('site-chromium', { seconds: 60 }, slow('tests/browser/bundled-site/*', SITES)),
  node('site-firefox', { ...inFirefox, seconds: 60 }, slow('tests/browser/bundled-site/*', SITES)),
  node('differential-chromium', { seconds: 250 }, long('tests/browser/differential/*', SITES)),
  node(
    'differential-firefox',
    { ...inFirefox, seconds: 500 },
    long('tests/browser/differential/*', SITES),
  ),
  node(
    'sanitizers',
    { ...compiler, seconds: 10 },
    basic('tests/linux/sanitizers/*', 'sdk/{compiler-rt,driver}'),
    slow(
      {
        'tests/linux/sanitizers/sanitizers': `-DFORKS | in a tab of | a correct program gets
          a search finds | undefined behavior ends | a CMake project`,
      },
      'sdk/{compiler-rt,driver}',
    ),
  ),
  node(
    'kill',
    { ...durability, seconds: 1100 },
    slow('tests/durability/leaks/*', `shim/src/worker ${WASI}`),
    long(
      { 'tests/durability/leaks/leaks': 'over 1,000 nodes | : firefox' },
      `shim/src/worker ${WASI}`,
    ),
  ),
  node(
    'raftd-chromium',
    { ...durability, env: { BACKTAB_TEST_BROWSER: 'chromium' } },
    slow('raft-wasm/jepsen', RAFTD),
    slow('raft-wasm/snapshot-in-tabs', RAFTD, { cores: 2, seconds: 60 }),
    long('raft-wasm/sustained-load', RAFTD, { cores: 2, seconds: 720 }),
  ),
  node(
    'raftd-sqlite',
    { ...durability, env: { ...sqlite, BACKTAB_TEST_BROWSER: 'chromium' } },
    long('raft-wasm/jepsen', RAFTD),
  ),
  node('raftd-firefox', inFirefox, slow('raft-wasm/jepsen', RAFTD)),
  node(
    'languages',
    { needs },
    slow('examples/rust/*', RUST, { setup: ['rust'], seconds: 80 }),
    basic('examples/rust/journal', RUST, { setup: ['rust-bare'], seconds: 120 }),
    slow('tests/languages/{page,wasip1/*}', 'shim/src/wasi/p1', {
      ...languages,
      setup: ['rust', 'go'],
    }),
    slow(
      {
        'examples/rust/journal': 'kill of firefox',
      },
      RUST,
      { setup: ['rust-bare'], seconds: 120 },
    ),
  ),
  node(
    'rust',
    { ...compiler, needs, setup: ['rust'], package: 'backtab' },
    slow('tests/languages/rust/*', RUST),
    long('tests/languages/rust/{abi,analyzer,tools,watch,workload}', RUST, {
      ...languages,
      ...allOfRust,
    }),
    long('tests/languages/rust/rustup', RUST, allOfRust),
    long(
      {
        'tests/languages/rust/cargo': `they pass | a captured backtrace | a thread has a backtrace
          work with LTO | C and C++ are | finds a race | tokio and rayon`,
      },
      RUST,
      allOfRust,
    ),
  ),
  node(
    'rust-upstream',
    { ...languages, needs, setup: ['rust'], ports: ['shell'], package: 'backtab', seconds: 700 },
    release('tests/languages/rust/upstream/*', `${RUST} ${KERNEL}`),
  ),
  node(
    'go',
    { needs, setup: ['go'], seconds: 40 },
    slow('tests/languages/go/*', GO, { ...languages, setup: ['go', 'go-libraries', 'gopls'] }),
    basic('tests/languages/go/server', GO),
    slow('tests/languages/go/runtime', `${GO} sdk/kernel/{signal,thread}`),
    slow(
      {
        'tests/languages/go/server': 'in firefox',
      },
      GO,
    ),
  ),
  node(
    'badger',
    { ...languages, needs, setup: ['go', 'badger'], seconds: 150 },
    release('tests/languages/go/badger/*', GO),
  ),
  node(
    'go-upstream',
    { ...languages, needs, setup: ['go'], ports: ['shell'], seconds: 500 },
    release('tests/languages/go/upstream/*', `${GO} sdk/kernel`),
  ),
  node(
    'go-oldest',
    {
      ...languages,
      needs,
      setup: ['go-oldest', 'go-libraries'],
      env: { BACKTAB_TEST_GO: 'oldest' },
    },
    release('tests/languages/go/{calls,command,libraries,runtime,sqlite}', GO),
  ),
  node(
    'http',
    { ...languages, needs, setup: ['rust', 'servers'] },
    slow('tests/languages/http/*', 'shim/src/wasi/http'),
  ),
  node(
    'background',
    { ...durability, env: wholeChromium },
    long('tests/durability/soak/*', `shim/src/host ${NET}`),
    release('tests/durability/soak/hidden-cluster', 'shim/src/{host,interfaces}', {
      needs,
      setup: ['rust'],
      cores: 0.5,
      seconds: 500,
    }),
  ),
];

const integration = [
  node(
    'sdk',
    { ...compiler, needs, ofCheckout, except: 'sdk/tests/build-systems/*' },
    more('sdk/**/*', 'sdk builder'),
    basic('sdk/tests/{driver,cross,handlers,standard-library}', `${COMPILER} sdk/cross`),
    basic('sdk/tests/{mappings,outside-signals,dlopen}', KERNEL),
    slow('sdk/tests/{calls,busy-nodes,traps}', `${COMPILER} ${KERNEL} ${WASI}`),
    slow('sdk/tests/{exec-commands,network,processes,programs}', `${KERNEL} ${WASI}`),
    slow('sdk/tests/{invalid-code,long-types,pipeline,vectors,write-barriers}', COMPILER),
    slow('sdk/tests/{fast-paths,own-headers}', 'sdk/{libc,libcxx}'),
    slow('sdk/tests/openmp', 'sdk/libc/openmp sdk/driver'),
    slow('sdk/tests/own-names', 'sdk/{cross,driver,libc}'),
    slow('sdk/tests/{gcc-options,shared-archive-links,shared-archives,validator}', 'sdk/driver'),
    slow('sdk/tests/{collectors,continuations,control-flow,dwarf,header-cache}', COMPILER),
    slow('sdk/tests/{large-functions,narrow-long,reentry,tail-calls,wide-joins}', COMPILER),
    slow(
      'sdk/tests/{build-commands,cmake,other-systems,runner-client,wrapper-remedies}',
      'sdk/{cmake,cross} builder/build-runner',
    ),
    slow('sdk/tests/{concurrent-ports,port-needs,ports}', 'builder/ports ports/port.sh'),
    slow(
      'sdk/tests/{debian,demo-setup,setup,snapshots,unsupported-checkout,stable-mirror,untested-llvm}',
      `${SETUP} sdk/miscompilations`,
    ),
    slow('sdk/tests/wasm-driver', 'sdk/{driver,link}'),
    slow(
      {
        'sdk/tests/driver': `can make threads | the library itself refers | hosts that know none
          no part of libc++ | allocation that may fail | exceptions stay | names survive
          a component without Node | -frecursion-frames`,
        'sdk/tests/handlers': '(-O0 -g) | (-O2 -flto) | coroutines in a header',
      },
      COMPILER,
    ),
    slow(
      {
        'sdk/tests/mappings': `a large mapping | with -DFORK | with -O0 | with -fsimulation
          without write barriers | take all addresses | 50,000 mappings`,
      },
      'sdk/kernel/mm',
    ),
    slow(
      {
        'sdk/tests/standard-library': `parallel algorithms | time zones | <bits/stdc++.h>
          has __gcd | std::wcout | the guide's table`,
      },
      'sdk/libcxx',
    ),
    slow(
      {
        'sdk/tests/cross': `this machine's headers | Autoconf | another configure script
          asks for the machine | uname names | gcc 12 | without a prototype | further attempts
          -fcommon merges | names gcc or ld | builds for Linux | what is missing | V8's threads`,
      },
      'sdk/cross',
    ),
    long(
      {
        'sdk/tests/header-cache': 'gives the same result',
      },
      COMPILER,
    ),
  ),
  node(
    'build-systems',
    { ...compiler, needs, ofCheckout, setup: ['build-systems'], seconds: 40 },
    slow('sdk/tests/build-systems/*', 'sdk/{cmake,conan,cross,driver,vcpkg}'),
  ),
  node('nats', { ...durability, needs }, slow(REAL_NATS, `${NET}/carrier`)),
  node(
    'conformance',
    { ...compiler, seconds: 30 },
    more('tests/linux/conformance/**/*', `${KERNEL} ${WASI}`),
    slow('tests/linux/conformance/host-directory', 'sdk/kernel/fs shim/src/nodejs/host-directory'),
    slow('tests/linux/conformance/restarts', `${KERNEL} ${WASI} shim/src/worker`),
    slow('tests/linux/conformance/unit-tests', `${KERNEL} ${RAFTD}`),
    long(
      {
        'tests/linux/conformance/unit-tests': 'raft-core/ | raft-wasm/',
      },
      RAFTD,
    ),
  ),
  node(
    'nodejs',
    {},
    more('tests/nodejs/!(full-server)', 'shim/src/nodejs'),
    basic('tests/nodejs/{api,tool,host-modes}', 'shim/src/nodejs'),
    basic(`${CRASH}/nodejs-kills`, `${DISK} shim/src/nodejs`, {
      ...durability,
      cores: 0.5,
      seconds: 10,
    }),
    slow('tests/nodejs/disk-files', `${DISK} shim/src/nodejs`),
    slow('tests/nodejs/{fake-timers,mistakes,timeouts}', `${NODES} shim/src/nodejs`),
    slow('tests/nodejs/mistakes-of-tools', `${SERVERS} shim/src/{prompt,test-runners,tool}`),
    slow('tests/nodejs/dom-imitations', `${NET}/http shim/src/nodejs`, { seconds: 40 }),
    slow('tests/nodejs/stack', 'shim/src/stack'),
    slow('tests/nodejs/{example,host-directory,stuck}', 'shim/src/nodejs', { ports: ['redis'] }),
    slow(
      {
        'tests/nodejs/data-directory': `is refused after | is refused if | is refused until
          is refused beside | starts on other data`,
        'tests/nodejs/host-locks': "so does  | a terminated thread's",
      },
      'shim/src/{nodejs,server}',
    ),
  ),
  node(
    'raftd',
    { ...durability, cores: 0.25, seconds: 10, except: 'raft-wasm/snapshot-in-tabs' },
    more('raft-{wasm,sim}/**/*', RAFTD),
    basic('raft-wasm/raftd', RAFTD),
    slow('raft-wasm/access', 'raft-wasm'),
    slow('raft-wasm/{jepsen,slow-link} raft-sim/simulate', RAFT, { cores: 1 }),
    slow('raft-wasm/{large-state,upgrade}', RAFTD, { cores: 1, seconds: 90 }),
    slow('raft-wasm/overload', RAFTD, { cores: 1, seconds: 150 }),
    slow('raft-wasm/sustained-load', RAFTD, { cores: 2, seconds: scaled(60, 660) }),
    slow('raft-wasm/tests/redis/suite', 'raft-wasm/redis', { cores: 1 }),
  ),
  node(
    'power-loss',
    { ...durability, cores: 0.5, seconds: 10 },
    more(`${CRASH}/!(*-kills|storage|raft-storage|removed-space)`, DISK),
    basic(`${CRASH}/power-loss`, DISK),
    slow(`${CRASH}/migration`, DISK),
  ),
  node(
    'libcxx',
    { ...compiler, needs, setup: ['libcxx-tests'] },
    slow('tests/linux/libcxx/*', 'sdk/libcxx sdk/{kernel,libc}/thread'),
  ),
  make(
    'gcc',
    { ...compiler, needs, cores: 2, seconds: 150, script: 'tests/linux/gcc/main.ts' },
    release('gcc-tests SAMPLE=100', COMPILER),
  ),
  make(
    'glibc',
    {
      ...compiler,
      needs,
      ports: ['shell'],
      cores: 2,
      seconds: 200,
      script: 'tests/linux/glibc/main.ts',
    },
    release('glibc-tests SAMPLE=100', 'sdk/libc'),
  ),
  make(
    'census',
    {
      part: 'census',
      package: 'census',
      needs,
      setup: ['census'],
      ports: censusPorts,
      alone: true,
      seconds: 2400,
      timeoutMinutes: 120,
      script: 'tests/linux/census/main.ts',
    },
    release('census', 'sdk/{cmake,cross} builder/build-runner'),
  ),
];

const folderOf = (file: string): string => file.split('/')[1] ?? '';

/** The ports that test files use beside that of their folder and its companions. */
const otherPorts: Record<string, string[]> = {
  'ports/greenlet/tests/greenlet.test.ts': ['python-3.13-full', 'postgres-18'],
  'ports/mariadb-11/tests/time-zones.test.ts': ['tzdata'],
  'ports/nginx/tests/nginx.test.ts': ['shell'],
  'ports/php-8.4/tests/fpm.test.ts': ['nginx', 'postgres-18', 'mariadb-11'],
  'ports/php-8.4/tests/site.test.ts': ['nginx'],
  'ports/php-8.4/tests/upstream.ts': ['postgres-18', 'mariadb-11'],
  'ports/postgres/tests/package.test.ts': ['postgres-18'],
  'ports/postgres-18/tests/stack.test.ts': ['postgres-client'],
  // These link the interpreter's library, which only a dependent port puts into the store.
  'ports/python-3.13/tests/docs.test.ts': ['python-3.13-testing'],
  'ports/python-3.13/tests/library.test.ts': ['postgres-18'],
  'ports/python-3.13/tests/rust.test.ts': ['python-3.13-testing'],
  'ports/python-3.13-full/tests/package.test.ts': ['postgres-18'],
  'ports/python-3.13-full/tests/page.test.ts': ['postgres-18'],
  'ports/python-3.13-testing/tests/upstream.ts': ['python-3.13-testing'],
};

/** The first of a group's ports is the one that it is about. */
const portsOf = (file: string, port = folderOf(file)): string[] => [
  port,
  ...(otherPorts[file] ?? []),
];

/** Gives each file a group of its own, so that it needs only its own ports. */
const byPort = (groups: NodeGroup[]): NodeGroup[] =>
  groups.flatMap((group) =>
    group.files.map((file) => ({ ...group, files: [file], ports: portsOf(file) })),
  );

const GALLERY = 'ports/{redis,leveldb,lmdb,libffi}/tests/* ports/sqlite/tests/{browser,programs}';

/** The tests that kill a browser while a port writes, except PostgreSQL's. */
const KILLED_PORTS = `ports/{etcd/tests/etcd,leveldb/tests/leveldb,lmdb/tests/lmdb,redis/tests/redis}
  ports/{rocksdb/tests/rocksdb,sqlite/tests/browser}`;

/** The folder of each upstream suite, the size of a release's sample, and the ports that it tests. */
const suites = [
  ['redis', 6, 'redis', 'valkey-9'],
  ['postgres', 8, 'postgres', 'postgres-17', 'postgres-18'],
  ['mariadb-11', 30, 'mariadb-11'],
  ['php-8.4', 40, 'php-8.4', 'php-8.4-full'],
  ['python-3.13-testing', 25, 'python-3.13'],
  ['python-3.13-full', 25, 'python-3.13-full'],
] as const;

/** A test across packages runs once for each, with these other ports. `chosenPrograms` tells it which. */
function forEachPackage(
  name: string,
  settings: Settings,
  row: ReturnType<typeof release<string>>,
  names: string,
  others: Record<string, string[]> = {},
): NodeGroup[] {
  return names.split(/\s+/).flatMap((port) => {
    const own = { ports: [port, ...(others[port] ?? [])], env: { BACKTAB_PROGRAMS: port } };
    return node(name, { needs, ...own, ...settings }, row);
  });
}

const pageSettings: Record<string, Settings> = {
  'README.md': withCompilers('rust', 'go'),
  'docs/guide/rust.md': { ...withCompilers('rust'), needs },
  'docs/guide/interfaces.md': { ...withCompilers('rust'), needs },
  'docs/guide/go.md': { ...withCompilers('go'), needs },
  'docs/guide/gallery.md': { ...withRedis, package: 'gallery' },
  'docs/guide/confirm-on-linux.md': { setup: ['strace'] },
  'docs/guide/porting.md': { ports: ['zlib'] },
  'docs/internals/contributing.md': { needs: ['typescript', 'native'], ofCheckout },
  'ports/sqlite/README.md': { needs, ports: ['sqlite'] },
  // The tests of the other examples follow their pages.
  'examples/http/README.md': {},
  'examples/kv/README.md': {},
};

/** The group `languages` follows its own page. */
const pages = [...new Set([...followedPages, ...Object.keys(pageSettings)])]
  .filter((page) => page !== 'docs/guide/languages.md')
  .filter((page) => blocksOf(page).some(({ language }) => language !== ''));

const DATABASES = 'tests/packages/databases';
const guide = { needs, ports: ['postgres-18', 'valkey-9'] };

/** At least one file for each package. */
const EVERY_PACKAGE = `ports/!(postgres)/tests/package ports/postgres*/tests/{contents,postgis}
  ports/redis/tests/{snapshots,with} ports/valkey-9/tests/numbers ports/mariadb-11/tests/options`;

/** The supported versions of Node.js that are not the runner's. */
const otherNodes = ['24', '26']
  .filter((major) => !process.version.startsWith(`v${major}.`))
  .map((major) => `node-${major}`);

const frozen = (name: string): Settings => ({ needs, env: { BACKTAB_NEEDS: name } });
const sdk = { needs, ports: ['zlib'], package: 'sdk' };

const ofPackages = [
  node(
    'install',
    { ...packages, ofCheckout, env: wholeChromium },
    long('tests/packages/npm/!(minimal|package|release*|types|worker-size)', PACKING),
  ),
  byPort(
    node(
      'gallery',
      { needs },
      long(GALLERY, `${KERNEL} ${DISK}`),
      more('ports/redis/tests/!(redis|numbers)', SERVERS),
      basic('ports/redis/tests/{package,runners,clock,snapshots,with}', `${SERVERS} ${RUNNERS}`, {
        cores: 0.5,
      }),
      slow('ports/redis/tests/client', SERVERS),
      slow('ports/redis/tests/{leases,own-database,reuse,test-pool,test-runners}', RUNNERS),
      slow('ports/redis/tests/sim', SIMULATOR),
      slow(
        {
          'ports/redis/tests/clock': `a crash keeps the time | effect in their order
          an unreferenced server | works in a page`,
          'ports/redis/tests/package': `Docker's variables | a host directory | a disk in mounts
          stop saves a snapshot | for another purpose | save points | an included file
          a password applies | a failure to start`,
          'ports/redis/tests/snapshots': `run at once | restore restarts a copy
          restores leak nothing | under load | a named disk | commands before a snapshot
          an invalid name | data in a mount | a saved snapshot works | file that was replaced
          a newer format | access to this machine | dropConnections resets | latency delays
          a full disk | work in a page`,
        },
        SERVERS,
      ),
      slow(
        {
          'ports/redis/tests/runners': 'the packed packages',
          'ports/redis/tests/with': `has a shared variable | psql's startup file | a CommonJS module
          shut down cleanly | goes to the command | Ctrl-C in a terminal | that ends early
          gets one sentence`,
        },
        RUNNERS,
      ),
    ),
  ),
  byPort(
    node(
      'ports',
      { needs, setup: ['gallery'], except: GALLERY },
      release('ports/!(shared)/tests/*', SERVERS),
      release('ports/postgres*/tests/*', `${SERVERS} ports/postgres`, {
        setup: ['postgres', 'gallery'],
      }),
    ),
  ),
  byPort(
    node(
      'ports-sqlite',
      { needs, setup: ['gallery'], env: sqlite },
      release(KILLED_PORTS, DISK),
      release('ports/postgres-18/tests/crash', DISK, { setup: ['postgres', 'gallery'] }),
    ),
  ),
  node(
    'sqlite-firefox',
    { ...inFirefox, needs, ports: ['sqlite'] },
    long('ports/sqlite/tests/browser', DISK),
  ),
  node(
    'go-debian',
    {
      ...{ ...languages, needs, setup: ['gallery'], package: 'backtab' },
      ports: globSync('tests/languages/go/debian/*/recipe.sh').map(dirname).sort(),
    },
    release('tests/languages/go/debian/*', GO),
  ),
  node(
    'libraries',
    {
      ...{ part: 'libraries', needs, setup: ['gallery', 'grpc'], package: 'backtab' },
      ...{ ports: ['libuv', 'openssl', 'zlib'], cores: 2, seconds: 700 },
    },
    release('tests/linux/libraries/!(probes|cmake-4|boost)', KERNEL),
  ),
  node('boost', { needs, ports: ['boost'] }, release('tests/linux/libraries/boost', 'sdk/cmake')),
  node(
    'cmake-4',
    {
      ...{ part: 'libraries', needs, setup: ['build-systems', 'gallery'], seconds: 400 },
      ports: ['zlib', 'fmt', 'libpng', 'libsodium', 'pcre2', 'sqlite', 'wolfssl'],
    },
    release('tests/linux/libraries/cmake-4', 'sdk/cmake'),
  ),
  node(
    'compatibility',
    { needs, ofCheckout },
    more('tests/compatibility/*', PROMISED),
    more('tests/compatibility/{defaults,manual-quick}', PROMISED, { needs: programs }),
    more('tests/compatibility/programs', PROMISED, { needs: programs, seconds: 100 }),
    slow(
      'tests/compatibility/manual-slower',
      `${COMPILER} ${KERNEL} ${SIMULATOR} cli/src/{disk,image,run}`,
      { needs: programs, seconds: 45 },
    ),
    slow('tests/compatibility/type-breaks', 'tests/compatibility'),
    slow(
      { 'tests/compatibility/programs': 'cmake, written for | race, written for' },
      `${SIMULATOR} ${COMPILER} sdk/cmake`,
      {
        needs: programs,
        seconds: 100,
      },
    ),
    slow('tests/compatibility/back', `${NODES} shim/src/stack`, {
      needs: programs,
      ofCheckout: false,
      env: wholeChromium,
    }),
  ),
  node(
    'compatibility',
    { ...frozen('redis'), ports: ['redis'] },
    more('tests/compatibility/programs', `${SERVERS} ${RUNNERS}`),
    slow({ 'tests/compatibility/programs': 'redis, written for' }, `${SERVERS} ${RUNNERS}`),
  ),
  node(
    'compatibility',
    { ...frozen('postgres-18'), ports: ['postgres-18'] },
    release('tests/compatibility/programs', SERVERS),
  ),
  node(
    'compatibility',
    { ...frozen('rust'), ...withCompilers('rust') },
    slow('tests/compatibility/programs', RUST),
  ),
  forEachPackage(
    'probes',
    {},
    release('tests/linux/libraries/probes', KERNEL),
    globSync('ports/*/tests/probe.cc').map(folderOf).sort().join(' '),
  ),
  suites.flatMap(([folder, sample, ...names]) =>
    names.flatMap((port) => {
      const file = `ports/${folder}/tests/upstream.ts`;
      const env = { BACKTAB_PROGRAMS: port, BACKTAB_SAMPLE: `${sample}` };
      return node(
        'upstream',
        { needs, ports: portsOf(file, port), env, seconds: 120 },
        release(file, KERNEL),
      );
    }),
  ),
  node('postgres', guide, long(`${DATABASES}/guide`, RUNNERS)),
  node(
    'docs',
    { needs, ofCheckout },
    more('tests/packages/docs/!(follow|packages|recipe)', 'docs'),
    release('tests/packages/docs/python-libraries', 'docs', {
      ...packages,
      needs: programs,
      setup: ['uv'],
    }),
  ),
  pages.flatMap((page) =>
    node(
      'docs',
      { ...packages, ...pageSettings[page], env: { BACKTAB_PAGE: page } },
      (page === 'docs/guide/gallery.md' ? release : long)(
        'tests/packages/docs/follow',
        'cli/src shim/src',
      ),
    ),
  ),
  manualJobs().flatMap(({ file, env, ports, setup }) =>
    node(
      'manuals',
      { ...withCompilers(...setup), env, ...(ports.length > 0 ? { needs, ports } : packages) },
      release(file, 'cli/src shim/src'),
    ),
  ),
  Object.entries(packagePages).flatMap(([page, ports]) =>
    node(
      'docs',
      { needs, ports, env: { BACKTAB_PAGE: page } },
      (ports.join() === 'redis' ? more : release)('tests/packages/docs/packages', SERVERS),
    ),
  ),
  node(
    'databases',
    { ...testDatabases, ports: ['postgres-18', 'redis'], setup: ['python'] },
    long(`${DATABASES}/!(any-language|clock|guide|leases|migration-tools|publishing)`, RUNNERS),
  ),
  node(
    'any-language',
    { ...testDatabases, ports: ['postgres-18', 'redis'], setup: ['fixtures', 'go', 'rust'] },
    release(`${DATABASES}/any-language`, RUNNERS),
  ),
  forEachPackage(
    'leases',
    { setup: ['fixtures'] },
    release(`${DATABASES}/leases`, RUNNERS),
    `postgres-18 mariadb-11 redis valkey-9 memcached mosquitto dnsmasq
      nginx lighttpd haproxy python-3.13 php-8.4`,
    { 'postgres-18': ['redis'], 'php-8.4': ['nginx'] },
  ),
  forEachPackage(
    'migration-tools',
    { setup: ['migration-tools'] },
    release(`${DATABASES}/migration-tools`, SERVERS),
    'postgres-18 mariadb-11',
  ),
  forEachPackage(
    'clock',
    {},
    release(`${DATABASES}/clock`, SERVERS),
    'valkey-9 memcached nginx lighttpd haproxy',
  ),
  forEachPackage(
    'publishing',
    {},
    release(`${DATABASES}/publishing`, SERVERS),
    'postgres-18 mariadb-11 redis valkey-9 memcached mosquitto',
  ),
  node(
    'windows',
    { needs, setup: ['wine'], ports: ['postgres-18', 'redis'], seconds: 150 },
    release(
      'tests/packages/systems/windows{,-runners,-with}',
      `shim/src/nodejs ${RUNNERS}`,
      testDatabases,
    ),
    release('tests/packages/systems/windows-python', 'shim/src/nodejs', {
      ports: ['python-3.13'],
      seconds: 60,
    }),
  ),
  node(
    'arm64',
    { ...testDatabases, setup: ['qemu'], ports: ['postgres-18'], seconds: 200 },
    release('tests/packages/systems/arm64', 'shim/src/nodejs'),
  ),
  node(
    'flushes',
    { needs, setup: ['strace'], ports: ['postgres-18'] },
    release('tests/packages/systems/flushes', `${DISK}/store`),
  ),
  otherNodes.flatMap((name) => {
    const bin = join(toolchain, name, 'bin');
    const settings = { setup: [name], path: [bin], node: join(bin, 'node') };
    return [
      ...byPort(node(name, { ...settings, needs }, release(EVERY_PACKAGE, 'shim/src/nodejs'))),
      ...node(
        name,
        settings,
        release(`${DATABASES}/guide`, RUNNERS, guide),
        release('tests/nodejs/{api,tool} tests/assumptions/{nodejs,v8}', 'shim/src/nodejs'),
      ),
    ];
  }),
  node(
    'hosting',
    withRedis,
    slow('tests/browser/hosting/hosts', `${NODES} ${SERVERS}`),
    slow('tests/browser/hosting/bundled', `${NODES} ${SERVERS} ${PACKING}`),
    slow('tests/browser/sharing/bundled-life', `shim/src/{page,sharing} ${PACKING}`),
  ),
  node(
    'hosting-firefox',
    { ...inFirefox, ...withRedis },
    long('tests/browser/hosting/hosts', NODES),
  ),
  node(
    'front-end',
    { ...sdk, ports: ['postgres-18', 'libpq', 'zlib'], seconds: 150 },
    release('tests/browser/hosting/front-end', SERVERS),
  ),
  node(
    'prompt',
    withRedis,
    slow('tests/browser/prompt/element', 'shim/src/prompt'),
    slow('tests/browser/prompt/bundled', 'shim/src/prompt'),
    slow('tests/browser/prompt/trusted-types', 'shim/src/{page,prompt}'),
  ),
  forEachPackage(
    'prompt',
    {},
    release('tests/browser/prompt/packages', 'shim/src/prompt'),
    'postgres-18 mariadb-11 valkey-9 python-3.13 php-8.4',
  ),
  node(
    'prompt-firefox',
    { ...inFirefox, ...withRedis },
    slow('tests/browser/prompt/element', 'shim/src/prompt'),
  ),
  node(
    'sharing',
    { ports: ['redis'] },
    slow('tests/browser/sharing/five-tabs', `shim/src/sharing ${STORAGE}`, { needs }),
    slow('tests/browser/sharing/tabs', 'shim/src/sharing', { env: wholeChromium }),
  ),
  node(
    'sharing',
    { env: { BACKTAB_SERVER: 'program', BACKTAB_ROUNDS: '20' } },
    slow('tests/browser/sharing/five-tabs', 'shim/src/sharing'),
  ),
  node(
    'sharing-postgres',
    { needs, ports: ['postgres-18'], env: { BACKTAB_SERVER: 'postgres-18' } },
    release('tests/browser/sharing/five-tabs', 'shim/src/sharing'),
  ),
  node(
    'sharing-firefox',
    { ...browsers, ports: ['redis'], env: { ...firefox, BACKTAB_ROUNDS: '20' } },
    slow('tests/browser/sharing/!(*-life)', 'shim/src/sharing'),
  ),
  ['redis', 'postgres-18', 'mariadb-11', 'valkey-9'].flatMap((port) =>
    node(
      'database-life',
      { needs, ports: [port], env: { BACKTAB_SERVER: port } },
      (port === 'redis' ? slow : release)(
        'tests/browser/sharing/database-life',
        'shim/src/{page,server,sharing}',
      ),
    ),
  ),
  ['redis', 'postgres-18', 'mariadb-11', 'valkey-9'].flatMap((port) =>
    node(
      'full-server',
      { ports: [port], env: { BACKTAB_SERVER: port } },
      (port === 'redis' ? slow : release)('tests/nodejs/full-server', 'shim/src/server'),
    ),
  ),
  node(
    'webkit',
    { ...browsers, setup: ['webkit'] },
    long('tests/browser/webkit/*', `${NODES} ${DISK}`),
  ),
  node(
    'upgrade',
    { ...packages, needs: ['typescript', 'previous-release'] },
    release('tests/packages/npm/release-upgrade', `${DISK} ${WASI} ${SERVERS}`, {
      ports: ['redis'],
    }),
    release('tests/sim/format-1/*', `${SIMULATOR} ${DISK} ${NET} ${WASI}`, { ofCheckout }),
  ),
  node(
    'dist',
    packages,
    long('tests/packages/npm/release', PACKING, sdk),
    long('tests/packages/npm/release-twice', PACKING, { ...sdk, ofCheckout }),
    long('tests/packages/npm/release-source', PACKING, { needs, ofCheckout }),
  ),
  node(
    'registry',
    { ...sdk, ports: ['postgres-18', 'zlib'] },
    release('tests/packages/npm/release-publish', 'release'),
  ),
  node(
    'workflow',
    {
      ...sdk,
      ...packages,
      ports: ['redis', 'zlib'],
      setup: ['actionlint', 'go', 'rust'],
      seconds: 300,
    },
    release('tests/packages/npm/release-workflow', '.github release tests/hosted', { ofCheckout }),
  ),
  node(
    'rust',
    { ...languages, ...sdk, setup: ['rust', 'rust-oldest'] },
    release('tests/packages/npm/release-rust', RUST),
  ),
  node(
    'go',
    { ...languages, ...sdk, setup: ['go-oldest', 'node-24'] },
    release('tests/packages/npm/release-go', GO),
  ),
  node(
    'minimal',
    { ...packages, ...sdk, setup: ['conda'] },
    release('tests/packages/npm/minimal', SETUP),
  ),
  node(
    'newest',
    {
      ...{ part: 'newest', package: 'sdk', followsMirror: true, seconds: 400 },
      ...{ setup: ['newcomer'], needs: ['typescript', 'newest-system'] },
    },
    release('tests/packages/newest/*', `${SETUP} ${GO} ${RUST}`),
  ),
  make('first-run', { ...packages, alone: true }, long('demo HEADLESS=1', `site ${SETUP}`)),
];

/** The names of tiers and sections are words of `SUITE`. */
export const tiers: Readonly<Record<string, Group[]>> = {
  lint: make(
    'lint',
    { needs, cores: 2, seconds: 300, script: 'tools/lint/sources.ts' },
    more('lint', 'tools/lint'),
  ),
  unit: unit.flat(),
  browser: browser.flat(),
  release: ofPackages.flat(),
  integration: integration.flat(),
};

/** What `make check` runs. */
export const check: Group[] = [
  ...make('lint-changes', { needs }, more('lint CHANGED=1', 'tools/lint')),
  ...[...unit, ...browser]
    .flat()
    .filter(({ name }) => ['shim', 'tools', 'native', 'page'].includes(name)),
];
