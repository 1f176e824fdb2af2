/** The report of a library's trap. It has to tell what a command's user reads on stderr. */
import { Throws } from '../../abi/throws.ts';
import type { Failure, TrapReport } from '../../abi/trap-report.ts';
import { wasmFrames } from '../../abi/wasm-stack.ts';
import type { Clock } from '../../host/clock.ts';
import type { OutputSink } from '../standard-streams.ts';
import { FatalOutput } from './fatal-output.ts';

/** Capturing a stack takes longer than the throw itself, so only this many are captured in an interval. */
const captureLimit = { most: 100, intervalMs: 100 };

/** Collects what explains the end of one library. */
export class LibraryCrash {
  /** The stream that the library writes to. */
  readonly stderr: FatalOutput;
  readonly #clock: Clock;
  readonly #throws = new Throws(() => this.#mayCapture());
  #captures = 0;
  #intervalEnd = 0;

  constructor(clock: Clock, stderr: OutputSink) {
    this.#clock = clock;
    this.stderr = new FatalOutput(stderr);
  }

  /** Takes each core instance before it runs. */
  attach(exports: WebAssembly.Exports): void {
    this.#throws.attach(exports);
  }

  /** Adds the message of an abort to a report, and shows an exception's throw in place of `std::terminate`. */
  async explain(
    failure: Failure,
    report: (failure: Failure) => Promise<TrapReport>,
  ): Promise<TrapReport> {
    const { error, cause } = failure;
    const plain = await report(failure);
    const isAbort = error instanceof Error && /^unreachable/i.test(error.message);
    if (!isAbort || cause !== undefined) return plain;
    const names = wasmFrames(error.stack ?? '').flatMap(({ name }) => name || []);
    const text = this.stderr.messageFor(names);
    const origin = this.#throws.originOf('fatal');
    const { stack } = origin ? await report({ ...failure, error: origin }) : plain;
    return { message: text === undefined ? plain.message : `${plain.message}: ${text}`, stack };
  }

  #mayCapture(): boolean {
    const now = this.#clock.now();
    if (now >= this.#intervalEnd) {
      this.#intervalEnd = now + captureLimit.intervalMs;
      this.#captures = 0;
    }
    return ++this.#captures <= captureLimit.most;
  }
}
