/** The components for working on backtab itself. The help in sdk/setup.sh describes them. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { digest } from '../digest.ts';
import { ToolError } from '../errors.ts';
import { outputOf } from '../executables.ts';
import { goSqlite } from '../go/sqlite-library.ts';
import { link } from '../toolchain/configuration.ts';
import { runTool } from '../toolchain/apt.ts';
import {
  closure,
  CRATES,
  debianRust,
  installDebianRust,
  unpackClosure,
} from '../toolchain/closures.ts';
import { canRestoreAny, lock, replaced, type DebianRequest } from '../toolchain/debian.ts';
import { debianLlvm } from '../toolchain/from-source.ts';
import { oldestLlvm } from '../toolchain/llvm.ts';
import type { Checksums } from '../toolchain/mirror.ts';
import type { Component } from '../toolchain/setup.ts';
import { say, textOf, type Steps } from '../toolchain/steps.ts';
import { downloadLlvm } from '../toolchain/sysroot.ts';
import { absent, hasCommand, requirePackageLists } from '../toolchain/system-packages.ts';
import { emscripten, fetchEmscripten } from './emscripten.ts';
import { fetchQemu, fetchWine, npmPins, qemu, wine } from './other-systems.ts';

type Step<T = void> = (steps: Steps) => Promise<T>;

/** A step that fills a scratch directory and commits it, unless that was done with the same lock and pins. */
function downloaded(part: string, what: string, fill: Step<unknown>, pins = {}): Step {
  return async (steps) => {
    const [stamp, key] = [steps.path('stamps', part), digest(JSON.stringify({ ...lock, ...pins }))];
    // The stamp's further lines are the tested downloads that the part lacks.
    const [installed, ...lines] = textOf(stamp).split('\n');
    // cast: written below.
    const lacking = lines.map((line) => JSON.parse(line) as Checksums);
    const isInstalled = installed === key && fs.existsSync(steps.path(part));
    if (isInstalled && !(await canRestoreAny(lacking))) return;
    const before = replaced.length;
    say(`downloading ${what}`);
    await steps.once(requirePackageLists);
    await fill(steps);
    steps.commit(part);
    const lost = replaced.slice(before).map((each) => JSON.stringify(each));
    fs.writeFileSync(stamp, [key, ...lost].join('\n'));
  };
}

/** Installed, a server would start as a service, and the source of etcd would bring 150 packages. */
function unpacked(part: string, name = part, release = 'installed'): Step {
  const request = { name, release, isBinary: true };
  return downloaded(part, name, (steps) => steps.fetch(part, request));
}

/** The packages that others depend on, as far as their names match. */
function dependencies(packages: string[], pattern: RegExp): string[] {
  const text = outputOf(['apt-cache', 'depends', ...packages]) ?? '';
  return (text.match(/(?<=^ *Depends: ).*/gm) ?? []).filter((name) => pattern.test(name));
}

/** This system's PostgreSQL is named after its version. */
const postgres = (): string => dependencies(['postgresql'], /^postgresql-\d+$/).join();

/** The libraries that packages lack, except LLVM, with which PostgreSQL only compiles queries. */
async function librariesOf(steps: Steps, packages: () => string[]): Promise<string[]> {
  await steps.once(requirePackageLists);
  const query = ['dpkg-query', '--show', '--showformat=${db:Status-Status}'] as const;
  const lacks = (name: string) => outputOf([...query, name])?.startsWith('installed') !== true;
  return dependencies(packages(), /^lib(?!llvm)/).filter(lacks);
}

/** The programs that run with the libraries of a newer release. */
export const closures = {
  // WebKit draws with OpenGL even without a display. Its package does not name all that it links.
  webkit: closure(
    'webkit',
    `libwpewebkit-2.0-1 libwpebackend-fdo-1.0-1 libwayland-cursor0 libwayland-egl1
    libwayland-server0 libegl-mesa0 libgl1-mesa-dri libgles2 fonts-dejavu-core`,
  ),
  emscripten,
  wine,
  qemu,
  rust: debianRust,
  rustExtras: closure(
    'rust-extras',
    `rust-clippy rust-analyzer librust-stacker-dev librust-tikv-jemallocator-dev
    librust-tikv-jemalloc-ctl-dev`,
    /^(rust-(clippy|analyzer)|librust-(stacker|psm|tikv|paste))/,
  ),
  go: closure('go', 'golang-1.27-go', /^golang-1/),
  goLibraries: closure(
    'go-libraries',
    `golang-golang-x-crypto-dev golang-github-klauspost-compress-dev golang-github-cespare-xxhash-v2-dev
    golang-golang-x-net-dev golang-google-protobuf-dev golang-github-mattn-go-sqlite3-dev`,
    /^golang-.*-(x-(sys|crypto|net|text)|compress|xxhash-v2|protobuf|sqlite3)-dev/,
  ),
  badger: closure(
    'badger',
    'golang-github-dgraph-io-badger-dev',
    /^golang-.*(dgraph.*|xxhash.*|farm|humanize|google-protobuf|flatbuffers|compress|x-(net|sys)|otel|auto-sdk|logr-.*)-dev/,
  ),
  goStores: closure(
    'go-stores',
    `golang-github-coreos-bbolt-dev golang-github-syndtr-goleveldb-dev golang-github-tidwall-buntdb-dev
    golang-github-tidwall-wal-dev golang-github-hashicorp-raft-dev`,
    /^golang-.*(bbolt|goleveldb|snappy|tidwall-.*|armon-go-metrics|hashicorp-(raft|go-hclog|go-msgpack|go-immutable-radix|golang-lru)|fatih-color|colorable|isatty)-dev/,
  ),
  goSqlite,
  crates: closure(
    'crates',
    `librust-axum-dev librust-tokio-dev librust-socket2-dev librust-tokio-postgres-dev
    librust-tokio-test-dev librust-tempfile-dev librust-nix-dev`,
    /^librust-/,
  ),
};

/** Creates an environment in place, since its files name their directory. */
async function fromConda(steps: Steps, part: string, packages: string): Promise<void> {
  if (fs.existsSync(steps.path('stamps', part))) return;
  const installer = ['micromamba', 'mamba', 'conda'].find(hasCommand);
  if (!installer) throw new ToolError('micromamba is missing; install it and try again');
  say(`installing from conda-forge: ${packages}`);
  steps.remove(part);
  const args = `create --yes --override-channels --channel conda-forge ${packages}`.split(' ');
  await steps.run(`${installer} failed`, [installer, ...args, '--prefix', steps.path(part)]);
  fs.writeFileSync(steps.path('stamps', part), '');
}

/** Debian 12 and 13 have an older one, so no package of theirs is asked for. */
function requireCmake(): string[] {
  const version = /\d+\.\d+/.exec(outputOf(['cmake', '--version']) ?? '')?.[0];
  if (version !== undefined && version.localeCompare('4.4', 'en', { numeric: true }) >= 0)
    return [];
  const found = version === undefined ? '' : ` (cmake is ${version})`;
  throw new ToolError(`CMake 4.4 or newer is missing${found}; as root run tools/native-tools.sh`);
}

const llhttpFiles = 'api.c http.c llhttp.c llhttp.h';

/** Only sid has this version of its C sources. */
async function fetchLlhttp(steps: Steps): Promise<void> {
  const names = llhttpFiles.split(' ').map((name) => `*/${name}`);
  const flat = ['--transform=s|.*/||', '--wildcards', ...names];
  await steps.fetchSid('libllhttp-source', 'llhttp', flat);
}

const fetchMbedtls = (steps: Steps) =>
  steps.fetch('mbedtls', { name: 'mbedtls', release: 'bookworm' });

/** Those of the libc++ that is tested, which may be older than the compiler. */
async function fetchLibcxxTests(steps: Steps): Promise<void> {
  const major = Number(/^libc\+\+: (\d+)/m.exec(textOf(steps.path('versions')))?.[1]);
  await downloadLlvm(steps, major, ['*/libcxx/test/std/thread', '*/libcxx/test/support']);
  fs.renameSync(steps.scratch('llvm/libcxx/test'), steps.scratch('libcxx-tests'));
}

/** A root directory with Safari's engine. Only sid's has JSPI, and it needs sid's libraries. */
async function fetchWebkit(steps: Steps): Promise<void> {
  await unpackClosure(closures.webkit, steps.scratch('webkit'));
  for (const name of ['dev', 'proc', 'profile', 'sys', 'tmp'])
    fs.mkdirSync(steps.scratch('webkit', name), { recursive: true });
  for (const name of ['lib', 'lib64']) link(`usr/${name}`, steps.scratch('webkit', name));
}

/** Only sid has a Rust and crates that are new enough for tokio on WASI. */
async function rustNeeds(steps: Steps): Promise<string[]> {
  const llvm = await debianLlvm(steps);
  return absent(`gcc=cc patch lld-${llvm}=wasm-ld-${llvm}`);
}

async function fetchRustCompiler(steps: Steps, part: string, crates?: DebianRequest) {
  const llvm = `/usr/lib/llvm-${await debianLlvm(steps)}/bin`;
  return await installDebianRust(crates, steps.scratch(part), steps.path(part), [llvm]);
}

async function fetchRust(steps: Steps): Promise<void> {
  const cwd = steps.scratch('rust');
  const wrap = await fetchRustCompiler(steps, 'rust', closures.crates);
  await unpackClosure(closures.rustExtras, cwd);
  for (const name of ['cargo-clippy', 'rust-analyzer']) wrap(`bin/${name}`, `usr/bin/${name}`);
  // cargo-clippy looks beside its executable, which is the loader.
  for (const folder of fs.globSync('usr/lib/*-linux-gnu', { cwd }))
    wrap(`${folder}/clippy-driver`, 'usr/bin/clippy-driver');
  // Debian takes tokio back to a socket2 that has no networking on WASI.
  const patch = 'debian/patches/socket2-0.5.patch';
  for (const file of fs.globSync(`${CRATES}/tokio-1*/${patch}`, { cwd })) {
    await runTool('patch', ['-Rp1', '-i', patch], join(cwd, file.replace(patch, '')));
  }
  for (const linker of fs.globSync('usr/lib/rustlib/*/bin/wasm-component-ld', { cwd })) {
    fs.renameSync(join(cwd, linker), join(cwd, `${linker}.real`));
    wrap(linker, `${linker}.real`);
  }
}

/** Its programs are static, so they run on any release. */
async function fetchGo(steps: Steps): Promise<void> {
  await unpackClosure(closures.go, steps.scratch('go'));
  link(
    fs.globSync('usr/lib/go-*/bin', { cwd: steps.scratch('go') }).join(),
    steps.scratch('go/bin'),
  );
}

const buildTools =
  'bzip2 zstd openssl meson ninja-build=ninja pkgconf=pkg-config tcl=tclsh autoconf';
const galleryTools =
  'automake libtool=libtoolize libzmq3-dev=/usr/include/zmq.h openssh-client=ssh';
const censusNeeds = [
  'automake libtool=libtoolize autopoint gettext=msgfmt flex bison python3 iproute2=ip',
  'libboost-test1.74-dev=/usr/share/doc/libboost-test1.74-dev libgtest-dev=/usr/include/gtest',
  'libgmock-dev=/usr/include/gmock libpng-dev=/usr/include/png.h',
  'libsqlite3-dev=/usr/include/sqlite3.h zlib1g-dev=/usr/include/zlib.h',
].join(' ');
const buildSystems = 'cmake=4.4.4 ninja=1.13.2 conan=2.26.2 vcpkg=2023.04.15';
const webServers = ['nginx', 'memcached'];
const condaLlvm = `clang=${oldestLlvm} lld=${oldestLlvm} llvm-tools=${oldestLlvm}`;
const minimal = `nodejs=20 ${condaLlvm} firefox gtk3 alsa-lib`;
const pythonModules = ['django', 'psycopg2', 'pytest', 'redis', 'sqlalchemy'].map(
  (name) => `python3-${name}=/usr/lib/python3/dist-packages/${name}`,
);
const goCode = '/usr/share/gocode/src/github.com';

/** In the order of installation. */
export const developmentComponents: Record<string, Component> = {
  cmake: { needs: requireCmake },
  gdb: { needs: () => absent('gdb') },
  strace: { needs: () => absent('strace') },
  'c-stores': { needs: () => absent('g++ libuv1-dev=/usr/include/uv.h redis-tools=redis-cli') },
  tests: {
    async needs(steps) {
      const llvm = await debianLlvm(steps);
      return absent(`${buildTools} make g++ curl shellcheck flake8 clang-format-19 clang-${llvm}
        clang-tidy-${llvm} lldb-${llvm} ccache busybox redis-tools=redis-cli tini xvfb=Xvfb iproute2=/usr/sbin/ip
        libgtest-dev=/usr/include/gtest/gtest.h tzdata=/usr/share/zoneinfo/Europe/Berlin
        autotools-dev=/usr/share/misc/config.sub liblmdb-dev=/usr/include/lmdb.h
        chromium-headless-shell=/usr/lib/chromium/chromium-headless-shell zlib1g-dev=/usr/include/zlib.h
        libclang-rt-${llvm}-dev=/usr/lib/llvm-${llvm}/lib/clang/${llvm}/include/fuzzer/FuzzedDataProvider.h`);
    },
    // A wasi-sdk cannot serve the linters and the sanitized build.
    async install(steps) {
      if (!fs.existsSync(steps.path('llvm')))
        link(`/usr/lib/llvm-${await debianLlvm(steps)}`, steps.path('llvm'));
    },
  },
  'build-systems': {
    needs: async (steps) =>
      absent(`clangd clangd-${await debianLlvm(steps)} git zip unzip cmake=/usr/bin/cmake`),
    async install(steps) {
      await fromConda(steps, 'build-systems', buildSystems);
      // Users' projects may still be built with Debian's CMake, which a newer one hides in PATH.
      fs.mkdirSync(steps.path('debian-cmake'), { recursive: true });
      for (const name of ['cmake', 'cpack', 'ctest'])
        link(`/usr/bin/${name}`, steps.path('debian-cmake', name));
    },
  },
  gallery: { needs: () => absent(`${buildTools} ${galleryTools}`) },
  census: { needs: () => absent(`${buildTools} ${censusNeeds}`) },
  llhttp: { install: downloaded('llhttp', 'llhttp', fetchLlhttp) },
  mbedtls: { install: downloaded('mbedtls', 'Mbed TLS', fetchMbedtls) },
  nats: { install: unpacked('nats', 'nats-server') },
  postgres: {
    needs: async (steps) =>
      absent('postgresql-client=psql').concat(await librariesOf(steps, () => [postgres()])),
    install: (steps) => unpacked('postgresql', postgres())(steps),
  },
  servers: {
    needs: async (steps) => absent('wrk').concat(await librariesOf(steps, () => webServers)),
    install: (steps) => unpacked('nginx')(steps).then(() => unpacked('memcached')(steps)),
  },
  python: { needs: () => absent(pythonModules.join(' ')) },
  fixtures: {
    needs: () =>
      absent(`${pythonModules.join(' ')} python3-pytest-xdist=/usr/lib/python3/dist-packages/xdist
        golang-github-lib-pq-dev=${goCode}/lib/pq postgresql-client=psql`),
  },
  'migration-tools': {
    needs: () =>
      absent(`sql-migrate sqitch yoyo default-jre-headless=java postgresql-client=psql
        libdbd-pg-perl=/var/lib/dpkg/info/libdbd-pg-perl.list
        python3-psycopg2=/usr/lib/python3/dist-packages/psycopg2`),
  },
  'etcd-server': { install: unpacked('etcd-server') },
  'etcd-3.5': { install: unpacked('etcd-3.5', 'etcd-server', 'trixie') },
  etcd: {
    needs: () =>
      absent(`golang-go=/usr/bin/go golang-github-gogo-protobuf-dev=${goCode}/gogo/protobuf/proto
        golang-github-golang-protobuf-1-3-dev=${goCode}/golang/protobuf/proto`),
    install: unpacked('etcd', 'golang-etcd-server-dev'),
  },
  emscripten: {
    async needs(steps) {
      const llvm = await debianLlvm(steps);
      return absent(
        `python3 clang-${llvm} lld-${llvm}=wasm-ld-${llvm} llvm-${llvm}=llvm-ar-${llvm}`,
      );
    },
    install: downloaded('emscripten', 'Emscripten (15 MB)', fetchEmscripten),
  },
  'libcxx-tests': { install: downloaded('libcxx-tests', 'LLVM (200 MB)', fetchLibcxxTests) },
  webkit: { install: downloaded('webkit', 'WebKit from Debian sid (210 MB)', fetchWebkit) },
  rust: {
    needs: rustNeeds,
    install: downloaded('rust', 'Rust and some crates (280 MB)', fetchRust),
  },
  // The crates and tools are 500 further packages, which `make test` does without.
  'rust-bare': {
    needs: rustNeeds,
    install: downloaded('rust-bare', 'Rust', (steps) => fetchRustCompiler(steps, 'rust-bare')),
  },
  // The release before Debian's, as Rust's makers build it.
  'rust-conda': { install: (steps) => fromConda(steps, 'rust-conda', 'rust=1.96 rust-src=1.96') },
  'rust-oldest': {
    install: (steps) => fromConda(steps, 'rust-oldest', 'rust=1.95 rust-src=1.95 nodejs=24'),
  },
  go: { install: downloaded('go', 'Go (50 MB)', fetchGo) },
  'go-libraries': {
    install: downloaded('go-libraries', 'some libraries of Go', (steps) =>
      unpackClosure(closures.goLibraries, steps.scratch('go-libraries')),
    ),
  },
  badger: {
    install: downloaded('badger', 'Badger', (steps) =>
      unpackClosure(closures.badger, steps.scratch('badger')),
    ),
  },
  'go-stores': {
    install: downloaded('go-stores', 'some stores in Go', (steps) =>
      unpackClosure(closures.goStores, steps.scratch('go-stores')),
    ),
  },
  gopls: { install: downloaded('gopls', 'gopls', (steps) => steps.fetchSid('gopls', 'gopls')) },
  'go-oldest': { install: (steps) => fromConda(steps, 'go-oldest', 'go-nocgo=1.26') },
  // The oldest that runs the tool.
  'node-20': { install: (steps) => fromConda(steps, 'node-20', 'nodejs=20.19') },
  // An early one, which has JSPI only behind a flag.
  'node-24': { install: (steps) => fromConda(steps, 'node-24', 'nodejs=24.13') },
  'node-26': { install: (steps) => fromConda(steps, 'node-26', 'nodejs=26') },
  wine: {
    needs: () => absent('patchelf'),
    install: downloaded('wine', 'Wine and Node.js for Windows (150 MB)', fetchWine, npmPins),
  },
  qemu: { install: downloaded('qemu', 'qemu and Node.js for arm64 (120 MB)', fetchQemu, npmPins) },
  actionlint: { install: (steps) => fromConda(steps, 'actionlint', 'actionlint=1.7.12') },
  // Debian 12 and 13 have the versions of the locked sources.
  grpc: {
    needs: () => absent('protobuf-compiler=protoc protobuf-compiler-grpc=grpc_cpp_plugin'),
    install: (steps) => fromConda(steps, 'grpc', 'grpcurl=1.9.3'),
  },
  uv: { install: (steps) => fromConda(steps, 'uv', 'uv=0.12') },
  conda: { install: (steps) => fromConda(steps, 'conda', minimal) },
  newcomer: { needs: () => absent('debootstrap=/usr/sbin/debootstrap') },
};
