/** Reads the options in a line of a requirements file. */

const LETTERS = new Map(
  Object.entries({
    ...{ c: 'constraint', C: 'config-settings', e: 'editable' },
    ...{ f: 'find-links', i: 'index-url', r: 'requirement' },
  }),
);

/** The options that every recent pip has. */
const COMMON = [
  ...'no-index pre prefer-binary require-hashes'.split(' '),
  ...LETTERS.values(),
  ...'extra-index-url hash no-binary only-binary pypi-url trusted-host use-feature'.split(' '),
];

/** Those of only some releases. They make no abbreviation of a common one ambiguous. */
const RARE = ['all-releases', 'global-option', 'install-option', 'no-require-hashes', 'only-final'];

/** A quoted text, or the start of an option. The value of an option for the build may itself be an option. */
const STARTS = /"[^"]*"|'[^']*'|(?<=^|\s)(?:(?:-C|--(?:conf|g|ins)[a-z-]*)\s+-|--?[a-zA-Z])/g;

/**
 * Returns what precedes the options, and the first value of each option by its full name. A value may have
 * spaces and backslashes without quotes, as paths of Windows do.
 *
 * @throws SyntaxError
 */
export function splitOptions(line: string): [requirement: string, options: Map<string, string>] {
  const starts = [...line.matchAll(STARTS)]
    .filter(([text]) => text.startsWith('-'))
    .map(({ index }) => index);
  const options = starts.map((start, index) => optionOf(line.slice(start, starts[index + 1])));
  return [unquoted(line.slice(0, starts[0])), new Map(options.reverse())];
}

function optionOf(text: string): [name: string, value: string] {
  const [head = '', word = ''] = /^(--[^\s=]+|-.)[\s=]*/.exec(text) ?? [];
  const [name, ...others] = namesFor(word);
  if (name === undefined)
    throw new SyntaxError(`pip has no option ${word} for such files; remove it`);
  if (others.length > 0)
    throw new SyntaxError(
      `${word} can mean --${[name, ...others].join(' or --')}; write it in full`,
    );
  return [name, unquoted(text.slice(head.length))];
}

/** pip takes any beginning of a long option's name. Two plurals are common enough to pass too. */
function namesFor(word: string): string[] {
  if (!word.startsWith('--')) return [LETTERS.get(word.slice(1)) ?? []].flat();
  const start = word.slice(2).replace(/^(requirement|constraint)s$/, '$1');
  if (COMMON.includes(start)) return [start];
  const common = COMMON.filter((name) => name.startsWith(start));
  return common.length > 0 ? common : RARE.filter((name) => name.startsWith(start));
}

function unquoted(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, '$2');
}
