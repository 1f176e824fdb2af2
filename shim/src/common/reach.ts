import { within } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { importFailure } from '../hosting.ts';
import { carrierOver } from '../net/carrier/broadcastchannel.ts';
import type { NatsOptions } from '../net/carrier/nats/options.ts';
import type { PortBroker } from '../net/carrier/port.ts';
import { type Machine, type Reach, reachByCarrier } from '../net/carrier/reach.ts';
import { NetError } from '../net/errors.ts';
import type { LockHolder } from '../host/locks.ts';
import { messageOf } from '../thrown.ts';
import { carrierOf, type CarrierChoice } from './carriers.ts';

/** What a node has to choose its way to others with. */
export interface ReachOptions {
  readonly host: Host;
  readonly network: string;
  readonly locks: LockHolder;
  readonly broker: PortBroker;
  /** The address of this package's `nats.js`, which is loaded only for networks across machines. */
  readonly natsUrl: string;
  /** Takes messages about the connection to a NATS server; by default they go to the console. */
  readonly warn?: (message: string) => void;
}

/** How long a killed node may wait for others to know of it, in milliseconds. */
const FAREWELL_MS = 2000;

type NatsModule = typeof import('../net/carrier/nats/index.ts');

async function loadNats(host: Host, url: string): Promise<NatsModule> {
  try {
    // cast: the module at this address is that one.
    return (await host.external(
      import(/* webpackIgnore: true */ /* @vite-ignore */ url),
    )) as NatsModule;
  } catch (cause) {
    const remedy =
      "serve the package's nats.js there (in a bundler, add the entry point backtab/nats)";
    throw await host.external(importFailure(`the NATS client from ${url}`, remedy, cause, url));
  }
}

async function thisMachine(host: Host, locks: LockHolder): Promise<Machine> {
  return { ...(await host.machine()), host, carrier: carrierOver(host), locks };
}

/**
 * Lets other machines know that a node of this browser was killed, and could not say so itself. Those
 * that cannot be told soon find out.
 */
export async function reportDeath(
  server: NatsOptions,
  { host, network, locks, natsUrl }: Omit<ReachOptions, 'broker'>,
): Promise<void> {
  const reporting = (async () => {
    const { buryDeadNodes } = await loadNats(host, natsUrl);
    await buryDeadNodes(network, await thisMachine(host, locks), server);
  })().catch(() => undefined);
  await within(host, FAREWELL_MS, reporting);
}

/**
 * The way to others that a node's description chooses.
 *
 * @throws NetError ENETDOWN when a server cannot be used
 */
export async function reachOf(
  choice: CarrierChoice,
  { host, network, locks, broker, natsUrl, warn }: ReachOptions,
): Promise<Reach> {
  if (typeof choice === 'string') return reachByCarrier(carrierOf(host, choice, broker), locks);
  try {
    const { reachByNats } = await loadNats(host, natsUrl);
    return await reachByNats(network, await thisMachine(host, locks), choice, undefined, warn);
  } catch (error) {
    throw new NetError('ENETDOWN', messageOf(error));
  }
}
