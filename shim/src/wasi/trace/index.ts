/** Chooses between the trace of system calls and that of WASI calls, and runs both for a program. */
import type { WitPackages } from '../../abi/wit.ts';
import type { World } from '../../generated/world.ts';
import type { ProcessHost } from '../processes/host.ts';
import type { Program } from '../program.ts';
import { SystemCallTracer, TRACE_EXPORT } from '../system-calls/tracer.ts';
import { traceWorld, type Trace } from '../trace.ts';

const SYSTEM_CALLS = 'syscalls';

/** The trace of one run. */
export class ProgramTracer {
  readonly #trace: Trace;
  readonly #showsSystemCalls: boolean;
  readonly #showsWasi: boolean;
  /** One per kernel; a composition of components can have several. */
  readonly #kernels: SystemCallTracer[] = [];

  constructor(program: Program, trace: Trace) {
    const { packages } = trace;
    const hasKernel = modulesOf(program).some((module) =>
      WebAssembly.Module.exports(module).some(({ name }) => name === TRACE_EXPORT),
    );
    this.#trace = trace;
    this.#showsSystemCalls = packages.length === 0 || packages.includes(SYSTEM_CALLS);
    this.#showsWasi =
      packages.length === 0 ? !hasKernel : packages.some((name) => name !== SYSTEM_CALLS);
    if (!hasKernel && packages.includes(SYSTEM_CALLS)) {
      trace.write(
        'the program makes WASI calls but no system calls; trace without "syscalls", or recompile it with backtab cc or c++',
      );
    }
  }

  /** The trace, if it shows calls of WASI. */
  get wasiTrace(): Trace | undefined {
    return this.#showsWasi ? this.#trace : undefined;
  }

  /**
   * Makes what the program gets in place of the world.
   *
   * @param threadName - of the thread that calls; undefined for the main one
   * @param more - describes the world's interfaces beyond those of a command
   */
  wrap<W extends World>(world: W, threadName: () => string | undefined, more?: WitPackages): W {
    const traced = this.#showsWasi ? traceWorld(world, this.#trace, threadName, more) : world;
    const clock = traced['wasi:clocks/monotonic-clock'];
    return {
      ...traced,
      'wasi:clocks/monotonic-clock': {
        // A kernel that reports a call ignores the time, and a reading would advance a virtual clock.
        now: () =>
          this.#kernels.some((kernel) => kernel.takeRecord(threadName)) ? 0 : clock.now(),
        resolution: () => clock.resolution(),
        subscribeInstant: (when) => clock.subscribeInstant(when),
        subscribeDuration: (when) => clock.subscribeDuration(when),
      },
    };
  }

  /** Whether the present reading of the clock is only the report of a system call. */
  readonly isReporting = (): boolean => this.#kernels.some(({ hasRecord }) => hasRecord);

  /** Takes the exports of each core instance before it runs. */
  attach(exports: WebAssembly.Exports, processes?: ProcessHost): void {
    const { [TRACE_EXPORT]: start, 'backtab:trace-instance': instance, memory } = exports;
    if (!this.#showsSystemCalls || typeof start !== 'function') return;
    if (!(memory instanceof WebAssembly.Memory)) return;
    // cast: the export returns an address.
    const record = (start as () => number)();
    // cast: the export returns the number of the calling process's instance.
    const callerMemory = (): ArrayBuffer =>
      processes?.bytes((instance as () => number)()).buffer ?? memory.buffer;
    this.#kernels.push(new SystemCallTracer({ kernel: memory, callerMemory }, record, this.#trace));
  }

  /** Shows the calls that were in flight when the program ended. */
  end(): void {
    for (const kernel of this.#kernels) kernel.end();
  }
}

function modulesOf(program: Program): WebAssembly.Module[] {
  if (program.kind === 'adapted') return [];
  const compiled = program.kind === 'component' ? [...program.modules.values()] : [program];
  return compiled.map(({ module }) => module);
}
