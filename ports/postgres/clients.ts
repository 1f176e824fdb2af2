/** Runs psql, pg_dump and pg_restore, which are part of the server's program, on nodes of their own. */
import {
  binary,
  bytesOf,
  textOf,
  type Files,
  type Launcher,
  type ServerOptions,
} from 'backtab/server';

/** The name of a client program. */
export type ClientName = 'psql' | 'pg_dump' | 'pg_restore';

/** How a client starts, and where it finds its server. */
export interface Target extends Pick<ServerOptions, 'network' | 'carrier' | 'workerUrl'> {
  readonly spawn: Launcher<ServerOptions>['spawn'];
  readonly env: Readonly<Record<string, string>>;
  /** Kills the client, which notices the end of its server only when it sends a query. */
  readonly signal?: AbortSignal;
}

/** The target in the network of a server with these options. */
export function targetOf(
  { spawn }: Pick<Target, 'spawn'>,
  { network, carrier, workerUrl }: ServerOptions,
  env: Target['env'],
): Target {
  return {
    ...(network && { network }),
    ...(carrier && { carrier }),
    ...(workerUrl && { workerUrl }),
    spawn,
    env,
  };
}

/**
 * Runs a client to its end, and resolves to its standard output.
 *
 * @throws Error with the `status` and the `stderr` of a client that fails.
 */
export async function runClient(
  name: ClientName,
  args: readonly string[],
  { spawn, signal, ...target }: Target,
  {
    input = '',
    files = {},
    cwd = '/',
    onStderr,
  }: {
    input?: string | Uint8Array | undefined;
    files?: Files | undefined;
    cwd?: string;
    onStderr?: (all: string) => void;
  } = {},
): Promise<Uint8Array<ArrayBuffer>> {
  const env = { PGCLIENTENCODING: 'UTF8', ...target.env };
  const contents = Object.entries(files).map(([path, data]) => [path, bytesOf(data)] as const);
  const node = await spawn({
    ...target,
    argv0: `/usr/bin/${name}`,
    args,
    env,
    cwd,
    files: Object.fromEntries(contents),
  });
  const kill = (): void => node.kill();
  if (signal?.aborted === true) kill();
  signal?.addEventListener('abort', kill);
  const writer = node.stdin.getWriter();
  // A client need not read all of it.
  void Promise.allSettled([writer.write(bytesOf(input)), writer.close()]);
  const [stdout, errors, { status, message, code }] = await Promise.all([
    binary.readAll(node.stdout),
    binary.readAll(node.stderr),
    node.exited,
  ]);
  signal?.removeEventListener('abort', kill);
  onStderr?.(textOf(errors));
  if (status === 0) return stdout;
  throw Object.assign(clientError(name, status, textOf(errors), message), code && { code });
}

/** @param message - Why the node has ended, if the client did not exit by itself. */
export function clientError(
  name: ClientName,
  status: number,
  stderr: string,
  message?: string,
): Error {
  const why = message ?? stderr.trimEnd().split('\n').slice(-20).join('\n');
  return Object.assign(new Error(`${name} failed with status ${status}: ${why}`), {
    status,
    stderr,
  });
}
