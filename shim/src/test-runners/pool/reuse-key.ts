/** The key under which the option `reuse` keeps migrated data: a hash of all that this data is known to depend on. */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { version } from '../../common/version.ts';
import type { ServerPlan } from '../configuration.ts';
import { orNone } from '../native-clients/or-none.ts';
import { parentsOf } from '../variables/settings.ts';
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

/** Data that depends on something that no key covers. Its message has the remedy. */
export class NotReusable extends Error {}

/**
 * @param all - The servers of a configuration, also those without `reuse`, whose variables `migrate` gets.
 * @throws NotReusable
 */
export function reuseKey(all: readonly Keyed[], root: string): string {
  const hash = createHash('sha256').update(JSON.stringify([version, root]));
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
  for (const directory of [root, ...parentsOf(root)]) {
    const names = orNone(() => readdirSync(directory)).filter((name) => LOCK_FILE.test(name));
    addFiles(names.sort().map((name) => join(directory, name)));
  }
  for (const { plan, file } of all) {
    const { name, migrate, variables, watch = [] } = plan;
    const { text, paths, remote } = describe(plan.options, root);
    hash.update(
      JSON.stringify([
        name,
        text,
        typeof migrate === 'object' ? migrate.source : migrate,
        variables,
        plan.reuse,
      ]),
    );
    if (plan.reuse !== true) continue;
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
    addFiles([...watch, ...paths.map((path) => join(path, '../sqitch.plan'))]);
  }
  return hash.digest('hex');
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
