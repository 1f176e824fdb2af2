/**
 * `make gcc-tests`: GCC's execution tests. Each one that passes natively with the same clang at a level
 * of optimization must pass on the shim at that level, except for the rows of exceptions.md.
 *
 * Arguments are folders or files, with any part of their path, in which `*` stands for any characters.
 * BACKTAB_SAMPLE=n runs n of the tests, chosen by BACKTAB_SEED.
 */
import { availableParallelism } from 'node:os';
import { join, matchesGlob } from 'node:path';
import { sampleOf } from '../../support/ports.ts';
import { complain, readExceptions } from '../common/exceptions.ts';
import { limiter } from '../common/limiter.ts';
import { findTests, folders, type Test } from './suite.ts';
import { levels, verdictOf, type Verdict } from './verdicts.ts';

const table = 'tests/linux/gcc/exceptions.md';
const exceptions = new Set(readExceptions(join(import.meta.dirname, 'exceptions.md')).flat());

/** An exception names a test, or a test and one level. */
const namesOf = (test: Test, level: string): string[] => [test.name, `${test.name} ${level}`];

/** Returns the kind of the test's verdict at each level. */
async function check(test: Test): Promise<Verdict['kind'][]> {
  const kinds: Verdict['kind'][] = [];
  for (const level of levels) {
    const { kind, failure } = await verdictOf(test, level);
    const isExcepted = namesOf(test, level).some((name) => exceptions.has(name));
    if (kind === 'fails' && !isExcepted) complain(`${test.name} ${level}: ${failure}`);
    if (kind === 'passes' && isExcepted)
      complain(`${test.name} ${level} passes; correct ${table}.`);
    kinds.push(kind);
  }
  return kinds;
}

/** The tests that match one of the patterns, or all if there is none. */
function select(all: Test[], patterns: readonly string[]): Test[] {
  const selected = patterns.flatMap((pattern) => {
    const found = all.filter(({ name }) => matchesGlob(name, `**/${pattern}{,/**}`));
    if (found.length === 0) complain(`No test that runs matches ${pattern}; check the name.`);
    return found;
  });
  return patterns.length === 0 ? all : [...new Set(selected)];
}

const all = await findTests();
const known = new Set(all.flatMap((test) => levels.flatMap((level) => namesOf(test, level))));
for (const name of [...exceptions].filter((exception) => !known.has(exception))) {
  complain(`${table} names ${name}, which is not a test.`);
}

const tests = sampleOf(select(all, process.argv.slice(2)), ({ name }) => name);
const limit = limiter(availableParallelism());
const results = await Promise.all(tests.map((test) => limit(() => check(test))));
if (tests.length > 0 && results.flat().every((kind) => kind === 'fails natively too')) {
  complain('No selected test passes natively; check the names, and that clang links a program.');
}

console.log(`| Folder | Tests | ${levels.map((level) => `\`${level}\``).join(' | ')} |`);
for (const folder of folders) {
  const rows = results.filter((_, index) => tests[index]?.name.startsWith(`${folder}/`));
  const cells = levels.map((_, level) => {
    const count = (kind: Verdict['kind']): number =>
      rows.filter((row) => row[level] === kind).length;
    return `${count('passes')} of ${count('passes') + count('fails')}`;
  });
  if (rows.length > 0) console.log(`| \`${folder}\` | ${rows.length} | ${cells.join(' | ')} |`);
}
