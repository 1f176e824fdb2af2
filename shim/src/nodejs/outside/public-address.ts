import ipaddr from 'ipaddr.js';
import { formatAddress, parseAddress } from '../../net/address.ts';

/** The only IPv6 range that IANA assigns global unicast addresses from (RFC 4291). */
const globalUnicast = ipaddr.IPv6.parseCIDR('2000::/3');

/**
 * Whether an address belongs to the public internet and lies in none of this machine's subnets.
 *
 * @param subnets - the addresses of this machine's interfaces, each with its prefix length if known
 */
export function isPublicAddress(text: string, subnets: readonly string[]): boolean {
  const parsed = parseAddress(text);
  if (parsed === undefined) return false;
  // The canonical text is parsed, because ipaddr.js reads some other spellings differently.
  const address = ipaddr.parse(formatAddress(parsed));
  if (address.range() !== 'unicast') return false;
  if (address instanceof ipaddr.IPv6 && (!address.match(globalUnicast) || isIsatap(address))) {
    return false;
  }
  return !subnets.some((subnet) => contains(subnet, address));
}

/**
 * Whether an address tunnels to the IPv4 address in its last 32 bits (RFC 5214). The other forms that
 * embed one (mapped, NAT64, 6to4, Teredo) have prefixes that are not unicast ranges.
 */
function isIsatap({ parts: [, , , , flags = 0, marker] }: ipaddr.IPv6): boolean {
  return (flags & ~0x300) === 0 && marker === 0x5efe;
}

function contains(subnet: string, address: ipaddr.IPv4 | ipaddr.IPv6): boolean {
  const [own = '', prefix] = subnet.split('/');
  const network = ipaddr.parse(own);
  if (network.kind() !== address.kind()) return false;
  // Some tunnel interfaces report an empty netmask, which would cover the whole internet.
  const bits = Number(prefix ?? 0) || network.toByteArray().length * 8;
  return address.match(network, bits);
}
