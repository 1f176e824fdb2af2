/** `node release/previous.ts` builds what the tests need of earlier releases, once, into the store. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, toolchain } from '../builder/checkout.ts';
import { digest, digestOfPath } from '../builder/digest.ts';
import { ToolError } from '../builder/errors.ts';
import { openStore } from '../builder/store.ts';

/** The previous release. */
export const VERSION = '0.4.0';
const COMMIT = '94ea105e';

/** Runs in that commit's tree. These are the steps of its `make dist`, without the SDK, which takes long. */
const BUILD = `
make typescript
./backtab c++ -std=c++20 -O2 examples/hello/hello.cc -o "$OUT/hello.wasm"
./backtab c++ -std=c++20 -O2 -pthread examples/http/*.cc -o "$OUT/file-server.wasm"
node_modules/.bin/node --input-type=module -e "
  import { installTools, ports } from './builder/gallery.ts';
  import { packPackage } from './release/packages.ts';
  await installTools([ports.recipes.get('redis')]);
  for (const name of ['backtab', 'redis']) await packPackage(name, process.env.OUT);"`;

/** @param inputs - digests of the files that the script takes from `$CHECKOUT` */
function madeBy(commit: string, script: string, ...inputs: string[]) {
  const entry = ['previous-release', digest(commit, script, ...inputs)] as const;
  function build(OUT: string): void {
    const archive = spawnSync('git', ['archive', commit], { cwd: root, maxBuffer: Infinity });
    if (archive.status !== 0)
      throw new ToolError(`this clone lacks the release ${commit}; run git fetch --unshallow`);
    const cwd = mkdtempSync(join(tmpdir(), 'backtab-previous-'));
    try {
      execFileSync('tar', ['-x'], { cwd, input: archive.stdout });
      const env: NodeJS.ProcessEnv = { ...process.env, OUT, CHECKOUT: root, TOOLCHAIN: toolchain };
      // It needs a toolchain of its own, and its make would build nothing for an installed package.
      // Empty values would not do, since the scripts of releases up to 0.4.0 would take an empty path as the toolchain.
      delete env['BACKTAB_TOOLCHAIN'];
      delete env['BACKTAB_INSTALLED'];
      delete env['MAKEFLAGS'];
      execFileSync('bash', ['-ec', script], { cwd, env, stdio: 'inherit' });
    } finally {
      rmSync(cwd, { recursive: true });
    }
  }
  return {
    make: () => openStore().entry(...entry, build),
    directory(): string {
      const directory = openStore().find(...entry);
      if (directory !== undefined) return directory;
      throw new ToolError(`the release ${commit} is not built; run make previous-release`);
    },
  };
}

const packages = madeBy(COMMIT, BUILD);
const failures = madeBy(
  'c3fd997',
  `make typescript
  cp -R "$CHECKOUT/tests/sim/format-1" tests/sim
  node_modules/.bin/node tests/sim/format-1/write.ts >"$OUT/failures.json"`,
  digestOfPath(join(root, 'tests/sim/format-1'), /\.test\.ts$/),
);

const applications = madeBy(
  COMMIT,
  `for stack in ports/*/stack.json; do
    name=$(basename "$(dirname "$stack")")
    make gallery PROGRAM="$name"
    mkdir "$OUT/$name"
    cp -R "build/applications/$name/site" "$OUT/$name"
  done`,
);

/** Resolves to the directory with `NAME/site` of each application. It builds them first, which only a benchmark needs. */
export const previousApplications = (): Promise<string> => applications.make();

/** The release beside which `make bench` measures the start of a test run. */
export const TESTS_BASELINE = '0.3.0';

/** Only its JavaScript, which takes seconds to build. The package gets the list of its files from `./assets.js`. */
const testRuntime = madeBy(
  'e8b1e9a',
  `ln -s "$CHECKOUT/node_modules" node_modules
  PATH="$PWD/node_modules/.bin:$PATH"
  node shim/generate/main.ts
  node release/bundling/build-package.ts
  mkdir -p "$OUT/backtab/"{build,cli,shim}
  cp -R --parents backtab package.json cli/launcher.mjs build/cli shim/dist shim/package.json "$OUT/backtab"
  node --input-type=module -e "
    import { bundle } from './release/bundling/bundle.ts';
    import { nodeModule } from './release/bundling/node-bundle.ts';
    const assets = () => ({ path: './assets.js', external: true });
    await bundle({
      ...nodeModule,
      entryPoints: ['ports/postgres-18/server.ts'],
      external: ['node:*', 'backtab', '*/client.ts'],
      outfile: process.env.OUT + '/node.js',
      plugins: [{ name: 'assets', setup: (it) => it.onResolve({ filter: /assets.ts/ }, assets) }],
    });"`,
);

/** Resolves to the directory with that release's `backtab`, and `node.js` of its PostgreSQL. It builds them first. */
export const previousTestRuntime = (): Promise<string> => testRuntime.make();

/** The last release that vectorized loops by default. */
export const VECTORIZING_VERSION = '0.4.0';

const vectorized = madeBy(
  '94ea105e',
  `make typescript
  node_modules/.bin/node --input-type=module -e "
    import { cpSync } from 'node:fs';
    import { backtab } from './bench/compute/compilers.ts';
    import { programOf } from './bench/compute/programs.ts';
    import { installTools, ports } from './builder/gallery.ts';
    import { packPackage } from './release/packages.ts';
    for (const name of ['lua', 'sqlite', 'zlib', 'containers', 'libc', 'loops'])
      cpSync(await programOf(name, backtab), process.env.OUT + '/' + name + '.wasm');
    await installTools([ports.recipes.get('postgres-18')]);
    await packPackage('postgres-18', process.env.OUT);"`,
);

/** Resolves to the directory with that release's programs of bench/compute, and its tarball of PostgreSQL 18. It builds them first. */
export const vectorizedPrograms = (): Promise<string> => vectorized.make();

/** This checkout's toolchain has the sources of its two libraries, and ccache may have its objects. */
const raftd = madeBy(
  '94ea105e',
  `export BACKTAB_TOOLCHAIN="$TOOLCHAIN"
  "$CHECKOUT/sdk/setup.sh" llhttp mbedtls
  ln -s "$CHECKOUT/node_modules" node_modules
  eval "$(node_modules/.bin/node tools/ccache/environment.ts native)"
  cmake -S . -B build/native -DCMAKE_BUILD_TYPE=RelWithDebInfo --log-level=WARNING
  cmake --build build/native --target raftd -j "$(nproc)"
  cp build/native/raft-wasm/raftd "$OUT"`,
);

/** Resolves to the native raftd of 0.4.0, which writes only version 1 of entries and snapshots. It builds it first. */
export const previousRaftd = async (): Promise<string> => join(await raftd.make(), 'raftd');

/** The directory with hello.wasm, file-server.wasm and the tarballs of `backtab` and Redis. */
export const previousRelease = (): string => packages.directory();

/** The path of the failure files of version 1 that tests/sim/format-1/write.ts has printed. */
export const firstFailureFiles = (): string => join(failures.directory(), 'failures.json');

if (import.meta.main) for (const each of [packages, failures]) await each.make();
