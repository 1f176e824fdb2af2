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
