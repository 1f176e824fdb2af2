/**
 * `make glibc-tests`: gnulib's and glibc's tests of the C library. Each one that passes natively must
 * pass with -fglibc-behavior, except for the rows of exceptions.md.
 *
 * Arguments are folders or tests, in which `*` stands for any characters.
 * BACKTAB_SAMPLE=n runs n of the tests, chosen by BACKTAB_SEED.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, matchesGlob } from 'node:path';
import { sampleOf } from '../../support/ports.ts';
import { complain, readExceptions } from '../common/exceptions.ts';
import { limiter } from '../common/limiter.ts';
import { glibcSuite } from './glibc.ts';
import { gnulibSuite } from './gnulib.ts';
import { work, type Suite, type Test } from './suite.ts';
import { attempt, backtab, buildSupport, native, type Outcome, type System } from './systems.ts';

const table = 'tests/linux/glibc/exceptions.md';
const [unbuilt = [], ...failing] = readExceptions(join(import.meta.dirname, 'exceptions.md'));

function expectedOf({ name }: Test): Outcome['stage'] {
  if (unbuilt.includes(name)) return 'does not build';
  return failing.flat().includes(name) ? 'fails' : 'passes';
}

const logOf = (system: System, test: Test): string => join(work, system.name, `${test.name}.log`);

async function attemptAndLog(system: System, suite: Suite, test: Test): Promise<Outcome> {
  const outcome = await attempt(system, suite, test);
  mkdirSync(dirname(logOf(system, test)), { recursive: true });
  writeFileSync(logOf(system, test), `${outcome.stage}\n${outcome.output}`);
  return outcome;
}

/** Returns whether the test passes, or null if it does not count. Native results are kept. */
async function check(suite: Suite, test: Test): Promise<boolean | null> {
  if (!existsSync(logOf(native, test))) await attemptAndLog(native, suite, test);
  if (!readFileSync(logOf(native, test), 'utf8').startsWith('passes\n')) return null;
  const { stage, output } = await attemptAndLog(backtab, suite, test);
  if (stage !== expectedOf(test)) {
    const problem = `${test.name} ${stage}`;
    complain(
      stage === 'passes' ? `${problem}; correct ${table}.` : `${problem}\n${output.slice(0, 800)}`,
    );
  }
  return stage === 'passes';
}

const suites = await Promise.all([gnulibSuite(), glibcSuite()]);
const all = suites.flatMap((suite) => suite.tests.map((test) => ({ suite, test })));
for (const name of [...unbuilt, ...failing.flat()]) {
  if (!all.some(({ test }) => test.name === name))
    complain(`${table} names ${name}, which is not a test.`);
}

const patterns = process.argv.slice(2);
const matches = (test: Test, pattern: string): boolean =>
  matchesGlob(test.name, `**/${pattern}{,/*}`);
for (const pattern of patterns.filter((each) => !all.some(({ test }) => matches(test, each)))) {
  complain(`No test matches ${pattern}; check the name.`);
}
const selected = sampleOf(
  all.filter(({ test }) => patterns.length === 0 || patterns.some((each) => matches(test, each))),
  ({ test }) => test.name,
);

const limit = limiter(availableParallelism());
const needed = suites.filter((each) => selected.some(({ suite }) => suite === each));
await Promise.all(
  needed.flatMap((suite) =>
    [native, backtab].map((system) => limit(() => buildSupport(system, suite))),
  ),
);
const results = await Promise.all(
  selected.map(({ suite, test }) => limit(() => check(suite, test))),
);
if (selected.length > 0 && results.every((result) => result === null)) {
  complain(
    `No selected test passes natively; see the logs in ${join(work, native.name)}, and delete them to try again.`,
  );
}

console.log('| Folder | Tests | Pass natively | Of those, pass here |');
for (const folder of new Set(selected.map(({ test }) => dirname(test.name)))) {
  const own = results.filter((_, index) => selected[index]?.test.name.startsWith(`${folder}/`));
  const counted = own.filter((result) => result !== null);
  console.log(
    `| \`${folder}\` | ${own.length} | ${counted.length} | ${counted.filter(Boolean).length} |`,
  );
}
