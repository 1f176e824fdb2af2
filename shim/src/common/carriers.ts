import type { Host } from '../host/host.ts';
import { carrierOver } from '../net/carrier/broadcastchannel.ts';
import type { Carrier } from '../net/carrier/carrier.ts';
import type { NatsOptions } from '../net/carrier/nats/options.ts';
import { PortCarrier, type PortBroker } from '../net/carrier/port.ts';
import { hasTwoEnds } from '../net/directory/directory.ts';

/**
 * What moves the frames of a node: `broadcastchannel`, between all tabs; `auto` moves connections to a
 * message port of their own, which is faster, if both nodes ask for it.
 */
export const carrierNames = ['broadcastchannel', 'auto'] as const;
/**
 * A transport between the tabs of one browser. `broadcastchannel` sends everything through
 * `BroadcastChannel`. `auto` switches a TCP connection to a `MessagePort` if both of its nodes
 * chose `auto`.
 */
export type CarrierName = (typeof carrierNames)[number];

/** A transport between tabs, or the NATS server that connects nodes on several machines. */
export type CarrierChoice = CarrierName | NatsOptions;

/** The carrier of that name. */
export function carrierOf(host: Host, name: CarrierName, broker: PortBroker): Carrier {
  const base = carrierOver(host);
  return name === 'auto' ? new PortCarrier(base, broker, hasTwoEnds) : base;
}
