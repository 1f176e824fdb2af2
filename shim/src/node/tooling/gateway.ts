/**
 * `backtab/gateway`: what a gateway has in common with the nodes that use it: Wisp's packets, and what
 * a list of destinations allows.
 *
 * @packageDocumentation
 */
export { formatAddress, parseAddress } from '../../net/address.ts';
export { Destinations } from '../../net/outside/destinations.ts';
export {
  closeReason,
  FLOW,
  FLOW_WINDOW,
  infoPacket,
  newPacket,
  numberIn,
  packetOf,
  packetOfNumber,
  packetType,
  parseConnect,
  parseInfo,
  parsePacket,
  streamType,
  UDP,
  VERSION_2,
  type Packet,
} from '../../net/outside/wisp.ts';
