/** The package's command, which runs a client program on this machine's files and network. */
import { createRequire } from 'node:module';
import { homedir, userInfo } from 'node:os';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { assets } from '../shared/assets.ts';
import { forWindows, type Invocation } from './windows-paths.ts';

const CLIENTS = ['psql', 'pg_dump', 'pg_restore', 'pgbench'];

/** A directory that exists only in the node. */
const BIN = '/.backtab';

/** A client connects to whichever server its user names. */
const DESTINATIONS = ['localhost', '*', '0.0.0.0/0', '[::]/0'];

function invocationOf(client: string, args: readonly string[]): Invocation {
  const inherited = Object.entries(process.env).filter(([name]) =>
    /^(PG|PSQL|HOME$|TZ$)/.test(name),
  );
  const env = {
    // The node has neither this machine's UNIX sockets nor its user.
    PGHOST: 'localhost',
    PGUSER: process.env['PGUSER'] ?? process.env['USER'] ?? userInfo().username,
    LANG: 'C.UTF-8',
    ...Object.fromEntries(inherited),
    // It cannot run this machine's programs.
    PSQL_PAGER: '',
  };
  const invocation = { cwd: process.cwd(), args, env, binds: ['/=/'] };
  if (process.platform !== 'win32') return invocation;
  return forWindows(client, { ...invocation, env: { HOME: homedir(), ...env } });
}

async function run(client: string, { cwd, args, env, binds }: Invocation): Promise<void> {
  const worker = pathToFileURL(createRequire(import.meta.url).resolve('backtab/worker'));
  const tool = new URL('../../cli/launcher.mjs', worker);
  process.argv.splice(
    1,
    Infinity,
    fileURLToPath(tool),
    ...['run', '--runtime=node', `--cwd=${cwd}`, ...binds.map((bind) => `--bind=${bind}`)],
    // A client warns unless it finds an executable file of its name. Any script will do.
    ...[
      `--tmp=${BIN}`,
      `--file=${BIN}/${client}=${import.meta.filename}`,
      `--argv0=${BIN}/${client}`,
    ],
    ...DESTINATIONS.map((destination) => `--connect=${destination}`),
    ...Object.entries(env).map(([name, value]) => `--env=${name}=${value}`),
    fileURLToPath(assets.program),
    ...args,
  );
  await import(tool.href);
}

const [client = '', ...args] = process.argv.slice(2);
if (CLIENTS.includes(client)) {
  await run(client, invocationOf(client, args));
} else {
  const isHelp = ['--help', '-h'].includes(client);
  const usage = `Usage: npx @backtab/${assets.name} ${CLIENTS.join('|')} [ARGUMENT...]`;
  console[isHelp ? 'log' : 'error'](usage);
  process.exitCode = isHelp ? 0 : 2;
}
