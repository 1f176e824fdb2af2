/** Which tests the words of `make test SUITE=…` stand for. */
import { globSync } from 'node:fs';
import { relative } from 'node:path';
import { check, tiers, type Part } from '../tiers.ts';

const parts = [...new Set([...Object.values(tiers).flat(), ...check])];

/** A part, or some of its files. */
type Choice = readonly [part: Part, file?: string];

function filesOf(part: Part): Choice[] {
  return part.kind === 'node' ? globSync(part.files).map((file) => [part, file]) : [[part]];
}

/** Whether a word is a path that leads to the file, or consists of words in its path and browser. */
function matches(word: string, [part, file = '']: Choice): boolean {
  if (/[./]/.test(word)) return `${file}/`.startsWith(`${relative('.', word)}/`);
  const browser = part.name.endsWith('firefox') ? 'firefox' : 'chromium';
  const words = `${file} ${browser}`.split(/\W/);
  return word.split('-').every((each) => words.includes(each));
}

function choose(word: string, isLong: boolean): Choice[] {
  if (word === 'check') return check.flatMap(filesOf);
  const tier = Object.hasOwn(tiers, word) ? tiers[word] : undefined;
  if (tier) return tier.filter(({ long }) => isLong || long !== true).flatMap(filesOf);
  // `node` is the earlier name of some of the shim's tests.
  const named = parts.filter(({ name }) => name === (word === 'node' ? 'shim' : word));
  if (named.length > 0) return named.flatMap(filesOf);
  const found = parts.flatMap(filesOf).filter((choice) => matches(word, choice));
  const short = found.filter(([{ long }]) => long !== true);
  return isLong || short.length === 0 ? found : short;
}

/**
 * Each word is a tier, `check`, a part, a path, or an area such as `disk` that paths have in them. Long
 * parts are left out unless `isLong` is set, or the word stands for nothing else.
 *
 * @returns the parts in the order of tiers.ts, with only the chosen files
 */
export function select(words: readonly string[], isLong: boolean): Part[] {
  const chosen = Map.groupBy(
    words.flatMap((word) => choose(word, isLong)),
    ([part]) => part,
  );
  return parts.flatMap((part) => {
    const files = chosen.get(part)?.flatMap(([, file]) => file ?? []);
    return files ? { ...part, ...(part.kind === 'node' && { files: [...new Set(files)] }) } : [];
  });
}
