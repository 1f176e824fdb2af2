import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { connectPacket, streamType } from '../../../shim/src/nodejs/gateway.ts';
import { Link } from '../gateway/link.ts';
import { TcpStream } from '../gateway/tcp-stream.ts';
import type { Client } from '../gateway/wisp-server.ts';

/** The tool's end of the WebSocket by which published TCP ports reach a node's worker. */
class Tunnel {
  readonly #socket: WebSocket;
  readonly #link: Link;
  readonly #client: Client;
  #lastId = 0;

  constructor(socket: WebSocket) {
    this.#socket = socket;
    const link: Link = new Link(socket, (packet) => link.deliver(packet));
    link.startBatching();
    this.#link = link;
    this.#client = {
      hasFlow: true,
      send: (packet) => link.send(packet),
      admits: (stream) => link.admits(stream),
      // The windows of the streams limit it.
      waits: () => undefined,
      ended: (id) => link.streams.delete(id),
    };
  }

  /** Connects a socket to a port of the node, or resets it. */
  join(socket: Socket, port: number): void {
    if (socket.destroyed) return;
    if (this.#socket.readyState !== this.#socket.OPEN) {
      socket.resetAndDestroy();
      return;
    }
    const { streams } = this.#link;
    do this.#lastId = (this.#lastId % 0xffff_ffff) + 1;
    while (streams.has(this.#lastId));
    const id = this.#lastId;
    this.#link.send(connectPacket(id, streamType.tcp, 'node', port));
    streams.set(id, new TcpStream(this.#client, id, () => Promise.resolve(socket)));
  }

  /** Resets the connections that the node has not ended. */
  close(): void {
    this.#socket.terminate();
  }
}

/**
 * Returns what joins sockets to a node's ports through its tunnel. Sockets wait for the node's start,
 * and are reset after its end.
 */
export function joinerOf(
  opened: Promise<WebSocket>,
  started: Promise<unknown>,
  exited: Promise<unknown>,
): (socket: Socket, port: number) => void {
  const opening = opened.then((socket) => new Tunnel(socket));
  void exited.then(async () => (await opening).close());
  const ready = Promise.race([started.then(() => opening), exited.then(() => undefined)]);
  return (socket, port) => {
    void ready.then((tunnel) => {
      if (tunnel !== undefined) tunnel.join(socket, port);
      else if (!socket.destroyed) socket.resetAndDestroy();
    });
  };
}
