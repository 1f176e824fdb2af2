/**
 * Finds the files of a run of `node --test`. Its main process loads none of our code, and tells no file that it
 * is the last one, so this reads its command line.
 */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, parse, resolve } from 'node:path';

const DEFAULT_PATTERN = '**/{test,test/**/*,test-*,*[._-]test}.{js,mjs,cjs,ts,mts,cts}';

/** The options whose value may be the path of a script. */
const TAKES_SCRIPT =
  /^(-r|--(import|require|(experimental-)?loader|test-reporter|test-global-setup))$/;

/** Returns the test files of the run, or none if they are not known. */
function filesOfRun(): string[] {
  const words = process.env['NODE_TEST_CONTEXT'] === undefined ? [] : commandLineOf(process.ppid);
  if (words.length === 0 || words.some((word) => word.startsWith('--test-shard'))) return [];
  const patterns = words.filter(
    (word, index) => index > 0 && /^[^-]/.test(word) && !TAKES_SCRIPT.test(words[index - 1] ?? ''),
  );
  return withOwnFile(patterns) ?? withOwnFile([DEFAULT_PATTERN]) ?? [];
}

/** Returns this test file and those that may share its pool. All files of a run get the same result. */
export function siblingFiles(): string[] {
  if (process.env['NODE_TEST_CONTEXT'] === undefined) return [ownFile()];
  const files = filesOfRun();
  return files.length > 0 ? files : (withOwnFile([DEFAULT_PATTERN]) ?? [ownFile()]);
}

const ownFile = (): string => process.argv[1] ?? '';

/** The scripts that match, or undefined if this test file is not among them. */
function withOwnFile(patterns: readonly string[]): string[] | undefined {
  const files = scriptsMatching(patterns);
  return files.includes(ownFile()) ? files : undefined;
}

/**
 * Returns how many files of the run load the module that calls `forNodeTest`, or 1 if that is not known.
 *
 * @param module - Its path.
 */
export function countFiles(module: string): number {
  const [own, files] = [ownFile(), filesOfRun()];
  if (files.length === 0 || module === own) return 1;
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
