/** The syntax of the go command's flags. */
import { ToolError } from '../errors.ts';

export type Flag = readonly [name: string, value: string | undefined];

/** A command line of `backtab go`. */
export interface GoCommand {
  readonly verb: string;
  readonly flags: readonly Flag[];
  readonly packages: readonly string[];
  /** The words that must follow the packages. */
  readonly others: readonly string[];
  /** The command of backtab that runs programs, with its options; empty for the build runner. */
  readonly runner: readonly string[];
}

export function flagOf(word: string): Flag {
  const [, name = '', value] = /^--?([^=]*)(?:=(.*))?/s.exec(word) ?? [];
  return [name, value];
}

export const wordOf = ([name, value]: Flag): string =>
  value === undefined ? `-${name}` : `-${name}=${value}`;

/** Splits a list such as GOFLAGS, in which quotes enclose whole words and nothing is escaped. */
export const splitQuoted = (text = ''): string[] =>
  Array.from(text.matchAll(/(['"])(.*?)\1|\S+/gs), ([word, , quoted]) => quoted ?? word);

/** The inverse of {@link splitQuoted}. */
export function joinQuoted(words: readonly string[]): string {
  const lost = words.find((word) => word.includes("'") && word.includes('"'));
  if (lost) throw new ToolError(`Go cannot pass on ${lost}; use only one kind of quotation mark`);
  return words.map((word) => (word.includes("'") ? `"${word}"` : `'${word}'`)).join(' ');
}
