import type { PortEntry } from '../toolchain/sdk-package.ts';

/** The heading of each value of a recipe's `kind`, in the order of the list. */
export const headings = new Map([
  ['library', 'Libraries'],
  ['server', 'Servers'],
  ['program', 'Interpreters and tools'],
  ['python', 'Python libraries'],
  ['example', 'Examples'],
  ['part', 'Parts of other ports'],
  ['test', "For backtab's tests"],
  ['', 'Your own'],
]);

/** The table of `backtab port list`. It has a port that only tests use only if that is installed. */
export function formatPorts(
  all: readonly PortEntry[],
  installed: readonly string[],
  hasSdk: boolean,
): string {
  const shown = all.filter(({ name, kind }) => kind !== 'test' || installed.includes(name));
  const width = Math.max(10, ...shown.map(({ name }) => name.length));
  const row = (name: string, added: string, ready: string, about: string): string =>
    `${name.padEnd(width)} ${added.padEnd(10)} ${hasSdk ? ready.padEnd(10) : ''}${about}`;
  const word = (value: boolean): string => (value ? 'yes' : 'no');
  const rowOf = ({ name, about, depends, isPrebuilt }: PortEntry): string => {
    const needs = depends.length === 0 ? '' : ` (needs ${depends.join(', ')})`;
    return row(name, word(installed.includes(name)), word(isPrebuilt), about + needs);
  };
  const groups = [...headings].flatMap(([kind, heading]) => {
    const rows = shown.filter((each) => each.kind === kind).map(rowOf);
    return rows.length === 0 ? [] : ['', `${heading}:`, ...rows];
  });
  return [row('PORT', 'INSTALLED', 'PREBUILT', 'DESCRIPTION'), ...groups].join('\n');
}
