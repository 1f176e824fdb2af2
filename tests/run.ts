/**
 * Runs the test suites, three at a time, and ends with what was skipped or failed and why, and one line
 * `N passed, N failed, N skipped`.
 *
 *     node tests/run.ts            every suite
 *     node tests/run.ts check      the developer's loop
 *     node tests/run.ts disk cli   the named suites
 *
 * Builds what they need in the background. Browser tests wait for much of their time: a third suite uses
 * what two of them leave of two processors. `BACKTAB_TEST_JOBS=1` runs one after the other.
 */
import { suites } from './suites.ts';
import { runSuites } from './support/runner.ts';
import { isLong } from './support/settings.ts';

const wanted = process.argv.slice(2);
const unknown = wanted.filter((name) => name !== 'check' && !suites.some((s) => s.name === name));
if (unknown.length > 0) {
  console.error(
    `unknown suite ${unknown.join(', ')}; suites: ${suites.map((s) => s.name).join(' ')}`,
  );
  process.exit(2);
}
const chosen =
  wanted.length === 0
    ? suites.filter((s) => s.check !== 'only' && (s.long !== true || isLong()))
    : suites.filter((s) => wanted.includes(s.name) || (wanted.includes('check') && s.check));

process.exitCode = (await runSuites(chosen)) ? 0 : 1;
