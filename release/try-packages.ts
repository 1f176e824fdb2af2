/**
 * `node release/try-packages.ts [--wrappers] DIRECTORY` installs the tarballs of backtab, the SDK and Redis
 * in a new project, and uses the tool and the server. It runs on any system without the checkout, so it
 * imports only Node's modules.
 *
 * With `--wrappers`, it also compiles a project through each build wrapper. That needs LLVM, make,
 * Autoconf, CMake, Meson, Ninja, pkg-config, Rust with its sources, and Go.
 */
import assert from 'node:assert/strict';
import { execFileSync, execSync, spawnSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';

/** Increments a stored counter over TCP, and then stops the server or dies. */
const CLIENT = String.raw`
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { connect } from 'node:net';
import { start } from '@backtab/redis';

const redis = await start({ disk: 'counter' });
const { hostname, port } = new URL(redis.url);
const socket = connect(Number(port), hostname);
socket.write('INCR runs\r\n');
writeSync(1, (await once(socket, 'data'))[0]);
if (process.argv[2] === 'kill') process.kill(process.pid, 'SIGKILL');
socket.destroy();
await redis.stop();
`;

/** What every project prints, if it was not compiled for this machine. */
const ANSWER = 'hello from wasm';

const MAIN_C = `#include <stdio.h>
#include <zlib.h>
#ifdef __wasm__
int main(void) { puts("${ANSWER}"); return !zlibVersion(); }
#endif
`;

interface Project {
  readonly files: Readonly<Record<string, string>>;
  /** Shell commands, whose output must have a line that is {@link ANSWER}. */
  readonly script: string;
}

/** Those in C find the port zlib. The tests in Rust and Go read a file and a variable of this machine. */
const PROJECTS: Readonly<Record<string, Project>> = {
  env: {
    files: { 'main.c': MAIN_C },
    // pkg-config escapes the space in the prefix.
    script: `backtab env sh -c 'eval "$CC main.c $(pkg-config --cflags --libs zlib) -o main"'
      backtab run --runtime node main`,
  },
  make: {
    files: { 'main.c': MAIN_C, Makefile: 'CC = gcc\nmain: main.o\n\tgcc main.o -lz -o main\n' },
    script: 'backtab make; backtab run --runtime node main',
  },
  configure: {
    files: {
      'main.c': MAIN_C,
      'configure.ac': `AC_INIT([main], [1])
AC_PROG_CC
AC_CHECK_LIB([z], [zlibVersion])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT
`,
      'Makefile.in': 'CC = @CC@\nLDLIBS = @LIBS@\nmain: main.o\n',
    },
    script: 'autoconf; backtab configure; make; backtab run --runtime node main',
  },
  'configure without Autoconf': {
    files: { 'main.c': MAIN_C, configure: '$CC main.c -lz -o probe && ./probe\n' },
    script: 'backtab configure',
  },
  cmake: {
    files: {
      'main.c': MAIN_C,
      'CMakeLists.txt': `cmake_minimum_required(VERSION 3.20)
project(main C)
find_package(ZLIB REQUIRED)
add_executable(main main.c)
target_link_libraries(main ZLIB::ZLIB)
`,
    },
    script: `backtab cmake -S . -B out; backtab cmake --build out
      backtab run --runtime node out/main.wasm`,
  },
  meson: {
    files: {
      'main.c': MAIN_C,
      'meson.build':
        "project('main', 'c')\nexecutable('main', 'main.c', dependencies: dependency('zlib'))\n",
    },
    script: `backtab meson setup out; backtab meson compile -C out
      backtab run --runtime node out/main`,
  },
  cargo: {
    files: {
      'Cargo.toml': '[package]\nname = "main"\nedition = "2021"\n',
      'testdata/greeting': 'hello',
      'src/main.rs': `fn answer() -> String {
    let greeting = std::fs::read_to_string("testdata/greeting").unwrap();
    let processor = if size_of::<usize>() == 4 { "wasm" } else { "this machine" };
    format!("{greeting} {} {processor}", std::env::var("WORD").unwrap())
}
fn main() { println!("{}", answer()); }
#[test]
fn answers() { assert_eq!(answer(), "${ANSWER}"); }
`,
    },
    script: 'export WORD=from; backtab cargo test; backtab cargo run',
  },
  go: {
    files: {
      'go.mod': 'module example\ngo 1.26\n',
      'testdata/greeting': 'hello',
      'main.go': `package main
import ("os"; "runtime")
func answer() string {
  greeting, _ := os.ReadFile("testdata/greeting")
  return string(greeting) + " " + os.Getenv("WORD") + " " + runtime.GOARCH
}
func main() { os.Stdout.WriteString(answer() + "\\n") }
`,
      'main_test.go': `package main
import "testing"
func TestAnswer(t *testing.T) { if answer() != "${ANSWER}" { t.Fatal(answer()) } }
`,
    },
    script: 'export WORD=from; backtab go test; backtab go run .',
  },
};

/** @param cwd - the directory in which the packages are installed */
function tryWrappers(cwd: string): void {
  const env = {
    ...process.env,
    PATH: `${join(cwd, 'node_modules/.bin')}:${process.env['PATH']}`,
    BACKTAB_TOOLCHAIN: join(cwd, 'toolchain'),
  };
  const shell = (script: string, folder: string): string =>
    execFileSync('sh', ['-ec', script], { cwd: folder, env, encoding: 'utf8' });
  shell('backtab setup; backtab port add zlib', cwd);
  for (const [name, { files, script }] of Object.entries(PROJECTS)) {
    const folder = join(cwd, name);
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    const output = shell(script, folder);
    assert(output.split('\n').includes(ANSWER), `${name} printed:\n${output}`);
    console.log(`ok ${name}`);
  }
}

const { values, positionals } = parseArgs({
  options: { wrappers: { type: 'boolean' } },
  allowPositionals: true,
});
const directory = positionals[0] ?? 'build/dist';
const tarballs = ['backtab', 'backtab-sdk', 'backtab-redis'].map((name) => {
  const [file, other] = globSync(`${name}-[0-9]*.tgz`, { cwd: directory });
  if (file !== undefined && other === undefined) return file;
  throw new Error(`${directory} needs one tarball of ${name}; run "make dist SERVERS=redis"`);
});

// Many users' paths have a space.
const cwd = mkdtempSync(join(tmpdir(), 'backtab project-'));
const options = {
  cwd,
  encoding: 'utf8',
  env: { ...process.env, BACKTAB_DISKS: join(cwd, 'disks') },
} as const;
// A shell runs it, since on Windows `npm` is a batch file.
const npm = (words: string): string => execSync(`npm --offline ${words}`, options).trim();
const client = (end: string) => spawnSync(process.execPath, ['client.mjs', end], options);
try {
  writeFileSync(join(cwd, 'package.json'), '{}');
  writeFileSync(join(cwd, 'client.mjs'), CLIENT);
  for (const file of tarballs) copyFileSync(join(directory, file), join(cwd, file));
  npm(`install --no-audit ${tarballs.map((file) => `./${file}`).join(' ')}`);
  assert.equal(`backtab-${npm('exec --no -- backtab --version')}.tgz`, tarballs[0]);

  const killed = client('kill');
  assert.equal(killed.stdout, ':1\r\n', killed.stderr);
  const stopped = client('stop');
  assert.deepEqual([stopped.stdout, stopped.status], [':2\r\n', 0], stopped.stderr);

  writeFileSync(
    join(cwd, 'stack.json'),
    JSON.stringify({ nodes: [{ name: 'cache', server: 'redis' }] }),
  );
  npm('exec --no -- backtab bundle stack.json site');
  for (const file of ['index.html', 'licenses/musl.txt', 'licenses/redis/LICENSE'])
    assert.equal(globSync(`site/${file}`, { cwd }).length, 1, file);
  if (values.wrappers) tryWrappers(cwd);
  console.log(`The packages work on ${process.platform} with Node.js ${process.version}.`);
} finally {
  rmSync(cwd, { recursive: true, maxRetries: 10 });
}
