/**
 * The two directions of a socket whose ends are web streams: the socket is over when both have ended,
 * when one has failed, or when it is closed.
 */
export class Directions {
  /** Resolves when the socket is over; rejects with what a direction failed with. */
  readonly closed: Promise<void>;
  #resolve: () => void = () => undefined;
  #reject: (error: unknown) => void = () => undefined;
  readonly #over: () => void;
  #open = 2;

  /** @param over - lets go of the socket; may be called more than once */
  constructor(over: () => void) {
    this.#over = over;
    // The command-line tool runs in Node 20, too, which has no Promise.withResolvers.
    this.closed = new Promise<void>((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    // Nobody has to look at it; the streams report the same failure.
    this.closed.catch(() => undefined);
  }

  /** One direction has ended in order. */
  ended(): void {
    this.#open--;
    if (this.#open === 0) this.close();
  }

  /** A direction has failed, and so has the socket. */
  failed(error: unknown): void {
    this.#reject(error);
    this.#over();
  }

  /** Ends the socket. */
  close(): void {
    this.#over();
    this.#resolve();
  }

  /** Does a stream's work; what it throws is the socket's failure too. */
  async watch(work: () => Promise<void> | void): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.failed(error);
      throw error;
    }
  }
}

/** Ends both streams of a socket in order: what was written is sent, what arrives is dropped. */
export function endStreams(readable: ReadableStream, writable: WritableStream): void {
  // A stream that has ended or failed already needs nothing, and its socket has been told.
  for (const end of [readable.cancel(), writable.close()]) end.catch(() => undefined);
}
