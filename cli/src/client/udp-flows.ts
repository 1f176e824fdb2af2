import type { RemoteInfo, Socket } from 'node:dgram';
import { FlowTable, type FlowTableLimits } from '../../../shim/src/nodejs/gateway.ts';
import { frameDatagram, splitDatagrams } from '../datagram-frames.ts';
import type { Ends } from './bridges.ts';

/** The limits of one published UDP port. */
export interface FlowLimits extends Partial<FlowTableLimits> {
  /** The bytes that may wait for the browser, in all flows together. Further datagrams are dropped. */
  readonly queuedBytes: number;
}

const defaultLimits: FlowLimits = { queuedBytes: 4 * 1024 * 1024 };

/** What a waiting datagram counts beyond its payload, in bytes. */
const overhead = 256;

interface Flow {
  readonly writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly ended: AbortController;
}

/**
 * Relays the datagrams of a socket of this machine. Each client address has a flow, which the node sees
 * as a port of its own, so that answers find their way back.
 */
export class UdpFlows {
  readonly #socket: Socket;
  readonly #limits: FlowLimits;
  readonly #flows: FlowTable<Flow>;
  #connect: (() => Promise<Ends>) | undefined;
  #queuedBytes = 0;

  constructor(socket: Socket, limits = defaultLimits) {
    this.#socket = socket;
    this.#limits = limits;
    this.#flows = new FlowTable(({ ended }) => ended.abort(), limits);
    socket.on('message', (payload, client) => this.#forward(payload, client));
  }

  /** From now on flows go where `connect` leads. Earlier flows end; without any, datagrams are dropped. */
  serve(connect: (() => Promise<Ends>) | undefined): void {
    this.#flows.clear();
    this.#connect = connect;
  }

  #forward(payload: Uint8Array, client: RemoteInfo): void {
    const cost = payload.length + overhead;
    const connect = this.#connect;
    // Nothing can be sent back to port 0.
    if (connect === undefined || client.port === 0) return;
    if (this.#queuedBytes + cost > this.#limits.queuedBytes) return;
    const key = `${client.address} ${client.port}`;
    const flow = this.#flows.use(key, () => this.#open(key, client, connect));
    this.#queuedBytes += cost;
    void flow.writer
      .write(frameDatagram(payload))
      .catch(() => undefined)
      .finally(() => (this.#queuedBytes -= cost));
  }

  #open(key: string, client: RemoteInfo, connect: () => Promise<Ends>): Flow {
    const { readable: requests, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const flow: Flow = { writer: writable.getWriter(), ended: new AbortController() };
    const answers = new WritableStream<Uint8Array>({
      write: (payload) => {
        if (flow.ended.signal.aborted) return;
        this.#flows.touch(key);
        // A datagram that cannot be sent is lost, as on any network.
        return new Promise((resolve) => {
          this.#socket.send(payload, client.port, client.address, () => resolve());
        });
      },
    });
    const { signal } = flow.ended;
    void connect()
      .then(
        (ends) =>
          Promise.race([
            requests.pipeTo(ends.writable, { signal }),
            ends.readable.pipeThrough(splitDatagrams()).pipeTo(answers, { signal }),
          ]),
        () => requests.cancel(),
      )
      // The node has refused the flow or has gone. The client's next datagram opens a new one.
      .catch(() => undefined)
      .finally(() => this.#flows.end(key, flow));
    return flow;
  }
}
