/** The canonical built-ins, as core functions of one component instance. */
import {
  flatten,
  liftPassed,
  MAX_FLAT_PARAMS,
  Representation,
  type CoreType,
  type CoreValue,
  type Side,
} from '../canonical.ts';
import type { ChannelType } from '../component-types.ts';
import { Trap } from '../errors.ts';
import type { Builtin, CoreDefinition } from '../link.ts';
import { ChannelEnd, type Direction } from './channel-end.ts';
import { threadStart, type CoreImport, type CoreResult } from './core-imports.ts';
import { Future } from './future.ts';
import type { Instance } from './instance.ts';
import type { Thread, Waited } from './scheduler.ts';
import { signatureOf } from './signature.ts';
import { Stream } from './stream.ts';
import { Subtask } from './subtask.ts';
import type { Task } from './task.ts';
import {
  cancelledEvent,
  waitableAt,
  WaitableSet,
  waitableSetAt,
  type WaitEvent,
} from './waitable.ts';

/** What a built-in works with. */
export interface BuiltinContext {
  readonly instance: Instance;
  /** The instance with the built-in's canonical options. */
  readonly side: Side;
  /** The memory of those options, which may not exist yet when the built-in is made. */
  memory(): WebAssembly.Memory | undefined;
  /** The ends of the program that have a copy in flight. */
  readonly busyEnds: Set<ChannelEnd>;
}

/** What an `error-context` stands for. */
class ErrorContext {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

type Body<Result> = (...args: number[]) => Result;

/** A function of so many i32 with an i32 as its result. */
function returning(count: number, call: Body<CoreResult>): CoreImport {
  return { params: new Array<CoreType>(count).fill('i32'), results: ['i32'], call };
}

/** A function of so many i32 without a result. */
function procedure(count: number, body: Body<void>): CoreImport {
  const call = (...args: number[]): undefined => {
    body(...args);
  };
  return { ...returning(count, call), results: [] };
}

/** Makes a built-in of the asynchronous ABI, other than those for context slots. */
export function makeBuiltin(builtin: Builtin, context: BuiltinContext): CoreImport {
  const { instance, side } = context;
  const { scheduler, handles, kinds } = instance;
  const { name, isCancellable } = builtin;
  switch (name) {
    case 'backpressure.inc':
    case 'backpressure.dec': {
      const by = name === 'backpressure.inc' ? 1 : -1;
      return { ...procedure(0, () => instance.changeBackpressure(by)), staysInside: true };
    }
    case 'task.return':
      return taskReturn(builtin, context);
    case 'task.cancel':
      return procedure(0, () => asyncTask(instance, name).cancel());
    case 'subtask.cancel':
      return returning(1, (handle) =>
        subtaskAt(instance, handle).cancel(builtin.options.isAsync === true),
      );
    case 'subtask.drop':
      return procedure(1, (handle) => subtaskAt(instance, handle).drop());

    case 'waitable-set.new':
      return returning(0, () => handles.add(new WaitableSet(), kinds.waitableSet, 0));
    case 'waitable-set.wait':
    case 'waitable-set.poll':
      return returning(2, (handle, pointer) => {
        const set = waitableSetAt(instance, handle);
        const thread = scheduler.current;
        const deliver = (isCancelled: boolean): number => {
          set.waiters.delete(thread);
          return storeEvent(side, pointer, isCancelled ? cancelledEvent : set.takeEvent());
        };
        if (isCancellable && thread.task.takeCancellation()) return deliver(true);
        scheduler.runDeferred();
        if (set.hasEvent || name === 'waitable-set.poll') return deliver(false);
        set.waiters.add(thread);
        return after(
          scheduler.waitUntil(() => set.hasEvent, isCancellable),
          deliver,
        );
      });
    case 'waitable-set.drop':
      return procedure(1, (handle) => {
        waitableSetAt(instance, handle).checkDroppable();
        handles.drop(handle, kinds.waitableSet);
      });
    case 'waitable.join':
      return procedure(2, (handle, set) =>
        waitableAt(instance, handle).join(set === 0 ? undefined : waitableSetAt(instance, set)),
      );

    case 'error-context.new':
      return returning(2, (pointer, length) => {
        side.memory.renew();
        const error = new ErrorContext(side.memory.loadString(pointer, length));
        return handles.add(error, kinds.errorContext, 0);
      });
    case 'error-context.debug-message':
      return procedure(2, (handle, pointer) => {
        // cast: what handles of this kind stand for.
        const { message } = handles.get(handle, kinds.errorContext) as ErrorContext;
        side.memory.renew();
        side.memory.check(pointer >>> 0, 4, 8);
        side.memory.storeString(pointer >>> 0, message);
      });
    case 'error-context.drop':
      return procedure(1, (handle) => handles.drop(handle, kinds.errorContext));

    case 'thread.suspend-then-resume':
    case 'thread.yield-then-resume':
    case 'thread.suspend-then-promote':
    case 'thread.yield-then-promote':
      return threadSwitch(instance, name, isCancellable);
    default:
      return channelBuiltin(builtin, context);
  }
}

function taskReturn({ type, options }: Builtin, context: BuiltinContext): CoreImport {
  const { instance, side } = context;
  const flat = type === undefined ? [] : flatten(type);
  return {
    params: flat.length > MAX_FLAT_PARAMS ? ['i32'] : flat,
    results: [],
    call(...args: CoreValue[]) {
      const task = asyncTask(instance, 'task.return');
      const { callee } = task;
      // Toolchains leave out the options that the result does not need.
      if (
        signatureOf(type) !== signatureOf(callee.type.result) ||
        (options.encoding ?? callee.encoding) !== callee.encoding ||
        (context.memory() ?? callee.memory) !== callee.memory
      ) {
        throw new Trap(
          "task.return has another result type or other options than its task's function",
        );
      }
      side.memory.renew();
      task.return(type && liftPassed(side, type, args, MAX_FLAT_PARAMS));
      return undefined;
    },
  };
}

function channelBuiltin(
  { name, type: declared, options }: Builtin,
  context: BuiltinContext,
): CoreImport {
  const { instance, side, busyEnds } = context;
  // cast: the linker has checked it.
  const type = declared as ChannelType;
  const isAsync = options.isAsync === true;
  const direction: Direction = name.includes('read') ? 'read' : 'write';
  const endAt = (handle: number): ChannelEnd => ChannelEnd.at(instance, handle, type, direction);
  switch (name) {
    case 'stream.new':
    case 'future.new':
      return {
        params: [],
        results: ['i64'],
        call() {
          const channel = type.kind === 'stream' ? new Stream() : new Future();
          const readable = new ChannelEnd(instance, channel, type, 'read', busyEnds).register();
          const writable = new ChannelEnd(instance, channel, type, 'write', busyEnds).register();
          return BigInt(readable) | (BigInt(writable) << 32n);
        },
      };
    case 'stream.read':
    case 'stream.write':
      return returning(3, (handle, pointer, length) =>
        endAt(handle).copy(side, pointer >>> 0, length >>> 0, isAsync),
      );
    case 'future.read':
    case 'future.write':
      return returning(2, (handle, pointer) => endAt(handle).copy(side, pointer >>> 0, 1, isAsync));
    case 'stream.cancel-read':
    case 'stream.cancel-write':
    case 'future.cancel-read':
    case 'future.cancel-write':
      return returning(1, (handle) => endAt(handle).cancel(isAsync));
    case 'stream.drop-readable':
    case 'stream.drop-writable':
    case 'future.drop-readable':
    case 'future.drop-writable':
      return procedure(1, (handle) => endAt(handle).drop());
    default:
      throw new RangeError(`${name} is not a function of streams and futures`);
  }
}

/**
 * Makes one of the thread built-ins that programs for WASI 0.2 have, too.
 *
 * @param table - returns the table of the functions in which threads start
 */
export function makeThreadBuiltin(
  { name, isCancellable }: Extract<CoreDefinition, { kind: 'thread' }>,
  instance: Instance,
  table: () => unknown,
): CoreImport {
  const { scheduler } = instance;
  switch (name) {
    case 'index':
      return returning(0, () => scheduler.current.index);
    case 'new-indirect':
      return returning(2, (index, argument) => {
        const functions = table();
        const isThere = functions instanceof WebAssembly.Table && index >>> 0 < functions.length;
        const start = threadStart(isThere ? functions.get(index >>> 0) : undefined, argument);
        if (start === undefined) {
          throw new Trap(
            `table entry ${index >>> 0} is not a function in which a thread can start`,
          );
        }
        return scheduler.current.task.spawn(start).index;
      });
    case 'resume-later':
      return procedure(1, (index) => scheduler.resumeLater(suspendedThread(instance, index)));
    case 'suspend':
      return returning(0, () => after(scheduler.suspend(isCancellable), Number));
    case 'yield':
      return returning(0, () => after(scheduler.yield(isCancellable), Number));
  }
}

/** `thread.suspend-then-resume` and its like. To promote a thread is to resume it if it is ready. */
function threadSwitch(instance: Instance, name: string, isCancellable: boolean): CoreImport {
  const { scheduler } = instance;
  const [yields, promotes] = [name.includes('yield'), name.endsWith('promote')];
  return returning(1, (index) => {
    const other = promotes ? instance.thread(index) : suspendedThread(instance, index);
    const next = !promotes || other.isReady?.() === true ? other : undefined;
    return after(
      yields ? scheduler.yield(isCancellable, next) : scheduler.suspend(isCancellable, next),
      Number,
    );
  });
}

/**
 * Makes `resource.new`, `resource.rep` or `resource.drop`.
 *
 * @param kind - the resource's number in handle tables
 * @param destroy - calls the destructor of a guest's resource, if it has one
 */
export function makeResourceBuiltin(
  name: 'new' | 'representation' | 'drop',
  { handles }: Instance,
  kind: number,
  destroy: ((representation: number) => Promise<void>) | undefined,
): CoreImport {
  // cast: what the handles of a guest's resource stand for.
  const valueOf = (object: object): number => (object as Representation).value;
  switch (name) {
    case 'new':
      return returning(1, (value) => handles.add(new Representation(value), kind, 0));
    case 'representation':
      return { ...returning(1, (handle) => valueOf(handles.get(handle, kind))), staysInside: true };
    case 'drop':
      return {
        params: ['i32'],
        results: [],
        call(handle: number) {
          if (destroy === undefined || handles.isBorrowed(handle)) {
            handles.drop(handle, kind);
            return undefined;
          }
          return destroy(valueOf(handles.take(handle, kind))).then(() => undefined);
        },
      };
  }
}

function asyncTask({ scheduler }: Instance, builtin: string): Task {
  const { task } = scheduler.current;
  if (!task.callee.isAsync)
    throw new Trap(`${builtin} was called by a function without the async option`);
  return task;
}

function subtaskAt(instance: Instance, handle: number): Subtask {
  const subtask = waitableAt(instance, handle);
  if (!(subtask instanceof Subtask)) throw new Trap(`handle ${handle} is not a subtask`);
  return subtask;
}

function suspendedThread(instance: Instance, index: number): Thread {
  const thread = instance.thread(index);
  if (!thread.isSuspended) throw new Trap(`thread ${index} is resumed but not suspended`);
  return thread;
}

function storeEvent({ memory }: Side, pointer: number, [code, handle, payload]: WaitEvent): number {
  memory.renew();
  memory.check(pointer >>> 0, 4, 8);
  memory.view.setUint32(pointer >>> 0, handle, true);
  memory.view.setUint32((pointer >>> 0) + 4, payload, true);
  return code;
}

function after(waited: Waited, result: (isCancelled: boolean) => number): CoreResult {
  return typeof waited === 'boolean' ? result(waited) : waited.then(result);
}
