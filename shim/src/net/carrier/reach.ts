import type { Host } from '../../host/host.ts';
import type { LockHolder } from '../../host/locks.ts';
import type { Carrier } from './carrier.ts';

/** What the nodes of one machine share: one browser profile and origin, or one process. */
export interface Machine {
  /** The host of the node that looks at it. */
  readonly host: Host;
  /** Tells it from all others. */
  readonly id: string;
  readonly carrier: Carrier;
  readonly locks: LockHolder;
  /**
   * What nobody else knows, and this machine still does when it is started again: with it it takes back
   * at once what it held. Without, that has to expire.
   */
  readonly secret?: string | undefined;
}

/** One node's way to the others of its network. */
export interface Reach {
  readonly carrier: Carrier;
  readonly locks: LockHolder;
  /** Resolves when others have what was sent, and know what was given back. */
  close(): Promise<void>;
}

/** The way to nodes that share a carrier and locks, and nothing else. */
export function reachByCarrier(carrier: Carrier, locks: LockHolder): Reach {
  return { carrier, locks, close: () => Promise.resolve() };
}
