/** Which sockets of a node get a multicast datagram. */
import { type IpAddress, ipv4, ipv6, isLoopback, sameAddress } from '../address.ts';

/** The groups that every host is in. */
const allHosts = [ipv4(224, 0, 0, 1), ipv6(0xff02, 0, 0, 0, 0, 0, 0, 1)];

/** A group that a socket has joined on one interface. */
export interface Membership {
  readonly group: IpAddress;
  /** Whether the interface is loopback, and not the network. */
  readonly onLoopback: boolean;
  /** The only sender that counts; undefined for all. */
  readonly source: IpAddress | undefined;
}

/** A socket's settings for multicast. */
export interface MulticastSettings {
  /** IP_MULTICAST_LOOP: the sender's own node gets the datagram, too. */
  readonly loops: boolean;
  /** Whether IP_MULTICAST_TTL is above 0. */
  readonly leavesNode: boolean;
  /** IP_MULTICAST_ALL: the socket also gets the groups that other sockets have joined. */
  readonly takesAll: boolean;
  readonly memberships: readonly Membership[];
}

/** The settings of a new socket, as on Linux. */
export const defaultMulticast: MulticastSettings = {
  loops: true,
  leavesNode: true,
  takesAll: true,
  memberships: [],
};

/**
 * Whether a socket gets what `sender` sends to `group`. A datagram from a loopback address has arrived
 * on the loopback interface.
 *
 * @param node - the memberships of all the node's sockets
 */
export function isDeliveredTo(
  socket: MulticastSettings,
  node: readonly Membership[],
  group: IpAddress,
  sender: IpAddress,
): boolean {
  const applies = (membership: Membership): boolean =>
    sameAddress(membership.group, group) && membership.onLoopback === isLoopback(sender);
  const admits = ({ source }: Membership): boolean =>
    source === undefined || sameAddress(source, sender);
  const own = socket.memberships.filter(applies);
  if (own.length > 0) return own.some(admits);
  if (!socket.takesAll) return false;
  return allHosts.some((each) => sameAddress(each, group)) || node.filter(applies).some(admits);
}
