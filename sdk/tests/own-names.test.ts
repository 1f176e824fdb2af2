/** Programs that supply what musl's headers lack, although backtab's have it. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { assumption } from '../../tests/support/assumption.ts';
import {
  drivers,
  root,
  run,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const strict = ['-D_GNU_SOURCE', '-Wall', '-Wextra', '-Werror'];
const header = '#include <assert.h>\n';
const body = '{ printf("%d ", error); }\n';
const call = 'assert_perror(7);';

/** Definitions, each with a statement that prints 7 through it. */
const inBoth = [
  [`static inline void assert_perror(int error) ${body}`, call],
  [`void assert_perror(int error) ${body}`, call],
  [`static void (assert_perror)(int error) ${body}`, call],
  ['#define assert_perror(error) printf("%d ", error)\n', call],
  [`static void __assert(int error) ${body}`, '__assert(7);'],
  [
    `void __assert(const char *a, const char *b, int error) { (void)a; (void)b; ${body} }\n`,
    '__assert("", "", 7);',
  ],
  ['#define __assert(error) printf("%d ", error)\n', '__assert(7);'],
  [
    '#define __ASSERT_FUNCTION 7\n#define __ASSERT_VOID_CAST "%d "\n',
    'printf(__ASSERT_VOID_CAST, __ASSERT_FUNCTION);',
  ],
  [`#define __BEGIN_DECLS ;\n#define __END_DECLS ;\n`, 'printf("7 ") __BEGIN_DECLS __END_DECLS'],
  [
    `#ifndef __BEGIN_DECLS\n#define __BEGIN_DECLS\n#define __THROW\n#endif\nstatic void own(int error) __THROW ${body}`,
    'own(7);',
  ],
] as const;
const inCpp = [
  [
    `namespace port { inline void assert_perror(int error) ${body} }\n`,
    `using port::assert_perror; ${call}`,
  ],
  [`template <class T> void assert_perror(T error) ${body}`, call],
  [`struct Port { void assert_perror(int error) ${body} };\n`, `Port().${call}`],
] as const;

function directoryWith(t: TestContext, files: Record<string, string>): string {
  const cwd = temporaryDirectory(t);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return cwd;
}

for (const [driver, ending, forms] of [
  [drivers.cc, 'c', inBoth],
  [drivers.cxx, 'cc', [...inBoth, ...inCpp]],
] as const) {
  for (const mode of ['-UNDEBUG', '-DNDEBUG']) {
    test(`a program's own definition is called, before and after <assert.h> (.${ending}, ${mode})`, async (t) => {
      const sources = forms.flatMap(([definition, statement]) =>
        [definition + header, header + definition + header].map((start) => ({ start, statement })),
      );
      const files = Object.fromEntries(
        sources.map(({ start, statement }, i) => [
          `${i}.${ending}`,
          `#include <stdio.h>\n${start}__attribute__((constructor)) static void use(void) { ${statement} }\n`,
        ]),
      );
      const cwd = directoryWith(t, { ...files, [`main.${ending}`]: 'int main(void) {}' });
      const inputs = [...Object.keys(files), `main.${ending}`];
      const flags = [...strict, mode, '-Wl,--allow-multiple-definition', '-o', 'all.wasm'];
      assert.equal((await runOk(driver, [...flags, ...inputs], { cwd })).stderr, '');
      assert.equal((await runProgram(join(cwd, 'all.wasm'))).stdout, '7 '.repeat(sources.length));
    });
  }
}

const own = `#include <cassert>\n#include <stdio.h>\ninline void assert_perror(int error) ${body}int main() { ${call} }\n`;

for (const [name, flags] of Object.entries({
  'a check of syntax': ['-fsyntax-only', '-w', 'main.cc'],
  'standard input': ['-xc++', '-'],
  'cached headers': ['--cache-headers', 'main.cc'],
  'a precompiled header': ['-include-pch', 'assert.pch', 'main.cc'],
  'short messages': ['-fno-caret-diagnostics', '-Wfatal-errors', '-fcolor-diagnostics', 'main.cc'],
})) {
  test(`an own assert_perror compiles with ${name}`, async (t) => {
    const cwd = directoryWith(t, { 'main.cc': own, 'common.h': header });
    await runOk(drivers.cxx, ['-xc++-header', '-c', 'common.h', '-o', 'assert.pch'], { cwd });
    const { stderr } = await runOk(drivers.cxx, [...flags, '-o', 'main.wasm'], { cwd, stdin: own });
    assert.equal(stderr, '');
    if (flags.includes('-fsyntax-only')) return;
    assert.equal((await runProgram(join(cwd, 'main.wasm'))).stdout, '7 ');
  });
}

test('an own assert_perror compiles under a build wrapper', async (t) => {
  const cwd = directoryWith(t, { 'main.cc': own });
  await runOk(join(root, 'backtab'), ['make', 'main'], { cwd });
  assert.equal((await runProgram(join(cwd, 'main'))).stdout, '7 ');
});

const redefinable = 'clang lets a macro be redefined after push_macro';

test(assumption(redefinable, 'sdk/libc/extras/include/assert.h'), async () => {
  const stdin = `${header}#include <errno.h>
#define assert_perror(error) own(error)
#define errno (*__errno_location())
assert_perror(errno)`;
  const { stdout } = await runOk(drivers.cc, [...strict, '-E', '-'], { stdin });
  assert.match(stdout, /own\(\(\*__errno_location\(\)\)\)/);
});

for (const [whose, source] of [
  ['an own', own.replace(call, 'assert_perror(typo);')],
  ["backtab's", `${header}int main() { assert_perror(typo); }`],
] as const) {
  test(`a mistake in a call of ${whose} assert_perror is the only error`, async (t) => {
    const cwd = directoryWith(t, { 'main.cc': source });
    const { status, stderr } = await run(drivers.cxx, ['-c', 'main.cc'], { cwd });
    assert.deepEqual(
      [...new Set(stderr.match(/error: .*/g))],
      ["error: use of undeclared identifier 'typo'"],
    );
    assert.deepEqual([status, existsSync(join(cwd, 'main.o'))], [1, false]);
  });
}

/** Each defines names of glibc as a program for musl might, and a function that returns 7. */
const ownGlibcNames = [
  `enum { PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP = 7 };
   static int pthread_rwlockattr_setkind_np(void *a, int kind) { (void)a; return kind; }
   int seven(void) { return pthread_rwlockattr_setkind_np(0, PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP); }`,
  `int pthread_rwlockattr_setkind_np(pthread_rwlockattr_t *a, int kind) { (void)a; return kind; }
   int seven(void) {
     pthread_rwlock_t lock;
     return pthread_rwlock_init(&lock, 0) + pthread_rwlockattr_setkind_np(0, 7);
   }`,
  `#define pthread_rwlockattr_setkind_np(a, kind) (kind)
   int seven(void) { return pthread_rwlockattr_setkind_np(0, 7); }`,
  `static int on_exit = 3;
   struct random_data { int own; };
   static const int INT_WIDTH = 4;
   int seven(void) { struct random_data data = {on_exit}; return data.own + INT_WIDTH; }`,
  `#ifndef CHAR_WIDTH
   #define CHAR_WIDTH 7
   #endif
   static int on_exit(void) { return CHAR_WIDTH; }
   int seven(void) { __auto_type own = on_exit; return own(); }`,
  `enum { REG_EAX = 5, REG_EIP };
   typedef long loff_t;
   #define M_ARENA_MAX 1
   int seven(void) { return REG_EIP + (loff_t)M_ARENA_MAX; }`,
];

test('a program may have its own versions of the small names of glibc', async (t) => {
  const headers = ['limits', 'malloc', 'pthread', 'signal', 'stdlib', 'sys/types'];
  const includes = headers.map((name) => `#include <${name}.h>\n`).join('');
  for (const [index, definitions] of ownGlibcNames.entries()) {
    const source = `${includes}${definitions}\nint main(void) { return seven(); }\n`;
    const cwd = directoryWith(t, { 'x.c': source, 'x.cc': source });
    for (const [driver, file] of [
      [drivers.cc, 'x.c'],
      [drivers.cxx, 'x.cc'],
    ] as const) {
      const { stderr } = await runOk(driver, [...strict, file, '-o', 'x.wasm'], { cwd });
      assert.equal(stderr, '');
      const { outcome } = await runProgram(join(cwd, 'x.wasm'));
      assert.deepEqual(outcome, { kind: 'exit', status: 7 }, `${file} ${index}`);
    }
  }
});

const common = '#include <limits.h>\n#include <math.h>\n#include <stdlib.h>\n';
const ownVariable =
  'static int on_exit = 3, nextup = 4;\nint main(void) { return on_exit + nextup; }\n';
const ownMacroName =
  'static int on_exit = 3, INT_WIDTH = 4;\nint main(void) { return on_exit + INT_WIDTH; }\n';

for (const [name, source, ...commands] of [
  [
    'a precompiled header',
    ownMacroName,
    '-xc++-header common.h -o common.h.gch',
    '-include common.h x.cc',
  ],
  [
    "CMake's precompiled header",
    ownMacroName,
    '-Xclang -include -Xclang common.h -xc++-header empty -o x.pch',
    '-Xclang -include-pch -Xclang x.pch -Xclang -include -Xclang common.h x.cc',
  ],
  ['cached headers', common + ownMacroName, '--cache-headers x.cc'],
  ['-save-temps', common + ownMacroName, '-save-temps x.cc'],
  ['-E', common + ownVariable, '-E x.cc -o x.ii', 'x.ii'],
] as const) {
  test(`a program's own versions of the small names compile with ${name}`, async (t) => {
    const cwd = directoryWith(t, { 'common.h': common, 'x.cc': source, empty: '' });
    for (const command of commands)
      assert.equal(
        (await runOk(drivers.cxx, [...strict, ...command.split(' ')], { cwd })).stderr,
        '',
      );
    assert.deepEqual((await runProgram(join(cwd, 'a.out'))).outcome, { kind: 'exit', status: 7 });
  });
}

test("a C++ program's own function is the same in files with and without the header", async (t) => {
  const definition = 'double nextup(double x) { return x + 6; }\n';
  const use = 'double nextup(double);\nint main() { return nextup(1); }\n';
  for (const files of [
    { 'own.cc': common + definition, 'main.cc': use },
    { 'own.cc': definition, 'main.cc': common + use },
    { 'own.cc': `extern "C" ${definition}`, 'main.cc': `${common}extern "C" ${use}` },
  ]) {
    const cwd = directoryWith(t, files);
    await runOk(drivers.cxx, [...strict, ...Object.keys(files)], { cwd });
    assert.deepEqual((await runProgram(join(cwd, 'a.out'))).outcome, { kind: 'exit', status: 7 });
  }
});

test("a C++ program's own function can be passed as a value", async (t) => {
  for (const use of [
    'double a[] = {1}; std::transform(a, a + 1, a, roundeven); return a[0];',
    'std::function<double(double)> own = roundeven; return own(1);',
  ]) {
    const cwd = directoryWith(t, {
      'x.cc': `#include <algorithm>\n#include <cmath>\n#include <functional>
        static double roundeven(double x) { return x + 6; }
        int main() { ${use} }`,
    });
    await runOk(drivers.cxx, [...strict, 'x.cc'], { cwd });
    assert.deepEqual((await runProgram(join(cwd, 'a.out'))).outcome, { kind: 'exit', status: 7 });
  }
});
