/** The servers that are measured: Debian's build on this machine, and the gallery's in a tab. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';

export interface Server {
  readonly name: 'redis' | 'memcached' | 'nginx';
  /** What the load generator calls its protocol. */
  readonly protocol: string;
  /** The program in build/gallery. */
  readonly program: string;
  /** Debian's program, and the name that it has to be called by. */
  readonly native: readonly [path: string, argv0: string];
  /** @param listens - `PORT` in a tab, and `127.0.0.1:PORT` on this machine */
  files?(listens: string): Record<string, string>;
  /** @param directory - holds the files */
  args(host: string, port: number, directory: string): string[];
}

/** The size of the page that nginx serves. */
export const PAGE_BYTES = 1024;

export const redis: Server = {
  name: 'redis',
  protocol: 'redis',
  program: 'redis-server.wasm',
  // The package of the tools has the server under another name.
  native: ['redis-check-rdb', 'redis-server'],
  args: (host, port) => [
    ...['--bind', host, '--port', `${port}`],
    ...['--protected-mode', 'no', '--save', ''],
  ],
};

const memcached: Server = {
  name: 'memcached',
  protocol: 'memcached',
  program: 'memcached.wasm',
  native: [join(toolchain, 'memcached/usr/bin/memcached'), 'memcached'],
  args: (host, port) => [`--listen=${host}`, `--port=${port}`, '--threads=1', '--user=nobody'],
};

export const nginx: Server = {
  name: 'nginx',
  protocol: 'http',
  program: 'nginx.wasm',
  native: [join(toolchain, 'nginx/usr/sbin/nginx'), 'nginx'],
  files: (listens) => ({
    'nginx.conf': readFileSync(join(import.meta.dirname, 'nginx.conf'), 'utf8').replace(
      'listen PORT',
      `listen ${listens}`,
    ),
    'index.html': 'x'.repeat(PAGE_BYTES),
  }),
  args: (_host, _port, directory) => ['-e', 'stderr', '-p', directory, '-c', 'nginx.conf'],
};

export const servers: readonly Server[] = [redis, memcached, nginx];

/** A new directory with the server's files. */
export function directoryFor(server: Server, listens: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-servers-'));
  // A server that root starts changes its user.
  chmodSync(directory, 0o755);
  for (const [name, text] of Object.entries(server.files?.(listens) ?? {})) {
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

/** Starts Debian's build on the loopback address. @returns what ends it */
export function startNatively(server: Server, port: number): () => Promise<void> {
  const directory = directoryFor(server, `127.0.0.1:${port}`);
  const [path, argv0] = server.native;
  const child = spawn(path, server.args('127.0.0.1', port, directory), {
    argv0,
    cwd: directory,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(child, 'exit');
  return async () => {
    child.kill();
    await ended;
    rmSync(directory, { recursive: true });
  };
}
