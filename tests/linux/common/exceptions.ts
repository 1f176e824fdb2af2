/** Reads a suite's table of exceptions, and reports results that differ from it. */
import { readFileSync } from 'node:fs';

/** The names in the first column of the rows of a Markdown file, for each section. */
export function readExceptions(path: string): string[][] {
  return readFileSync(path, 'utf8')
    .split('\n## ')
    .slice(1)
    .map((section) =>
      Array.from(section.matchAll(/^\| (`[^|]+`) +\| \S.* \|$/gm)).flatMap(([, names = '']) =>
        names.replaceAll('`', '').split(', '),
      ),
    );
}

/** Prints a problem, and fails the run. */
export function complain(text: string): void {
  console.error(text.trimEnd().replaceAll('\n', '\n    '));
  process.exitCode = 1;
}
