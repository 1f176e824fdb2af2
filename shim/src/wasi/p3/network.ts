/** What the TCP and UDP sockets of WASI 0.3 share: error codes, checks of arguments, and options. */
import { WitError } from '../../abi/errors.ts';
import type { ErrorCode, IpSocketAddress } from '../../generated/p3/sockets.ts';
import type * as p2 from '../../generated/sockets.ts';
import { isIpv4Mapped } from '../../net/address.ts';
import { fromWitSocketAddress } from '../sockets/network.ts';

/** Above any buffer's limit, and below the values that are requests of the kernel. */
const LARGEST_BUFFER = 1n << 32n;

/** The code of 0.3 for one of 0.2. */
export function toErrorCode(code: p2.ErrorCode): ErrorCode {
  switch (code) {
    case 'concurrency-conflict':
    case 'not-in-progress':
      return { tag: 'invalid-state' };
    case 'new-socket-limit':
      return { tag: 'out-of-memory' };
    case 'unknown':
    case 'would-block':
    case 'name-unresolvable':
    case 'temporary-resolver-failure':
    case 'permanent-resolver-failure':
      return { tag: 'other', val: code };
    default:
      return { tag: code };
  }
}

/** The code of what a function of 0.2 has thrown. Anything else is thrown on. */
export function codeIn(error: unknown): p2.ErrorCode {
  if (!(error instanceof WitError)) throw error;
  // cast: what the functions of wasi:sockets throw.
  return error.payload as p2.ErrorCode;
}

/** Throws what a function of 0.2 has thrown as an error of 0.3. */
export function rethrow(error: unknown): never {
  throw new WitError(toErrorCode(codeIn(error)));
}

/** Runs an operation of 0.2, and turns its error codes into those of 0.3. */
export function attempt<T>(operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    return rethrow(error);
  }
}

/** Refuses an IPv4-mapped address, by which the kernel asks 0.2 for dual-stack sockets. */
export function unmapped(address: IpSocketAddress): IpSocketAddress {
  if (isIpv4Mapped(fromWitSocketAddress(address).address)) throw new WitError('invalid-argument');
  return address;
}

/** The wildcard address with port 0, for a socket that is used without having been bound. */
export function anyAddress(family: p2.IpAddressFamily): IpSocketAddress {
  return family === 'ipv4'
    ? { tag: 'ipv4', val: { port: 0, address: [0, 0, 0, 0] } }
    : { tag: 'ipv6', val: { port: 0, address: [0, 0, 0, 0, 0, 0, 0, 0], flowInfo: 0, scopeId: 0 } };
}

/** The methods that TCP and UDP sockets have in common. */
export class AsyncSocket<Inner extends p2.TcpSocket | p2.UdpSocket> {
  protected readonly inner: Inner;

  constructor(inner: Inner) {
    this.inner = inner;
  }

  getLocalAddress(): IpSocketAddress {
    return attempt(() => this.inner.localAddress());
  }

  getRemoteAddress(): IpSocketAddress {
    return attempt(() => this.inner.remoteAddress());
  }

  getAddressFamily(): p2.IpAddressFamily {
    return this.inner.addressFamily();
  }

  getReceiveBufferSize(): bigint {
    return this.inner.receiveBufferSize();
  }

  setReceiveBufferSize(value: bigint): void {
    attempt(() => this.inner.setReceiveBufferSize(value));
  }

  getSendBufferSize(): bigint {
    return this.inner.sendBufferSize();
  }

  setSendBufferSize(value: bigint): void {
    attempt(() => this.inner.setSendBufferSize(value < LARGEST_BUFFER ? value : LARGEST_BUFFER));
  }
}
