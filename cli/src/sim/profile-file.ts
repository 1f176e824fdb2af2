/** Writes the coverage of a simulation where a native program would write its own. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { fileProblem, ToolError } from '../../../builder/errors.ts';
import type { CodeCoverage } from '../../../shim/src/sim/index.ts';

const patterns: Readonly<Record<string, string>> = { h: hostname(), t: tmpdir(), c: '' };

/** Returns the lines for the summary. */
export function saveCoverage(coverage: CodeCoverage | undefined): string[] {
  if (coverage === undefined) return [];
  const { LLVM_PROFILE_FILE: given = '' } = process.env;
  const path = (given || 'default.profraw').replaceAll(
    /%(\d*m|[bchpt])/g,
    (_, letter: string) => patterns[letter] ?? String(process.pid),
  );
  // llvm-profdata adds up the profiles of a file, so a process ID may come twice.
  const flag = /%(\d*m|p)/.test(given) ? 'a' : 'w';
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, coverage.profile, { flag });
  } catch (error) {
    throw new ToolError(
      `cannot save the coverage as ${path}: ${fileProblem(error)}; choose a path with LLVM_PROFILE_FILE`,
    );
  }
  const caveat =
    ' (counts can be wrong after a fork or a kill; compile with -fsimulation, and without MC/DC)';
  return [`Coverage: ${path}${coverage.countsEachRegion ? '' : caveat}`];
}
