/**
 * Ranges of versions. Those of Poetry and Composer are rewritten as PEP 440 specifiers. npm's semver would
 * misread them: for Composer, `~8.1` includes 8.4, `>8.4` includes 8.4.1, and `8.4` does not.
 */
import { satisfies, valid, validRange } from '@renovatebot/pep440';

/** A set of versions. */
export interface Range {
  /** As the user has written it. */
  readonly text: string;
  /** Specifiers of PEP 440, one of which a version must satisfy. */
  readonly alternatives: readonly string[];
}

/** Longer ranges are refused, in characters. */
const LONGEST = 2000;

/** Every version. */
export const anyVersion: Range = { text: '', alternatives: [''] };

/** Whether a version is in a range. One that cannot be read is only in the range of all versions. */
export function allows({ alternatives }: Range, version: string): boolean {
  return alternatives.some(
    (each) =>
      each === '' || (valid(version) !== null && satisfies(version, each, { prereleases: true })),
  );
}

/** Whether any version is in all the ranges. It tries those that they name, and their neighbors. */
export function overlap(ranges: readonly Range[]): boolean {
  const named = ranges.flatMap(
    ({ alternatives }) => alternatives.join().match(/\d[\w.!+]*\w|\d/g) ?? [],
  );
  return ['0', ...new Set(named)]
    .flatMap((version) => [version, `${version}.0.0.1`])
    .some((version) => ranges.every((range) => allows(range, version)));
}

/** Reads specifiers such as `>=1.2, <2`. @throws SyntaxError */
export function pythonRange(text: string): Range {
  return rangeOf(text, '">=1.2,<2"', () => [
    text
      .split(',')
      .filter((clause) => clause.trim() !== '')
      // Old releases have `>=3.6.*`, which uv accepts.
      .map((clause) => clause.trim().replace(/^([<>].*)\.\*$/, '$1'))
      .join(),
  ]);
}

/** Reads a constraint such as `^1.2 || ~2.0`. @throws SyntaxError */
export function poetryRange(text: string): Range {
  return translated(text, (operator, version) => {
    if (operator === '^') return `>=${version},<${caretLimit(version)}`;
    if (operator === '~') return `>=${version},<${next(version, 2)}`;
    return comparison(operator, version);
  });
}

/** Reads a constraint such as `^7.4 || 8.0 - 8.4`, for versions that are releases. @throws SyntaxError */
export function composerRange(text: string): Range {
  return translated(text, (operator, given) => {
    if (given.startsWith('dev-')) return '<0';
    const version =
      given
        .replace(/\+.*|@(stable|rc|beta|alpha|dev)$/i, '')
        .replace(
          /(?<=[\dx*])[._-]?(stable|beta|b|rc|alpha|a|patch|pl|p|dev)([.-]?\d+)*(-dev)?$/i,
          '',
        ) || '*';
    const { length } = numbersOf(version);
    if (operator === '^') return `>=${version},<${caretLimit(version)}`;
    if (operator === '~') return `>=${version},<${next(version, Math.max(1, length - 1))}`;
    // The end of a range with a hyphen.
    if (operator === '-') return length < 3 ? `<${next(version, length)}` : `<=${version}`;
    return comparison(operator, version);
  });
}

function translated(text: string, translate: (operator: string, version: string) => string): Range {
  const clauses = (alternative: string): string[] =>
    alternative
      .replaceAll(/([^\s,]+) +- +/g, '>=$1 -')
      .replaceAll(/([<>=~^])\s+/g, '$1')
      .split(/[\s,]+/)
      .filter(Boolean)
      .map((clause) => {
        const [, operator = '', version = ''] = /^([<>=!~^-]*)v?(.*)$/i.exec(clause) ?? [];
        return version === '' ? clause : translate(operator, version);
      });
  return rangeOf(text, '"^1.2"', () =>
    text.split(/\|\|?/).map((each) => {
      if (each.trim() === '' && text.trim() !== '') return '|';
      return clauses(each).filter(Boolean).join();
    }),
  );
}

function comparison(operator: string, version: string): string {
  if (/^[x*](\.[x*])*$/i.test(version)) return '';
  const wildcard = /^[<>]=?$/.test(operator) ? '' : '.*';
  const sign = operator.replace(/^=?$/, '==').replace('<>', '!=');
  return sign + version.replace(/(\.[x*])+$|(?<=\d)\*$/i, wildcard);
}

function numbersOf(version: string): number[] {
  return (/^\d+(\.\d+)*/.exec(version)?.[0] ?? '0').split('.').map(Number);
}

/** The first version that differs in one of the first `count` numbers. */
function next(version: string, count: number): string {
  const kept = numbersOf(version).slice(0, count);
  return [...kept.slice(0, -1), (kept.at(-1) ?? 0) + 1].join('.');
}

function caretLimit(version: string): string {
  return next(version, numbersOf(version).findIndex((each) => each !== 0) + 1 || 3);
}

function rangeOf(text: string, example: string, read: () => string[]): Range {
  if (text.length > LONGEST)
    throw new SyntaxError(`the range of versions has more than ${LONGEST} characters; shorten it`);
  const alternatives = read();
  if (alternatives.every((each) => validRange(each))) return { text: text.trim(), alternatives };
  throw new SyntaxError(
    `"${text.trim()}" is not a range of versions; write one such as ${example}`,
  );
}
