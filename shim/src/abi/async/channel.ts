/**
 * What the two ends of a stream or future share. A channel has no buffer: items go straight from the
 * writer's memory to the reader's when both are there. Either end belongs to a guest or to the host.
 */
import type { TimeSlice } from '../../host/time-slice.ts';
import { Trap } from '../errors.ts';
import type { Readiness } from '../readiness.ts';
import type { Chunk, GuestBuffer } from './buffer.ts';
import type { Instance } from './instance.ts';
import { disposeOf, onceReady } from './pending.ts';

/** How a read or write has ended, as guests see it. */
export const copyResult = { completed: 0, dropped: 1, cancelled: 2 } as const;

/** Where a {@link Source} puts its items. It calls one of the methods, at most once per read. */
export interface Target<C extends Chunk> {
  /** For bytes without a copy: returns room for exactly so many, to be filled before the next `await`. */
  allocate(length: number): Uint8Array;
  put(chunk: C): void;
}

/** The host as a writer. It is ready when it has items or has reached its end. */
export interface Source<C extends Chunk> extends Readiness {
  /**
   * Called only while it is ready. A promise is for storage: the reader cannot cancel it.
   *
   * @param limit - the most items to put, at least 1
   * @returns false at the end.
   */
  read(limit: number, target: Target<C>): boolean | Promise<boolean>;
  /** Called once, after the end or when the reader has dropped its end. */
  close(): void;
}

/** The host as a reader. It is ready when it has room or takes nothing any more. */
export interface Sink<C extends Chunk> extends Readiness {
  /** How many items it takes now; `undefined` if it never will again. */
  room(): number | undefined;
  /**
   * Takes at most {@link Sink.room} items. A promise is for storage: the writer cannot cancel it.
   *
   * @param chunk - bytes are the guest's memory, valid until this returns or first awaits
   * @returns false if it has failed, and takes nothing any more.
   */
  write(chunk: C): boolean | Promise<boolean>;
  /**
   * Called once, when either end is done.
   *
   * @param isAborted - the writer has ended without dropping its end, so items may be missing
   */
  close(isAborted: boolean): void;
}

/** A guest's read or write that is in flight. */
export interface Copy {
  readonly instance: Instance;
  readonly isRead: boolean;
  readonly buffer: GuestBuffer;
  /** Whether the items are numbers or nothing, which an instance may send to itself. */
  readonly isPlain: boolean;
  /** Reports a {@link copyResult}. A later report replaces it until the guest has seen it. */
  report(result: number): void;
}

/** The shared state of a stream or future. As a value, it stands for the readable end. */
export abstract class Channel {
  /** How many of its two ends are in the tables of guests. */
  guestEnds = 0;
  /** That of the last guest with an end. Only a guest can join the host to the host. */
  timeSlice: TimeSlice | undefined;
  /** Called when no more items can pass. */
  onclose: (() => void) | undefined;
  /** Whether it carries one item in all, as a future does. */
  protected abstract readonly isSingle: boolean;
  #isDropped = false;
  #isAborted = false;
  /** The guest's copy that waits for the other end. */
  #pending: Copy | undefined;
  #source: Source<Chunk> | undefined;
  #sink: Sink<Chunk> | undefined;
  /** Whether the promise of the source or sink is pending. */
  #isHostBusy = false;
  #isCancelling = false;
  #stopWatching: (() => void) | undefined;

  /** Gives up an end. The other one learns of it. */
  drop(): void {
    if (this.#isDropped) return;
    this.#isDropped = true;
    this.#stopWatching?.();
    if (!this.#isHostBusy) this.#close();
  }

  // For the ends in guests.

  /** Begins a guest's read or write. */
  begin(copy: Copy): void {
    const other = this.#pending;
    if (this.#isDropped) {
      copy.report(copyResult.dropped);
    } else if (other === undefined) {
      this.#pending = copy;
      this.#pump(true);
    } else {
      this.#meet(copy, other);
    }
  }

  /** Cancels the copy that waits. It reports at once unless the host is in the middle of it. */
  cancel(): void {
    this.#stopWatching?.();
    if (this.#isHostBusy) this.#isCancelling = true;
    else this.#finish(copyResult.cancelled);
  }

  /** The guest has seen the outcome of a copy, so its buffer is its own again. */
  reclaim(copy: Copy): void {
    if (this.#pending === copy) this.#pending = undefined;
  }

  /** Gives up an end because its program has ended. */
  abort(): void {
    this.#isAborted ||= !this.#isDropped;
    this.drop();
  }

  /** Makes the host the writer of a new channel. */
  protected attachSource(source: Source<Chunk>): void {
    this.#source = source;
  }

  /** Makes the host the reader. */
  protected attachSink(sink: Sink<Chunk>): void {
    this.#sink = sink;
    if (this.#isDropped) {
      this.#close();
      return;
    }
    // An earlier reader has taken a part of this write, and the writer may learn so at any time.
    if ((this.#pending?.buffer.progress ?? 0) > 0) this.#finish(copyResult.completed);
    this.#pump();
  }

  /** Copies between two guests. */
  #meet(copy: Copy, other: Copy): void {
    if (copy.instance === other.instance && !copy.isPlain) {
      throw new Trap('only numbers can be sent through a stream or future within one component');
    }
    if (other.buffer.remaining > 0) {
      const count = Math.min(copy.buffer.remaining, other.buffer.remaining);
      if (count > 0) {
        if (copy.isRead) other.buffer.moveTo(copy.buffer, count);
        else copy.buffer.moveTo(other.buffer, count);
        // A stream's buffer stays available until its guest has seen the event.
        if (this.isSingle) this.#finish(copyResult.completed);
        else other.report(copyResult.completed);
      }
      copy.report(copyResult.completed);
    } else if (!copy.isRead && copy.buffer.length === 0 && other.buffer.length === 0) {
      // If both only ask whether the other is ready, the writer goes first.
      copy.report(copyResult.completed);
    } else {
      this.#finish(copyResult.completed);
      this.#pending = copy;
    }
  }

  /**
   * Moves items to or from the host, as far as that is possible now.
   *
   * @param isCalled - the guest is in its call to read or write
   */
  #pump(isCalled = false): void {
    const [source, sink, copy] = [this.#source, this.#sink, this.#pending];
    const host = source ?? sink;
    if (this.#isDropped || this.#isHostBusy) return;
    if (source !== undefined && sink !== undefined) {
      this.#step(sink.ready() ? source : sink, () => this.#forward(source, sink));
    } else if (host !== undefined && copy?.buffer.length === 0) {
      // It only asks for readiness. Rust's bindings would miss an end that was reported here.
      this.#step(host, () => true);
    } else if (source !== undefined && copy !== undefined) {
      this.#fill(copy, source, isCalled);
    } else if (sink !== undefined && copy !== undefined) {
      this.#step(sink, () => this.#drain(copy.buffer, sink));
    }
  }

  /**
   * @param move - returns whether the channel goes on
   * @param moved - takes that outcome
   */
  #step(
    host: Readiness,
    move: () => boolean | Promise<boolean>,
    moved = (goesOn: boolean): void => this.#moved(goesOn),
  ): void {
    if (!host.ready()) {
      this.#stopWatching = onceReady(host, () => this.#pump());
      return;
    }
    try {
      const goesOn = move();
      if (typeof goesOn === 'boolean') {
        moved(goesOn);
        return;
      }
      this.#isHostBusy = true;
      goesOn.then(moved).catch((error: unknown) => this.#fail(error));
    } catch (error) {
      this.#fail(error);
    }
  }

  #moved(goesOn: boolean): void {
    const buffer = this.#pending?.buffer;
    const isCancelling = this.#isCancelling;
    this.#isHostBusy = this.#isCancelling = false;
    if (!goesOn || this.#isDropped) {
      this.#isDropped = true;
      this.#close();
    } else if (buffer !== undefined && (buffer.progress > 0 || buffer.length === 0)) {
      this.#finish(copyResult.completed);
    } else if (isCancelling) {
      this.#finish(copyResult.cancelled);
    } else {
      this.#pump();
    }
  }

  #fill(copy: Copy, source: Source<Chunk>, isCalled: boolean): void {
    const { remaining } = copy.buffer;
    const target = this.#targetFor(copy);
    if (copy.isPlain) {
      this.#step(source, () => source.read(remaining, target));
      return;
    }
    // These items may need the guest's allocator.
    const chunks: Chunk[] = [];
    const store = (goesOn: boolean): void => {
      try {
        for (const chunk of chunks) target.put(chunk);
        this.#moved(goesOn);
      } catch (error) {
        this.#fail(error);
      }
    };
    let isInCall = isCalled;
    const moved = (goesOn: boolean): void => {
      this.#isHostBusy = true;
      if (isInCall) store(goesOn);
      else copy.instance.scheduler.defer(() => store(goesOn));
    };
    this.#step(source, () => source.read(remaining, collector(chunks)), moved);
    isInCall = false;
  }

  /** The buffer of a guest's read, for as long as that guest's program runs. */
  #targetFor({ buffer }: Copy): Target<Chunk> {
    return {
      allocate: (length) => (this.#isAborted ? new Uint8Array(length) : buffer.allocate(length)),
      put: (chunk) => {
        if (!this.#isAborted) buffer.put(chunk);
        else if (Array.isArray(chunk)) chunk.forEach(disposeOf);
      },
    };
  }

  #drain(buffer: GuestBuffer, sink: Sink<Chunk>): boolean | Promise<boolean> {
    const room = sink.room();
    if (room === undefined) return false;
    const count = Math.min(room, buffer.remaining);
    const counted = (isWritten: boolean): boolean => {
      if (isWritten) buffer.progress += count;
      return isWritten;
    };
    const written = sink.write(buffer.peek(count, !this.isSingle));
    return typeof written === 'boolean' ? counted(written) : written.then(counted);
  }

  /** Moves one chunk from the host to the host. */
  async #forward(source: Source<Chunk>, sink: Sink<Chunk>): Promise<boolean> {
    if (this.timeSlice?.isOver() === true) return this.timeSlice.yield().then(() => true);
    const room = sink.room();
    if (room === undefined) return false;
    const chunks: Chunk[] = [];
    const reading = source.read(room, collector(chunks));
    const goesOn = typeof reading === 'boolean' ? reading : await reading;
    const [chunk] = chunks;
    return (chunk === undefined || (await sink.write(chunk))) && goesOn;
  }

  /** A copy has trapped, or the host has a defect. */
  #fail(error: unknown): void {
    const copy = this.#pending;
    this.#isHostBusy = false;
    this.#isDropped = this.#isAborted = true;
    copy?.instance.scheduler.fail(error);
    this.#close();
  }

  #finish(result: number): void {
    const copy = this.#pending;
    this.#pending = undefined;
    copy?.report(result);
  }

  #close(): void {
    const [source, sink] = [this.#source, this.#sink];
    this.#source = this.#sink = undefined;
    this.#finish(copyResult.dropped);
    source?.close();
    sink?.close(this.#isAborted);
    this.onclose?.();
  }
}

function collector(chunks: Chunk[]): Target<Chunk> {
  return {
    allocate: (length) => (chunks[0] = new Uint8Array(length)),
    put: (chunk) => void chunks.push(chunk),
  };
}
