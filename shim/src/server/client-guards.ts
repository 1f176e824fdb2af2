/** Lets a package's client programs, such as psql, follow their server as `connect` does. */
import { DEFAULT_NETWORK, type ExitStatus, type Node, type SpawnOptions } from '../index.ts';
import type { Server } from './server.ts';
import type { RemoteServer } from './takeover.ts';

type Address = Pick<Server['node'], 'network' | 'ip'>;

/** The shared servers that this tab has handles of. */
const guards = new Set<Address & Pick<RemoteServer, 'ready'>>();

/** Why the servers have ended that this page ran before it was left, by {@link keyOf}. */
const ends = new Map<string, Error>();

const keyOf = ({ network, ip }: Address): string => `${network} ${ip}`;

/** Makes clients wait for a shared server, until the returned function is called. */
export function guardClients({ network, ip }: Address, ready: RemoteServer['ready']): () => void {
  const guard = { network, ip, ready };
  guards.add(guard);
  return () => void guards.delete(guard);
}

/** Makes the clients of an address fail with an error, or without one admits them again. */
export function refuseClients(address: Address, error: Error | undefined): void {
  if (error === undefined) ends.delete(keyOf(address));
  else ends.set(keyOf(address), error);
}

/** Starts a client. Its server is the one whose address is among its variables or arguments. */
export async function spawnClient(
  { network = DEFAULT_NETWORK, env = {}, args = [] }: Omit<SpawnOptions, 'program'>,
  spawn: () => Promise<Node>,
): Promise<Node> {
  const keys = [...Object.values(env), ...args].map((ip) => keyOf({ network, ip }));
  const guard = [...guards].findLast((each) => keys.includes(keyOf(each)));
  if (guard === undefined) {
    const [end] = keys.flatMap((key) => ends.get(key) ?? []);
    if (end !== undefined) throw end;
    return await spawn();
  }
  const isStillRunning = await guard.ready();
  const node = await spawn();
  const exited = node.exited.then(async (exit): Promise<ExitStatus> => {
    if (exit.status === 0 || (await isStillRunning())) return exit;
    const message = 'its server has ended or moved to another tab, so the outcome is unknown';
    return { ...exit, message, code: 'ERR_OUTCOME_UNKNOWN' };
  });
  return Object.assign(node, { exited });
}
