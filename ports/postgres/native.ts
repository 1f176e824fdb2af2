/** Debian's PostgreSQL, from the package that `sdk/setup.sh postgres` has unpacked. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { root } from '../../tests/e2e/support/tool.ts';

/** The server refuses to run as root. */
export const nobody = 65534;

/** A server of its own, with the user `tester`. */
export interface Postgres {
  stop: () => Promise<void>;
}

/** The path of a program of that package. */
export function serverProgram(name: string): string {
  const [bin] = globSync('.toolchain/postgresql/usr/lib/postgresql/*/bin', { cwd: root });
  if (bin === undefined) throw new Error('PostgreSQL is missing: run sdk/setup.sh postgres');
  return join(root, bin, name);
}

/** Starts a server on a port of 127.0.0.1, where clients have to know the password. */
export async function startPostgres(port: number, password: string): Promise<Postgres> {
  const directory = mkdtempSync(join(tmpdir(), 'postgres-'));
  const secret = join(directory, 'password');
  writeFileSync(secret, password);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) for (const path of [directory, secret]) chownSync(path, nobody, nobody);
  const user = { cwd: directory, ...(isRoot && { uid: nobody, gid: nobody }) };
  const data = join(directory, 'data');
  const made = spawnSync(
    serverProgram('initdb'),
    ['--no-sync', '--auth=scram-sha-256', `--pwfile=${secret}`, '--username=tester', data],
    { ...user, encoding: 'utf8' },
  );
  if (made.status !== 0) throw new Error(`initdb failed: ${made.error?.message ?? made.stderr}`);
  const settings = ['-h', '127.0.0.1', '-p', String(port), '-k', ''];
  const server = spawn(serverProgram('postgres'), ['-D', data, ...settings], {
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
      stop: async () => {
        // Ends its connections, too.
        server.kill('SIGINT');
        await ended;
        rmSync(directory, { recursive: true });
      },
    };
  }
  throw new Error(`PostgreSQL does not start:\n${log}`);
}
