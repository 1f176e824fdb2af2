import type { Host } from '../../host/host.ts';
import { ByteQueue } from '../tcp/byte-queue.ts';
import { MAX_SEGMENT } from '../frame.ts';
import { returnBuffer, takeBuffer } from './spare-buffers.ts';

/** From so many bytes on they are kept as frames are sent. */
const BULK = 64 * 1024;

/**
 * The bytes that a connection has yet to send. Bulk waits in segments, each in a buffer that can leave
 * as the frame it makes, so that it is copied only once.
 */
export class Outbox {
  /** How many bytes stay free before each segment. */
  headroom = 0;
  /** What there is while that is little; then there are no segments. */
  readonly #few = new ByteQueue();
  #segments: Uint8Array<ArrayBuffer>[] = [];
  /** Where the first segment's bytes begin, and where the last one's end. */
  #start = 0;
  #end = 0;
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  /** The number of bytes. */
  get length(): number {
    const { length } = this.#segments;
    return length === 0 ? this.#few.length : (length - 1) * MAX_SEGMENT + this.#end - this.#start;
  }

  /** How many bytes the next frame takes, if it may take as many as it likes. */
  get next(): number {
    return Math.min(this.length, MAX_SEGMENT - this.#start);
  }

  /** Appends a copy of the bytes. */
  push(bytes: Uint8Array): void {
    const few = this.#few.length;
    if (this.#segments.length === 0) {
      if (few + bytes.length < BULK) {
        this.#few.push(bytes, false);
        return;
      }
      this.#few.take(this.#addSegment().subarray(0, few));
      this.#end = few;
    }
    for (let done = 0; done < bytes.length;) {
      const last = this.#segments[this.#segments.length - 1];
      const segment = last === undefined || this.#end === MAX_SEGMENT ? this.#addSegment() : last;
      const part = bytes.subarray(done, done + MAX_SEGMENT - this.#end);
      segment.set(part, this.#end);
      this.#end += part.length;
      done += part.length;
    }
  }

  /** Moves the first bytes into `into`, which takes no more than `next`. */
  take(into: Uint8Array): void {
    const [first] = this.#segments;
    if (first === undefined) {
      this.#few.take(into);
      return;
    }
    into.set(first.subarray(this.#start, this.#start + into.length));
    this.#start += into.length;
    if (this.#start === (this.#segments.length === 1 ? this.#end : MAX_SEGMENT)) {
      this.#shift();
      returnBuffer(this.#host, first.buffer);
    }
  }

  /**
   * Takes out the first `length` bytes in a buffer of their own, after the headroom; undefined if only a
   * copy can do that.
   */
  takeSegment(length: number): ArrayBuffer | undefined {
    const [first] = this.#segments;
    if (first === undefined || length < MAX_SEGMENT) return undefined;
    this.#shift();
    return first.buffer;
  }

  /** Drops everything. */
  clear(): void {
    this.#few.clear();
    this.#segments = [];
    this.#start = 0;
  }

  #addSegment(): Uint8Array<ArrayBuffer> {
    const buffer = takeBuffer(this.#host, this.headroom + MAX_SEGMENT);
    const segment = new Uint8Array(buffer, this.headroom);
    this.#segments.push(segment);
    this.#end = 0;
    return segment;
  }

  #shift(): void {
    this.#segments.shift();
    this.#start = 0;
  }
}
