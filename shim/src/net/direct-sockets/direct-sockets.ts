/**
 * TCP and UDP sockets for JavaScript in the shape of the Direct Sockets API
 * (https://wicg.github.io/direct-sockets/), over a stack of a named network instead of the machine's.
 *
 * Otherwise than there: names are those of the network's nodes; a failure is a NetError, whose name is
 * `NetworkError` as there and whose `code` is the errno name; IPv6 sockets are IPv6 only; no multicast.
 */
import { isBlob, loadBytes } from '../../bytes.ts';
import { JsonValue, oneOf, string } from '../../json.ts';
import { lenientOptions, requireText, uncheckedFields } from '../../lenient-options.ts';
import { type Family, formatAddress, type IpAddress, parseAddress, wildcards } from '../address.ts';
import { Directions, endStreams } from './directions.ts';
import { NetError } from '../errors.ts';
import { untilReady } from '../readiness.ts';
import type { Stack } from '../stack.ts';
import { type ByteConnection, type ByteListener, bytesIn, connect, listen } from './streams.ts';
import { clamp, limits, type TcpOptions } from '../tcp/options.ts';
import type { UdpSocket } from '../udp/udp.ts';

/** The members that TCP and UDP sockets have in common. */
export interface DirectSocket<Info> {
  /** Resolves when the socket is ready. Rejects with a `NetError` if it cannot be opened. */
  readonly opened: Promise<Info>;
  /**
   * Resolves when the socket is closed or both of its streams have ended. Rejects if the connection
   * is lost.
   */
  readonly closed: Promise<void>;
  /**
   * Closes the socket. Data that was already written to a connection is still delivered.
   *
   * @throws DOMException `InvalidStateError` if the socket is not open, or if a reader or writer
   *   has locked one of its streams.
   */
  close(): Promise<void>;
}

/** The buffer sizes of a socket. */
export interface SocketBuffers {
  /** The size of the send buffer in bytes, at least 1. */
  readonly sendBufferSize?: number;
  /** The size of the receive buffer in bytes, at least 1. */
  readonly receiveBufferSize?: number;
}

/** Options for a TCP connection. */
export interface TCPSocketOptions extends SocketBuffers {
  /** Has no effect, because small writes are never delayed. */
  readonly noDelay?: boolean;
  /** Enables keep-alive: the idle time before the first probe and between probes, in milliseconds. */
  readonly keepAliveDelay?: number;
  /** Restricts the connection to this address family. */
  readonly dnsQueryType?: Family;
}

/** The streams and addresses of an open TCP connection. */
export interface TCPSocketOpenInfo {
  /** The bytes that the peer sends. */
  readonly readable: ReadableStream<Uint8Array<ArrayBuffer>>;
  /** The bytes to send. Closing this stream half-closes the connection. */
  readonly writable: WritableStream<Uint8Array>;
  /** The peer's IP address. */
  readonly remoteAddress: string;
  /** The peer's port. */
  readonly remotePort: number;
  /** The local IP address. */
  readonly localAddress: string;
  /** The local port. */
  readonly localPort: number;
}

/** A TCP connection. */
export type TCPSocket = DirectSocket<TCPSocketOpenInfo>;

/** Options for a TCP listener. */
export interface TCPServerSocketOptions {
  /** The port to listen on. By default a free port is chosen. */
  readonly localPort?: number;
  /** The maximum number of connections that wait to be accepted. */
  readonly backlog?: number;
}

/** The connections and the address of an open TCP listener. */
export interface TCPServerSocketOpenInfo {
  /**
   * The incoming connections, already open. A peer waits in the backlog until its connection is
   * read.
   */
  readonly readable: ReadableStream<TCPSocket>;
  /** The local IP address. */
  readonly localAddress: string;
  /** The local port. */
  readonly localPort: number;
}

/** A TCP listener. */
export type TCPServerSocket = DirectSocket<TCPServerSocketOpenInfo>;

/**
 * Options for a UDP socket. Give either the remote address and port (connected mode) or the local
 * address (bound mode).
 */
export interface UDPSocketOptions extends SocketBuffers {
  /** In connected mode, the peer's name or IP address. */
  readonly remoteAddress?: string;
  /** In connected mode, the peer's port. */
  readonly remotePort?: number;
  /** In bound mode, the local IP address. */
  readonly localAddress?: string;
  /** In bound mode, the local port. By default a free port is chosen. */
  readonly localPort?: number;
  /** In connected mode, restricts the peer to this address family. */
  readonly dnsQueryType?: Family;
}

/**
 * A datagram. It has a remote address and port in bound mode, and must not have them in connected
 * mode.
 */
export interface UDPMessage {
  /** The payload. */
  readonly data: Uint8Array;
  /** The address of the sender or the recipient. */
  readonly remoteAddress?: string;
  /** The port of the sender or the recipient. */
  readonly remotePort?: number;
}

/** The streams and addresses of an open UDP socket. */
export interface UDPSocketOpenInfo {
  /** The incoming datagrams. */
  readonly readable: ReadableStream<UDPMessage>;
  /** The datagrams to send. */
  readonly writable: WritableStream<UDPMessage>;
  /** In connected mode, the peer's IP address. */
  readonly remoteAddress?: string;
  /** In connected mode, the peer's port. */
  readonly remotePort?: number;
  /** The local IP address. */
  readonly localAddress: string;
  /** The local port. */
  readonly localPort: number;
}

/** A UDP socket. */
export type UDPSocket = DirectSocket<UDPSocketOpenInfo>;

/** The constructors of a network's sockets. They throw a `TypeError` for invalid options. */
export interface SocketConstructors {
  /** Connects to a node by name or IP address. */
  readonly TCPSocket: new (
    remoteAddress: string,
    remotePort: number,
    options?: TCPSocketOptions,
  ) => TCPSocket;
  /** Listens for connections. The local address is `0.0.0.0`, `::` or one of the caller's own. */
  readonly TCPServerSocket: new (
    localAddress: string,
    options?: TCPServerSocketOptions,
  ) => TCPServerSocket;
  /** Opens a UDP socket. */
  readonly UDPSocket: new (options: UDPSocketOptions) => UDPSocket;
}

/**
 * Makes the constructors for a stack.
 *
 * @param join - gives the stack; called for each socket
 */
export function socketConstructors(join: () => Promise<Stack>): SocketConstructors {
  return {
    TCPSocket: class extends OpeningSocket<TCPSocketOpenInfo> {
      constructor(host: string, port: number, given?: TCPSocketOptions) {
        requireText('remoteAddress', host);
        const options = lenientOptions('TCPSocket', given, tcpFields);
        checkPort('remotePort', port);
        const { dnsQueryType: family } = options;
        const target = { host, port, family, options: tcpOptions(options) };
        super(join().then(async (stack) => ofConnection(await connect(stack, target))));
      }
    },
    TCPServerSocket: class extends OpeningSocket<TCPServerSocketOpenInfo> {
      constructor(host: string, given?: TCPServerSocketOptions) {
        const { localPort, backlog } = lenientOptions('TCPServerSocket', given, serverFields);
        addressOf('localAddress', host);
        if (localPort !== undefined) checkPort('localPort', localPort);
        const options = backlog === undefined ? {} : { backlog: clamp(backlog, limits.backlog) };
        const at = { host, port: localPort ?? 0, options };
        super(join().then(async (stack) => ofListener(await listen(stack, at))));
      }
    },
    UDPSocket: class extends OpeningSocket<UDPSocketOpenInfo> {
      constructor(options: UDPSocketOptions) {
        const open = datagramOpener(lenientOptions('UDPSocket', options, udpFields));
        super(join().then(open));
      }
    },
  };
}

const socketFields = {
  dnsQueryType: oneOf('ipv4', 'ipv6'),
  ...uncheckedFields('sendBufferSize', 'receiveBufferSize'),
};
const tcpFields = { ...socketFields, ...uncheckedFields('noDelay', 'keepAliveDelay') };
const serverFields = uncheckedFields('localPort', 'backlog');
const udpFields = {
  ...socketFields,
  ...uncheckedFields('remoteAddress', 'remotePort', 'localAddress', 'localPort'),
};

/** What a socket is when it is open. */
interface Opened<Info> {
  readonly info: Info;
  readonly streams: readonly (ReadableStream | WritableStream)[];
  readonly closed: Promise<void>;
  close(): void;
}

class OpeningSocket<Info> implements DirectSocket<Info> {
  readonly opened: Promise<Info>;
  readonly closed: Promise<void>;
  #open: Opened<Info> | undefined;
  #isClosed = false;

  constructor(opening: Promise<Opened<Info>>) {
    this.opened = opening.then((open) => {
      this.#open = open;
      return open.info;
    });
    this.closed = opening
      .then((open) => open.closed)
      .finally(() => {
        this.#isClosed = true;
      });
    // Whoever looks at one of the two must not be told of the other.
    this.opened.catch(() => undefined);
    this.closed.catch(() => undefined);
  }

  async close(): Promise<void> {
    if (this.#open === undefined) {
      throw new DOMException('the socket is not open', 'InvalidStateError');
    }
    if (this.#isClosed) return this.closed;
    if (this.#open.streams.some(({ locked }) => locked)) {
      throw new DOMException(
        'a stream of the socket is locked: release its reader or writer first',
        'InvalidStateError',
      );
    }
    this.#open.close();
    return this.closed;
  }
}

function ofConnection(connection: ByteConnection): Opened<TCPSocketOpenInfo> {
  const { local, remote, readable, writable, closed } = connection;
  return {
    info: {
      readable,
      writable,
      remoteAddress: formatAddress(remote.address),
      remotePort: remote.port,
      localAddress: formatAddress(local.address),
      localPort: local.port,
    },
    streams: [readable, writable],
    closed,
    close: () => endStreams(readable, writable),
  };
}

function ofListener(listener: ByteListener): Opened<TCPServerSocketOpenInfo> {
  const close = (): void => listener.close();
  const connections = listener[Symbol.asyncIterator]();
  const readable = new ReadableStream<TCPSocket>(
    {
      async pull(controller) {
        const next = await connections.next();
        if (next.done === true) controller.close();
        else controller.enqueue(new OpeningSocket(Promise.resolve(ofConnection(next.value))));
      },
      cancel: close,
    },
    // A connection that nobody has asked for stays in the backlog.
    { highWaterMark: 0 },
  );
  const { address, port } = listener.local;
  return {
    info: { readable, localAddress: formatAddress(address), localPort: port },
    streams: [readable],
    closed: listener.closed,
    close,
  };
}

/** Checks the options; returns what opens the socket. */
function datagramOpener(
  options: UDPSocketOptions,
): (stack: Stack) => Promise<Opened<UDPSocketOpenInfo>> {
  const { remoteAddress, remotePort, localAddress, localPort, dnsQueryType } = options;
  const buffers = bufferSizes(options);
  const open = (stack: Stack, family: Family): UdpSocket =>
    Object.assign(stack.udpSocket(family), buffers);
  if (remoteAddress !== undefined && remotePort !== undefined) {
    if (localAddress !== undefined || localPort !== undefined) {
      throw new TypeError('a socket has a remote address or a local one, not both');
    }
    checkPort('remotePort', remotePort);
    return async (stack) => {
      const address = await firstAddress(stack, remoteAddress, dnsQueryType);
      const socket = open(stack, address.family);
      return ofDatagrams(stack, socket, () => {
        socket.bind({ address: wildcards[address.family], port: 0 });
        socket.connect({ address, port: remotePort });
      });
    };
  }
  if (remoteAddress !== undefined || remotePort !== undefined || localAddress === undefined) {
    throw new TypeError('remoteAddress and remotePort, or localAddress, have to be given');
  }
  if (dnsQueryType !== undefined) throw new TypeError('dnsQueryType is for remote addresses');
  if (localPort !== undefined) checkPort('localPort', localPort);
  const address = addressOf('localAddress', localAddress);
  return (stack) => {
    const socket = open(stack, address.family);
    return Promise.resolve(
      ofDatagrams(stack, socket, () => socket.bind({ address, port: localPort ?? 0 })),
    );
  };
}

function ofDatagrams(stack: Stack, socket: UdpSocket, bind: () => void): Opened<UDPSocketOpenInfo> {
  try {
    bind();
  } catch (error) {
    socket.close();
    throw error;
  }
  const { local, remote } = socket;
  if (local === undefined) throw new NetError('ENETDOWN', 'the stack was closed');
  const directions = new Directions(() => socket.close());
  // Whoever neither reads nor writes is told too.
  void untilReady(socket.over).then(() => {
    directions.failed(new NetError('ENETDOWN', 'the socket was closed'));
  });
  let isCancelled = false;
  const receive = async (
    controller: ReadableStreamDefaultController<UDPMessage>,
  ): Promise<void> => {
    await untilReady(socket.readable);
    if (isCancelled) return;
    const datagram = socket.receive();
    if (datagram === undefined) throw new NetError('ENETDOWN', 'the socket was closed');
    const { payload: data, source } = datagram;
    const from = { remoteAddress: formatAddress(source.address), remotePort: source.port };
    controller.enqueue(remote === undefined ? { data, ...from } : { data });
  };
  const send = async ({ data: given, remoteAddress, remotePort }: UDPMessage): Promise<void> => {
    const data = isBlob(given) ? await loadBytes(given) : given;
    if (remote !== undefined) {
      if (remoteAddress !== undefined || remotePort !== undefined) {
        throw new TypeError('a connected socket sends to its peer only');
      }
      socket.send(bytesIn(data), undefined);
      return;
    }
    if (remoteAddress === undefined || remotePort === undefined) {
      throw new TypeError('the datagram needs a remoteAddress and a remotePort');
    }
    const address = await firstAddress(stack, remoteAddress, socket.family);
    socket.send(bytesIn(data), { address, port: remotePort });
  };
  const readable = new ReadableStream<UDPMessage>(
    {
      pull: (controller) => directions.watch(() => receive(controller)),
      cancel: () => {
        isCancelled = true;
        directions.ended();
      },
    },
    // The socket's own buffer is the only one, and bounded.
    { highWaterMark: 0 },
  );
  const writable = new WritableStream<UDPMessage>({
    write: (message) =>
      directions.watch(() =>
        stack.datagramsNeedTurn ? send(message).then(() => stack.host.nextTask()) : send(message),
      ),
    close: () => directions.ended(),
    abort: () => directions.ended(),
  });
  return {
    info: {
      readable,
      writable,
      localAddress: formatAddress(local.address),
      localPort: local.port,
      ...(remote === undefined
        ? {}
        : { remoteAddress: formatAddress(remote.address), remotePort: remote.port }),
    },
    streams: [readable, writable],
    closed: directions.closed,
    close: () => endStreams(readable, writable),
  };
}

async function firstAddress(
  stack: Stack,
  host: string,
  family: Family | undefined,
): Promise<IpAddress> {
  const addresses = await stack.resolve(host);
  const address = addresses.find((each) => family === undefined || each.family === family);
  if (address === undefined) {
    throw new NetError('ENOTFOUND', `"${host}" has no ${family ?? 'IP'} address`);
  }
  return address;
}

function addressOf(what: string, text: string): IpAddress {
  const address = parseAddress(string(new JsonValue(text, [what])));
  if (address === undefined) throw new TypeError(`${what} "${text}" is not an IP address`);
  return address;
}

function checkPort(what: string, port: number): void {
  if (!Number.isInteger(port) || port < 1 || port > 0xffff) {
    if (typeof port !== 'number') throw new JsonValue(port, [what]).wrong('a number');
    throw new TypeError(`${what} ${port} is not a port: 1 to 65535`);
  }
}

function bufferSizes(options: SocketBuffers): SocketBuffers {
  const sizes: { sendBufferSize?: number; receiveBufferSize?: number } = {};
  for (const key of ['sendBufferSize', 'receiveBufferSize'] as const) {
    const size = options[key];
    if (size === undefined) continue;
    if (!(size >= 1)) throw new TypeError(`${key} ${size} is less than 1 byte`);
    sizes[key] = clamp(size, limits.bufferSize);
  }
  return sizes;
}

function tcpOptions(options: TCPSocketOptions): Partial<TcpOptions> {
  const sizes = bufferSizes(options);
  const { keepAliveDelay } = options;
  if (keepAliveDelay === undefined) return sizes;
  if (!(keepAliveDelay >= 1000)) throw new TypeError('keepAliveDelay is at least 1000 ms');
  const seconds = clamp(Math.ceil(keepAliveDelay / 1000), limits.seconds);
  return { ...sizes, keepAlive: true, keepAliveIdle: seconds, keepAliveInterval: seconds };
}
