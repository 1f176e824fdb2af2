/** Debian's PostgreSQL, from the package that `sdk/setup.sh postgres` has unpacked. */
import { spawn, spawnSync, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { root } from '../../../tests/support/tool.ts';

/** The server refuses to run as root. */
export const nobody = 65534;

/** A server of its own, with the user `tester`. */
export interface Postgres {
  /** The process ID of the postmaster. */
  readonly pid: number;
  /** Shuts the server down, and starts it again with the same data. */
  restart: () => Promise<void>;
  stop: () => Promise<void>;
}

/** The path of a program of that package. */
export function serverProgram(name: string): string {
  const [bin] = globSync('.toolchain/postgresql/usr/lib/postgresql/*/bin', { cwd: root });
  if (bin === undefined) throw new Error('PostgreSQL is missing: run sdk/setup.sh postgres');
  return join(root, bin, name);
}

/** Starts a server on a port of 127.0.0.1, where clients have to know the password. */
export async function startPostgres(
  port: number,
  password: string,
  initdbOptions: readonly string[] = [],
  parent = tmpdir(),
): Promise<Postgres> {
  const directory = mkdtempSync(join(parent, 'postgres-'));
  const secret = join(directory, 'password');
  writeFileSync(secret, password);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) for (const path of [directory, secret]) chownSync(path, nobody, nobody);
  const user = { cwd: directory, ...(isRoot && { uid: nobody, gid: nobody }) };
  const data = join(directory, 'data');
  const made = spawnSync(
    serverProgram('initdb'),
    [
      '--no-sync',
      '--auth=scram-sha-256',
      `--pwfile=${secret}`,
      '--username=tester',
      ...initdbOptions,
      data,
    ],
    { ...user, encoding: 'utf8' },
  );
  if (made.status !== 0) throw new Error(`initdb failed: ${made.error?.message ?? made.stderr}`);
  const settings = ['-h', '127.0.0.1', '-p', String(port), '-k', ''];
  const run = (): Promise<Postmaster> => runPostmaster(['-D', data, ...settings], user);
  let server = await run();
  return {
    get pid() {
      return server.pid;
    },
    async restart() {
      await server.stop();
      server = await run();
    },
    async stop() {
      await server.stop();
      rmSync(directory, { recursive: true });
    },
  };
}

type Postmaster = Omit<Postgres, 'restart'>;

async function runPostmaster(args: readonly string[], user: SpawnOptions): Promise<Postmaster> {
  const server = spawn(serverProgram('postgres'), args, {
    ...user,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = once(server, 'exit');
  let log = '';
  for await (const line of createInterface(server.stderr)) {
    log += `${line}\n`;
    if (!line.includes('ready to accept connections')) continue;
    server.stderr.resume();
    return {
      pid: server.pid ?? NaN,
      stop: async () => {
        // Ends its connections, too.
        server.kill('SIGINT');
        await ended;
      },
    };
  }
  throw new Error(`PostgreSQL does not start:\n${log}`);
}
