/** The build wrappers, each with the real tool on a small project. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { root, run, runOk, runProgram, temporaryDirectory } from '../../tests/support/sdk.ts';

const launcher = join(root, 'backtab');

/** A library with a pkg-config file, in a Makefile that names its own compiler and prefix. */
const library = {
  'answer/answer.h': 'int answer(void);\n',
  'answer/answer.c': 'int answer(void) { return 42; }\n',
  'answer/Makefile': `CC = gcc
PREFIX = ./wrong
install: answer.o
\t$(AR) rcs $(PREFIX)/lib/libanswer.a answer.o
\tcp answer.h $(PREFIX)/include
\tmkdir -p $(PREFIX)/lib/pkgconfig
\tprintf 'Name: answer\\nDescription:\\nVersion: 1\\nLibs: -lanswer\\n' >$(PREFIX)/lib/pkgconfig/answer.pc
`,
  'main.c': `#include <answer.h>
#include <stdio.h>
int main(void) { printf("%d\\n", answer()); }
`,
};

/** A project beside an empty prefix. */
function project(t: TestContext, files: Record<string, string>, prefixName = 'prefix') {
  const cwd = temporaryDirectory(t);
  for (const [name, text] of Object.entries({ ...library, ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text, { mode: 0o755 });
  }
  const prefix = join(cwd, prefixName);
  const env = {
    ...{ BACKTAB_PREFIX: prefix, MAKEFLAGS: undefined },
    ...{ XDG_CACHE_HOME: join(cwd, 'cache'), XDG_DATA_HOME: join(cwd, 'data') },
  };
  return {
    cwd,
    prefix,
    env,
    backtab: (...args: string[]) => runOk(launcher, args, { cwd, env }),
    assertAnswers: async (program: string): Promise<void> => {
      assert.equal((await runProgram(join(cwd, program))).stdout, '42\n');
    },
  };
}

test('make installs into a prefix with a space, where cc finds the library', async (t) => {
  const { backtab, prefix, assertAnswers } = project(t, {}, 'the prefix');
  await backtab('make', '-C', 'answer', 'install');
  assert(existsSync(join(prefix, 'lib/libanswer.a')));
  await backtab('cc', 'main.c', '-lanswer', '-o', 'main.wasm');
  await assertAnswers('main.wasm');
});

test("this machine's headers and pkg-config files are not found", async (t) => {
  const { cwd, env } = project(t, {
    'host.c': '#include <lmdb.h>\n',
    Makefile: `flags:\n\t$(CC) -I/usr/include -isystem /usr/include/ -E host.c
variable:\n\t$(CC) -E host.c
package:\n\tpkg-config --cflags lmdb\n`,
  });
  await runOk('make', ['flags', 'package'], { cwd });
  const misleading = { ...env, CPATH: '/usr/include', PKG_CONFIG_PATH: '/usr/lib/pkgconfig' };
  const expected = {
    flags: /'lmdb.h' file not found/,
    variable: /'lmdb.h' file not found/,
    package: /lmdb was not found/,
  };
  for (const [target, message] of Object.entries(expected)) {
    assert.match((await run(launcher, ['make', target], { cwd, env: misleading })).stderr, message);
  }
});

test('configure sets up an Autoconf project, which plain make then builds', async (t) => {
  const { backtab, cwd, prefix, assertAnswers } = project(t, {
    'configure.ac': `AC_INIT([main], [1])
AC_CANONICAL_HOST
AC_PROG_CC
AC_FUNC_MALLOC
AC_CHECK_LIB([answer], [answer])
AC_CHECK_LIB([lmdb], [mdb_version])
LDFLAGS=-Wl,--fatal-warnings
AC_CHECK_FUNC([killpg], [], [AC_MSG_ERROR([killpg is missing])])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT
`,
    'Makefile.in': `prefix = @prefix@
main.wasm:\n\t@CC@ @DEFS@ main.c @LIBS@ -o $@
show:\n\t@echo @host@ $(prefix) @LIBS@\n`,
  });
  for (const name of ['config.guess', 'config.sub']) {
    cpSync(join('/usr/share/misc', name), join(cwd, name));
  }
  await runOk('autoconf', [], { cwd });
  await backtab('make', '-C', 'answer', 'install');
  await backtab('configure', 'CFLAGS=-O0');
  const show = async (): Promise<string> => (await backtab('make', '-s', 'show')).stdout;
  assert.equal(await show(), `wasm32-unknown-linux-musl ${prefix} -lanswer\n`);
  await runOk('make', [], { cwd });
  await assertAnswers('main.wasm');

  writeFileSync(join(cwd, 'config.sub'), 'case $1 in *musl) exit 1;; esac; echo $1\n');
  await backtab('configure', './configure', '--prefix=/own', 'CFLAGS=-O0');
  assert.equal(await show(), 'wasm32-unknown-linux-gnu /own -lanswer\n');
});

test('another configure script can run its test programs', async (t) => {
  const { backtab } = project(t, {
    'probe.c': '#include <stdio.h>\nint main(void) { printf("%zu\\n", sizeof(long)); return 3; }\n',
    configure: '#!/bin/sh\n$CC probe.c -o probe && ./probe\necho "$? $*"\n',
  });
  assert.equal((await backtab('configure', '--own')).stdout, '4\n3 --own\n');
});

test('a build that asks for the machine gets the one that CC compiles for', async (t) => {
  const { backtab, cwd } = project(t, {
    ask: `#!/bin/bash
echo $(uname -m) $(uname -sm) $(uname -s) $(arch) $(getconf LONG_BIT) $(sh /usr/share/misc/config.guess)
`,
    Makefile:
      'all:\n\t./ask; echo $(MACHTYPE) $(shell $(CC) -dumpmachine)\n\tCC=$(CC_FOR_BUILD) ./ask\n',
  });
  assert.equal(
    (await backtab('make', '-s')).stdout,
    `wasm32 Linux wasm32 Linux wasm32 32 wasm32-unknown-linux-gnu
wasm32-unknown-linux-musl wasm32-unknown-linux-musl
${(await runOk('./ask', [], { cwd })).stdout}`,
  );
});

test('an Autoconf script that another script starts knows the target', async (t) => {
  const { backtab, cwd, env, prefix } = project(t, {
    configure: '#!/bin/sh\nexec real/configure -q "$@"\n',
    'real/configure.ac':
      'AC_INIT([main], [1])\nAC_CANONICAL_HOST\nAC_PROG_CC\necho $host $build $prefix $cross_compiling\nAC_OUTPUT\n',
  });
  for (const name of ['config.guess', 'config.sub']) {
    cpSync(join('/usr/share/misc', name), join(cwd, 'real', name));
  }
  await runOk('autoconf', [], { cwd: join(cwd, 'real') });
  const native = (await runOk('./configure', [], { cwd })).stdout;
  // The machine's compiler may name another vendor than config.guess does.
  const machine = (await runOk('cc', ['-dumpmachine'])).stdout.trim();
  const build = (await runOk('sh', ['real/config.sub', machine], { cwd })).stdout.trim();
  const triples = `wasm32-unknown-linux-musl ${build}`;
  assert.equal((await backtab('configure')).stdout, `${triples} ${prefix} no\n`);
  assert.equal((await backtab('env', './configure', 'CC=cc')).stdout, native);
  assert.equal((await backtab('env', 'env', '-u', 'CC', './configure')).stdout, native);
  await backtab('configure', '--config-cache');
  await backtab('env', './config.status', '--recheck');
  const crossing = { cwd, env: { ...env, BACKTAB_RUN_PROGRAMS: '0' } };
  const { stdout } = await runOk(launcher, ['env', './configure'], crossing);
  assert.equal(stdout, `${triples} NONE yes\n`);
});

test('uname names the target when CMake or Meson configure again', async (t) => {
  const { backtab, cwd } = project(t, {
    'CMakeLists.txt':
      'cmake_minimum_required(VERSION 3.20)\nproject(a NONE)\nexecute_process(COMMAND uname -m)\n',
    'meson.build': "project('a')\nmessage(run_command(find_program('uname'), '-m').stdout())\n",
  });
  await backtab('cmake', '-B', 'one');
  assert.match((await runOk('cmake', ['one'], { cwd })).stdout, /^wasm32$/m);
  await backtab('meson', 'setup', 'two');
  const { stdout } = await runOk('meson', ['setup', '--reconfigure', 'two'], { cwd });
  assert.match(stdout, /Message: wasm32/);
});

const standIn = `#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
int main(int argc, char **argv) {
  if (!strcmp(argv[1], "name")) printf("%s %s\\n", argv[0], getenv("WORD"));
  if (!strcmp(argv[1], "file")) fputs("written\\n", fopen(argv[2], "w"));
  if (!strcmp(argv[1], "copy")) for (int c; (c = getchar()) != EOF;) putchar(c);
  if (!strcmp(argv[1], "write")) return puts("x") < 0 || fflush(stdout);
  if (!strcmp(argv[1], "raise")) raise(atoi(argv[2]));
  if (!strcmp(argv[1], "exit")) return atoi(argv[2]);
  if (!strcmp(argv[1], "spin")) for (puts("up"), fflush(stdout);;) {}
}
`;

test('under env, a linked program runs like a native one, and nothing is left behind', async (t) => {
  const { backtab, cwd } = project(t, {
    'tool.c': standIn,
    'build.sh': `#!/bin/sh
$CC tool.c -o linked && mkdir bin && install -s linked bin/tool
PATH=$PWD/bin:$PATH
env -i WORD=kept sh -c 'bin/tool name'
tool file 'a file'; cat 'a file'
seq 300000 >numbers; cat numbers | tool copy | cmp - numbers && echo copied
echo unread | { tool exit 3; echo $?; cat; }
tool write >&-; echo closed $?
perl -e 'for ("raise 15", "raise 6", "exit 143") { system "tool $_"; print $? & 127, " ", $? >> 8, "\\n" }'
perl -e '$p = open F, "tool spin|"; <F>; kill TERM, $p; close F; print $?, "\\n"'
printf %s "$BACKTAB_RUNNER" >socket
`,
  });
  assert.equal(
    (await backtab('env', './build.sh')).stdout,
    'bin/tool kept\nwritten\ncopied\n3\nunread\nclosed 1\n15 0\n6 0\n0 143\n15\n',
  );
  assert.equal(readFileSync(join(cwd, 'bin/tool'), 'latin1').slice(0, 4), '\0asm');
  assert(!existsSync(dirname(readFileSync(join(cwd, 'socket'), 'utf8'))));
  const named = await backtab(
    'run',
    '--runtime=node',
    '--argv0=other',
    '--env=WORD=a',
    'linked',
    'name',
  );
  assert.equal(named.stdout, 'other a\n');
});

test('Autoconf runs its checks unless told not to, and plain make runs a generator', async (t) => {
  const { backtab, cwd, env } = project(t, {
    'tool.c': standIn,
    'configure.ac': `AC_INIT([main], [1])
AC_PROG_CC
AC_RUN_IFELSE([AC_LANG_SOURCE([main() { return sizeof(long) != 4; }])], [a=true], [a=false], [a=guess])
echo "answer: $a"
AC_CONFIG_FILES([Makefile])
AC_OUTPUT
`,
    'Makefile.in': 'CC = @CC@\nout: tool\n\t./tool file out\n',
  });
  await runOk('autoconf', [], { cwd });
  const crossing = { ...env, BACKTAB_RUN_PROGRAMS: '0' };
  assert.match(
    (await runOk(launcher, ['configure'], { cwd, env: crossing })).stdout,
    /answer: guess/,
  );
  assert.match((await backtab('configure')).stdout, /answer: true/);
  await runOk('make', [], { cwd, env });
  assert.equal(readFileSync(join(cwd, 'out'), 'utf8'), 'written\n');
});

test('C that gcc 12 only warns of compiles and runs, unless warnings are errors', async (t) => {
  const { backtab, cwd, env } = project(t, {
    'old.c': `#include <stdio.h>
main(argc, argv) char **argv; {
  char *text;
  int *wrong = argv;
  asprintf(&text, "%d %d", twice(-4), 7);
  later(text);
  show(3);
  srand(time(0));
}
void later(text) char *text; { puts(text); }
`,
    'new.c': `#include <stdio.h>
long long twice(long long x) { return 2 * x; }
void show(int x) { printf("%d\\n", x); }
`,
  });
  const { stdout } = await backtab('env', 'sh', '-c', '$CC old.c new.c -s -o old && ./old');
  assert.equal(stdout, '-8 7\n3\n');
  const strict = await run(launcher, ['env', 'sh', '-c', '$CC -Werror -c old.c'], { cwd, env });
  assert.match(strict.stderr, /error: call to undeclared function 'twice'/);
});

test('calls without a prototype pass all arguments', async (t) => {
  const caller = (calls: string) => `int show(), say();\nint main(void) { ${calls} }\n`;
  const { backtab, cwd } = project(t, {
    'right.c': caller('show("a\\n"); show("%d %d\\n", 1, 2, 3); show("%d\\n", 4); say("b\\n");'),
    // The type of this call matches that of the function.
    'wrong.c': caller('say("%d\\n", 5);'),
    'hidden.c': `main(c, v) char **v; {
  if (c == 1) execl(v[0], v[0], "%d\\n", (char *)0);
  dprintf(1, v[1], fcntl(1, 0, 40));
}
`,
    'library.c': `#include <stdarg.h>
#include <stdio.h>
int show(format, a, b) char *format; { return printf(format, a, b); }
int say(const char *format, ...) { va_list list; va_start(list, format); return vprintf(format, list); }
`,
  });
  const build = '$CC -O2 -c library.c && $AR rc library.a library.o && $CC -O2 right.c library.a';
  const { stdout } = await backtab('env', 'sh', '-c', `${build} && ./a.out`);
  assert.equal(stdout, 'a\n1 2\n4\nb\n');
  assert.ok(!readFileSync(join(cwd, 'a.out')).includes('backtab:calls'));
  const variadic = '$CC -Werror wrong.c library.a -s && ./a.out && $CC -w hidden.c && ./a.out';
  assert.equal((await backtab('env', 'sh', '-c', variadic)).stdout, '5\n40\n');
});

test('what builds with gcc 12 and glibc needs no further options', async (t) => {
  const { backtab, cwd, env } = project(t, {
    'main.c': `#include <stdio.h>
__BEGIN_DECLS
int twice __P((int));
__END_DECLS
int main(int argc, char *argv) { printf("%d\\n", twice(argc)); return 0; }
`,
    'twice.cc': 'extern "C" int twice(int x) { return *new int(2 * x); }\n',
    'clean.c': 'int create();\n',
    'wide.c': '#include <stdio.h>\nvoid show(long long x) { printf("%ld", x); }\n',
  });
  const shell = (command: string) => run(launcher, ['env', 'sh', '-c', command], { cwd, env });
  const strict = '$CC -Wall -pedantic -Werror -Wlogical-op -march=native -c';
  const build = `${strict} clean.c && $CXX -c twice.cc && $CC main.c twice.o && ./a.out x y`;
  assert.equal((await backtab('env', 'sh', '-c', build)).stdout, '6\n');
  assert.match((await shell(`${strict} wide.c`)).stderr, /error: format specifies type 'long'/);
  const check = await shell(`cp clean.c conftest.c && ${strict} conftest.c`);
  assert.match(check.stderr, /error: unknown warning option/);
});

test('further attempts to compile lose no input and repeat no output', async (t) => {
  const { backtab } = project(t, {
    'old.c': 'int main() { return twice(0); }\nint twice(x) { return 2 * x; }\n',
    'noisy.c': '#warning noise\nonce\n',
  });
  const shell = async (command: string) => (await backtab('env', 'sh', '-c', command)).stdout;
  assert.match(await shell('cat old.c | $CC -c -xc /dev/stdin -o a.o && $NM a.o'), /T twice/);
  await shell('$CC -fno-diagnostics-show-option -c old.c');
  await shell(`echo 'int f(void) { return g(); }' >implicit.c`);
  assert.equal((await shell('$CC -S -o - implicit.c')).match(/^f:/gm)?.length, 1);
  assert.equal((await shell('$CC -Werror -E -P noisy.c')).trim(), 'once');
});

test('-fcommon merges variables, and does not link if one would be too small', async (t) => {
  const { backtab, cwd, env } = project(t, {
    'large.c': `#include <stdio.h>
struct { char c; double d; } table[2];
int count, set;
void fill(void);
int main(void) { fill(); printf("%d %d %d\\n", count, set, table[0].c); }
`,
    'small.c': 'char table[31];\nint count, set = 3;\nvoid fill(void) { count = *table = 7; }\n',
  });
  const build = '$CC -O2 -fcommon -c large.c && $CC -fcommon large.o small.c && ./a.out';
  assert.equal((await backtab('env', 'sh', '-c', build)).stdout, '7 3 7\n');
  const { stderr } = await run(launcher, ['cc', '-fcommon', 'small.c', 'large.o'], { cwd, env });
  assert.match(stderr, /error: the variable table has definitions of different sizes/);
});

test("a build that names gcc or ld gets backtab's, except for its generators", async (t) => {
  const { backtab } = project(t, {
    'size.c': '#include <stdio.h>\nint main(void) { printf("%zu\\n", sizeof(long)); }\n',
    configure: '#!/bin/sh\nCC=cc\n$CC size.c && ./a.out\n$CC_FOR_BUILD size.c && ./a.out\n',
    'named.mk': 'all:\n\tgcc size.c && ./a.out\n',
    'scripted.mk': 'all:\n\t./configure\n',
    'linked.mk': `LD = gcc
all:
\tgcc -c size.c && $(LD) size.o && ./a.out
\t$(CC) -c size.c && ld -r -o all.o size.o && $(LD) all.o && ./a.out
`,
  });
  assert.equal((await backtab('configure')).stdout, '4\n8\n');
  assert.equal((await backtab('make', '-s', '-f', 'named.mk')).stdout, '4\n');
  assert.equal((await backtab('make', '-s', '-f', 'scripted.mk')).stdout, '4\n8\n');
  assert.equal((await backtab('make', '-s', '-f', 'linked.mk')).stdout, '8\n4\n');
});

test('a build that names gcc or ld may do so in included makefiles', async (t) => {
  const rule = 'all:\n\tgcc size.c && ./a.out\n';
  const { backtab } = project(t, {
    'size.c': '#include <stdio.h>\nint main(void) { printf("%zu\\n", sizeof(long)); }\n',
    'mk/rule.mk': `include mk/settings.mk\n${rule}`,
    'mk/settings.mk': 'OPTIONS = -O2\r\n',
    'mk/objects.mk': 'size.o:\n\t$(CC) -c size.c\n',
    'plain.mk': 'include mk/rule.mk\n-include local.mk $(OBJECTS:.o=.d)\n',
    'variable.mk': 'MK := mk\ninclude $(MK)/settings.mk \\\n  ${MK}/r*.mk\n',
    'computed.mk': `include $(shell echo mk/settings.mk | tr x y)\n${rule}`,
    'both.mk': `${rule}include mk/objects.mk\n`,
    'deep.mk': `${rule}DEPTH = mk\ninclude $(DEPTH)/objects.mk $(DEPS)\n`,
    'generator.mk': 'all:\n\t$(HOSTCC) size.c && ./a.out\ninclude mk/objects.mk\n',
  });
  const make = async (name: string): Promise<unknown[]> => {
    const { stdout, stderr } = await backtab('make', '-s', '-f', `${name}.mk`);
    return [name, stdout, /note: a.out is a native program/.test(stderr)];
  };
  for (const name of ['plain', 'variable'])
    assert.deepEqual(await make(name), [name, '4\n', false]);
  for (const name of ['computed', 'both', 'deep'])
    assert.deepEqual(await make(name), [name, '8\n', true]);
  assert.deepEqual(await make('generator'), ['generator', '8\n', false]);
});

test('gcc is redirected in the makefiles in which 0.4.0 redirected it', async (t) => {
  const compile = 'all:\n\tgcc -c size.c\n\t';
  const { backtab } = project(t, {
    'size.c': '#include <stdio.h>\nint main(void) { printf("%zu\\n", sizeof(long)); }\n',
    'build_rules.mk': 'LINK = $(CC)\n',
    'folder.mk': `BUILD_DIR = .\n${compile}$(CC) $(BUILD_DIR)/size.o && ./a.out\n`,
    'builtin.mk': `${compile}$(LINK.c) size.o && ./a.out\n`,
    'rules.mk': `include build_rules.mk\n${compile}$(LINK) size.o && ./a.out\n`,
  });
  for (const name of ['folder', 'builtin', 'rules'])
    assert.equal((await backtab('make', '-s', '-f', `${name}.mk`)).stdout, '4\n', name);
});

test('what only clang refuses needs no further attempts by hand', async (t) => {
  const { cwd, env } = project(t, {
    'keyword.cc': 'template <class S> int store(S slot) { return slot.template put(0); }\n',
    'attribute.cc': '__attribute__((noipa)) int one() { return 1; }\n',
    'constant.cc': 'int two(); struct S { constexpr int get() const { return two(); } };\n',
    'removed.cc':
      '#include <functional>\n#include <memory>\nstruct F : std::unary_function<int, int> {};\nstd::auto_ptr<F> f;\nstd::result_of<int (*())()>::type i;\n',
    'private.cc': 'class C { int unused_; };\nchar c = 200;\n',
    'narrow.cc': 'long wide(long long x) { return long{x}; }\n',
    'constant64.cc': 'long ms = 1700000000000;\n',
  });
  const compile = (words: string) =>
    run(launcher, ['env', 'sh', '-c', `$CXX -c ${words}`], { cwd, env });
  for (const words of [
    '-Wall -Werror keyword.cc attribute.cc private.cc',
    'constant.cc',
    '-std=c++20 removed.cc',
    '-Werror=all private.cc',
  ]) {
    const { status, stderr } = await compile(words);
    assert.equal(status, 0, stderr);
  }
  assert.match((await compile('-Werror narrow.cc')).stderr, /error: .* cannot be narrowed/);
  assert.match((await compile('-Werror constant64.cc')).stderr, /error: implicit conversion/);
  const named = await compile('-Wall -Werror -Werror=unused-private-field private.cc');
  assert.match(named.stderr, /error: private field/);
});

test("scripts of earlier Autoconfs get the host's triple, and no BUILD_CC", async (t) => {
  const { backtab } = project(t, {
    configure: '#!/bin/sh\n# Generated by Autoconf 2.52.20200111.\necho "$1 ${BUILD_CC-none}"\n',
  });
  assert.equal((await backtab('configure')).stdout, '--host=wasm32-unknown-linux-musl none\n');
});

test('cmake builds for Linux, finds only the prefix and installs into it', async (t) => {
  const { backtab, assertAnswers } = project(t, {
    'probe.c': `#include <stdio.h>
int main(int argc, char **argv) { putchar(getc(fopen(argv[1], "r"))); return sizeof(long); }
`,
    'CMakeLists.txt': `cmake_minimum_required(VERSION 3.20)
project(main C)
find_package(PkgConfig REQUIRED)
pkg_check_modules(ANSWER REQUIRED answer)
find_library(answer answer REQUIRED)
find_library(lmdb lmdb)
find_path(lmdb_header lmdb.h)
message(STATUS "\${CMAKE_SYSTEM_NAME} \${lmdb} \${lmdb_header}")
try_run(status compiled \${CMAKE_BINARY_DIR} \${CMAKE_SOURCE_DIR}/probe.c
  RUN_OUTPUT_VARIABLE output ARGS \${CMAKE_SOURCE_DIR}/probe.c)
message(STATUS "try_run: \${status} \${output}")
add_library(shared SHARED answer/answer.c)
add_executable(main main.c)
target_link_libraries(main \${answer})
install(TARGETS main)
`,
  });
  await backtab('make', '-C', 'answer', 'install');
  const { stdout } = await backtab('cmake', '-S', '.', '-B', 'build');
  assert.match(stdout, /Linux lmdb-NOTFOUND lmdb_header-NOTFOUND/);
  assert.match(stdout, /try_run: 4 #/);
  await backtab('cmake', '--build', 'build', '--target', 'install');
  await assertAnswers('prefix/bin/main.wasm');
});

test('meson builds for Linux, runs checks, finds only the prefix and installs into it', async (t) => {
  const { backtab, assertAnswers } = project(t, {
    'meson.build': `project('main', 'c')
assert(host_machine.system() == 'linux')
assert(not dependency('lmdb', required: false, method: 'pkg-config').found())
assert(not meson.get_compiler('c').find_library('lmdb', required: false).found())
assert(meson.get_compiler('c').run('int main(void) { return sizeof(long); }').returncode() == 4)
assert(meson.get_compiler('c').has_type('size_t', prefix: '#include <stddef.h>'))
library('default', 'answer/answer.c')
executable('main', 'main.c', dependencies: dependency('answer'), install: true)
`,
  });
  await backtab('make', '-C', 'answer', 'install');
  await backtab('meson', 'setup', 'build');
  await backtab('meson', 'install', '-C', 'build');
  await assertAnswers('prefix/bin/main');
});

test('what is missing is named, with the remedy', async (t) => {
  const { cwd, env } = project(t, { 'new/configure.ac': '' });
  // All that the wrappers themselves use.
  const programs = 'bash cat chmod cksum cut dirname find ln mkdir mv node readlink';
  mkdirSync(join(cwd, 'bin'));
  for (const name of programs.split(' ')) {
    symlinkSync((await runOk('which', [name])).stdout.trim(), join(cwd, 'bin', name));
  }
  const failures: [string[], Record<string, string>, RegExp][] = [
    [['configure'], {}, /there is no \.\/configure; name the script/],
    [['configure', 'new/configure'], {}, /run autoreconf --install/],
    [['meson'], { PATH: join(cwd, 'bin') }, /meson is not installed; .* apt-get install meson/],
    [['make'], { BACKTAB_TOOLCHAIN: cwd }, /toolchain is not set up/],
  ];
  for (const [args, more, message] of failures) {
    const { status, stderr } = await run(launcher, args, { cwd, env: { ...env, ...more } });
    assert.equal(status, 125, stderr);
    assert.match(stderr, message);
  }
});

test("a wrapper ends with its command's status while V8's threads wait for a collection", async (t) => {
  const { cwd, env } = project(t, {});
  // With these, most calls of process.exit never return.
  const stress = ['--stress-concurrent-allocation', '--max-old-space-size=32'];
  const command = [process.execPath, ...stress, launcher, 'env', 'sh', '-c', 'exit 3'];
  for (let round = 0; round < 8; round++) {
    const { status, stderr } = await run('timeout', ['-s', 'KILL', '60', ...command], {
      cwd,
      env,
    });
    assert.equal(status, 3, stderr);
  }
});
