/** The pages and workers that send requests. Each question about one is a call to another process. */
import type { Client } from './last-event-id.ts';

/** How many clients are remembered. */
const MAX_CLIENTS = 256;

/** How long a script's request waits for its client, in milliseconds. */
const STARTING_MS = 1000;

/** Finds clients, and cancels the requests of those that have gone, which browsers do not. */
export class Clients {
  readonly #get: (id: string) => Promise<Client | undefined>;
  /** By ID, the oldest first. The URL of a client is the one with which it was created. */
  readonly #known = new Map<string, Promise<Client | undefined>>();
  /** The requests without a response, by the ID of their client. */
  readonly #unanswered = new Map<string, Set<AbortController>>();
  /** The clients that are being checked, and whether they are to be checked again afterwards. */
  readonly #checks = new Map<string, boolean>();

  /** @param get - asks the browser for a client */
  constructor(get: (id: string) => Promise<Client | undefined>) {
    this.#get = get;
  }

  /** The client with this ID, which may have gone since its first request. */
  find(id: string): Promise<Client | undefined> {
    if (id === '') return Promise.resolve(undefined);
    let client = this.#known.get(id);
    if (client !== undefined) return client;
    client = this.#get(id);
    this.#known.set(id, client);
    const forget = (): unknown => this.#known.delete(id);
    // A client that is still loading may be found later.
    client.then((found) => found ?? forget(), forget);
    const [oldest = id] = this.#known.keys();
    if (this.#known.size > MAX_CLIENTS) this.#known.delete(oldest);
    return client;
  }

  /** Notes a worker whose script is being loaded. Firefox finds it only when that has run, with all its imports. */
  expectWorker(id: string, url: string): void {
    if (id !== '')
      this.#known.set(
        id,
        Promise.resolve({ id, url, type: 'worker', postMessage: () => undefined }),
      );
  }

  /** As {@link find}, but does not wait for ever for a worker from a blob, which nothing has announced. */
  async senderOf(
    id: string,
    { destination }: Pick<Request, 'destination'>,
  ): Promise<Client | undefined> {
    if (destination !== 'script') return this.find(id);
    const { promise: late, resolve } = Promise.withResolvers<undefined>();
    const timer = setTimeout(resolve, STARTING_MS);
    return Promise.race([this.find(id), late]).finally(() => clearTimeout(timer));
  }

  /**
   * Aborts a request if its client goes, until the returned function is called. That is noticed when
   * another client sends a request, which might otherwise wait for the connection.
   */
  watch(id: string, request: AbortController): () => void {
    const requests = this.#unanswered.get(id) ?? new Set();
    this.#unanswered.set(id, requests.add(request));
    return () => {
      if (requests.delete(request) && requests.size === 0) this.#unanswered.delete(id);
    };
  }

  /**
   * Starts to abort the requests of clients that have gone.
   *
   * @param present - the ID of a client that need not be checked, or ''
   */
  abortOrphans(present: string): void {
    for (const id of this.#unanswered.keys()) {
      if (id === present) continue;
      if (this.#checks.has(id)) this.#checks.set(id, true);
      else void this.#check(id);
    }
  }

  async #check(id: string): Promise<void> {
    try {
      do {
        this.#checks.set(id, false);
        if ((await this.#get(id)) !== undefined) continue;
        for (const request of this.#unanswered.get(id) ?? []) request.abort();
        return;
      } while (this.#checks.get(id) === true);
    } finally {
      this.#checks.delete(id);
    }
  }
}
