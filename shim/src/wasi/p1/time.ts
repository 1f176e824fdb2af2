/** Clocks and `poll_oneoff`. */
import type { Pollable } from '../../generated/io.ts';
import { call, type Calls } from './calls.ts';
import type { Context } from './context.ts';
import { errnoOf, failure } from './errno.ts';
import { timestampOf } from './metadata.ts';
import { DiskFile, StandardInput } from './open-files.ts';

const REALTIME = 0;
const MONOTONIC = 1;

const eventType = { clock: 0, read: 1, write: 2 } as const;
const EVENT_SIZE = 32;
const ABSOLUTE = 1;
const HANGUP = 1;

/** A subscription, and what its event will say. */
interface Subscription {
  readonly userdata: bigint;
  readonly type: number;
  /** Undefined if the event is there at once. */
  pollable?: Pollable;
  file?: DiskFile | StandardInput;
  errno?: number;
}

/** The functions of clocks, and the one that waits. Browsers have no clock for CPU time. */
export function timeCalls(context: Context): Calls {
  const { world, memory } = context;
  const read = (id: number, what: 'now' | 'resolution', result: number): void => {
    if (id === MONOTONIC) memory.setU64(result, world['wasi:clocks/monotonic-clock'][what]());
    else if (id === REALTIME)
      memory.setU64(result, timestampOf(world['wasi:clocks/wall-clock'][what]()));
    else throw failure('invalid');
  };
  return {
    clock_res_get: call('ii', (id: number, result: number) => read(id, 'resolution', result)),
    clock_time_get: call('ici', (id: number, _precision: number, result: number) =>
      read(id, 'now', result),
    ),
    poll_oneoff: call(
      'iiii',
      async (input: number, output: number, count: number, result: number) =>
        memory.setU32(result, await poll(context, input, output, count >>> 0)),
    ),
  };
}

/** @returns how many events it has stored. */
async function poll(
  context: Context,
  input: number,
  output: number,
  count: number,
): Promise<number> {
  if (count === 0) throw failure('invalid');
  const { world, memory, isUnstable } = context;
  const size = isUnstable ? 56 : 48;
  const view = memory.structs(input, size, count);
  const subscriptions: Subscription[] = [];
  try {
    for (let at = 0; at < view.byteLength; at += size)
      subscriptions.push(subscribe(context, view, at));
    const isReady = ({ pollable }: Subscription): boolean => pollable?.ready() ?? true;
    let ready = subscriptions.filter(isReady);
    while (ready.length === 0) {
      await world['wasi:io/poll'].poll(subscriptions.flatMap(({ pollable }) => pollable ?? []));
      ready = subscriptions.filter(isReady);
    }
    for (const [index, { userdata, type, file, errno = 0 }] of ready.entries()) {
      const event = memory.blank(output + index * EVENT_SIZE, EVENT_SIZE);
      event.setBigUint64(0, userdata, true);
      event.setUint16(8, errno, true);
      event.setUint8(10, type);
      if (type === eventType.clock || errno !== 0) continue;
      // Of a stream it is known only that there is at least one byte, or room for one.
      let bytes = 1;
      if (file instanceof DiskFile) {
        bytes = Math.max(0, (await file.size()) - file.position);
      } else if (file?.hasEnded === true) {
        bytes = 0;
        event.setUint16(24, HANGUP, true);
      }
      event.setBigUint64(16, BigInt(bytes), true);
    }
    return ready.length;
  } finally {
    for (const { type, pollable } of subscriptions) {
      if (type === eventType.clock) pollable?.[Symbol.dispose]?.();
    }
  }
}

function subscribe(context: Context, view: DataView, at: number): Subscription {
  const type = view.getUint8(at + 8);
  if (type > eventType.write) throw failure('invalid');
  const subscription: Subscription = { userdata: view.getBigUint64(at, true), type };
  try {
    if (type === eventType.clock) {
      // `wasi_unstable` has an identifier before the clock.
      subscription.pollable = timer(context, view, at + (context.isUnstable ? 24 : 16));
      return subscription;
    }
    const file = context.files.get(view.getUint32(at + 16, true));
    if (file instanceof DiskFile) {
      if (type === eventType.read) subscription.file = file;
      return subscription;
    }
    if (file instanceof StandardInput !== (type === eventType.read))
      throw failure('bad-descriptor');
    if (file instanceof StandardInput) subscription.file = file;
    subscription.pollable = file.pollable;
  } catch (error) {
    subscription.errno = errnoOf(error);
  }
  return subscription;
}

/** The pollable of a `subscription_clock`. */
function timer({ world }: Context, view: DataView, at: number): Pollable {
  const id = view.getUint32(at, true);
  if (id !== REALTIME && id !== MONOTONIC) throw failure('invalid');
  let timeout = view.getBigUint64(at + 8, true);
  const clock = world['wasi:clocks/monotonic-clock'];
  if ((view.getUint16(at + 24, true) & ABSOLUTE) !== 0) {
    if (id === MONOTONIC) return clock.subscribeInstant(Number(timeout));
    timeout -= timestampOf(world['wasi:clocks/wall-clock'].now());
  }
  // Not by duration: some durations select the kernel's extensions.
  return clock.subscribeInstant(Math.max(0, clock.now() + Number(timeout)));
}
