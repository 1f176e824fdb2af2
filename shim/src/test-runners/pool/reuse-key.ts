/** The key under which the option `reuse` keeps migrated data: a hash of all that this data is known to depend on. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isForeign } from '../../common/package-name.ts';
import { version } from '../../common/version.ts';
import { contentsOf, filesAbove, type Caller } from '../caller.ts';
import type { ServerPlan } from '../configuration.ts';
import { families } from '../variables/families.ts';
import { settingsFiles } from '../variables/settings.ts';
import { fingerprintOf, forEachFile } from './fingerprint.ts';

/** A server, and the path of its package's module. */
export interface Keyed {
  readonly plan: ServerPlan;
  readonly file?: string | undefined;
}

/** The lock files of any package manager, and package.json for its scripts. */
const LOCK_FILE =
  /[.-]lock(b|file|\.\w+)?$|^(pylock\..*|requirements.*\.txt|go\.sum|npm-shrinkwrap\.json|package\.json)$/i;

/** What tools write into a watched folder. */
const DERIVED = /^(\.git|node_modules|__pycache__)$/;

/** The commands with which psql and MariaDB's client read another file. */
const READS_FILE = /\\(ir?|include\w*|copy|lo_import)\s|^[ \t]*(source|\\\.)[ \t]+\S+\.\w+/im;

/** The options, and the members of mounts, whose text is a path. */
const pathKeys = ['from', 'directory', 'archive'];

/** The variables that differ between the runs or workers of one project. */
const VOLATILE = /^(_|BACKTAB_.*|(JEST|VITEST|NODE_TEST)_WORKER_ID|VITEST_POOL_ID)$/;

/** The variables that tools read though no file of the project names them. `GITHUB_ENV` is a new path in each run. */
const IMPLICIT = /^(TZ|(?!GITHUB_)(.*_)?ENV)$/;

/** A migration gets the test server's address in these, whatever the user has set. */
const addressNames = new Set(families.flatMap(({ variables }) => Object.keys(variables)));

/** A larger watched file is taken for data, and is not searched for variables. */
const MAX_SCRIPT_BYTES = 2 ** 20;

/** Data that depends on something that no key covers. Its message has the remedy. */
export class NotReusable extends Error {}

/**
 * @param all - The servers of a configuration, also those without `reuse`, whose variables `migrate` gets.
 * @param caller - `backtab with` has none.
 * @throws NotReusable
 */
export function reuseKey(all: readonly Keyed[], root: string, caller?: Caller): string {
  if (caller?.files.length === 0)
    throw new NotReusable('the file that names the servers is not known; name them in a module');
  const hash = createHash('sha256').update(
    JSON.stringify([version, root, caller, contentsOf(caller?.files ?? [])]),
  );
  const addFiles = (
    paths: readonly string[],
    check?: (path: string, bytes: Buffer) => void,
  ): void =>
    forEachFile(paths, DERIVED, (path, status) => {
      // Reading a pipe would block.
      const bytes = status.isFile() ? readFileSync(path) : Buffer.alloc(0);
      hash.update(`${path} ${bytes.length}\0`).update(bytes);
      check?.(path, bytes);
    });
  const addVariables = (text: string): void =>
    void hash.update(JSON.stringify(variablesNamedIn(text)));
  const addScripts = (paths: readonly string[]): void =>
    addFiles(paths, (_, bytes) => {
      if (bytes.length <= MAX_SCRIPT_BYTES) addVariables(bytes.toString('latin1'));
    });
  addFiles(filesAbove(root, LOCK_FILE));
  // SQL files see no variable of this machine.
  if (all.some(({ plan }) => plan.reuse && (plan.migrate !== undefined || isForeign(plan.name)))) {
    addScripts([...(caller?.files ?? []), ...toolFiles(root)]);
    addVariables(Object.keys(process.env).filter(isImplicit).sort().join());
  }
  for (const { plan, file } of all) {
    const { name, migrate, variables, watch = [] } = plan;
    const { text, paths, remote } = describe(plan.options, root);
    // A function's origin says which call of which file has made it.
    hash.update(JSON.stringify([name, text, migrate, variables, plan.reuse]));
    if (plan.reuse !== true) continue;
    if (typeof migrate === 'string') addVariables(migrate);
    if (remote !== undefined)
      throw new NotReusable(`a change to ${remote} would go unnoticed; download it first`);
    // Programs are too large to be read for each run.
    if (file !== undefined)
      hash.update(fingerprintOf([/^[./]/.test(name) ? file : dirname(file)], DERIVED));
    const scripts = [plan.options['init']].flat().filter((each) => typeof each === 'string');
    let reader = scripts.some((each) => READS_FILE.test(each)) ? 'init' : undefined;
    addFiles(paths, (path, bytes) => {
      if (/sql$/i.test(path) && READS_FILE.test(bytes.toString('latin1', 0, 2 ** 28)))
        reader ??= path;
    });
    if (reader !== undefined && watch.length === 0)
      throw new NotReusable(`${reader} reads other files; name them in the option watch`);
    // Sqitch keeps the order of its scripts outside their folder.
    const others = [...watch, ...paths.map((path) => join(path, '../sqitch.plan'))];
    (migrate === undefined ? addFiles : addScripts)(others);
  }
  return hash.digest('hex');
}

/** The files from which any command may take its scripts and variables. */
export function toolFiles(root: string): string[] {
  return [...filesAbove(root, /^package\.json$/), ...settingsFiles(root, true).sort()];
}

/** Drivers read the variables that are named after their server, such as `PGOPTIONS`. */
function isImplicit(name: string): boolean {
  return IMPLICIT.test(name) || families.some(({ word }) => word.test(name));
}

/** A hash of these source files, and of the variables that they name. The files need not exist. */
export function digestOf(paths: readonly string[]): string {
  const hash = createHash('sha256');
  forEachFile(paths, undefined, (path) => {
    const text = readFileSync(path, 'latin1');
    hash.update(JSON.stringify([path, text, variablesNamedIn(text)]));
  });
  return hash.digest('hex');
}

/** Any word counts, since code can read a variable in many ways. */
function variablesNamedIn(text: string): [string, string | undefined][] {
  return [...new Set(text.match(/\w+/g))]
    .filter(
      (word) => Object.hasOwn(process.env, word) && !VOLATILE.test(word) && !addressNames.has(word),
    )
    .map((name) => [name, process.env[name]]);
}

/** Options as JSON, the local files that they name, and the first one of another machine. */
function describe(
  options: object,
  root: string,
): { text: string; paths: string[]; remote: string | undefined } {
  const paths: string[] = [];
  let remote: string | undefined;
  const text = JSON.stringify(
    options,
    function (this: Record<string, unknown>, key, value: unknown) {
      const raw = this[key];
      const location =
        raw instanceof URL || (typeof raw === 'string' && pathKeys.includes(key))
          ? String(raw)
          : undefined;
      if (location === undefined || location.startsWith('data:')) return value;
      if (/^https?:/.test(location)) remote ??= URL.parse(location)?.origin;
      else
        paths.push(
          location.startsWith('file:') ? fileURLToPath(location) : resolve(root, location),
        );
      return value;
    },
  );
  return { text, paths, remote };
}
