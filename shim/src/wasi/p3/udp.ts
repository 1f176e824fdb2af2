/** The `udp-socket` resource of WASI 0.3. */
import { Pending } from '../../abi/async/pending.ts';
import { WitError } from '../../abi/errors.ts';
import type { IpSocketAddress, UdpSocket } from '../../generated/p3/sockets.ts';
import type * as p2 from '../../generated/sockets.ts';
import { anyAddress, AsyncSocket, attempt, unmapped } from './network.ts';
import { readinessOf } from './streams.ts';

type Received = readonly [Uint8Array, IpSocketAddress];
type Streams = readonly [p2.IncomingDatagramStream, p2.OutgoingDatagramStream];

/** A UDP socket. */
export class AsyncUdpSocket extends AsyncSocket<p2.UdpSocket> implements UdpSocket {
  readonly #network: p2.Network;
  /** There once it is bound. */
  #streams: Streams | undefined;

  constructor(inner: p2.UdpSocket, network: p2.Network) {
    super(inner);
    this.#network = network;
  }

  [Symbol.dispose](): void {
    this.inner[Symbol.dispose]?.();
  }

  bind(localAddress: IpSocketAddress): void {
    attempt(() => this.#bind(localAddress));
  }

  connect(remoteAddress: IpSocketAddress): void {
    attempt(() => {
      this.#bound();
      this.#streams = this.inner.stream(unmapped(remoteAddress));
    });
  }

  disconnect(): void {
    attempt(() => {
      // It fails unless the socket is connected.
      this.inner.remoteAddress();
      this.#streams = this.inner.stream(undefined);
    });
  }

  send(data: Uint8Array, remoteAddress: IpSocketAddress | undefined): void {
    attempt(() => {
      if (remoteAddress === undefined && this.#streams === undefined) {
        throw new WitError('invalid-argument');
      }
      const [, outgoing] = this.#bound();
      outgoing.checkSend();
      outgoing.send([{ data, remoteAddress: remoteAddress && unmapped(remoteAddress) }]);
    });
  }

  receive(): Received | Pending<Received> {
    const [incoming] = this.#streams ?? [];
    if (incoming === undefined) throw new WitError({ tag: 'invalid-state' });
    return Pending.when(readinessOf(incoming.subscribe()), () => {
      const [datagram] = attempt(() => incoming.receive(1n));
      // Only a closed socket is ready without a datagram or an error.
      if (datagram === undefined) throw new WitError({ tag: 'invalid-state' });
      return [datagram.data, datagram.remoteAddress] as const;
    });
  }

  getUnicastHopLimit(): number {
    return this.inner.unicastHopLimit();
  }

  setUnicastHopLimit(value: number): void {
    attempt(() => this.inner.setUnicastHopLimit(value));
  }

  #bind(localAddress: IpSocketAddress): Streams {
    this.inner.startBind(this.#network, unmapped(localAddress));
    this.inner.finishBind();
    return (this.#streams = this.inner.stream(undefined));
  }

  /** Binds the socket to a free port, unless it is bound. */
  #bound(): Streams {
    return this.#streams ?? this.#bind(anyAddress(this.inner.addressFamily()));
  }
}
