import type { Chunk } from './buffer.ts';
import { Channel, type Sink, type Source } from './channel.ts';

/**
 * The readable end of a `stream<T>`, as the host sees it. A host function that gets one must pipe it,
 * drop it or hand it to a guest.
 *
 * @typeParam C - `Uint8Array` for `stream<u8>`, and `readonly T[]` otherwise
 */
export class Stream<C extends Chunk> extends Channel {
  protected override readonly isSingle = false;

  /** A stream that the host writes. The source is asked only while a reader waits. */
  static from<C extends Chunk>(source: Source<C>): Stream<C> {
    const stream = new Stream<C>();
    stream.attachSource(source);
    return stream;
  }

  /** A stream that has ended. */
  static empty<C extends Chunk>(): Stream<C> {
    const stream = new Stream<C>();
    stream.drop();
    return stream;
  }

  /** Makes the host the reader. `drop()` detaches it. */
  pipeTo(sink: Sink<C>): void {
    this.attachSink(sink);
  }
}
