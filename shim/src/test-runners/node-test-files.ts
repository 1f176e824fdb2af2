/**
 * Counts the files of a run of `node --test`. Its main process loads none of our code, and tells no file that it
 * is the last one, so this reads its command line.
 */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, parse, resolve } from 'node:path';

const DEFAULT_PATTERN = '**/{test,test/**/*,test-*,*[._-]test}.{js,mjs,cjs,ts,mts,cts}';

/** The options whose value may be the path of a script. */
const TAKES_SCRIPT =
  /^(-r|--(import|require|(experimental-)?loader|test-reporter|test-global-setup))$/;

/**
 * Returns how many files of the run load the module that calls `forNodeTest`, or 1 if that is not known.
 *
 * @param module - Its path.
 */
export function countFiles(module: string): number {
  const own = process.argv[1] ?? '';
  const words = process.env['NODE_TEST_CONTEXT'] === undefined ? [] : commandLineOf(process.ppid);
  if (words.length === 0 || words.some((word) => word.startsWith('--test-shard'))) return 1;
  const patterns = words.filter(
    (word, index) => index > 0 && /^[^-]/.test(word) && !TAKES_SCRIPT.test(words[index - 1] ?? ''),
  );
  const named = scriptsMatching(patterns);
  const files = named.includes(own) ? named : scriptsMatching([DEFAULT_PATTERN]);
  if (!files.includes(own) || module === own) return 1;
  // Without `--import`, a file has servers only if it imports the module itself.
  const { name, base } = parse(module);
  const importing = files.filter((file) => {
    const specifiers = readFileSync(file, 'latin1').match(/(?<=['"])[.#][^'"\n]*(?=['"])/g) ?? [];
    return specifiers.some((each) => [name, base].includes(basename(each)));
  });
  return (importing.includes(own) ? importing : files).length;
}

function scriptsMatching(patterns: readonly string[]): string[] {
  const exclude = (path: string): boolean => basename(path) === 'node_modules';
  const paths = globSync(patterns, { exclude }).filter((path) => /\.[cm]?[jt]sx?$/.test(path));
  return [...new Set(paths.map((path) => resolve(path)))];
}

/** Empty on Windows. */
function commandLineOf(pid: number): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
  } catch {
    const { status, stdout } = spawnSync('ps', ['-ww', '-o', 'args=', '-p', String(pid)], {
      encoding: 'utf8',
    });
    return status === 0 ? stdout.trim().split(' ') : [];
  }
}
