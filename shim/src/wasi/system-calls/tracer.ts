/**
 * Shows the system calls of a program as strace does. sdk/kernel/trace/trace.h describes how the
 * kernel reports them.
 */
import type { Cancel } from '../../host/clock.ts';
import type { Trace } from '../trace.ts';
import { errorName } from './constants.ts';
import { Call, type Parameter } from './parameters.ts';
import { parametersOf, returnsAddress } from './signatures.ts';

/** The export that starts the reports. */
export const TRACE_EXPORT = 'backtab:trace';

/** A call that has not returned after this time is shown as unfinished. */
const UNFINISHED_AFTER_MS = 100;

/** What the kernel returns for a call that a signal has interrupted, and that may start again. */
const RESTART = -512;
/** The result of an attempt on a short path. The kernel reports the call again. */
const LEFT_TO_DISPATCH = -513;
const LARGEST_ERRNO = 4095;

interface CallInFlight {
  /** The thread and the call's name. */
  readonly label: string;
  /** The text of each argument, or its parameter if the call has yet to fill it in. */
  readonly shown: readonly (string | Parameter)[];
  readonly startMs: number;
  cancelNotice: Cancel | undefined;
}

/** Calls that the C library makes for itself, and that strace would not show. */
const internalCalls = new Set(['start', 'end_turn', 'reset_tls']);

/** Where the kernel is, and where the arguments of the present call point to. */
export interface TracedMemories {
  readonly kernel: WebAssembly.Memory;
  callerMemory(): ArrayBuffer;
}

/** The trace of one kernel. */
export class SystemCallTracer {
  readonly #memories: TracedMemories;
  readonly #record: number;
  readonly #trace: Trace;
  /** By the address of their arguments. */
  readonly #inFlight = new Map<number, CallInFlight>();

  /** @param record - the address of the kernel's `TraceRecord` */
  constructor(memories: TracedMemories, record: number, trace: Trace) {
    this.#memories = memories;
    this.#record = record >>> 0;
    this.#trace = trace;
  }

  /** Whether the kernel is about to report a call. */
  get hasRecord(): boolean {
    return new DataView(this.#memories.kernel.buffer).getUint32(this.#record) !== 0;
  }

  /** Shows what the kernel has recorded; returns whether there was anything. */
  takeRecord(threadName: () => string | undefined): boolean {
    const view = new DataView(this.#memories.kernel.buffer);
    const [nameAt = 0, argumentsAt = 0, hasReturned, result = 0] = [0, 4, 8, 12].map((offset) =>
      view.getUint32(this.#record + offset, true),
    );
    if (nameAt === 0) return false;
    view.setUint32(this.#record, 0, true);
    const values = new Int32Array(view.buffer, argumentsAt, 6).slice();
    const name = new TextDecoder().decode(new Call(view, values).string(nameAt));
    if (internalCalls.has(name)) return true;
    const memory = new DataView(this.#memories.callerMemory());
    const call = new Call(memory, values, hasReturned === 0 ? undefined : result | 0);
    if (hasReturned === 0) this.#begin(name, call, argumentsAt, threadName());
    else this.#finish(name, call, argumentsAt);
    return true;
  }

  /** Shows the calls that never return, such as `exit_group`. */
  end(): void {
    for (const inFlight of this.#inFlight.values()) {
      inFlight.cancelNotice?.();
      this.#trace.write(`${unfinished(inFlight)} = ?`);
    }
    this.#inFlight.clear();
  }

  #begin(name: string, call: Call, key: number, thread: string | undefined): void {
    const inFlight: CallInFlight = {
      label: thread === undefined ? name : `[${thread}] ${name}`,
      shown: parametersOf(name).map((parameter) =>
        parameter.isOutput ? parameter : call.format(parameter),
      ),
      startMs: this.#trace.clock.now(),
      cancelNotice: undefined,
    };
    if (name === 'exit' || name === 'exit_group') {
      this.#trace.write(`${unfinished(inFlight)} = ?`);
      return;
    }
    inFlight.cancelNotice = this.#trace.clock.after(UNFINISHED_AFTER_MS, () =>
      this.#trace.write(`${unfinished(inFlight)} <unfinished ...>`),
    );
    this.#inFlight.get(key)?.cancelNotice?.();
    this.#inFlight.set(key, inFlight);
  }

  #finish(name: string, call: Call, key: number): void {
    const inFlight = this.#inFlight.get(key);
    if (inFlight === undefined) return;
    this.#inFlight.delete(key);
    inFlight.cancelNotice?.();
    if (call.result === LEFT_TO_DISPATCH) return;
    const shown = inFlight.shown.map((text) =>
      typeof text === 'string' ? text : call.format(text),
    );
    const time = (this.#trace.clock.now() - inFlight.startMs).toFixed(3);
    this.#trace.write(
      `${inFlight.label}(${joined(shown)}) = ${formatResult(name, call.result)} <${time} ms>`,
    );
  }
}

function unfinished({ label, shown }: CallInFlight): string {
  return `${label}(${joined(shown.map((text) => (typeof text === 'string' ? text : '…')))})`;
}

/** A parameter that does not apply to a call is empty. */
function joined(shown: readonly string[]): string {
  return shown.filter((text) => text !== '').join(', ');
}

function formatResult(name: string, result: number): string {
  if (result === RESTART) return '? ERESTARTSYS';
  if (result < 0 && result >= -LARGEST_ERRNO) return `-1 ${errorName(-result)}`;
  return returnsAddress(name) ? `0x${(result >>> 0).toString(16)}` : String(result);
}
