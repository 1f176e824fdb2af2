/** Which of the checkout's files a test can depend on. A file counts unless a rule here says that it cannot. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** These count only for the tests that use them: pages, ports, tests, and the scripts around the product. */
export const SEPARATE =
  /^(docs|ports|bench|\.ci|\.github)\/|^[^/]+\.md$|^verified\.json$|README\.md$|\.test\.ts$|^(tests|sdk\/tests|release|tools)\/.*\.ts$/;

/** Outside these, a string such as README.md is not a path in the checkout. */
const TEST_CODE = /^(tests|ports)\/|\btest(s|ing)?[./]/;

/** A quoted path, unless it is the key of an object. */
const QUOTED_PATH = /(?<=['"`])[\w./-]+\.\w+(?=['"`](?!:))/g;

/** The hosted workflows, their actions, and the script that they run. They refer to each other, so they count whole. */
const WORKFLOW_FILE = /^\.(github|ci)\//;
const QUOTED_WORKFLOWS = /['"`]\.(github|ci)\b/;

/** What a script imports, starts or reads by name. Not all of these paths exist. */
function namedBy(root: string, file: string, files: readonly string[]): string[] {
  if (!/\.(ts|[cm]?js)$/.test(file)) return [];
  const text = readFileSync(join(root, file), 'utf8');
  const isTestCode = TEST_CODE.test(file);
  const paths = (text.match(QUOTED_PATH) ?? []).flatMap((path) => {
    const beside = join(dirname(file), path);
    if (path.startsWith('.')) return beside;
    return isTestCode ? [beside, path.replace(/^\//, '')] : [];
  });
  // The table names these folders only as those that its tests guard.
  const readsWorkflows = isTestCode && file !== 'tests/table.ts' && QUOTED_WORKFLOWS.test(text);
  return readsWorkflows ? [...paths, ...files.filter((each) => WORKFLOW_FILE.test(each))] : paths;
}

/** Some files, and all of `files` that they import, start or read by name. */
export function filesUsedBy(
  root: string,
  files: readonly string[],
  entries: readonly string[],
): Set<string> {
  const all = new Set(files);
  const used = new Set(entries);
  for (const file of used) {
    for (const path of namedBy(root, file, files)) if (all.has(path)) used.add(path);
  }
  return used;
}

/**
 * @param files - all files of the checkout, relative to `root`
 * @param entries - the test, and the page that it runs
 * @param folders - those of the test and of its ports, which count whole but for other tests and pages
 */
export function sourcesOf(
  root: string,
  files: readonly string[],
  entries: readonly string[],
  folders: readonly string[],
): string[] {
  const isInFolder = (file: string): boolean =>
    folders.some((folder) => file.startsWith(`${folder}/`)) && !/\.(test\.ts|md)$/.test(file);
  const used = filesUsedBy(root, files, entries);
  return files.filter((file) => !SEPARATE.test(file) || used.has(file) || isInFolder(file));
}
