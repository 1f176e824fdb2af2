/** The ends of streams and futures in the handle tables of guests. */
import type { Side } from '../canonical.ts';
import type { ChannelType } from '../component-types.ts';
import { Trap } from '../errors.ts';
import { GuestBuffer, isNumber } from './buffer.ts';
import { copyResult, type Channel, type Copy } from './channel.ts';
import type { Instance } from './instance.ts';
import { signatureOf } from './signature.ts';
import { eventCode, Waitable, waitableAt, type WaitEvent } from './waitable.ts';

const eventCodes = {
  stream: { read: eventCode.streamRead, write: eventCode.streamWrite },
  future: { read: eventCode.futureRead, write: eventCode.futureWrite },
} as const;

/** What a guest does with an end. */
export type Direction = 'read' | 'write';

/** One end of a stream or future. It has at most one read or write in flight. */
export class ChannelEnd extends Waitable {
  readonly #channel: Channel;
  readonly #type: ChannelType;
  readonly #direction: Direction;
  readonly #isPlain: boolean;
  /** The ends of the program that have a copy in flight. */
  readonly #busyEnds: Set<ChannelEnd>;
  /** It is done when its guest has learnt that no more items can pass. */
  #state: 'idle' | 'copying' | 'cancelling' | 'done' = 'idle';
  #copy: Copy | undefined;
  #result: number = copyResult.completed;

  constructor(
    instance: Instance,
    channel: Channel,
    type: ChannelType,
    direction: Direction,
    busyEnds: Set<ChannelEnd>,
  ) {
    super(instance);
    this.#channel = channel;
    this.#type = type;
    this.#direction = direction;
    this.#isPlain = type.element === undefined || isNumber(type.element);
    this.#busyEnds = busyEnds;
    channel.guestEnds++;
    channel.timeSlice = instance.guest.timeSlice;
  }

  /** @throws Trap unless the handle stands for such an end. */
  static at(
    instance: Instance,
    handle: number,
    type: ChannelType,
    direction: Direction,
  ): ChannelEnd {
    const end = waitableAt(instance, handle);
    if (
      !(end instanceof ChannelEnd) ||
      end.#direction !== direction ||
      (end.#type !== type && signatureOf(end.#type) !== signatureOf(type))
    ) {
      const which = direction === 'read' ? 'readable' : 'writable';
      throw new Trap(`handle ${handle} is not the ${which} end of a ${type.kind} of this type`);
    }
    return end;
  }

  /** Whether the host can complete its copy. */
  get waitsForHost(): boolean {
    return !this.hasEvent && this.#channel.guestEnds < 2;
  }

  /** Reads or writes up to `length` items. */
  copy(side: Side, pointer: number, length: number, isAsync: boolean): number | Promise<number> {
    this.#checkIdle(this.#direction === 'read' ? 'read' : 'written');
    this.checkWaitable(isAsync);
    this.#copy = {
      instance: this.instance,
      isRead: this.#direction === 'read',
      isPlain: this.#isPlain,
      buffer: new GuestBuffer(side, this.#type.element, pointer, length),
      report: (result) => {
        this.#result = result;
        this.notify();
        // If nothing waits for the event, the program may be deadlocked now.
        this.instance.scheduler.check();
      },
    };
    this.#state = 'copying';
    this.#channel.begin(this.#copy);
    if (!this.hasEvent) this.#busyEnds.add(this);
    return this.outcome(isAsync);
  }

  /** Ends the read or write that is in flight, with what it has copied so far. */
  cancel(isAsync: boolean): number | Promise<number> {
    if (this.#state !== 'copying' || this.hasWaiter) {
      throw new Trap(`a ${this.#type.kind} has no asynchronous ${this.#direction} to cancel`);
    }
    this.checkWaitable(isAsync);
    this.#state = 'cancelling';
    if (!this.hasEvent) this.#channel.cancel();
    else if (this.#type.kind === 'stream' && this.#result === copyResult.completed) {
      // As in the specification's tests: the count tells what was copied before the cancellation.
      this.#result = copyResult.cancelled;
    }
    return this.outcome(isAsync);
  }

  drop(): void {
    if (this.#copy !== undefined) this.#checkIdle('dropped');
    if (this.#type.kind === 'future' && this.#direction === 'write' && this.#state !== 'done') {
      throw new Trap('the writable end of a future was dropped before a value was written');
    }
    this.#leave().drop();
  }

  /** Takes a readable end away from its guest, to be passed as a value. */
  transfer(): Channel {
    this.#checkIdle('passed on');
    if (this.isInSet) {
      throw new Trap(`a ${this.#type.kind} was passed on while it is in a waitable set`);
    }
    return this.#leave();
  }

  /** For the end of the program. */
  [Symbol.dispose](): void {
    this.#channel.abort();
  }

  protected override deliver(): WaitEvent {
    const [copy, result] = [this.#copy, this.#result];
    const { kind } = this.#type;
    if (copy !== undefined) this.#channel.reclaim(copy);
    this.#copy = undefined;
    this.#busyEnds.delete(this);
    const isDone =
      kind === 'future' ? result !== copyResult.cancelled : result === copyResult.dropped;
    this.#state = isDone ? 'done' : 'idle';
    const count = kind === 'future' ? 0 : (copy?.buffer.progress ?? 0);
    return [eventCodes[kind][this.#direction], this.handle, result | (count << 4)];
  }

  #checkIdle(action: string): void {
    if (this.#state === 'idle') return;
    const when = this.#state === 'done' ? 'after it had ended' : `during a ${this.#direction}`;
    throw new Trap(`a ${this.#type.kind} was ${action} ${when}`);
  }

  #leave(): Channel {
    this.unregister();
    this.#channel.guestEnds--;
    return this.#channel;
  }
}
