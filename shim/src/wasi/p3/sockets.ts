/** wasi:sockets 0.3. */
import { Pending } from '../../abi/async/pending.ts';
import { WitError } from '../../abi/errors.ts';
import type { IpAddress, LookupErrorCode, SocketsInterfaces } from '../../generated/p3/sockets.ts';
import type { ResolveAddressStream } from '../../generated/sockets.ts';
import type { World } from '../../generated/world.ts';
import { attempt, codeIn } from './network.ts';
import { readinessOf } from './streams.ts';
import { AsyncTcpSocket } from './tcp.ts';
import { AsyncUdpSocket } from './udp.ts';

/** Makes the interfaces of wasi:sockets over those of 0.2. */
export function createSockets(world: World): SocketsInterfaces {
  const network = world['wasi:sockets/instance-network'].instanceNetwork();
  const tcp = world['wasi:sockets/tcp-create-socket'];
  const udp = world['wasi:sockets/udp-create-socket'];
  return {
    'wasi:sockets/types': {
      tcpSocketCreate: (family) =>
        attempt(() => new AsyncTcpSocket(tcp.createTcpSocket(family), network)),
      udpSocketCreate: (family) =>
        attempt(() => new AsyncUdpSocket(udp.createUdpSocket(family), network)),
    },
    'wasi:sockets/ip-name-lookup': {
      resolveAddresses(name) {
        const lookup = resolving(() =>
          world['wasi:sockets/ip-name-lookup'].resolveAddresses(network, name),
        );
        return Pending.when(readinessOf(lookup.subscribe()), () =>
          resolving(() => addressesOf(lookup)),
        );
      },
    },
  };
}

function addressesOf(lookup: ResolveAddressStream): IpAddress[] {
  const addresses: IpAddress[] = [];
  for (let next; (next = lookup.resolveNextAddress()) !== undefined;) addresses.push(next);
  if (addresses.length === 0) throw new WitError('name-unresolvable');
  return addresses;
}

/** Runs a step of a lookup, and turns its error codes into those of 0.3. */
function resolving<T>(step: () => T): T {
  try {
    return step();
  } catch (error) {
    const code = codeIn(error);
    switch (code) {
      case 'access-denied':
      case 'invalid-argument':
      case 'name-unresolvable':
      case 'temporary-resolver-failure':
      case 'permanent-resolver-failure':
        throw new WitError<LookupErrorCode>({ tag: code });
      default:
        throw new WitError<LookupErrorCode>({ tag: 'other', val: code });
    }
  }
}
