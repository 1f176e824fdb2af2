/** The origin's side of the keeper, which runs only while it has clients or descriptors. */
import type { Worker } from 'node:worker_threads';
import { PHASE, phases, type Connect, type FromKeeper, type ToKeeper } from './protocol.ts';

/** How long a kill waits for an open that hangs, as on NFS, in milliseconds. */
const OPEN_PATIENCE_MS = 1000;

interface Client {
  readonly failed: (error: unknown) => void;
  readonly released: () => void;
}

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- one keeper serves all nodes
let current: KeeperThread | undefined;

/** Connects a node's worker to the keeper when it asks, and closes its files when it has exited. */
export class KeeperLink {
  readonly #worker: Worker;
  readonly #startKeeper: () => Worker;
  readonly #failed: Client['failed'];
  #call: Int32Array | undefined;
  #released: Promise<void> | undefined;
  #isTerminated = false;

  constructor(worker: Worker, startKeeper: () => Worker, failed: Client['failed']) {
    this.#worker = worker;
    this.#startKeeper = startKeeper;
    this.#failed = failed;
  }

  connect(request: Connect): void {
    if (this.#isTerminated) return;
    try {
      current ??= new KeeperThread(this.#startKeeper());
    } catch (error) {
      this.#failed(error);
      return;
    }
    const release = current.connect(request, this.#failed);
    this.#call = request.call;
    this.#worker.once('exit', () => {
      this.#released = release();
    });
  }

  /** Resolves when the worker has exited, and its files are closed or parked. */
  async terminateWorker(): Promise<void> {
    this.#isTerminated = true;
    // A request's path goes through a descriptor of the worker, whose number may soon be reused.
    if (this.#call !== undefined) endCalls(this.#call);
    await this.#worker.terminate();
    await this.#released;
  }
}

class KeeperThread {
  readonly #worker: Worker;
  readonly #clients = new Map<number, Client>();
  #latest = 0;
  #releasing = 0;

  constructor(worker: Worker) {
    this.#worker = worker;
    worker.on('message', ({ type, client }: FromKeeper) => {
      if (type === 'released') this.#clients.get(client)?.released();
      else if (client === this.#latest) this.#retire();
    });
    worker.on('error', (error) => {
      this.#retire();
      for (const { failed, released } of this.#clients.values()) {
        failed(error);
        released();
      }
    });
    worker.unref();
  }

  /** Returns a function that releases the client. */
  connect(request: Connect, failed: Client['failed']): () => Promise<void> {
    const client = ++this.#latest;
    const { promise, resolve } = Promise.withResolvers<undefined>();
    this.#clients.set(client, { failed, released: () => resolve(undefined) });
    this.#worker.postMessage({ ...request, client } satisfies ToKeeper, [request.port]);
    return async () => {
      if (this.#releasing++ === 0) this.#worker.ref();
      this.#worker.postMessage({ type: 'release', client } satisfies ToKeeper);
      await promise;
      this.#clients.delete(client);
      if (--this.#releasing === 0) this.#worker.unref();
    };
  }

  #retire(): void {
    if (current === this) current = undefined;
    void this.#worker.terminate();
  }
}

function endCalls(call: Int32Array): void {
  for (;;) {
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- a kill takes effect before it returns
    const hangs = Atomics.wait(call, PHASE, phases.serving, OPEN_PATIENCE_MS) === 'timed-out';
    const phase = Atomics.load(call, PHASE);
    if (phase === phases.serving && !hangs) continue;
    if (Atomics.compareExchange(call, PHASE, phase, phases.ended) === phase) return;
  }
}
