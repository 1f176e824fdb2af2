/**
 * Programs that test the C library and the kernel. Linux is the reference: a program that does not
 * depend on the machine must print the same as its native build.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FaultyStore, MemoryStore, openDisk } from '../../shim/src/disk/index.ts';
import { testHost } from '../../shim/src/host/testing/hosts.ts';
import type { OutputSink } from '../../shim/src/wasi/standard-streams.ts';
import { createFilesystem } from '../../shim/src/wasi/filesystem.ts';
import {
  build,
  drivers,
  programs,
  run,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const portable = [
  'addresses.c',
  'atomics.c',
  'clocks.cc',
  'copies.c',
  'errors.c',
  'exceptions.cc',
  'extras.c',
  'files.cc',
  'interrupted.c',
  'interrupted_thread.c',
  'jumps.c',
  'library.c',
  'locks.c',
  'lone_locks.c',
  'pipes.c',
  'posix_threads.c',
  'queues.c',
  'signals.c',
  'sockets.cc',
  'temporary.c',
  'thread_corners.c',
  'thread_local.cc',
  'thread_malloc.c',
  'thread_throws.cc',
  'threads.cc',
  'threads_files.cc',
];

for (const source of portable) {
  test(`${source} prints what it prints on Linux`, async (t) => {
    const directory = temporaryDirectory(t);
    const native = join(directory, 'native');
    const [compiler, ...flags] = source.endsWith('.cc') ? ['g++', '-std=c++20'] : ['gcc'];
    const inputs = [join(programs, source), '-latomic'];
    await runOk(compiler, [...flags, '-D_GNU_SOURCE', ...inputs, '-o', native]);
    const expected = await run(native, [], { cwd: directory });
    const { stdout, stderr, outcome } = await runProgram(await build(t, source));
    assert.equal(stdout, expected.stdout);
    assert.equal(stderr, expected.stderr);
    assert.deepEqual(outcome, { kind: 'exit', status: expected.status });
    assert.notEqual(stdout, '');
  });
}

// Linux cannot say: glibc 2.36 does the same, and 2.41 waits for the lock.
test('a program ends although a thread holds its output, which is not lost', async (t) => {
  const { stdout, outcome } = await runProgram(await build(t, 'held_stream.c'));
  assert.equal(stdout, 'the end\n');
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
});

test('close_range does not close the descriptors of other threads in place of a copy', async (t) => {
  const { stdout } = await runProgram(await build(t, 'unshared_range.c'));
  assert.equal(stdout, 'alone: refused 0, open 0\nthread: refused 1, open 1\n');
});

test('atomic operations are right however they are compiled', async (t) => {
  const { stdout } = await runProgram(await build(t, 'atomics.c'));
  // Operands are in other places, and code with debug information keeps its own.
  for (const flags of [['-O2'], ['-g']]) {
    assert.equal((await runProgram(await build(t, 'atomics.c', flags))).stdout, stdout);
  }
});

test('exceptions and jumps work with link-time optimization', async (t) => {
  const lto = ['-flto'];
  const exceptions = await runProgram(await build(t, 'exceptions.cc', lto));
  assert.match(exceptions.stdout, /^destroyed even\n[^]*bad cast\n$/);
  assert.deepEqual(exceptions.outcome, { kind: 'exit', status: 0 });
  const jumps = await runProgram(await build(t, 'jumps.c', lto));
  assert.match(jumps.stdout, /setjmp 1 round 3\n[^]*sigsetjmp 5\n$/);
});

test('a program is an ordinary user with fixed accounts', async (t) => {
  const { stdout } = await runProgram(await build(t, 'accounts.c'));
  assert.deepEqual(stdout.split('\n'), [
    '1000 1000 1000 1000 1',
    'user / /bin/sh user',
    '65534 1',
    '1 0 1 user',
    '0 1',
    'root 1',
    '3',
    '0 -1 1',
    '-1 1',
    '1 0',
    '/',
    '0 1024',
    '',
  ]);
});

test('terminal settings follow isatty, and the system log is standard error', async (t) => {
  const program = await build(t, 'terminal.c');
  const redirected = await runProgram(program);
  assert.equal(redirected.stdout, '0 -1 -1 -1\n');
  assert.equal(redirected.stderr, 'terminal: 7 percent\n');
  const attached = await runProgram(program, { terminal: true, env: { LINES: '50' } });
  assert.equal(attached.stdout, '1 0 0 -1\n50 80\n1 0\n');
});

test('a full disk is ENOSPC, loses nothing, and goes on when there is room', async (t) => {
  const store = new FaultyStore(testHost, new MemoryStore());
  store.inject({ capacity: 2 << 20 });
  const { stdout } = await runProgram(await build(t, 'full.c'), {}, store);
  assert.deepEqual(stdout.trimEnd().split('\n'), [
    'write: ENOSPC',
    'fsync: ENOSPC',
    'append: ENOSPC',
    'whole: 1',
    'ftruncate: ok',
    'unlink: ok',
    'close: ok',
    'fsync: ok',
    'write: ok',
    'fsync: ok',
  ]);
});

test('a file keeps its mode for the next program on the disk', async (t) => {
  const program = await build(t, 'kept_modes.c');
  const store = new MemoryStore();
  assert.equal((await runProgram(program, {}, store)).stdout, '');
  assert.equal((await runProgram(program, {}, store)).stdout, '100751\n');
});

test('what is changed in memory that a file is mapped into lasts', async (t) => {
  const program = await build(t, 'kept_mapping.c');
  const store = new MemoryStore();
  assert.equal((await runProgram(program, {}, store)).stdout, '');
  assert.equal((await runProgram(program, {}, store)).stdout, 'there\n');
});

test('standard input that must not wait does not', async (t) => {
  const program = await build(t, 'nonblocking_input.c');
  // As a terminal where somebody types once the program waits for it.
  let typed = new Uint8Array();
  const stdin = {
    ready: () => typed.length > 0,
    watch(callback: () => void) {
      typed = new TextEncoder().encode('typed');
      const timer = setTimeout(callback);
      return () => clearTimeout(timer);
    },
    take: (limit: number) => typed.subarray(0, limit),
  };
  const { stdout } = await runProgram(program, { stdin });
  assert.equal(stdout, 'shared flag 1\nread -1 1\npoll 1\nread 5 typed\n');
});

test('files of two disks are not taken for one', async (t) => {
  const program = await build(t, 'two_disks.c');
  const [root, other] = [
    await openDisk(testHost, new MemoryStore()),
    await openDisk(testHost, new MemoryStore()),
  ];
  const mounts = [
    { path: '/', disk: root },
    { path: '/other', disk: other },
  ];
  const { stdout } = await runProgram(program, {
    filesystem: createFilesystem({ host: testHost, mounts }),
  });
  assert.equal(stdout, 'same number 1, same disk 0\nlocks 0 0 -1\nfchdir 0 /other/below\n');
  await Promise.all([root.close(), other.close()]);
});

test('dup2 takes no other numbers, however many files are open', async (t) => {
  const { stdout } = await runProgram(await build(t, 'duplicates.c'));
  assert.equal(stdout, 'dup2: 900\nfree again: 1\n');
});

test('calls that start a process fail with ENOSYS', async (t) => {
  const { stdout } = await runProgram(await build(t, 'failing.c'));
  const calls = `fork vfork execve execv execvp execvpe fexecve execl execle execlp posix_spawn
    posix_spawnp system popen`.split(/\s+/);
  assert.deepEqual(stdout.trimEnd().split('\n'), [
    ...calls.map((call) => `${call} ENOSYS`),
    'shell 0',
    'dlopen libz.so: not linked into this program; link the program with -Wl,--dlopen=FILE',
  ]);
});

test('every header and function of earlier releases compiles and links', async (t) => {
  const text = readFileSync(join(programs, 'released_names.txt'), 'utf8');
  const words = text.replace(/^#.*/, '').trim().split(/\s+/);
  const headers = words.filter((word) => word.endsWith('.h'));
  const names = words.filter((word) => !word.endsWith('.h'));
  assert.ok(headers.length > 100 && names.length > 1000);
  const source = join(temporaryDirectory(t), 'names.c');
  const includes = headers.map((header) => `#include <${header}>\n`).join('');
  // A macro, such as errno, need not have an address.
  const uses = names.map((name) => `#ifndef ${name}\nused = &${name};\n#endif\n`).join('');
  writeFileSync(source, `${includes}const void *volatile used;\nint main(void) {\n${uses}}\n`);
  await runOk(drivers.cc, ['-D_GNU_SOURCE', '-Werror', source, '-o', `${source}.wasm`]);
});

test('headers supply the names that they supplied in earlier releases', async () => {
  const lines = readFileSync(join(programs, 'released_headers.txt'), 'utf8').trim().split('\n');
  for (const line of lines.filter((each) => !each.startsWith('#'))) {
    const [mode = '', header, ...expressions] = line.split(' ');
    const stdin = `#include <${header}>\nvoid use(void) { (void)(${expressions.join(' ')}); }\n`;
    const flags = [mode, '-Werror', '-Wno-unused-value', '-fsyntax-only', '-xc', '-'];
    await runOk(drivers.cc, flags, { stdin });
  }
});

test('a program in ISO C may define the structures of POSIX', async () => {
  const stdin = '#include <stdio.h>\nstruct iovec { int own; };\nstruct timeval { int own; };\n';
  await runOk(drivers.cc, ['-std=c11', '-fsyntax-only', '-xc', '-'], { stdin });
});

test("wasi-libc's functions for the environment and for paths work", async (t) => {
  const { stdout } = await runProgram(await build(t, 'wasi_libc.c'), { env: { KEPT: 'first' } });
  assert.deepEqual(stdout.trim().split('\n'), [
    'KEPT=first',
    '/: [] . 0',
    'one: [] one 0',
    'two: [] one/two 0',
    'two: ERANGE',
    '/one/none: [] one/none -1',
  ]);
});

test('timer_create and getaddrinfo link neither threads nor UDP', async (t) => {
  const source = join(temporaryDirectory(t), 'timer.c');
  writeFileSync(
    source,
    `#include <netdb.h>
    #include <signal.h>
    #include <time.h>
    int main(void) {
      struct addrinfo hints = {.ai_flags = AI_ADDRCONFIG}, *found;
      struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1};
      timer_t timer;
      return timer_create(CLOCK_MONOTONIC, &event, &timer) || getaddrinfo("::1", 0, &hints, &found);
    }`,
  );
  await runOk(drivers.cc, ['-O1', '--no-component', source, '-o', `${source}.wasm`]);
  assert.equal(
    /pthread_create|UdpSocket/.exec(readFileSync(`${source}.wasm`, 'latin1'))?.[0],
    undefined,
  );
  assert.deepEqual((await runProgram(`${source}.wasm`)).outcome, { kind: 'exit', status: 0 });
});

/** An output that gets room for `size` bytes whenever a program waits for it; closed without a size. */
function slowOutput(size: number | undefined, writes: string[]): OutputSink {
  let room = size;
  return {
    ready: () => room !== 0,
    room: () => room,
    watch(callback) {
      const timer = setTimeout(() => {
        room = size;
        callback();
      });
      return () => clearTimeout(timer);
    },
    write(bytes) {
      room = (room ?? 0) - bytes.length;
      writes.push(new TextDecoder().decode(bytes));
    },
  };
}

test('standard output behaves as a pipe', async (t) => {
  const program = await build(t, 'output.c');
  const cases: [way: string, room: number | undefined, string[], stderr: string, number][] = [
    ['blocking', 100, ['one two three'], '13 ok\n', 0],
    ['blocking', 5, ['one t', 'wo th', 'ree'], '13 ok\n', 0],
    ['blocking', undefined, [], '', 141],
    ['ignore SIGPIPE', undefined, [], '-1 Broken pipe\n', 0],
    [
      'nonblocking',
      5,
      ['one t', '!'],
      '5 ok\n-1 Resource temporarily unavailable\n1 ok\n1 ok\n',
      0,
    ],
  ];
  for (const [way, room, expected, stderr, status] of cases) {
    const writes: string[] = [];
    const result = await runProgram(program, { args: [way], stdout: slowOutput(room, writes) });
    assert.deepEqual(
      [writes, result.stderr, result.outcome],
      [expected, stderr, { kind: 'exit', status }],
    );
  }
});

test('standard input is a pipe or the terminal, and is read to its end', async (t) => {
  const program = await build(t, 'input.c');
  const stdin = `abc${'x'.repeat(100_000)}`;
  const piped = await runProgram(program, { stdin });
  assert.equal(piped.stdout, 'pipe\nNo such device or address\nabc 1 100000 1 1\n');
  const attached = await runProgram(program, { stdin, terminal: true });
  assert.equal(attached.stdout, '/dev/tty\nabc 1 100000 1 0\n');
  assert.equal(attached.stderr, 'to the terminal\n');
});

test("a disk's own accounts and time zones take precedence", async (t) => {
  const { stdout, stderr } = await runProgram(await build(t, 'own_etc.c'));
  assert.equal(stderr, '');
  assert.deepEqual(stdout.trimEnd().split('\n'), [
    'Europe/Berlin +0200 CEST',
    'AAA3BBB -0200 BBB',
    'user',
    '/:',
    'server www',
    '/etc: passwd',
    'Japan +0500 OWN',
  ]);
});

const destroyed = 'atexit\nglobal destroyed\n';
const endings: [way: string, argument: string, status: number, stdout: string][] = [
  ['return', '0', 0, `local destroyed\n${destroyed}`],
  ['return', '42', 42, `local destroyed\n${destroyed}`],
  ['return', '255', 255, `local destroyed\n${destroyed}`],
  ['return', '256', 0, `local destroyed\n${destroyed}`],
  ['exit', '1', 1, destroyed],
  ['exit', '7', 7, destroyed],
  ['_exit', '9', 9, ''],
  ['_Exit', '200', 200, ''],
  ['quick_exit', '3', 3, ''],
  // As a shell reports SIGTERM.
  ['raise', '15', 143, ''],
];

test('every way to exit gives its status, and destructors run as they should', async (t) => {
  const program = await build(t, 'status.cc');
  for (const [way, argument, status, stdout] of endings) {
    const result = await runProgram(program, { args: [way, argument] });
    assert.deepEqual(result.outcome, { kind: 'exit', status }, `${way} ${argument}`);
    assert.equal(result.stdout, stdout, `${way} ${argument}`);
  }
});

test('abort traps with the names of functions', async (t) => {
  const { outcome } = await runProgram(await build(t, 'status.cc'), { args: ['abort'] });
  assert.ok(outcome.kind === 'trap');
  assert.match(outcome.stack, /status\.wasm\.abort[^]*\.main/);
});

test('an exception that nobody catches is named', async (t) => {
  const { stderr, outcome } = await runProgram(await build(t, 'status.cc'), { args: ['throw'] });
  assert.equal(outcome.kind, 'trap');
  assert.match(stderr, /uncaught exception of type std::runtime_error: nobody catches this/);
});

test('a thread that uses up its stack ends the program with a message', async (t) => {
  const program = await build(t, 'overflow.c');
  const { stdout, stderr, outcome } = await runProgram(program);
  assert.equal(stdout, '5050\n');
  assert.match(stderr, /^stack overflow in thread digger; /);
  assert.ok(outcome.kind === 'trap');
  assert.match(outcome.stack, /\.fill /);
});

test('creating threads fails at the limit, and ended threads leave nothing behind', async (t) => {
  const { stdout } = await runProgram(await build(t, 'thread_limits.c'));
  assert.equal(stdout, '20000 with EPERM\n5000 detached\n8192 at once, EAGAIN: 1\n');
});
