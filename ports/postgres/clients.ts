/** Runs psql, pg_dump and pg_restore, which are part of the server's program, on nodes of their own. */
import type { Files, ServerOptions } from '../../shim/src/server/options.ts';
import {
  fileBytesOf,
  packageFiles,
  preparedSlot,
  storageOf,
  withPackageMounts,
} from '../../shim/src/server/spawn-options.ts';
import { serverStart } from '../../shim/src/server/assets.ts';
import { readAll } from '../../shim/src/server/streams.ts';
import { bytesOf, textOf } from '../../shim/src/server/text.ts';
import type { Node, SpawnOptions } from '../../shim/src/index.ts';

/** The name of a client program. */
export type ClientName = 'psql' | 'pg_dump' | 'pg_restore';

/** Where a client finds its server. */
export interface Target extends Pick<ServerOptions, 'network' | 'carrier' | 'workerUrl'> {
  readonly env: Readonly<Record<string, string>>;
}

/** The target in the network of a server with these options. */
export function targetOf(
  { network, carrier, workerUrl }: ServerOptions,
  env: Target['env'],
): Target {
  return {
    ...(network && { network }),
    ...(carrier && { carrier }),
    ...(workerUrl && { workerUrl }),
    env,
  };
}

/** Starts a client. Its worker is kept for the next client or server. */
async function spawnClient(
  name: ClientName,
  options: Omit<SpawnOptions, 'program'>,
): Promise<Node> {
  const [{ frozen }, slot] = await Promise.all([storageOf({}), preparedSlot(options)]);
  const node = slot.spawn(
    {
      ...options,
      program: serverStart.program,
      argv0: `/usr/bin/${name}`,
      env: { ...serverStart.env, ...options.env },
      files: { ...(await packageFiles()), ...options.files },
      mounts: withPackageMounts(options.mounts),
    },
    frozen,
  );
  void node.exited.then(() => slot.close());
  return node;
}

/**
 * Runs a client to its end, and resolves to its standard output.
 *
 * @throws Error with the `status` and the `stderr` of a client that fails.
 */
export async function runClient(
  name: ClientName,
  args: readonly string[],
  target: Target,
  {
    input = '',
    files,
  }: { input?: string | Uint8Array | undefined; files?: Files | undefined } = {},
): Promise<Uint8Array<ArrayBuffer>> {
  const env = { PGCLIENTENCODING: 'UTF8', ...target.env };
  const node = await spawnClient(name, { ...target, args, env, files: fileBytesOf(files) });
  const writer = node.stdin.getWriter();
  // A client need not read all of it.
  void Promise.allSettled([writer.write(bytesOf(input)), writer.close()]);
  const [stdout, errors, { status, message }] = await Promise.all([
    readAll(node.stdout),
    readAll(node.stderr),
    node.exited,
  ]);
  if (status === 0) return stdout;
  const stderr = textOf(errors);
  const why = message ?? stderr.trimEnd().split('\n').slice(-20).join('\n');
  throw Object.assign(new Error(`${name} failed with status ${status}: ${why}`), {
    status,
    stderr,
  });
}
