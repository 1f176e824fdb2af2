/** Finds gnulib's tests of POSIX and GNU functions. They get none of its replacements. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fetchInto } from '../../../builder/toolchain/debian.ts';
import { sources, variablesOf, type Suite, type Test } from './suite.ts';

const gnulib = join(sources, 'gnulib');
const folder = join(gnulib, 'tests');

/** gnulib's own functions that the tests call to set themselves up. */
const support = `areadlink areadlink-with-size xconcat-filename c-strncasecmp basename-lgpl binary-io c-ctype c-strcasecmp c-strcasestr
  careadlinkat allocator cloexec concat-filename dtotimespec exitfail filenamecat filenamecat-lgpl
  gettime glthread/lock glthread/thread hash-pjw ialloc localcharset mgetgroups nonblocking
  same-inode sockets stat-time timespec timespec-add timespec-sub unlinkdir utimecmp hash bitrotate
  xalloc-die xgetcwd xmalloc xsize malloca get-rusage-as vma-iter`;

/** Of the locales that the scripts ask for, a system without glibc's has only this one. */
const environment = [
  'srcdir=. LC_NUMERIC_IMPLEMENTED=true LOCALE_EN_UTF8=C.UTF-8',
  'LOCALE_FR=none LOCALE_FR_UTF8=none LOCALE_JA=none LOCALE_ZH_CN=none',
].join(' ');

/** The modules that gnulib's manual names on the pages of the C library's functions and headers. */
function modules(): string[] {
  const pages = globSync(join(gnulib, 'doc/{posix,glibc}-{functions,headers}/*.texi'));
  const lines = pages.flatMap(
    (page) => /^Gnulib module:(.*)/m.exec(readFileSync(page, 'utf8'))?.[1] ?? [],
  );
  const names = new Set(lines.flatMap((line) => line.split(/[ ,]/)));
  return [...names].map((name) => join(gnulib, `modules/${name}-tests`)).filter(existsSync);
}

function testsOf(module: string): Test[] {
  const wordsOf = variablesOf(module);
  const argumentsOf = (program: string): string[] => {
    const listed = wordsOf(`${program.replaceAll('-', '_')}_SOURCES`);
    return (listed.length > 0 ? listed : [`${program}.c`]).map((name) => join(folder, name));
  };
  const data = readFileSync(module, 'utf8').match(/(?<=^tests\/)\S+$/gm) ?? [];
  const files = Object.fromEntries(
    ['init.sh', ...data.filter((name) => !/\.[ch]$/.test(name))].map((name) => [
      basename(name).replace('.in.sh', '.sh'),
      join(folder, name),
    ]),
  );
  const programs = wordsOf('check_PROGRAMS');
  const names = wordsOf('TESTS').filter((name) => !name.includes('-w32'));
  return names.map((name) => {
    const isScript = name.endsWith('.sh');
    // A test may start programs that are not tests themselves.
    const needed = programs.filter((program) =>
      isScript
        ? new RegExp(`${program}(?![\\w-])`).test(readFileSync(join(folder, name), 'utf8'))
        : program === name,
    );
    const children = programs.filter((program) => program.endsWith('-child'));
    return {
      name: `gnulib/${name}`,
      programs: Object.fromEntries(
        [...needed, ...children].map((each) => [each, argumentsOf(each)]),
      ),
      files,
      command: `chmod +x *; ${environment} ${isScript ? 'sh ' : ''}./${name}`,
    };
  });
}

export async function gnulibSuite(): Promise<Suite> {
  await fetchInto({ name: 'gnulib', release: 'trixie' }, gnulib);
  const tests = new Map(
    modules()
      .flatMap(testsOf)
      .map((test) => [test.name, test]),
  );
  return {
    name: 'gnulib',
    options: [
      ...['-I', join(import.meta.dirname, 'include/gnulib'), '-I', folder],
      // The C library's headers take precedence.
      ...['-idirafter', join(gnulib, 'lib')],
    ],
    support: support.split(/\s+/).map((name) => join(gnulib, `lib/${name}.c`)),
    tests: [...tests.keys()].sort().flatMap((name) => tests.get(name) ?? []),
  };
}
