import type { HostFunction } from '../../abi/async/host-calls.ts';
import { Stream } from '../../abi/async/stream.ts';
import type { Chunk } from '../../abi/async/buffer.ts';

/**
 * The open streams that a program has given to sockets, files and standard output. One that the host
 * also writes is in no handle table, so it would not end with the program.
 */
export class Pipes {
  readonly #open = new Set<Stream<Chunk>>();

  /** Returns the function, changed to record the streams among its arguments. */
  recording(fn: HostFunction): HostFunction {
    return (...args) => {
      for (const stream of args.filter(
        (value): value is Stream<Chunk> => value instanceof Stream,
      )) {
        this.#open.add(stream);
        stream.onclose = () => this.#open.delete(stream);
      }
      return fn(...args);
    };
  }

  /** Ends all of them. */
  abort(): void {
    for (const stream of this.#open) stream.abort();
  }

  /** Lets all of them run to their own end. */
  forget(): void {
    this.#open.clear();
  }
}
