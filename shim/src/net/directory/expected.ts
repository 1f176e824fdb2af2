/** Nodes that tabs share. While such a node moves to another tab, its HTTP clients wait. */
import { sleep } from '../../host/clock.ts';
import type { Host } from '../../host/host.ts';
import { formatAddress } from '../address.ts';
import { NetError } from '../errors.ts';
import { nodeAddress, readDirectory, resourceName } from './directory.ts';

/** How long a client waits, in milliseconds. */
const WAIT_TIMEOUT_MS = 60_000;

const PAUSE_MS = 25;

/** How often a node that has listeners is tried again. It may be opening more, or be about to end. */
const RETRIES = 8;

const absences = ['ENOTFOUND', 'EHOSTUNREACH', 'ECONNREFUSED', 'ECONNRESET'];

/** The lock by which one tab says that it would run a node. */
export function expectationLock(
  network: string,
  node: { name: string; ip: string },
  holder: string,
): string {
  return resourceName('expected', network, node.name, node.ip, holder);
}

/**
 * Repeats `connect` while its node is expected but has no listener.
 *
 * @param target - The node's name or address.
 */
export async function whileExpected<T>(
  host: Host,
  network: string,
  target: string,
  connect: () => Promise<T>,
): Promise<T> {
  const deadline = host.now() + WAIT_TIMEOUT_MS;
  for (let retries = RETRIES; ;) {
    try {
      return await connect();
    } catch (error) {
      if (!(error instanceof NetError && absences.includes(error.code)) || host.now() > deadline)
        throw error;
      const name = await expectedName(host, network, target);
      if (name === undefined) throw error;
      retries = (await listens(host, network, name)) ? retries - 1 : RETRIES;
      if (retries < 0) throw error;
      await sleep(host, PAUSE_MS);
    }
  }
}

/** The name of the shared node that has this name or address, if there is one. */
export async function expectedName(
  host: Host,
  network: string,
  target: string,
): Promise<string | undefined> {
  const prefix = `${resourceName('expected', network)}/`;
  const nodes = (await host.locks().query(prefix)).map((lock) =>
    lock.slice(prefix.length).split('/'),
  );
  return nodes.find(([name, ip]) => ip === target || name === target.split('.')[0])?.[0];
}

async function listens(host: Host, network: string, name: string): Promise<boolean> {
  const { nodes, listeners } = await readDirectory(host.locks(), network);
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) return false;
  const own = [
    `${formatAddress(nodeAddress(node, 'ipv4'))}:`,
    `[${formatAddress(nodeAddress(node, 'ipv6'))}]`,
  ];
  return [...listeners].some((listener) => own.some((prefix) => listener.startsWith(prefix)));
}
