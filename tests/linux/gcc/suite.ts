/** Finds GCC's execution tests, and translates their DejaGnu directives for clang. */
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join, matchesGlob } from 'node:path';
import { root, runOk } from '../../support/sdk.ts';

const testsuite = join(root, 'build/sources/gcc-12-testsuite');

/** The folders whose tests run, with their subfolders. */
export const folders = [
  'g++.dg/coroutines',
  'g++.dg/eh',
  'g++.dg/torture',
  'gcc.dg/vect',
  'gcc.c-torture/execute',
];

/** Parts of other tests, and the cost models of particular processors. */
const notTests = ['**/builtins/lib/*', '**/builtins/*-lib.c', '**/costmodel/**'];

/** What GCC's .exp files and defaults add to the tests that match a glob. The last `-std` wins. */
const optionsByName = {
  '**/*.c': '-std=gnu17',
  '**/*.C': '-std=gnu++17',
  'g++.dg/eh/*': '-std=gnu++14',
  'g++.dg/coroutines/**': '-std=gnu++20',
  '**/ieee/*': '-fno-inline',
  '**/builtins/*': '-fno-inline-functions',
  '**/builtins/abs-1.c': '-fno-builtin-abs',
  'gcc.dg/vect/**/fast-math-*': '-ffast-math',
  'gcc.dg/vect/no-math-errno-*': '-fno-math-errno',
  'gcc.dg/vect/trapv-*': '-ftrapv',
  'gcc.dg/vect/wrapv-*': '-fwrapv',
};

/** The standards that `dg-do` can ask for. */
const standards = {
  '! c++11': 'gnu++98',
  'c++14_down': 'gnu++14',
  'c++17': 'gnu++17',
};

/** The options that change a program's meaning. The others select GCC's passes or a processor. */
const meaningful = new RegExp(
  `^-(std=|D|Wl,--gc-sections|f(no-)?(${[
    ...['builtin', 'check-new', 'common', 'exceptions', 'fast-math', 'finite-math-only'],
    ...['fp-contract', 'function-sections', 'gnu89-inline', 'inline$', 'instrument-functions'],
    ...['math-errno', 'openmp-simd', 'strict-', 'trapping-math', 'wrapv'],
  ].join('|')}))`,
);

/** A program that passes if it exits with status 0 and prints what is expected. */
export interface Test {
  /** Its path in GCC's testsuite. */
  readonly name: string;
  readonly isCpp: boolean;
  /** The compiler's options and sources, without a level of optimization. */
  readonly args: readonly string[];
  readonly output: RegExp;
  readonly timeoutMs: number;
}

/** Debian's source holds GCC's as an archive, of which the tests need a small part. */
async function fetchTestsuite(): Promise<void> {
  if (existsSync(testsuite)) return;
  const source = join(root, 'build/sources/gcc-12');
  await runOk(join(root, 'sdk/fetch-debian-source.sh'), ['gcc-12', source]);
  const partial = `${testsuite}.partial`;
  mkdirSync(partial, { recursive: true });
  // Tests include files of neighboring folders.
  const members = ['c-c++-common', 'g++.dg', 'gcc.c-torture', 'gcc.dg'];
  await runOk('tar', [
    ...['-xf', ...globSync(join(source, 'gcc-*.tar.xz')), '-C', partial],
    ...['--strip-components=3', '--wildcards', ...members.map((name) => `*/gcc/testsuite/${name}`)],
  ]);
  renameSync(partial, testsuite);
  rmSync(source, { recursive: true });
}

/** The first argument of each directive of a kind that has no selector of targets. */
function argumentsOf(text: string, directive: string): string[] {
  const pattern = `\\{\\s*dg-${directive}\\s+(?:"([^"]*)"|\\{ "([^"]*)" \\}|([^\\s"{]+))\\s*\\}`;
  return Array.from(text.matchAll(new RegExp(pattern, 'g')), (match) => match.slice(1).join(''));
}

function isRun(name: string, text: string): boolean {
  if (/\{\s*dg-do\s/.test(text)) return /\{\s*dg-do\s+run\b/.test(text);
  // The C folders run by default. Files without a program are included by others, or only compiled.
  if (name.startsWith('gcc.dg/')) return /\bmain\b|#\s*include\s+".*\.c"/.test(text);
  return name.startsWith('gcc.c-torture/');
}

function describe(name: string, text: string): Test {
  const path = join(testsuite, name);
  const wordsOf = (directive: string): string[] =>
    argumentsOf(text, directive).flatMap((words) => words.trim().split(/\s+/));
  const others = name.includes('/builtins/')
    ? [`${basename(name, '.c')}-lib.c`, 'lib/main.c']
    : wordsOf('additional-sources');
  const target = /dg-do run \{ target (?:\{ )?(.*?) \}/.exec(text)?.[1];
  return {
    name,
    isCpp: name.endsWith('.C'),
    args: [
      // Unlike -w, this also permits the old C and C++ that clang refuses by default.
      '-Wno-everything',
      ...Object.entries(optionsByName).flatMap(([glob, option]) =>
        matchesGlob(name, glob) ? [option] : [],
      ),
      ...Object.entries(standards).flatMap(([selector, standard]) =>
        selector === target ? [`-std=${standard}`] : [],
      ),
      ...wordsOf('(?:additional-)?options').filter((option) => meaningful.test(option)),
      path,
      ...others.map((other) => join(dirname(path), other)),
      '-lm',
    ],
    output: new RegExp(argumentsOf(text, 'output').join('')),
    // The benchmarks of TSVC repeat their loops many thousand times.
    timeoutMs: name.includes('/tsvc/') ? 600_000 : 30_000,
  };
}

/** Fetches the suite, and returns the tests that GCC runs, as opposed to only compiling them. */
export async function findTests(): Promise<Test[]> {
  await fetchTestsuite();
  return folders
    .flatMap((folder) =>
      globSync(`${folder}/**/*.{c,C}`, { cwd: testsuite, exclude: notTests }).sort(),
    )
    .flatMap((name) => {
      const text = readFileSync(join(testsuite, name), 'latin1');
      return isRun(name, text) ? [describe(name, text)] : [];
    });
}
