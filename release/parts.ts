/** The parts of a release. Each is built and tested on its own; division.ts assigns the tests. */

export interface Part {
  /** The packages that may be published only while this part is current. */
  readonly gates: readonly string[];
  /** Whether it is about server packages, which promise to work on later runtimes. */
  readonly isOfServers?: boolean;
  /** What it tests, for the page on support. */
  readonly about: string;
}

const isOfServers = true;

/** In the order in which they run. A test that needs the servers of two parts belongs to the later one. */
const table = {
  core: {
    gates: ['backtab', 'redis'],
    about:
      'The runtime, the tool, the demo and Redis, in Chromium and Node.js 24 and 26, and their basic tests in Firefox; Vite 7 and 8, and webpack; `@yowasp/clang`',
  },
  durability: {
    gates: ['backtab'],
    about: 'Many rounds of killed browsers, killed processes and power losses; Raft and NATS',
  },
  simulator: {
    gates: ['backtab'],
    about: 'The simulator: many seeds on programs with planted bugs, and on their correct versions',
  },
  'core-sdk': {
    gates: ['backtab', 'sdk'],
    about:
      "The compiler, the C library and the kernel; Autoconf, Meson, CMake 4.4, Conan 2.26 and vcpkg 2023.04; conda-forge's Rust 1.96, and rustup with a linked toolchain; a sample of GCC's tests",
  },
  'core-packages': {
    gates: ['backtab', 'sdk', 'redis'],
    about:
      "The manual's examples and the upgrade from the previous release; esbuild; installation without root, apt, g++ or Bash, on Node.js 20.19, with conda-forge's LLVM 22 and Firefox",
  },
  servers: {
    gates: ['valkey-9', 'memcached', 'mosquitto', 'dnsmasq', 'nginx', 'lighttpd', 'haproxy'],
    isOfServers,
    about: 'The small servers',
  },
  'test-databases': {
    gates: ['postgres-18'],
    isOfServers,
    about:
      'PostgreSQL 18 in tests: Vitest 3.1, 4.1 and 5.1, Jest 29.0 and 30.5, pytest with xdist, Django, `go test`, `cargo test` and Playwright 1.66; Node.js 24.0 and 24.13, Bun 1.5, Deno 2.9, pnpm 12, Yarn 4 and Next.js 16.5; [Windows and arm64](#windows-and-arm64)',
  },
  'postgres-18': {
    gates: ['postgres-18'],
    isOfServers,
    about: 'PostgreSQL 18 with its client, in pages, and with killed browsers and power losses',
  },
  'postgres-older': {
    gates: ['postgres', 'postgres-17'],
    isOfServers,
    about: 'PostgreSQL 15 and 17, and the move of data from 15 to 18',
  },
  postgis: { gates: ['postgres-18-postgis'], isOfServers, about: 'PostGIS and its libraries' },
  mariadb: { gates: ['mariadb-11'], isOfServers, about: 'MariaDB, with its clients' },
  php: {
    gates: ['php-8.4', 'php-8.4-full'],
    isOfServers,
    about: 'PHP with its extensions, and WordPress',
  },
  python: {
    gates: ['python-3.13', 'python-3.13-full'],
    isOfServers,
    about: 'Python with its built-in libraries, also on Windows, and Django',
  },
  browsers: { gates: [], about: "Firefox's long tests, and WPE WebKit 2.54 (Safari's engine)" },
  languages: {
    gates: [],
    about:
      "The long tests of Rust and Go, and [their own test suites](#libraries); conda-forge's Rust 1.95 and Go 1.26",
  },
  newest: {
    gates: [],
    about:
      "The packages and the examples, without root, with the newest tools of Debian's sid and experimental",
  },
  gallery: { gates: [], about: 'The programs of the gallery that are in no package' },
  libraries: {
    gates: [],
    about: '[Abseil and gRPC](#libraries), and the libraries that are in no package',
  },
  census: {
    gates: [],
    about: "[Debian's source packages](../guide/porting.md#what-to-expect), with their own tests",
  },
} satisfies Record<string, Part>;

export type PartName = keyof typeof table;

export const parts: Readonly<Record<PartName, Part>> = table;

// cast: these are the table's keys.
export const partNames = Object.keys(table) as PartName[];

/** The parts that must be current before a package is published. */
export const gatesOf = (packageName: string): PartName[] =>
  partNames.filter((name) => parts[name].gates.includes(packageName));
