/** The compiler drivers as build tools use them. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  drivers,
  lean,
  programs,
  root,
  run,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const archiver = join(root, '.toolchain/llvm/bin/llvm-ar');

const hello = '#include <stdio.h>\nint main(void) { puts("hello"); return 0; }\n';

/** The core imports of a program, as `module name`. */
function coreImports(path: string): string[] {
  const module = new WebAssembly.Module(readFileSync(path));
  return WebAssembly.Module.imports(module).map(({ module, name }) => `${module} ${name}`);
}

test('one call compiles and links a component, and says nothing', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'hello.c'), hello);
  const { stdout, stderr } = await runOk(drivers.cc, ['hello.c'], { cwd: directory });
  assert.equal(stdout + stderr, '');
  const program = join(directory, 'a.out');
  assert.deepEqual([...readFileSync(program).subarray(0, 8)], [0, 0x61, 0x73, 0x6d, 13, 0, 1, 0]);
  // configure scripts look for this.
  assert.notEqual(statSync(program).mode & 0o111, 0);
  assert.equal((await runProgram(program)).stdout, 'hello\n');
});

test('`backtab cc` and `backtab c++` are the drivers', async () => {
  for (const name of ['cc', 'c++']) {
    const { stdout } = await runOk(join(root, 'backtab'), [name, '--version']);
    assert.match(stdout, /clang version/);
  }
});

test('objects, archives and sources link together', async (t) => {
  const directory = temporaryDirectory(t);
  const file = (name: string, text: string) => writeFileSync(join(directory, name), text);
  file('one.c', 'int one(void) { return 1; }\n');
  file('two.c', 'int two(void) { return 2; }\n');
  file(
    'main.cc',
    '#include <iostream>\nextern "C" { int one(); int two(); }\n' +
      'int main() { std::cout << one() + two() << "\\n"; }\n',
  );
  const options = { cwd: directory };
  await runOk(drivers.cc, ['-c', 'one.c', 'two.c'], options);
  await runOk(archiver, ['rcs', 'libtwo.a', 'two.o'], options);
  const args = [
    lean,
    'main.cc',
    'one.o',
    '-L.',
    '-ltwo',
    '-lm',
    '-lpthread',
    '-pthread',
    '-o',
    'sum',
  ];
  await runOk(drivers.cxx, args, options);
  assert.equal((await runProgram(join(directory, 'sum'))).stdout, '3\n');
});

test('main may be in a library', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'main.c'), 'int main(int count, char **v) { return !*v + count; }');
  const options = { cwd: directory };
  await runOk(drivers.cc, ['-c', 'main.c'], options);
  await runOk(archiver, ['rcs', 'libmain.a', 'main.o'], options);
  await runOk(drivers.cc, ['-L.', '-lmain', '-o', 'program'], options);
  const { outcome } = await runProgram(join(directory, 'program'));
  assert.deepEqual(outcome, { kind: 'exit', status: 1 });
});

test('make builds with its implicit rules', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'hello.c'), hello);
  const env = { CC: `'${root}/backtab' cc` };
  await runOk('make', ['--environment-overrides', 'hello'], { cwd: directory, env });
  assert.equal((await runProgram(join(directory, 'hello'))).stdout, 'hello\n');
});

test('response files are read, also long ones', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'with space.c'), 'int main(void) { return VALUE; }\n');
  const macros = Array.from({ length: 9000 }, (_, i) => `-DUNUSED_MACRO_NUMBER_${i}=1`);
  writeFileSync(
    join(directory, 'arguments'),
    `-DVALUE=5 "with space.c"\n${macros.join('\n')}\n-o 'out put.wasm'`,
  );
  await runOk(drivers.cc, ['@arguments'], { cwd: directory });
  const { outcome } = await runProgram(join(directory, 'out put.wasm'));
  assert.deepEqual(outcome, { kind: 'exit', status: 5 });
});

test('what does not link goes through clang unchanged', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'hello.c'), hello);
  const options = { cwd: directory };
  assert.match((await runOk(drivers.cc, ['-E', 'hello.c'], options)).stdout, /int main\(void\)/);
  assert.match((await runOk(drivers.cc, ['-M', 'hello.c'], options)).stdout, /^hello\.o: hello\.c/);
  assert.match((await runOk(drivers.cc, ['-v'], options)).stderr, /wasm32-unknown-wasip2/);
  assert.equal((await runOk(drivers.cc, ['-dumpmachine'])).stdout, 'wasm32-unknown-linux-musl\n');
  assert.match((await runOk(drivers.cc, ['-Wl,--version'])).stdout, /LLD \d+/);
  const libc = (await runOk(drivers.cc, ['-print-file-name=libc.a'])).stdout.trim();
  assert.ok(existsSync(libc), libc);
  await runOk(drivers.cc, ['-c', '-MD', '-MF', 'hello.d', 'hello.c', '-o', 'x.o'], options);
  assert.ok(existsSync(join(directory, 'x.o')));
  assert.match(readFileSync(join(directory, 'hello.d'), 'utf8'), /^x\.o: hello\.c/);
});

test('a failed link leaves nothing behind, not even an older program', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'x.c'), 'int missing(void);\nint main(void) { missing(); }\n');
  writeFileSync(join(directory, 'a.out'), 'older');
  const result = await run(drivers.cc, ['x.c'], { cwd: directory });
  assert.notEqual(result.status, 0);
  assert.match(result.stderr, /undefined symbol: missing/);
  assert.ok(!existsSync(join(directory, 'a.out')));
});

test('calls that can only fail are named once each, and only where they are used', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(
    join(directory, 'x.c'),
    '#include <unistd.h>\n#include <stdlib.h>\n' +
      'void unused(void) { system("x"); }\n' +
      'int main(void) { return fork() + fork() + execl("x", "x", (char *)0); }\n',
  );
  const { stderr } = await runOk(drivers.cc, ['-O0', '-fno-processes', 'x.c'], { cwd: directory });
  assert.deepEqual(stderr.trimEnd().split('\n'), [
    'backtab-cc: note: this program calls execl(), which always fails here (ENOSYS), because it is linked with -fno-processes',
    'backtab-cc: note: this program calls fork(), which always fails here (ENOSYS), because it is linked with -fno-processes',
  ]);
});

test('only a program that can make threads has what they need', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(
    join(directory, 'one.cc'),
    '#include <mutex>\n#include <thread>\nthread_local int count;\nstd::mutex m;\n' +
      'int main() { std::lock_guard lock(m); std::this_thread::yield(); return ++count - 1; }\n',
  );
  writeFileSync(
    join(directory, 'two.cc'),
    '#include <thread>\nint main() { std::thread([] {}).join(); }\n',
  );
  for (const [program, threads] of [
    ['one', false],
    ['two', true],
  ] as const) {
    const args = [lean, '--no-component', '-pthread', `${program}.cc`, '-o', program];
    assert.equal((await runOk(drivers.cxx, args, { cwd: directory })).stderr, '');
    const imports = coreImports(join(directory, program));
    assert.equal(imports.includes('$root [thread-new-indirect-v0]'), threads);
  }
});

test('a small program links and imports only what it uses', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'hello.c'), hello);
  await runOk(drivers.cc, ['-O2', '-Wl,-Map,map', 'hello.c'], { cwd: directory });
  const map = readFileSync(join(directory, 'map'), 'utf8');
  assert.match(map, / __kernel_writev$/m);
  assert.doesNotMatch(map, / __kernel_(openat|ppoll_time64|socket|mmap2)$/m);
  assert.doesNotMatch(
    readFileSync(join(directory, 'a.out'), 'latin1'),
    /wasi:(sockets|filesystem)/,
  );
});

test('objects for another C library are refused, in every form', async (t) => {
  const directory = temporaryDirectory(t);
  const options = { cwd: directory };
  writeFileSync(join(directory, 'part.c'), 'int part(void) { return 2; }\n');
  writeFileSync(join(directory, 'main.c'), 'int part(void);\nint main(void) { return part(); }\n');
  const clang = join(root, '.toolchain/llvm/bin/clang');
  const earlier = ['--target=wasm32-wasip2', '-matomics', '-c', 'part.c', '-o'];
  await runOk(clang, [...earlier, 'earlier.o'], options);
  await runOk(clang, [...earlier, 'bitcode.o', '-flto'], options);
  await runOk(drivers.cc, ['-c', 'main.c'], options);
  await runOk(archiver, ['rcs', 'libmixed.a', 'main.o', 'earlier.o'], options);
  await runOk(archiver, ['rcsT', 'thin.a', 'main.o', 'earlier.o'], options);
  for (const inputs of ['earlier.o', 'bitcode.o', '-L. -lmixed', 'thin.a', '-r earlier.o']) {
    const { status, stderr } = await run(drivers.cc, ['main.o', ...inputs.split(' ')], options);
    assert.equal(status, 1, inputs);
    assert.match(stderr, /error: \S+\.[oa] was compiled for another C library.*recompile it/);
  }

  // Our own are accepted, also by way of assembly and bitcode.
  await runOk(drivers.cc, ['-S', 'part.c'], options);
  await runOk(drivers.cc, ['-flto', '-c', 'main.c'], options);
  await runOk(drivers.cc, ['main.o', 'part.s'], options);
  const { outcome } = await runProgram(join(directory, 'a.out'));
  assert.deepEqual(outcome, { kind: 'exit', status: 2 });
});

test("the build machine's headers are not found, even where a build names them", async () => {
  const args = ['-E', '-I/usr/include', '-xc', '-'];
  const { stderr } = await run(drivers.cc, args, {
    stdin: '#include <stdc-predef.h>\n#include <gconv.h>\n',
  });
  assert.ok(existsSync('/usr/include/gconv.h'));
  assert.match(stderr, /'gconv\.h' file not found/);
});

test('the tools have the names that configure --host looks for', async (t) => {
  const directory = temporaryDirectory(t);
  const tool = (name: string, ...args: string[]) =>
    runOk(join(root, `.toolchain/bin/wasm32-unknown-linux-musl-${name}`), args, { cwd: directory });
  writeFileSync(join(directory, 'hello.c'), hello);
  await tool('gcc', '-g', '-c', 'hello.c');
  await tool('ar', 'rc', 'libhello.a', 'hello.o');
  await tool('strip', '--strip-unneeded', 'libhello.a');
  await tool('ranlib', 'libhello.a');
  assert.match((await tool('nm', 'libhello.a')).stdout, /U puts/);
  await tool('g++', 'libhello.a', '-lrt', '-ldl', '-lwasi-emulated-signal');
  await tool('strip', 'a.out');
  assert.equal((await runProgram(join(directory, 'a.out'))).stdout, 'hello\n');
});

test('a project has its own headers where the library has some of that name', async (t) => {
  const directory = temporaryDirectory(t);
  mkdirSync(join(directory, 'own/sys'), { recursive: true });
  writeFileSync(join(directory, 'own/sys/queue.h'), '#define OWN 5\n');
  writeFileSync(join(directory, 'x.c'), '#include <sys/queue.h>\nint own = OWN;\n');
  await runOk(drivers.cc, ['-c', '-isystem', 'own', 'x.c'], { cwd: directory });
});

test('the library itself refers to none of them', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(
    join(directory, 'x.c'),
    '#include <fcntl.h>\n#include <netdb.h>\n#include <signal.h>\n#include <sys/ioctl.h>\n' +
      '#include <stdio.h>\n#include <sys/stat.h>\n' +
      'int main(void) { struct addrinfo *a; struct winsize w; return fcntl(0, F_GETFD) + ' +
      'ioctl(0, TIOCGWINSZ, &w) + chmod("x", 0) + getaddrinfo("x", 0, 0, &a) + raise(0) + ' +
      '(tmpfile() == 0); }\n',
  );
  const { stderr } = await runOk(drivers.cc, ['x.c'], { cwd: directory });
  assert.equal(stderr, '');
});

test("a program's own function of such a name is not mistaken for the library's", async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(
    join(directory, 'x.c'),
    'int system(const char *text) { return text[0]; }\nint main(void) { return system("*"); }\n',
  );
  const { stderr } = await runOk(drivers.cc, ['-O0', '-fno-builtin', 'x.c'], { cwd: directory });
  assert.equal(stderr, '');
  const { outcome } = await runProgram(join(directory, 'a.out'));
  assert.deepEqual(outcome, { kind: 'exit', status: 42 });
});

test('a program replaces a function of the library and uses its neighbour', async (t) => {
  const directory = temporaryDirectory(t);
  const file = (name: string, text: string) => writeFileSync(join(directory, name), text);
  file('rand.c', 'int rand(void) { return 42; }\n');
  file('main.c', '#include <stdlib.h>\nint main(void) { srand(1); return rand(); }\n');
  const options = { cwd: directory };
  assert.equal((await runOk(drivers.cc, ['main.c', 'rand.c'], options)).stderr, '');
  const { outcome } = await runProgram(join(directory, 'a.out'));
  assert.deepEqual(outcome, { kind: 'exit', status: 42 });
  const twice = await run(drivers.cc, ['main.c', 'rand.c', 'rand.c'], options);
  assert.match(twice.stderr, /error: duplicate symbol: rand/);
});

for (const name of ['system_calls', 'wasi_bindings']) {
  test(`${name}.c passes its own checks`, async (t) => {
    const program = join(temporaryDirectory(t), 'program.wasm');
    const source = join(import.meta.dirname, 'libc', `${name}.c`);
    assert.equal((await runOk(drivers.cc, ['-Wall', source, '-o', program])).stderr, '');
    const { stderr, outcome } = await runProgram(program, { args: ['argument'] });
    assert.deepEqual({ stderr, outcome }, { stderr: '', outcome: { kind: 'exit', status: 0 } });
  });
}

test('--no-component gives the core module, with exit statuses and without preview 1', async (t) => {
  const core = join(temporaryDirectory(t), 'core.wasm');
  await runOk(drivers.cxx, [lean, '--no-component', join(programs, 'sockets.cc'), '-o', core]);
  const imports = coreImports(core);
  assert.ok(imports.includes('wasi:cli/exit@0.2.6 exit-with-code'));
  assert.ok(imports.some((name) => name.includes('[method]tcp-socket.start-connect')));
  assert.deepEqual(
    imports.filter((name) => !name.startsWith('wasi:')),
    [],
  );
  const { outcome } = await runProgram(core);
  assert.deepEqual(outcome, { kind: 'exit', status: 0 });
});

/** A C++ program that uses much of the library, and has it throw when given an argument. */
const text = `#include <iostream>
#include <map>
#include <sstream>
#include <string>
int main(int count, char **) {
  std::map<std::string, int> lengths;
  std::istringstream words("one three");
  for (std::string word; words >> word;) lengths[word] = word.size();
  for (const auto &[word, length] : lengths) std::cout << word << ' ' << length << std::endl;
  return std::stoi(count == 1 ? "0" : "none");
}
`;

test('a program compiled without exceptions runs in hosts that know none', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'text.cc'), text);
  const options = { cwd: directory };
  const flags = [lean, '-std=c++20', '-O1'];
  const jco = join(root, 'node_modules/.bin/jco');
  const without = [...flags, '-fno-exceptions', '-fno-rtti', '-xc++', '-', '-o', 'without.wasm'];
  await runOk(drivers.cxx, without, { ...options, stdin: text });
  const elsewhere = await runOk(process.execPath, [jco, 'run', 'without.wasm'], {
    ...options,
    env: { EMPTY: '' },
  });
  assert.equal(elsewhere.stdout, 'one 3\nthree 5\n');

  // One with exceptions is what such a host refuses, or this test would show nothing.
  await runOk(drivers.cxx, [...flags, 'text.cc', '-o', 'with.wasm'], options);
  const refused = await run(process.execPath, [jco, 'run', 'with.wasm'], options);
  assert.match(refused.stdout + refused.stderr, /exceptions proposal not enabled/);

  // What the library throws ends both in the same way.
  for (const program of ['without.wasm', 'with.wasm']) {
    const { stdout, stderr, outcome } = await runProgram(join(directory, program), { args: ['x'] });
    assert.equal(stdout, 'one 3\nthree 5\n');
    assert.match(stderr, /uncaught exception of type std::invalid_argument: stoi: no conversion/);
    assert.equal(outcome.kind, 'trap');
  }
});

test('the C library and the kernel define each symbol once, and all that they use', async (t) => {
  const directory = temporaryDirectory(t);
  // The library has adapters with the names of main's other forms.
  writeFileSync(join(directory, 'x.c'), 'int main(int count, char **v, char **e) { return 0; }\n');
  const all = ['-Wl,--whole-archive', '-lc', '-lkernel', '-Wl,--no-whole-archive,--no-gc-sections'];
  const args = ['--no-component', '-fno-conservative-gc', '-Wl,--fatal-warnings', 'x.c', ...all];
  const { stderr } = await run(drivers.cc, args, { cwd: directory });
  assert.equal(stderr, '');
});

test('no part of libc++ needs exceptions', async (t) => {
  const program = join(temporaryDirectory(t), 'library.wasm');
  const libraries = await Promise.all(
    ['libc++.a', 'libunwind.a'].map(async (name) =>
      (await runOk(drivers.cxx, [`-print-file-name=${name}`])).stdout.trim(),
    ),
  );
  const tag = join(root, 'sdk/libc/jump/exception_tag.S');
  const all = ['-Wl,--whole-archive,--no-gc-sections,--no-entry,--allow-undefined'];
  const args = [
    '--no-component',
    '-nostdlib',
    '-mexception-handling',
    ...all,
    ...libraries,
    tag,
    '-o',
    program,
  ];
  await runOk(drivers.cxx, args);
  assert.ok(WebAssembly.validate(readFileSync(program)));
  const { stdout } = await runOk('llvm-objdump-22', ['--section-headers', program]);
  assert.match(stdout, / CODE /);
  assert.doesNotMatch(stdout, / TAG /);
});

test('an allocation that may fail gives null also without exceptions', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(
    join(directory, 'new.cc'),
    '#include <new>\nchar *volatile block;\nint main() {\n' +
      '  block = new (std::nothrow) char[3u << 30];\n  return block == nullptr ? 42 : 1;\n}\n',
  );
  await runOk(drivers.cxx, ['-fno-exceptions', 'new.cc'], { cwd: directory });
  const { outcome } = await runProgram(join(directory, 'a.out'));
  assert.deepEqual(outcome, { kind: 'exit', status: 42 });
});

test('exceptions stay when only a library of the program uses them', async (t) => {
  const directory = temporaryDirectory(t);
  const options = { cwd: directory };
  writeFileSync(
    join(directory, 'library.cc'),
    '#include <stdexcept>\n#include <string>\nint parse(const char *text) {\n' +
      '  try { return std::stoi(text); } catch (const std::invalid_argument &) { return 7; }\n}\n',
  );
  writeFileSync(
    join(directory, 'main.cc'),
    'int parse(const char *);\nint main() { return parse("x"); }\n',
  );
  await runOk(drivers.cxx, [lean, '-c', 'library.cc'], options);
  await runOk('llvm-ar-22', ['rcs', 'liblibrary.a', 'library.o'], options);
  await runOk(drivers.cxx, [lean, '-fno-exceptions', 'main.cc', '-L.', '-llibrary'], options);
  const { outcome } = await runProgram(join(directory, 'a.out'));
  assert.deepEqual(outcome, { kind: 'exit', status: 7 });
});

test('--plain-exit does without exit-with-code', async (t) => {
  const directory = temporaryDirectory(t);
  const core = join(directory, 'core.wasm');
  writeFileSync(
    join(directory, 'exit.c'),
    'int main(int count, char **v) { return !v + count * 4; }',
  );
  await runOk(drivers.cc, ['--plain-exit', '--no-component', 'exit.c', '-o', core], {
    cwd: directory,
  });
  assert.deepEqual(
    coreImports(core).filter((name) => name.startsWith('wasi:cli/exit')),
    ['wasi:cli/exit@0.2.0 exit'],
  );
  assert.deepEqual((await runProgram(core)).outcome, { kind: 'exit', status: 1 });
});

test('names survive, debug information is kept when the link is given -g', async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'hello.c'), hello);
  const sections = async (...flags: string[]) => {
    const core = join(directory, 'core.wasm');
    await runOk(drivers.cc, [...flags, '--no-component', 'hello.c', '-o', core], {
      cwd: directory,
    });
    const module = new WebAssembly.Module(readFileSync(core));
    return ['name', '.debug_info'].map(
      (name) => WebAssembly.Module.customSections(module, name).length,
    );
  };
  assert.deepEqual(await sections('-O2'), [1, 0]);
  assert.deepEqual(await sections('-g'), [1, 1]);
  assert.deepEqual(await sections('-O2', '-s'), [0, 0]);
});

test('a changed program becomes a component without Node, the same as with it', async (t) => {
  const directory = temporaryDirectory(t);
  const options = { cwd: directory };
  const source = (text: string) => {
    writeFileSync(
      join(directory, 'x.cc'),
      `#include <iostream>\n#include <thread>
int main() { std::thread([] { std::cout << "${text}\\n"; }).join(); }\n`,
    );
  };
  source('first');
  await runOk(drivers.cxx, [lean, 'x.cc'], options);
  source('second and longer');
  await runOk(drivers.cxx, [lean, 'x.cc'], { ...options, env: { PATH: directory } });
  const program = join(directory, 'a.out');
  assert.equal((await runProgram(program)).stdout, 'second and longer\n');

  // The linker names a module after its file.
  mkdirSync(join(directory, 'core'));
  await runOk(drivers.cxx, [lean, '--no-component', 'x.cc', '-o', 'core/a.out'], options);
  const encoder = join(root, 'sdk/link/component.mjs');
  await runOk(process.execPath, [encoder, 'core/a.out', 'whole.wasm'], options);
  assert.ok(readFileSync(program).equals(readFileSync(join(directory, 'whole.wasm'))));
});

test('objects can be linked into one object', async (t) => {
  const directory = temporaryDirectory(t);
  const options = { cwd: directory };
  writeFileSync(
    join(directory, 'one.c'),
    '#include <stdatomic.h>\natomic_int count = 29;\nint one(void) { return ++count; }\n',
  );
  writeFileSync(
    join(directory, 'main.c'),
    'int one(void);\nint main(void) { return one() + 3; }\n',
  );
  await runOk(drivers.cc, ['-c', 'one.c', 'main.c'], options);
  await runOk(drivers.cc, ['-r', 'one.o', '-o', 'first.o'], options);
  await runOk(drivers.cc, ['-r', 'first.o', 'main.o', '-o', 'both.o'], options);
  await runOk(drivers.cc, ['both.o'], options);
  const { outcome } = await runProgram(join(directory, 'a.out'));
  assert.deepEqual(outcome, { kind: 'exit', status: 33 });
});

test('-frecursion-frames moves the addresses of variables at each level', async (t) => {
  const cwd = temporaryDirectory(t);
  const source = `#include <stdio.h>
    volatile long lowest;
    [[gnu::noinline]] long Here(void) { volatile char c = 0; volatile long at = (long)&c; return at; }
    int Odd(int n);
    [[gnu::noinline]] int Even(int n) { return n ? Odd(n - 1) * 3 % 7 : (lowest = Here(), 1); }
    [[gnu::noinline]] int Odd(int n) { return Even(n - 1) * 5 % 11; }
    int main(void) { long top = Here(); Even(20); printf("%ld %ld", top - lowest, top - Here()); }`;
  writeFileSync(join(cwd, 'deep.c'), source);
  await runOk(drivers.cc, ['-O1', '-frecursion-frames', 'deep.c'], { cwd });
  const [used, left] = (await runProgram(join(cwd, 'a.out'))).stdout.split(' ').map(Number);
  assert.ok(used !== undefined && used >= 10 * 128);
  assert.equal(left, 0);
});

test('a program runs that was linked with --no-gc-sections', async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'x.c'), 'int main(void) { return 7; }\n');
  await runOk(drivers.cc, ['-Wl,--no-gc-sections', 'x.c', '-o', 'x.wasm'], { cwd });
  assert.deepEqual((await runProgram(join(cwd, 'x.wasm'))).outcome, { kind: 'exit', status: 7 });
});

test('--coverage fails only if code is compiled with it, and names the options that work', async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'x.c'), hello);
  await runOk(drivers.cc, ['-c', 'x.c'], { cwd });
  for (const option of ['--coverage', '-fprofile-arcs']) {
    await runOk(drivers.cc, [option, 'x.o'], { cwd });
    assert.equal((await runProgram(join(cwd, 'a.out'))).stdout, 'hello\n');
    const { status, stderr } = await run(drivers.cc, [option, 'x.c'], { cwd });
    assert.equal(status, 1);
    assert.match(stderr, /needs gcov.* -fprofile-instr-generate -fcoverage-mapping/);
  }
});

for (const flags of ['-O0', '-O2', '-O2 -flto', '-O2 -flto=thin']) {
  test(`a table in a named section has the entries that no code names (${flags})`, async (t) => {
    const cwd = temporaryDirectory(t);
    const entry = '__attribute__((section("table")))';
    const files = {
      'one.c': `${entry} int one = 1;`,
      'two.c': `${entry} int two = 2, four = 4;
        __attribute__((used, section("other"))) static int eight = 8;
        char text[] = ", section ";`,
      'main.c': `extern int __start_table[], __stop_table[], __start_other[];
        int main(void) {
          int sum = *__start_other;
          for (int *each = __start_table; each != __stop_table; each++) sum += *each;
          return sum;
        }`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    await runOk(drivers.cc, [...flags.split(' '), ...Object.keys(files)], { cwd });
    assert.deepEqual((await runProgram(join(cwd, 'a.out'))).outcome, { kind: 'exit', status: 15 });
  });
}
