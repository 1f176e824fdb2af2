/** What the user is told about a trap. */
import type { Host } from '../host/host.ts';
import { messageOf } from '../thrown.ts';
import { Trap } from './errors.ts';
import { takeFault } from './fault.ts';
import { describeTrapCause } from './guest.ts';
import type { CoreInstance } from './trap-details.ts';
import { allWasmFrames, formatFrame, wasmFrames } from './wasm-stack.ts';

/** The function that traps when a stack in memory is used up (sdk/kernel/gate/stack_check.h). */
const OVERFLOW_FRAME = 'backtab_stack_overflow';

/** The functions that find and report a memory error. */
const FAULT_FRAME = /kernel::gate::|backtab_(check_|raise_fault|heap_error)/;

/** How a program trapped. */
export interface Failure {
  /** What its stack threw. */
  readonly error: unknown;
  /** What a lower recorded before it made the program trap, if one did. */
  readonly cause: unknown;
  /** The thread that trapped, unless it was the main one. */
  readonly thread: string | undefined;
  /** The index of the function at which the program was entered; frames from there on are left out. */
  readonly base?: number | undefined;
}

/** The reason for a trap, and the stack with one line per function. */
export interface TrapReport {
  readonly message: string;
  readonly stack: string;
}

/** Describes a trap, with its reason in one line. */
export async function reportTrap(
  host: Host,
  { error, cause, thread, base }: Failure,
  instances: readonly CoreInstance[],
): Promise<TrapReport> {
  const trace = error instanceof Error ? (error.stack ?? '') : '';
  const all = wasmFrames(trace);
  const end = all.findIndex(({ index }) => index === base);
  const fault = instances.map(({ exports }) => takeFault(exports)).find(Boolean);
  const start = fault === undefined ? 0 : all.findIndex(({ name }) => !FAULT_FRAME.test(name));
  const frames = all.slice(start, end === -1 ? undefined : end);
  // Loaded only now. A page that has gone offline gets the report without details.
  const loaded = await host.external(import('./trap-details.ts')).catch(() => undefined);
  const details = loaded && new loaded.TrapDetails(instances);
  const lines = withoutRepeats(
    frames.map((frame) => details?.sourceLines(frame) ?? formatFrame(frame)),
  );
  if (thread !== undefined) lines.push(`    in ${thread}`);
  // The rewriter moves some indirect calls into functions of its own.
  const [innermost] = allWasmFrames(trace);
  const ofCall =
    cause === undefined && error instanceof WebAssembly.RuntimeError && innermost !== undefined
      ? details?.explainCall(innermost, error.message)
      : undefined;
  return { message: fault ?? ofCall ?? describe(error, cause), stack: lines.join('\n') };
}

function describe(error: unknown, cause: unknown): string {
  // The limit can also be reached inside the host, which then records it as the cause.
  const overflow = [error, cause].find(isStackOverflow);
  if (overflow !== undefined) {
    return `the recursion is deeper than the browser allows (${overflow.message}); link the program with a current backtab cc, or limit the depth`;
  }
  if (cause !== undefined) return describeTrapCause(cause);
  if (error instanceof Trap) return error.reason;
  if (error instanceof Error && error.stack?.includes(OVERFLOW_FRAME)) return 'stack overflow';
  if (error instanceof WebAssembly.Exception) return 'an exception was not caught';
  return messageOf(error);
}

function isStackOverflow(error: unknown): error is Error {
  return (
    error instanceof Error && /^(Maximum call stack size|too much recursion)/.test(error.message)
  );
}

/** Replaces the frames of a recursion by their number. */
function withoutRepeats(frames: readonly string[]): string[] {
  const lines: string[] = [];
  let repeats = 0;
  for (const [i, frame] of frames.entries()) {
    if (frame === frames[i + 1]) {
      repeats++;
      continue;
    }
    lines.push(frame);
    if (repeats === 1) lines.push(frame);
    // Engines record only the innermost frames.
    const atLeast = i === frames.length - 1 ? 'at least ' : '';
    if (repeats > 1) lines.push(`    … the same ${atLeast}${repeats} more times`);
    repeats = 0;
  }
  return lines;
}
