import { formatSocketAddress, type IpAddress, parseAddress } from '../address.ts';
import { type Clock, sleep } from '../../host/clock.ts';
import { checkName, nodeAddress, readDirectory } from './directory.ts';
import type { LockHolder } from '../../host/locks.ts';

/** The directory tells of changes only when it is asked, so it is asked at least this often, in ms. */
const ASK_EVERY_MS = 20;

/** Where a listener is waited for, and how. */
export interface ListenerWait {
  /** A node's name, alone or followed by the domain, or an address. */
  readonly host: string;
  readonly port: number;
  readonly locks: Pick<LockHolder, 'query'>;
  /** What names may be followed by. */
  readonly domain: string;
  /** Ends the wait. */
  readonly signal?: AbortSignal | undefined;
  readonly clock: Clock;
}

/**
 * Resolves once a node of the network listens on a port. Takes no part in the network and connects
 * to nothing, so the listener notices nothing.
 *
 * @throws NetError EINVAL for a host that is neither a name nor an address; the signal's reason when
 *   it is aborted
 */
export async function waitForListener(
  network: string,
  { host, port, locks, domain, signal, clock }: ListenerWait,
): Promise<void> {
  const suffix = `.${domain}`;
  const name = host.endsWith(suffix) ? host.slice(0, -suffix.length) : host;
  const told = parseAddress(host);
  if (told === undefined) checkName('node', name);
  const began = clock.now();
  for (;;) {
    signal?.throwIfAborted();
    const { nodes, listeners } = await readDirectory(locks, network);
    const listens = (address: IpAddress): boolean =>
      listeners.has(formatSocketAddress({ address, port }));
    const node = nodes.find((each) => each.name === name);
    if (told !== undefined && listens(told)) return;
    if (node && (listens(nodeAddress(node, 'ipv4')) || listens(nodeAddress(node, 'ipv6')))) return;
    // A tenth of the wait so far adds little to a quick start.
    // In a slow one, frequent questions would take a tenth of a core.
    const waited = clock.now() - began;
    await sleep(
      clock,
      Math.min(waited / 10, ASK_EVERY_MS + Math.min(waited / 100, 4 * ASK_EVERY_MS)),
    );
  }
}
