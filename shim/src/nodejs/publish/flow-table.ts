/** The limits of the flows of one published UDP port. @internal */
export interface FlowTableLimits {
  /** A flow ends after this long without a datagram in either direction. */
  readonly idleMs: number;
  /** A further client ends the flow that has been idle for longest. */
  readonly flows: number;
}

/** The flows of a published UDP port, by client. @internal */
export class FlowTable<Flow> {
  readonly #close: (flow: Flow) => void;
  readonly #limits: FlowTableLimits;
  /** The least recently used first. */
  readonly #entries = new Map<string, { readonly flow: Flow; readonly idle: NodeJS.Timeout }>();

  /** @param close - called once for each flow, when it ends */
  constructor(
    close: (flow: Flow) => void,
    { idleMs = 90_000, flows = 1024 }: Partial<FlowTableLimits> = {},
  ) {
    this.#close = close;
    this.#limits = { idleMs, flows };
  }

  /** The client's flow, for a datagram of the client. `open` makes it if there is none. */
  use(client: string, open: () => Flow): Flow {
    const known = this.touch(client);
    if (known !== undefined) return known;
    const [oldest] = this.#entries;
    if (oldest && this.#entries.size >= this.#limits.flows) this.end(oldest[0], oldest[1].flow);
    const flow = open();
    const idle = setTimeout(() => this.end(client, flow), this.#limits.idleMs).unref();
    this.#entries.set(client, { flow, idle });
    return flow;
  }

  /** Restarts the idle time of the client's flow, if it has one, and returns that. */
  touch(client: string): Flow | undefined {
    const entry = this.#entries.get(client);
    if (entry === undefined) return undefined;
    this.#entries.delete(client);
    this.#entries.set(client, entry);
    entry.idle.refresh();
    return entry.flow;
  }

  /** Ends this flow of the client, unless it has ended. */
  end(client: string, flow: Flow): void {
    const entry = this.#entries.get(client);
    if (entry === undefined || entry.flow !== flow) return;
    this.#entries.delete(client);
    clearTimeout(entry.idle);
    this.#close(flow);
  }

  /** Ends all flows. */
  clear(): void {
    for (const [client, { flow }] of this.#entries) this.end(client, flow);
  }
}
