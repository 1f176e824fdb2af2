/**
 * Builds libc++'s tests as one program: most of a test's compile time goes to the library's headers, so
 * that all of them cost little more than a few.
 */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { drivers, root, runOk } from '../../support/sdk.ts';

/** What set-up has unpacked of LLVM's source: `libcxx/test`. */
const source = join(root, '.toolchain/libcxx-tests');
const output = join(root, 'build/libcxx-tests');

/** Flags like those of libc++'s own test runner. */
const flags = ['-std=c++26', '-O0', '-w', `-I${join(source, 'support')}`];

/** Lines that keep a test from running with this standard. */
const forOldStandards = /^\/\/ REQUIRES: c\+\+11 \|\| c\+\+14$/m;

/** Names of tests: their paths below `std/thread`, without the suffix. */
export function findTests(): string[] {
  return globSync('**/*.pass.cpp', { cwd: join(source, 'std/thread') })
    // Those that are only compiled show nothing of threads.
    .filter((path) => !path.endsWith('.compile.pass.cpp'))
    .map((path) => path.replace(/\.pass\.cpp$/, ''))
    .filter((test) => !forOldStandards.test(textOf(test)))
    .sort();
}

function pathOf(test: string): string {
  return join(source, 'std/thread', `${test}.pass.cpp`);
}

function textOf(test: string): string {
  return readFileSync(pathOf(test), 'utf8');
}

/** The headers of a test, as `#include` has them. */
function headersOf(test: string): string[] {
  return [...textOf(test).matchAll(/^ *# *include *(<[^>]+>|"[^"]+")/gm)].map(([, header = '']) => {
    const beside = join(dirname(pathOf(test)), header.slice(1, -1));
    return header.startsWith('"') && existsSync(beside) ? `"${beside}"` : header;
  });
}

/** Whether a test replaces what others use, and so has to be a program of its own. */
function standsAlone(test: string): boolean {
  return textOf(test).includes('operator new(');
}

/** Whether a test goes on in the destructor of a static object, which would fail after another test. */
function testsItsExit(test: string): boolean {
  return textOf(test).includes('~StaticInit');
}

/**
 * The source of a program that runs the test which its argument names. Each test is in a namespace of
 * its own, behind all headers, whose guards keep them out of there.
 */
function combine(tests: readonly string[]): string {
  const headers = new Set(['<cstdlib>', '<cstring>', ...tests.flatMap(headersOf)]);
  return `${[
    ...Array.from(headers, (header) => `#include ${header}`),
    ...tests.map((test, i) => `namespace test_${i} {\n#include "${pathOf(test)}"\n}`),
    'static const struct { const char* name; int (*run)(int, char**); bool exits; } tests[] = {',
    ...tests.map((test, i) => `  {"${test}", test_${i}::main, ${testsItsExit(test)}},`),
    '};',
    'int main(int argc, char** argv) {',
    '  for (const auto& test : tests) {',
    '    if (argc < 2 || std::strcmp(test.name, argv[1]) != 0) continue;',
    '    const int status = test.run(1, argv);',
    '    if (!test.exits) std::_Exit(status);',
    '    return status;',
    '  }',
    '  return 99;',
    '}',
  ].join('\n')}\n`;
}

/** Builds the tests; returns the program of each, which takes the test's name as its argument. */
export async function buildTests(
  tests: readonly string[],
): Promise<(test: string) => Uint8Array<ArrayBuffer>> {
  mkdirSync(output, { recursive: true });
  const compile = async (from: string, name: string): Promise<Uint8Array<ArrayBuffer>> => {
    const program = join(output, `${name}.wasm`);
    await runOk(drivers.cxx, [...flags, from, '-o', program]);
    return new Uint8Array(readFileSync(program));
  };
  const together = join(output, 'together.cc');
  writeFileSync(together, combine(tests.filter((test) => !standsAlone(test))));
  const shared = await compile(together, 'together');
  const own = new Map<string, Uint8Array<ArrayBuffer>>();
  for (const test of tests.filter(standsAlone)) {
    own.set(test, await compile(pathOf(test), `alone-${own.size}`));
  }
  return (test) => own.get(test) ?? shared;
}
