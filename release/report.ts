/** The table with which `make release` ends. */
import { jobsOf, type Part } from '../tests/support/part.ts';
import type { Result } from '../tests/support/runner.ts';

/** The package or port that a part is about. */
export function subjectOf(part: Part): string {
  return part.package ?? part.ports?.[0] ?? 'backtab';
}

/** How many jobs of some parts have passed now, were remembered, have failed, and have not run. */
export function countJobs(
  parts: readonly Part[],
  results: readonly Result[],
): [number, number, number, number] {
  // The failure of a part's build is a result without a file.
  const own = results.filter(
    ({ part, file }) => parts.includes(part) && (file !== undefined || part.kind !== 'node'),
  );
  const failed = own.filter(({ tally }) => tally.failures.length > 0).length;
  const recalled = own.filter(({ isRecalled }) => isRecalled).length;
  return [
    own.length - failed - recalled,
    recalled,
    failed,
    Math.max(0, parts.flatMap(jobsOf).length - own.length),
  ];
}

/** A row for each package and part, and their sum. */
export function formatTable(parts: readonly Part[], results: readonly Result[]): string {
  const label = (subject: string, name = ''): string => subject.padEnd(21) + name.padEnd(17);
  const cells = (values: readonly (string | number)[]): string =>
    values.map((value) => String(value || '-').padStart(12)).join('');
  const groups = Map.groupBy(parts, (part) => label(subjectOf(part), part.name));
  return [
    label('Package or port', 'Part') + cells(['Passed', 'Remembered', 'Failed', 'Not run']),
    ...Array.from(groups, ([name, own]) => name + cells(countJobs(own, results))).sort(),
    label('All test files') + cells(countJobs(parts, results)),
  ].join('\n');
}
