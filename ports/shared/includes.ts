/** Finds the files of a folder that its scripts include. */
import { resolve } from './places.ts';

/** A line that includes a file, with its path, or else a comment, in which such a line does nothing. */
const INCLUDE =
  /^[ \t]*(?:\\ir?|\\include\w*|\\\.|source)[ \t]+['"]?((?:(?!\s--)[^'";\r\n])*sql)\b|^[ \t]*\/\*[^]*?\*\//gim;

/** The files that run through includes. Scripts that only include each other are not among them. */
export function includedFiles(
  texts: ReadonlyMap<string, string>,
  paths: readonly string[],
): Set<string> {
  const includes = new Map([...texts].map(([path, text]) => [path, includedBy(path, text, paths)]));
  const named = new Set([...includes.values()].flat());
  const included = new Set([...includes].flatMap(([path, each]) => (named.has(path) ? [] : each)));
  for (const path of included) for (const each of includes.get(path) ?? []) included.add(each);
  return included;
}

/** The files of a folder that one of its scripts includes. */
function includedBy(script: string, text: string, paths: readonly string[]): string[] {
  return [...text.matchAll(INCLUDE)].flatMap(([line, path]) => {
    if (path === undefined) return [];
    const beside = resolve(script, path);
    const isRelative = /^\s*\\(ir|include_relative)\s+'?[^\s/:']/.test(line);
    if (isRelative || paths.includes(beside)) return [beside];
    // The path may lead here from any working directory, so its longest end decides.
    const names = path.split('/');
    const ends = names.map((_, index) => names.slice(index).join('/'));
    return [ends.find((end) => paths.includes(end)) ?? path];
  });
}
