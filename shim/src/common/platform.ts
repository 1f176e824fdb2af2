import { broadcastChannelCarrier, type ChannelOpener } from '../net/carrier/broadcastchannel.ts';
import type { Carrier } from '../net/carrier/carrier.ts';
import { type Clock, systemClock } from '../host/clock.ts';
import { type LockHolder, WebLocks } from '../host/locks.ts';
import { machineId } from '../host/machine-id.ts';
import { machineSecret } from '../host/machine-secret.ts';

/**
 * How the threads of one origin find each other. In Node.js, the origin is the thread that imported
 * the package, together with the workers of its nodes.
 */
export interface Platform {
  /** Creates a holder of the origin's locks. */
  locks(): LockHolder;
  readonly openChannel: ChannelOpener;
  /** Carries frames over {@link openChannel}. */
  readonly carrier: Carrier;
  /** The clock for the network stack of JavaScript's own sockets. */
  readonly clock: Clock;
  /** The origin's identity in networks across machines. */
  machine(): Promise<{ readonly id: string; readonly secret: string | undefined }>;
}

/** The platform of this thread: a browser, unless an entry point for Node.js has replaced it. */
export let platform: Platform = {
  locks: () => new WebLocks(navigator.locks),
  openChannel: (name) => new BroadcastChannel(name),
  carrier: broadcastChannelCarrier,
  clock: systemClock,
  async machine() {
    const [id, secret] = await Promise.all([machineId(navigator.locks), machineSecret()]);
    return { id, secret };
  },
};

/** Replaces the platform. An entry point calls it before anything uses a network. */
export function usePlatform(replacement: Platform): void {
  platform = replacement;
}
