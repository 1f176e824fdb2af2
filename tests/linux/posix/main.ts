/**
 * `make posix-tests`: the Open POSIX Test Suite. Every test that passes on Linux without privileges
 * must pass on the shim, except for the rows of exceptions.md.
 *
 * Arguments are names of interfaces or of tests, in which `*` stands for any characters.
 * BACKTAB_SAMPLE=n runs n of them, chosen by BACKTAB_SEED.
 */
import { join, matchesGlob } from 'node:path';
import { sampleOf } from '../../support/ports.ts';
import { complain, readExceptions } from '../common/exceptions.ts';
import { limiter } from '../common/limiter.ts';
import { nativeVerdict, PASSES } from './native.ts';
import { failureInShim } from './shim.ts';
import { findTests } from './suite.ts';

const REQUIRED_PERCENT = 95;

/** Most tests that take long are asleep. */
const CONCURRENT_TESTS = 16;

function select(all: readonly string[], patterns: readonly string[]): string[] {
  const globs = patterns.map((pattern) => (pattern.includes('/') ? pattern : `${pattern}/*`));
  const named = all.filter(
    (test) => globs.length === 0 || globs.some((glob) => matchesGlob(test, glob)),
  );
  return sampleOf(named);
}

const all = await findTests();
const tests = select(all, process.argv.slice(2));
const [failing = [], unsteady = []] = readExceptions(join(import.meta.dirname, 'exceptions.md'));
const counts = new Map<string, number>();
let passed = 0;

async function check(test: string): Promise<void> {
  const verdict = await nativeVerdict(test);
  counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  if (verdict !== PASSES) return;
  const failure = await failureInShim(test);
  if (failure === null) passed++;
  if (unsteady.includes(test)) return;
  if (!failing.includes(test)) {
    if (failure !== null) complain(`${test}: ${failure}`);
  } else if (failure === null) {
    complain(`${test} passes; remove it from tests/linux/posix/exceptions.md.`);
  }
}

for (const name of [...failing, ...unsteady].filter((exception) => !all.includes(exception))) {
  complain(`tests/linux/posix/exceptions.md names ${name}, which is not a test.`);
}
const limit = limiter(CONCURRENT_TESTS);
await Promise.all(tests.map((test) => limit(() => check(test))));

const counted = counts.get(PASSES) ?? 0;
const percent = (100 * passed) / counted;
for (const [verdict, count] of counts) console.log(`${String(count).padStart(5)} ${verdict}`);
if (counted === 0) complain('No selected test passes on Linux; check the names.');
else console.log(`${passed} of ${counted} pass on the shim (${percent.toFixed(1)} %).`);
if (tests.length === all.length && percent < REQUIRED_PERCENT) {
  complain(`At least ${REQUIRED_PERCENT} % must pass.`);
}
