/** Finds glibc's tests. Those that need its internals do not compile, because they get none. */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fetchInto } from '../../../builder/toolchain/debian.ts';
import { runOk } from '../../support/sdk.ts';
import { sources, variablesOf, work, type Suite, type Test } from './suite.ts';

const glibc = join(sources, 'glibc');
const generated = join(work, 'include');

const folders = ['stdio-common', 'stdlib', 'string', 'time', 'posix'];

/** Headers of glibc's tree that only the tests' scaffolding needs. */
const scaffolding = [
  ...['array_length', 'ifunc-impl-list', 'intprops', 'libc-diag', 'libc-pointer-arith'].map(
    (name) => `include/${name}.h`,
  ),
  ...['eloop-threshold', 'tst-stack-align'].map((name) => `sysdeps/generic/${name}.h`),
];

/** The tests that glibc's Makefiles run with a rule of their own. */
const commands: Readonly<Record<string, string>> = {
  'stdio-common/tst-printf': "sh tst-printf.sh ../ ''",
  'stdio-common/tst-unbputc': "sh tst-unbputc.sh ../ ''",
  'stdio-common/tst-setvbuf1': './tst-setvbuf1 >out 2>&1 && cmp tst-setvbuf1.expect out',
  'stdlib/tst-setcontext3': "sh tst-setcontext3.sh ../ '' '' '' ./",
  'string/tst-svc': './tst-svc <tst-svc.input >out && diff tst-svc.expect out',
  'posix/globtest': "sh globtest.sh ../ '' '' env || { cat globtest.out; false; }",
  'posix/wordexp-test': "./wordexp-test && sh wordexp-tst.sh ../ env '' ''",
};

/** Replaces the variables of a Makefile in the words of a test's settings. */
const expand = (words: string[], name: string): string[] =>
  words
    .filter((word) => !/^(LD_PRELOAD|MALLOC_TRACE|TZDIR)=|libc_malloc_debug/.test(word))
    .map((word) =>
      word
        .replace('$(host-test-program-cmd)', `./${name}`)
        .replace(/\$[({](objpfx|objdir)[)}]/, '$PWD/')
        .replace(/\$[({]common-obj(pfx|dir)[)}]/, '$PWD/../')
        .replace('$(subdir)', '$(basename $PWD)'),
    );

function testsOf(folder: string): Test[] {
  const directory = join(glibc, folder);
  const wordsOf = variablesOf(join(directory, 'Makefile'));
  const data = globSync(join(directory, '{*.{input,expect,sh,tests},datemsk,rxspencer}'));
  const special = Object.keys(commands).filter((name) => dirname(name) === folder);
  const names = new Set([...wordsOf('tests'), ...special.map((name) => basename(name))]);
  return [...names].sort().flatMap((name) => {
    const [source] = ['c', 'cc']
      .map((kind) => join(directory, `${name}.${kind}`))
      .filter(existsSync);
    if (source === undefined) return [];
    const options = wordsOf(`CFLAGS-${name}.c`).filter((word) => /^-(std|O|D_FORTIFY)/.test(word));
    // The linker must keep the entries of the string tests' table, to which nothing refers.
    if (folder === 'string') options.push('-Wl,--no-gc-sections');
    const command = [
      ...expand(wordsOf(`${name}-ENV`), name),
      `./${name}`,
      ...expand(wordsOf(`${name}-ARGS`), name),
      ...(existsSync(join(directory, `${name}.input`)) ? [`<${name}.input`] : []),
    ];
    return {
      name: `${folder}/${name}`,
      programs: { [name]: ['-idirafter', directory, ...options, source] },
      files: Object.fromEntries([...data, source].map((path) => [basename(path), path])),
      command: commands[`${folder}/${name}`] ?? command.join(' '),
    };
  });
}

async function generateHeaders(): Promise<void> {
  mkdirSync(generated, { recursive: true });
  for (const path of scaffolding)
    writeFileSync(join(generated, basename(path)), readFileSync(join(glibc, path)));
  for (const cases of ['', 'p']) {
    const name = join(glibc, `posix/${cases.toUpperCase()}TESTS`);
    const script = `LC_ALL=C sed -f "$0"2C.sed "$0" >${cases}testcases.h`;
    await runOk('sh', ['-c', script, name], { cwd: generated });
  }
}

export async function glibcSuite(): Promise<Suite> {
  await fetchInto({ name: 'glibc', release: 'bookworm' }, glibc);
  await generateHeaders();
  const include = join(import.meta.dirname, 'include/glibc');
  return {
    name: 'glibc',
    options: [
      ...['-D_GNU_SOURCE', '-include', join(include, 'config.h'), '-I', include, '-I', generated],
      ...['-idirafter', glibc, '-idirafter', join(glibc, 'support')],
    ],
    support: globSync(join(glibc, 'support/*.c'), {
      exclude: [
        '**/{tst,test}-*',
        '**/*-container.c',
        '**/README*',
        '**/links-*',
        '**/*time64*',
        '**/*_{blob,string}_main.c',
      ],
    }).concat(join(import.meta.dirname, 'support.c')),
    tests: folders.flatMap(testsOf),
  };
}
