/**
 * `make release`: builds the packages into build/dist, installs them, and runs all tests that have not
 * passed with the same inputs. docs/internals/releasing.md describes it.
 *
 *     node release/main.ts [--packages 'NAME…'] [WORD…]     the words are those of `make test SUITE=…`
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../builder/checkout.ts';
import { messageOf, ToolError } from '../builder/errors.ts';
import type { Part } from '../tests/support/part.ts';
import { runParts, type Result } from '../tests/support/runner.ts';
import { requireLevels, select } from '../tests/support/selection.ts';
import { printSummary } from '../tests/support/summary.ts';
import { allParts } from '../tests/tiers.ts';
import { Distribution } from './dist/distribution.ts';
import { Installation, packagesFor } from './installation.ts';
import { editedFiles, Memory } from './memory.ts';
import { packageNames } from './packages.ts';
import { countJobs, formatTable, subjectOf } from './report.ts';

function chooseParts(subjects: readonly string[], words: readonly string[]): Part[] {
  const unknown = words.find((word) => select([word], true).length === 0);
  if (unknown) throw new ToolError(`no test matches "${unknown}"; name a part, a folder or a file`);
  const parts = words.length === 0 ? allParts : select(words, true, true);
  const known = [...new Set(parts.map(subjectOf))].sort();
  const stray = subjects.find((name) => !known.includes(name));
  if (stray) throw new ToolError(`no test is about "${stray}"; choose among ${known.join(', ')}`);
  return parts.filter((part) => subjects.length === 0 || subjects.includes(subjectOf(part)));
}

async function test(
  parts: readonly Part[],
  tarballs: ReadonlyMap<string, string>,
): Promise<Result[]> {
  const possible = parts.filter((part) => packagesFor([part]).every((name) => tarballs.has(name)));
  const ofCheckout = possible.filter((part) => part.kind !== 'node' || part.ofCheckout);
  const ofPackages = possible.filter((part) => !ofCheckout.includes(part));
  const results: Result[] = [];
  if (ofPackages.length > 0) {
    using installation = new Installation([...tarballs.values()]);
    console.log(`The packages are installed in ${installation.directory}.`);
    results.push(...(await runParts(ofPackages, new Memory(installation))));
  }
  return [...results, ...(await runParts(ofCheckout, new Memory()))];
}

/** Resolves to whether all that was chosen has passed. */
async function release(subjects: readonly string[], words: readonly string[]): Promise<boolean> {
  requireLevels();
  const isWhole = subjects.length + words.length === 0;
  const parts = chooseParts(subjects, words);
  const distribution = new Distribution(join(root, 'build/dist'));
  const tarballs = new Map<string, string>();
  const problems: string[] = [];
  for (const name of isWhole ? packageNames() : packagesFor(parts)) {
    try {
      for (const tarball of await distribution.add([name])) tarballs.set(name, tarball);
    } catch (error) {
      console.error(`backtab: ${name}:`, error instanceof ToolError ? error.message : error);
      problems.push(`The package ${name} was not built: ${messageOf(error).split('\n')[0]}`);
    }
  }

  // What tests download is not shipped, and some of it has to match this system.
  delete process.env['BACKTAB_RELEASE'];
  const results = await test(parts, tarballs);
  const [, , failed, notRun] = countJobs(parts, results);
  if (!printSummary(results) || notRun > 0)
    problems.push(`Test files that failed: ${failed}. Test files that did not run: ${notRun}.`);
  const [edited] = editedFiles();
  if (edited) problems.push(`${edited} was changed during this run; run make release again.`);
  console.log(['', formatTable(parts, results), '', ...problems].join('\n'));
  if (isWhole && problems.length === 0) distribution.markTested();
  if (problems.length > 0) console.log('The release is NOT complete.');
  else if (isWhole) console.log('The release is complete: build/dist has the tested packages.');
  else
    console.log(
      'These tests have passed. The release is NOT complete until make release has run whole.',
    );
  return problems.length === 0;
}

try {
  const options = { packages: { type: 'string', default: '' } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const subjects = values.packages.replaceAll('@backtab/', '').match(/\S+/g) ?? [];
  process.exitCode = (await release(subjects, positionals)) ? 0 : 1;
} catch (error) {
  if (!(error instanceof ToolError)) throw error;
  console.error(`backtab: ${error.message}`);
  process.exitCode = 1;
}
