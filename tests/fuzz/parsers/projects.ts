/** The files of Python and PHP projects, with a few changes. `backtab check` reports on them, or refuses them. */
import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { linesOf } from '../../../cli/src/check/findings.ts';
import { installed, reportsFor, samples, type Files } from '../../../cli/src/check/testing.ts';
import type { Fuzzer } from './main.ts';
import { mutateBytes } from './mutate.ts';

const projects: Files[] = [
  ...Object.values(samples),
  installed(
    'a',
    '1.0',
    { 'a/__init__.py': 'try:\n import a._c\nexcept:\n pass', 'a/_c.abi3.so': '' },
    ['pillow[x] (>=1.0,!=2.*); python_version > "3" and extra != "b"'],
  ),
];

const words = [
  ...'" ( ) [ ] , ; @ # \\ * ^ ~ || - -r -e = === != . .* 0 1! +a .dev1 [] {} null true __proto__ constructor'.split(
    ' ',
  ),
  ...['', ' ', '\n', '\0', '9'.repeat(400)],
];

/** Reports name the project's temporary directory, whose random letters can spell `NaN`. */
const withoutDirectory = (text: string): string =>
  text.replaceAll(tmpdir(), '').replaceAll(/backtab-check-\w+/g, '');

export const fuzz: Fuzzer = async (random) => {
  const files = { ...random.pick(projects) };
  const name = random.pick(Object.keys(files));
  const tokens = String(files[name]).match(/"[^"\n]*"|\w+|[^]/g) ?? [];
  const at = random.below(tokens.length + 1);
  const [token = '', word] = [tokens[at], random.pick(words)];
  // Long runs show patterns that backtrack.
  const inserted = word.repeat(random.below(10) === 0 ? 20_000 / (word.length + 1) : 1);
  const middle = random.below(token.length + 1);
  tokens[at] = random.pick([
    inserted,
    random.pick([...tokens, '']),
    token.slice(0, middle) + inserted + token.slice(middle),
  ]);
  const text = tokens.join('');
  files[name] = random.below(8) === 0 ? mutateBytes(random, Buffer.from(text)) : text;
  try {
    const reports = await reportsFor(files, { extras: ['all', 'plot'], groups: ['dev', 'lint'] });
    const printed = withoutDirectory(reports.flatMap(linesOf).join());
    assert.doesNotMatch(printed, /undefined|NaN|\[object/);
    return true;
  } catch (error) {
    if (error instanceof Error && error.name === 'ToolError') return false;
    throw error;
  }
};
