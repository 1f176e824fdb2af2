/** The `tcp-socket` resource of WASI 0.3. */
import type { Future } from '../../abi/async/future.ts';
import { Pending } from '../../abi/async/pending.ts';
import { Stream } from '../../abi/async/stream.ts';
import type { InputStream, IoError, OutputStream } from '../../generated/io.ts';
import type { ErrorCode, IpSocketAddress, TcpSocket } from '../../generated/p3/sockets.ts';
import type * as p2 from '../../generated/sockets.ts';
import { SocketStreamError } from '../sockets/network.ts';
import { anyAddress, AsyncSocket, attempt, rethrow, toErrorCode, unmapped } from './network.ts';
import { failed, readFrom, readinessOf, writeTo, type Outcome } from './streams.ts';

type Ending = Future<Outcome<ErrorCode>>;

const invalidState: ErrorCode = { tag: 'invalid-state' };

/** A TCP socket. It is closed when its handle and all its streams are gone. */
export class AsyncTcpSocket extends AsyncSocket<p2.TcpSocket> implements TcpSocket {
  readonly #network: p2.Network;
  /** The directions of the connection, until `receive` and `send` take them. */
  #input: InputStream | undefined;
  #output: OutputStream | undefined;
  #isUnbound: boolean;
  #owners = 1;

  /** @param streams - those of a connection that was accepted */
  constructor(
    inner: p2.TcpSocket,
    network: p2.Network,
    streams?: readonly [InputStream, OutputStream],
  ) {
    super(inner);
    this.#network = network;
    [this.#input, this.#output] = streams ?? [];
    this.#isUnbound = streams === undefined;
  }

  [Symbol.dispose](): void {
    if (--this.#owners === 0) this.inner[Symbol.dispose]?.();
  }

  bind(localAddress: IpSocketAddress): void {
    attempt(() => {
      this.inner.startBind(this.#network, unmapped(localAddress));
      this.inner.finishBind();
    });
    this.#isUnbound = false;
  }

  connect(remoteAddress: IpSocketAddress): undefined | Pending<undefined> {
    attempt(() => this.inner.startConnect(this.#network, remoteAddress));
    this.#isUnbound = false;
    return Pending.when(
      readinessOf(this.inner.subscribe()),
      () => void ([this.#input, this.#output] = attempt(() => this.inner.finishConnect())),
      // A socket connects only once, so a cancellation closes it.
      () => this.inner[Symbol.dispose]?.(),
    );
  }

  listen(): Stream<readonly TcpSocket[]> | Promise<Stream<readonly TcpSocket[]>> {
    if (this.#isUnbound) this.bind(anyAddress(this.inner.addressFamily()));
    const starting = attempt(() => {
      this.inner.startListen();
      return this.inner.finishListen();
    });
    return starting?.then(() => this.#connections(), rethrow) ?? this.#connections();
  }

  send(data: Stream<Uint8Array>): Ending {
    const output = this.#output;
    if (output === undefined) {
      data.drop();
      return failed(invalidState);
    }
    this.#output = undefined;
    this.#owners++;
    return writeTo(data, output, { errorOf, done: () => this.#shutDown('send') });
  }

  receive(): [Stream<Uint8Array>, Ending] {
    const input = this.#input;
    if (input === undefined) return [Stream.empty(), failed(invalidState)];
    this.#input = undefined;
    this.#owners++;
    return readFrom(input, { errorOf, done: () => this.#shutDown('receive') });
  }

  getIsListening(): boolean {
    return this.inner.isListening();
  }

  setListenBacklogSize(value: bigint): void {
    attempt(() => this.inner.setListenBacklogSize(value));
  }

  getKeepAliveEnabled(): boolean {
    return this.inner.keepAliveEnabled();
  }

  setKeepAliveEnabled(value: boolean): void {
    attempt(() => this.inner.setKeepAliveEnabled(value));
  }

  getKeepAliveIdleTime(): bigint {
    return this.inner.keepAliveIdleTime();
  }

  setKeepAliveIdleTime(value: bigint): void {
    attempt(() => this.inner.setKeepAliveIdleTime(value));
  }

  getKeepAliveInterval(): bigint {
    return this.inner.keepAliveInterval();
  }

  setKeepAliveInterval(value: bigint): void {
    attempt(() => this.inner.setKeepAliveInterval(value));
  }

  getKeepAliveCount(): number {
    return this.inner.keepAliveCount();
  }

  setKeepAliveCount(value: number): void {
    attempt(() => this.inner.setKeepAliveCount(value));
  }

  getHopLimit(): number {
    return this.inner.hopLimit();
  }

  setHopLimit(value: number): void {
    attempt(() => this.inner.setHopLimit(value));
  }

  /** The stream of a listener. A connection is accepted only when the guest reads it. */
  #connections(): Stream<readonly TcpSocket[]> {
    const readiness = readinessOf(this.inner.subscribe());
    this.#owners++;
    return Stream.from<readonly TcpSocket[]>({
      ready: () => readiness.ready(),
      watch: (callback) => readiness.watch(callback),
      read: (limit, target) => {
        if (!this.inner.isListening()) return false;
        const accepted: TcpSocket[] = [];
        while (accepted.length < limit && readiness.ready()) {
          const [socket, ...streams] = this.inner.accept();
          accepted.push(new AsyncTcpSocket(socket, this.#network, streams));
        }
        target.put(accepted);
        return true;
      },
      close: () => this[Symbol.dispose](),
    });
  }

  /** Ends one direction, and its stream's share in the socket. */
  #shutDown(direction: 'send' | 'receive'): void {
    this.inner.shutdown(direction);
    this[Symbol.dispose]();
  }
}

function errorOf(error?: IoError): ErrorCode {
  return error instanceof SocketStreamError
    ? toErrorCode(error.code)
    : { tag: 'connection-broken' };
}
