/** What the SPDX expressions of recipes require. */
import { ToolError } from '../../builder/errors.ts';
import { withDependencies, type Recipe } from '../../builder/ports/recipe.ts';

/** The licenses that allow linking with GPL-2.0-only. Any other counts as incompatible until it is added. */
const FITS_GPL_2 = new Set([
  ...['GPL-2.0-only', 'GPL-2.0-or-later', 'LGPL-2.1-only', 'LGPL-2.1-or-later'],
  ...['BSD-2-Clause', 'BSD-3-Clause', 'BSL-1.0', 'ISC', 'MIT', 'Zlib', 'bzip2-1.0.6'],
  ...['Apache-2.0 WITH LLVM-exception', 'LicenseRef-public-domain', 'blessing'],
]);

/** Reads `A AND (B OR C)` as `[[A], [B, C]]`. A port without a source has only backtab's code. */
function choicesOf({ name, license, source }: Recipe): string[][] {
  if (source === undefined && license === '') return [];
  const terms = license.split(' AND ');
  return terms.map((term) => {
    const inside = /^\((.*)\)$/.exec(term)?.[1] ?? (terms.length === 1 ? term : undefined);
    const choices = inside?.split(' OR ') ?? [term];
    if (choices.every((each) => /^[\w.+-]+( WITH [\w.-]+)?$/.test(each))) return choices;
    throw new ToolError(
      `the license of the port ${name} cannot be read; write it as "A AND (B OR C)"`,
    );
  });
}

/** A port, and all others whose code is in its programs. */
function linkedInto(program: Recipe): Recipe[] {
  return withDependencies([program]).flatMap((each) => [each, ...each.sources]);
}

/** Whether a port has code that is only available under licenses that match. */
function requires(recipe: Recipe, license: RegExp): boolean {
  return choicesOf(recipe).some((choices) => choices.every((each) => license.test(each)));
}

/** @throws ToolError if a program links code under GPL-2.0-only with code that may not be */
export function checkLinkedLicenses(program: Recipe): void {
  const linked = linkedInto(program);
  const strict = linked.find((each) => requires(each, /^GPL-2\.0(-only)?$/));
  const conflicting = linked.find((each) =>
    choicesOf(each).some((choices) => !choices.some((choice) => FITS_GPL_2.has(choice))),
  );
  if (strict === undefined || conflicting === undefined) return;
  throw new ToolError(
    `the port ${program.name} links ${strict.name} (GPL-2.0-only) with ${conflicting.name} (${conflicting.license}), which is not known to be compatible; use another library`,
  );
}

/** The ports whose sources have to go with these programs: all that are linked with copyleft code. */
export function portsToDisclose(programs: readonly Recipe[]): Recipe[] {
  const copyleft = programs
    .map(linkedInto)
    .filter((linked) => linked.some((each) => requires(each, /GPL|MPL|EPL/)));
  return [...new Set(copyleft.flat())];
}
