import type { Skip, Tally } from './reporter.ts';

const entities: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" };

function decode(text: string): string {
  return text.replace(/&(\w+);/g, (entity, name: string) => entities[name] ?? entity);
}

/** What GoogleTest prints around the reasons of a failure. */
const frame =
  /^(\[.*\].*|Running main\(\).*|Note: .*|Repeating all tests.*|\s*\d+ FAILED TESTS?|\s*)$/;

/** From the start of a test of GoogleTest to its result: the name, its output and the result. */
const googleTest = /^\[ RUN {6}\] (.*)\n([^]*?)\[ +(OK|SKIPPED|FAILED) +\] \1.*\n?/gm;

/** The output of programs of GoogleTest, without the tests that did not fail. */
function withoutPassedTests(output: string): string {
  return output.replace(
    googleTest,
    (whole: string, _name: string, _printed: string, result: string) =>
      result === 'FAILED' ? whole : '',
  );
}

/** The tests that a program of GoogleTest skipped. */
function skippedIn(output: string): Skip[] {
  const skipped = [...output.matchAll(googleTest)]
    .filter((match) => match[3] === 'SKIPPED')
    .map(([, test = '', printed = '']) => {
      const reason = /: Skipped\n(.+)/.exec(printed)?.[1] ?? 'no reason given';
      return { test, reason };
    });
  for (const [, test = ''] of output.matchAll(/^\[ DISABLED \] (.*)/gm)) {
    skipped.push({ test, reason: 'Disabled' });
  }
  return skipped;
}

/**
 * The results of a run of ctest.
 *
 * @param output what it printed; only there stands how a test failed
 * @param report the file that `--output-junit` wrote; there stands what each test printed
 */
export function readCTestResults(output: string, report: string): Tally {
  const tally: Tally = { passed: 0, skipped: [], failures: [] };
  const listed = output.split('The following tests FAILED:')[1] ?? '';
  const reasons = new Map<string, string>();
  for (const [, name = '', reason = ''] of listed.matchAll(/^\s*\d+ - (.*) \((.*)\)/gm)) {
    reasons.set(name, reason);
  }
  for (const [, start = '', rest = ''] of report.matchAll(
    /<testcase\b([^>]*)>(.*?)<\/testcase>/gs,
  )) {
    const test = decode(/\sname="([^"]*)"/.exec(start)?.[1] ?? '');
    const reason = reasons.get(test);
    const printed = decode(/<system-out>(.*?)<\/system-out>/s.exec(rest)?.[1] ?? '');
    const skipped = skippedIn(printed);
    tally.skipped.push(...skipped);
    if (reason !== undefined) {
      const lines = withoutPassedTests(printed)
        .split('\n')
        .filter((line) => !frame.test(line));
      tally.failures.push({ test, message: [reason, ...lines].join('\n') });
    } else if (start.includes('status="run"')) {
      // One may be a program of GoogleTest with many.
      const passed = Number(/^\[ {2}PASSED {2}\] (\d+) /m.exec(printed)?.[1] ?? 1);
      tally.passed += passed;
      if (passed === 0 && skipped.length === 0) {
        tally.failures.push({ test, message: 'The program ran no test; check its filter.' });
      }
    } else if (skipped.length === 0) {
      tally.skipped.push({ test, reason: printed.trim().split('\n')[0] || 'no reason given' });
    }
  }
  return tally;
}
