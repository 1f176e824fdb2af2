/** wasi:sockets/udp: the resource over the network's UDP socket, and its datagram streams. */
import { Trap } from '../../abi/errors.ts';
import type { Pollable } from '../../generated/io.ts';
import type {
  IncomingDatagram,
  IncomingDatagramStream,
  IpAddressFamily,
  IpSocketAddress,
  Network,
  OutgoingDatagram,
  OutgoingDatagramStream,
  UdpSocket as WitUdpSocket,
} from '../../generated/sockets.ts';
import type { IpAddress, SocketAddress } from '../../net/address.ts';
import { NetError } from '../../net/errors.ts';
import { MAX_WINDOW } from '../../net/frame.ts';
import { clamp } from '../../net/tcp/options.ts';
import type { UdpSocket } from '../../net/udp/udp.ts';
import { socketRequests } from '../extensions.ts';
import { alwaysReady, ReadinessPollable } from '../io.ts';
import {
  fromWitBindAddress,
  fromWitDestination,
  networkError,
  reporting,
  socketError,
  toWitSocketAddress,
} from './network.ts';

/** How many datagrams one send may carry. A datagram never waits, so this bounds one call only. */
const SEND_PERMIT = 64;

/** The local addresses of single datagrams (IP_PKTINFO), which a socket shares with its streams. */
interface PacketInfo {
  lastDestination?: SocketAddress;
  nextSource?: IpAddress | undefined;
}

/** The `udp-socket` resource. */
export class WasiUdpSocket implements WitUdpSocket {
  readonly #socket: UdpSocket;
  readonly #packets: PacketInfo = {};
  #binding = false;
  /** The request that changes the next `start-bind` or `local-address`. */
  #request: bigint | undefined;

  /** @param socket - the network's socket; this resource owns it. */
  constructor(socket: UdpSocket) {
    this.#socket = socket;
  }

  startBind(_network: Network, localAddress: IpSocketAddress): void {
    if (this.#takeRequest(socketRequests.chooseSource)) {
      this.#packets.nextSource = fromWitDestination(localAddress).address;
      return;
    }
    if (this.#takeRequest(socketRequests.joinGroup)) {
      const { address: group, port: interfaceIndex } = fromWitDestination(localAddress);
      const joined = { group, onLoopback: interfaceIndex === 1, source: this.#packets.nextSource };
      this.#packets.nextSource = undefined;
      const settings = this.#socket.multicast;
      this.#socket.multicast = { ...settings, memberships: [...settings.memberships, joined] };
      return;
    }
    if (this.#binding) throw socketError('concurrency-conflict');
    if (this.#socket.local !== undefined) throw socketError('invalid-state');
    const { address, families } = fromWitBindAddress(localAddress);
    reporting(() => this.#socket.bind(address, families));
    this.#binding = true;
  }

  finishBind(): void {
    if (!this.#binding) throw socketError('not-in-progress');
    this.#binding = false;
  }

  stream(
    remoteAddress: IpSocketAddress | undefined,
  ): readonly [IncomingDatagramStream, OutgoingDatagramStream] {
    if (this.#socket.local === undefined || this.#binding) throw socketError('invalid-state');
    const remote = remoteAddress && fromWitDestination(remoteAddress);
    reporting(() => this.#socket.connect(remote));
    return [
      new UdpInputStream(this.#socket, this.#packets),
      new UdpOutputStream(this.#socket, this.#packets),
    ];
  }

  localAddress(): IpSocketAddress {
    let { local } = this.#socket;
    if (this.#takeRequest(socketRequests.tellDestination)) local = this.#packets.lastDestination;
    if (this.#takeRequest(socketRequests.tellNodeAddress)) local = this.#socket.nodeAddress;
    if (local === undefined || this.#binding) throw socketError('invalid-state');
    return toWitSocketAddress(local, this.#socket.family);
  }

  remoteAddress(): IpSocketAddress {
    const { remote } = this.#socket;
    if (remote === undefined) throw socketError('invalid-state');
    return toWitSocketAddress(remote, this.#socket.family);
  }

  addressFamily(): IpAddressFamily {
    return this.#socket.family;
  }

  unicastHopLimit(): number {
    return this.#socket.hopLimit;
  }

  setUnicastHopLimit(value: number): void {
    if (value === 0) throw socketError('invalid-argument');
    this.#socket.hopLimit = value;
  }

  receiveBufferSize(): bigint {
    return BigInt(this.#socket.receiveBufferSize);
  }

  setReceiveBufferSize(value: bigint): void {
    if (value === 0n) throw socketError('invalid-argument');
    this.#socket.receiveBufferSize = Number(value);
  }

  sendBufferSize(): bigint {
    return BigInt(this.#socket.sendBufferSize);
  }

  setSendBufferSize(value: bigint): void {
    if (value === 0n) throw socketError('invalid-argument');
    if ((value & ~7n) === socketRequests.setMulticast) {
      const has = (bit: bigint): boolean => (value & bit) !== 0n;
      const flags = { loops: has(1n), leavesNode: has(2n), takesAll: has(4n) };
      this.#socket.multicast = { ...flags, memberships: [] };
      return;
    }
    switch (value) {
      case socketRequests.reuseAddress:
        this.#socket.sharing.reuseAddress = true;
        break;
      case socketRequests.reusePort:
        this.#socket.sharing.reusePort = true;
        break;
      case socketRequests.tellDestination:
      case socketRequests.tellNodeAddress:
      case socketRequests.chooseSource:
      case socketRequests.joinGroup:
        this.#request = value;
        break;
      default:
        this.#socket.sendBufferSize = clamp(Number(value), [1, MAX_WINDOW]);
    }
  }

  subscribe(): Pollable {
    // The only operation that could be waited for is bind, and that never waits.
    return new ReadinessPollable(alwaysReady);
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }

  #takeRequest(request: bigint): boolean {
    if (this.#request !== request) return false;
    this.#request = undefined;
    return true;
  }
}

/** What arrives on a socket. */
class UdpInputStream implements IncomingDatagramStream {
  readonly #socket: UdpSocket;
  readonly #packets: PacketInfo;

  constructor(socket: UdpSocket, packets: PacketInfo) {
    this.#socket = socket;
    this.#packets = packets;
  }

  receive(maxResults: bigint): readonly IncomingDatagram[] {
    const received: IncomingDatagram[] = [];
    while (received.length < maxResults) {
      // An error after the first datagram would lose it; it can only come before.
      const datagram = reporting(() => this.#socket.receive());
      if (datagram === undefined) break;
      this.#packets.lastDestination = datagram.destination;
      const remoteAddress = toWitSocketAddress(datagram.source, this.#socket.family);
      received.push({ data: datagram.payload, remoteAddress });
    }
    return received;
  }

  subscribe(): Pollable {
    return new ReadinessPollable(this.#socket.readable);
  }
}

/** What is sent on a socket. */
class UdpOutputStream implements OutgoingDatagramStream {
  readonly #socket: UdpSocket;
  readonly #packets: PacketInfo;
  #permit = 0;

  constructor(socket: UdpSocket, packets: PacketInfo) {
    this.#socket = socket;
    this.#packets = packets;
  }

  checkSend(): bigint {
    this.#permit = SEND_PERMIT;
    return BigInt(SEND_PERMIT);
  }

  send(datagrams: readonly OutgoingDatagram[]): bigint {
    if (datagrams.length > this.#permit) {
      throw new Trap(
        `${datagrams.length} datagrams were sent, but check-send permitted ${this.#permit}`,
      );
    }
    this.#permit -= datagrams.length;
    let sent = 0n;
    for (const { data, remoteAddress } of datagrams) {
      const source = this.#packets.nextSource;
      this.#packets.nextSource = undefined;
      try {
        this.#socket.send(data, remoteAddress && fromWitDestination(remoteAddress), source);
      } catch (error) {
        if (!(error instanceof NetError)) throw error;
        // What was sent before the failure is what the call reports.
        if (sent > 0n) break;
        throw networkError(error);
      }
      sent++;
    }
    return sent;
  }

  subscribe(): Pollable {
    return new ReadinessPollable(alwaysReady);
  }
}
