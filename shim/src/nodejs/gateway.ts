/**
 * Building blocks for a gateway: Wisp packets, and allowlists of destinations.
 *
 * @packageDocumentation
 */
export { formatAddress, parseAddress, type IpAddress, type SocketAddress } from '../net/address.ts';
export { Destinations } from '../net/outside/destinations.ts';
/** @internal */
export { Batcher, splitBatch } from '../net/outside/batches.ts';
export {
  BATCH,
  closeReason,
  connectPacket,
  FLOW,
  FLOW_WINDOW,
  infoPacket,
  newPacket,
  numberIn,
  packetOf,
  packetOfNumber,
  packetsIn,
  packetType,
  parseConnect,
  parseInfo,
  parsePacket,
  streamType,
  UDP,
  VERSION_2,
  type Packet,
} from '../net/outside/wisp.ts';
/** @internal */
export { Refusal, TLS_SUFFIX } from '../net/outside/wisp.ts';
/** @internal */
export { connectTo, guardedConnector, type Connector } from './outside/connect.ts';
/** @internal */
export { Guard } from './outside/guard.ts';
/** @internal */
export { Bridges, type Ends } from './publish/bridges.ts';
/** @internal */
export { openPort, type ListeningPort } from './publish/port.ts';
/** @internal */
export { UdpFlows, type OpenFlow } from './publish/udp-flows.ts';
/** @internal */
export { resetSocket } from './sockets.ts';
