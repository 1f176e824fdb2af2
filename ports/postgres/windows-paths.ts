/** Lets the clients, which are programs for Linux, use the files of Windows. They see `C:\a` as `/C:/a`. */
import { existsSync } from 'node:fs';
import { win32 } from 'node:path';

/** What a client is started with. */
export interface Invocation {
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The values of `--bind`. */
  readonly binds: readonly string[];
}

/** Each client's short options that take a value, and its options that take a file. */
const OPTIONS: Record<string, [valued: string, files: string]> = {
  psql: ['cdfFhLopPRTUv', '-f -L -o --file --log-file --output'],
  pg_dump: ['deEfFhjnNpStTUZ', '-f --file --filter'],
  pg_restore: ['dfFhIjLnNpPStTU', '-f -L --file --filter --use-list'],
  pgbench: ['bcdDfFhIjLMpPRstTU', '-f --file --log-prefix'],
};

const FILE_VARIABLES = /^(HOME|PSQLRC|PG\w*(FILE|DIR)|PGSSL(CERT|KEY|ROOTCERT|CRL))$/;

/** Translates the paths in an invocation, and mounts the drives and shares that it names. */
export function forWindows(
  client: string,
  { cwd, args, env }: Invocation,
  exists: (path: string) => boolean = existsSync,
): Invocation {
  // To try all letters would wait for each network drive that is disconnected.
  const drives = [cwd, ...args, ...Object.values(env)].join(' ').match(/\b[a-z]:(?=[\\/])/gi) ?? [];
  const roots = new Set(drives.map((drive) => `${drive}\\`));
  const translate = (path: string): string => {
    if (/^(\\\\\.\\)?nul$/i.test(path)) return '/dev/null';
    if (path === '/dev/null' || !/^\/|[\\:]/.test(path)) return path;
    const plain = path.replace(/^\\\\\?\\(?=.:)|(?<=^\\\\)\?\\UNC\\/, '');
    const absolute = win32.resolve(cwd, plain);
    roots.add(win32.parse(absolute).root);
    return guestPath(absolute);
  };
  const variables = Object.entries(env).map(
    ([name, value]) =>
      [name, value && FILE_VARIABLES.test(name) ? translate(value) : value] as const,
  );
  const translated = {
    cwd: translate(cwd),
    args: mapFiles(client, args, translate, exists),
    env: Object.fromEntries(variables),
  };
  const binds = [...roots].filter(exists).flatMap((root) => {
    // To a client, C:/a in a script or a connection string is a relative path. A mount point cannot contain "=".
    const drive = cwd.includes('=') ? undefined : /^.:/.exec(root)?.[0];
    const names = drive === undefined ? [] : [drive.toUpperCase(), drive.toLowerCase()];
    const points = [guestPath(root), ...names.map((name) => `${translated.cwd}/${name}`)];
    return points.map((point) => `${point}=${root.replace(/^.:/, (name) => name.toUpperCase())}`);
  });
  return { ...translated, binds: [`/=${win32.parse(cwd).root}`, ...new Set(binds)] };
}

function guestPath(absolute: string): string {
  const path = absolute.replace(/^\\\\(.*?)\\/, '$1:').replace(/^.:/, (name) => name.toUpperCase());
  return `/${path.replace(/\\$/, '').replaceAll('\\', '/')}`;
}

/** Changes only the arguments that name files, since SQL and psql's commands have backslashes too. */
function mapFiles(
  client: string,
  args: readonly string[],
  translate: (path: string) => string,
  exists: (path: string) => boolean,
): string[] {
  const [valued = '', files = ''] = OPTIONS[client] ?? [];
  // A long option may be abbreviated, but pgbench's --log is one of its own.
  const takesFile = (option: string): boolean =>
    `${client} ${option}` !== 'pgbench --log' &&
    files.split(' ').some((each) => each.startsWith(option));
  const form = new RegExp(`^(?:(--[^=]+)=?|-[^-${valued}]*([${valued}]))`);
  /** The option whose value is the next argument. */
  let pending: string | undefined;
  return args.map((word) => {
    const owner = pending;
    pending = undefined;
    if (owner !== undefined) return takesFile(owner) ? translate(word) : word;
    const [head, long, letter] = form.exec(word) ?? [];
    if (head === undefined) return client === 'pg_restore' && exists(word) ? translate(word) : word;
    const option = long ?? `-${letter}`;
    if (head === word && (letter !== undefined || takesFile(word))) pending = option;
    return takesFile(option) ? head + translate(word.slice(head.length)) : word;
  });
}
