/** What the user names in a runner's configuration, and the form in which it reaches the pool. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { classOf, isBlob, viewOf } from '../bytes.ts';
import { isForeign } from '../common/package-name.ts';
import { dictionary, JsonValue, list, oneOf, optional } from '../json.ts';
import { runtimeProblem } from '../nodejs/engine.ts';
import type { Replaceable } from '../server/options.ts';
import type { Caller } from './caller.ts';
import { readVariables, withSwitches } from './own-options.ts';
import type { Templates } from './variables/variables.ts';

/** The server that a function in `migrate` gets. */
export interface MigratedServer {
  /** The address for clients. */
  readonly host: string;
  /** The port for clients. */
  readonly port: number;
  /** The URL for clients. */
  readonly url: string;
  /** Its variables, which are also in `process.env`. */
  readonly env: Readonly<Record<string, string>>;
}

/** How one server is prepared. Any other member is an option of its package's `start`. */
export interface TestServerOptions {
  /** A folder or a file of SQL, or several. They are loaded as by the option `init`, and after it. */
  readonly migrations?: string | URL | readonly (string | URL)[];
  /**
   * Migrates the server after `migrations`: a shell command, such as `prisma migrate deploy`, or a function. A
   * function is called in a separate process, which loads your configuration again with the servers' variables.
   */
  readonly migrate?: string | ((server: MigratedServer) => unknown);
  /**
   * More variables to set, such as `{ DB_PORT: '{port}' }`. A value can contain `{url}`, `{host}`, `{port}`,
   * `{user}`, `{password}` and `{database}`. `false` leaves a variable as it is. If the server's package has its
   * own option `variables`, the package gets this value unchanged.
   */
  readonly variables?: Replaceable;
  /**
   * If `true`, the run stops before `migrate` and the tests if a variable points at another server of this kind,
   * and `variables` does not name it. By default that is a warning. The variables are checked again after the
   * set-up files. If the server's package has its own option `strict`, the package gets this value instead.
   */
  readonly strict?: unknown;
  /**
   * If `true`, later runs begin with this run's migrated data, until backtab, the package, the options, a lock file,
   * the runner's configuration, the calling file, or a file of `migrations` or `watch` changes. Each project has its
   * own data. With `migrate`, it needs `watch`. It is off by default, because migrations can read the clock. If the
   * server's package has its own option `reuse`, the package gets this value instead.
   */
  readonly reuse?: unknown;
  /** The files and folders that `migrate` reads, for `reuse` and watch mode. In watch mode, the default is the whole project. */
  readonly watch?: string | URL | readonly (string | URL)[];
  /** Whether each test gets fresh data, which is the default, or only each file. */
  readonly fresh?: 'test' | 'file';
  readonly [option: string]: unknown;
}

/** The servers by the name of their package, such as `postgres-18` for `@backtab/postgres-18`. */
export type TestServers = Readonly<Record<string, TestServerOptions>>;

/** How the process of a `migrate` function makes `forVitest`, `forJest` or `forNodeTest` get the same servers. */
export type Loader =
  | { readonly runner: 'vitest'; readonly module: string; readonly options: object }
  | { readonly runner: 'jest'; readonly module: string | undefined }
  | { readonly runner: 'node'; readonly execArgv: readonly string[] };

/** The call that has got a `migrate` function. */
export type Origin = Loader & {
  /** The file that made it, or the name of Vitest's project. */
  readonly key: string;
  /** How many calls had that key before. */
  readonly index: number;
};

/** One server, with absolute paths. */
export interface ServerPlan {
  readonly name: string;
  readonly options: Readonly<Record<string, unknown>>;
  /** A function's `source` makes a pool of each version of it. */
  readonly migrate?: string | (Origin & { readonly source: string }) | undefined;
  readonly variables?: Templates | undefined;
  /** The files whose change outdates the data, apart from those of `migrate`. */
  readonly inputs: readonly string[];
  readonly watch?: readonly string[] | undefined;
  readonly fresh: 'test' | 'file';
  readonly reuse?: boolean | undefined;
  readonly strict?: boolean | undefined;
}

/** All that a pool needs. The test files that have equal ones share it. */
export interface Configuration {
  /** The id of the runner's main process, with which the pool ends. */
  readonly owner: number;
  /** The project's directory. */
  readonly root: string;
  readonly isWatching: boolean;
  readonly servers: readonly ServerPlan[];
  readonly caller?: Caller | undefined;
}

/** Each copy has its own of these, or the pool's process cannot use them. */
const refused: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['disk', 'publish', 'network', 'name', 'ip'].map((key) => [
      key,
      'each test has a copy of its own, in memory and on a free port; leave this option out',
    ]),
  ),
  log: 'the servers run in another process; read their output with server().logs()',
};

function text(expected: string, value: JsonValue): string {
  if (typeof value.raw === 'string' && value.raw.trim() !== '') return value.raw;
  throw value.wrong(expected);
}

/**
 * Checks what the user wrote. The packages check their own options later.
 *
 * @throws TypeError that names the mistake, or Error if this Node.js is too old.
 */
export function planServers(servers: TestServers, root: string, origin: Origin): ServerPlan[] {
  const problem = runtimeProblem();
  if (problem !== undefined) throw new Error(problem);
  const all = new JsonValue(servers, ['servers']);
  const plans = all.entries().map(([name, value]): ServerPlan => {
    const path = (each: JsonValue): string => {
      // cast: it has a URL's tag.
      if (classOf(each.raw) === 'URL') return fileURLToPath((each.raw as URL).href);
      return resolve(root, text('a path or a URL', each));
    };
    const paths = (each: JsonValue) => (Array.isArray(each.raw) ? list(path)(each) : [path(each)]);
    const { migrations, migrate, watch, fresh, ...given } = dictionary(({ raw }) => raw)(value);
    for (const [key, remedy] of Object.entries(refused))
      if (given[key] !== undefined) throw value.below(key, given[key]).error(remedy);
    const folders = optional(paths, [])(value.below('migrations', migrations));
    const missing = folders.find((each) => !existsSync(each));
    if (missing !== undefined)
      throw value
        .below('migrations', migrations)
        .error(`${missing} does not exist; check the path`);
    const init = [given['init'] ?? [], folders.map((each) => pathToFileURL(each))].flat();
    const options = { ...given, ...(folders.length > 0 && { init }) };
    const inputs: string[] = [];
    const plan: ServerPlan = {
      name,
      // cast: an object stays one.
      options: encode(new JsonValue(options, value.path), inputs) as ServerPlan['options'],
      migrate:
        typeof migrate === 'function'
          ? { ...origin, source: String(migrate) }
          : optional((each) => text('a shell command or a function', each))(
              value.below('migrate', migrate),
            ),
      variables: readVariables(name, given['variables']),
      inputs,
      watch: optional(paths)(value.below('watch', watch)),
      fresh: optional(oneOf('test', 'file'), 'test')(value.below('fresh', fresh)),
    };
    // Only the pool knows the options of another's package.
    return withSwitches(plan, ['servers', name], () => !isForeign(name));
  });
  if (plans.length === 0) throw all.error("name a server, as in { 'postgres-18': {} }");
  return plans;
}

/** Jest passes only JSON to its workers. @param inputs - Gets the paths of all files that are named. */
function encode(value: JsonValue, inputs: string[]): unknown {
  const { raw } = value;
  if (classOf(raw) === 'URL') {
    // cast: it has a URL's tag.
    const { href } = raw as URL;
    if (href.startsWith('file:')) inputs.push(fileURLToPath(href));
    return { $url: href };
  }
  const bytes = viewOf(raw);
  if (bytes !== undefined) return { $bytes: Buffer.from(bytes).toString('base64') };
  if (isBlob(raw)) throw value.error('a Blob cannot be read here; pass await blob.arrayBuffer()');
  if (Array.isArray(raw)) return raw.map((item, index) => encode(value.below(index, item), inputs));
  if (classOf(raw) === 'Object')
    return Object.fromEntries(value.entries().map(([key, each]) => [key, encode(each, inputs)]));
  if (raw === null || ['string', 'number', 'boolean', 'undefined'].includes(typeof raw)) return raw;
  throw value.error('this cannot be sent to the process of the servers; give text, bytes or a URL');
}

/** Parses the JSON of a {@link Configuration}, whose options get their URLs and bytes back. */
export function parseConfiguration(json: string): Configuration {
  const revive = (_: string, value: { $url?: string; $bytes?: string } | null): unknown => {
    if (value?.$url !== undefined) return new URL(value.$url);
    return value?.$bytes === undefined ? value : Buffer.from(value.$bytes, 'base64');
  };
  // cast: a runner's integration has written it.
  return JSON.parse(json, revive) as Configuration;
}
