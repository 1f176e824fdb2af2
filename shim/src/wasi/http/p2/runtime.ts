/** Runs a handler that uses only WASI 0.2. */
import { Guest, type WaitingCall } from '../../../abi/guest.ts';
import type { LiftedFunction } from '../../../abi/link.ts';
import { encodeModule, encodeSection, functionBody, section } from '../../../abi/wasm-encoder.ts';
import { resourceKinds } from '../../../generated/lowers.ts';
import type { Exchange } from '../../../net/http/exchange.ts';
import { ComponentInstance } from '../../command/component-instance.ts';
import type { ComponentProgram } from '../../program.ts';
import type { Runtime, RuntimeHost } from '../runtime.ts';

const parameterKinds = ['incoming-request', 'response-outparam'].map((name) =>
  resourceKinds.indexOf(name),
);

/** A guest whose suspended stacks can be ended. In Chromium, each would keep its memory for ever. */
class StoppableGuest extends Guest {
  readonly #waits = new Set<(error: Error) => void>();
  #isStopped = false;

  override wait(): Promise<WaitingCall<unknown, unknown> | null> {
    if (this.#isStopped) return Promise.reject(uncatchable());
    return new Promise((resolve, reject) => {
      this.#waits.add(reject);
      void super.wait().then((call) => {
        this.#waits.delete(reject);
        resolve(call);
      });
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const reject of this.#waits) reject(uncatchable());
  }
}

/** An instance of a component that exports `wasi:http/incoming-handler`. */
export class ComponentRuntime implements Runtime {
  readonly #component: ComponentInstance;
  readonly #host: RuntimeHost;
  readonly #handler: LiftedFunction;
  /** Rejects the call that is running, whichever stack has trapped. */
  #fail: (error: unknown) => void = () => undefined;

  constructor(program: ComponentProgram, host: RuntimeHost) {
    this.#host = host;
    this.#handler = program.run;
    this.#component = new ComponentInstance(program, {
      Guest: StoppableGuest,
      lower: (guest, memory) => host.lower(guest, memory),
      instantiated: (instance) => host.instantiated(instance),
      trap: (error) => {
        this.#fail(error);
        return Promise.reject(uncatchable());
      },
    });
  }

  get trapCause(): unknown {
    return this.#component.guests.find(({ trapCause }) => trapCause !== undefined)?.trapCause;
  }

  instantiate(): Promise<void> {
    return this.#run(this.#component.instantiate());
  }

  initialize(): Promise<void> {
    return this.#run(this.#component.initialize());
  }

  async handle(exchange: Exchange): Promise<void> {
    const args = this.#host.accept(exchange);
    const guest = this.#component.guests[this.#handler.component];
    const given = args.map(
      (object, index) => guest?.handles.add(object, parameterKinds[index] ?? -1, 0) ?? 0,
    );
    await this.#run(this.#component.call(this.#handler, given));
    exchange.release();
  }

  clear(): boolean {
    for (const { handles } of this.#component.guests) handles.dropAll();
    return this.#component.threads === undefined;
  }

  end(): void {
    this.#component.end();
    this.#fail(uncatchable());
    for (const guest of this.#component.guests) if (guest instanceof StoppableGuest) guest.stop();
    this.clear();
  }

  #run(call: Promise<unknown>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#fail = reject;
      call.then(() => resolve(), reject);
    });
  }
}

let trap: Error | undefined;

/** The error of a real trap, which unwinds a stack without running its destructors and handlers. */
function uncatchable(): Error {
  if (trap !== undefined) return trap;
  const [UNREACHABLE, START_SECTION] = [0x00, 8];
  const module = encodeModule([
    encodeSection(section.type, [1, 0x60, 0, 0]),
    encodeSection(section.function, [1, 0]),
    encodeSection(START_SECTION, [0]),
    encodeSection(section.code, [1, ...functionBody([], [UNREACHABLE])]),
  ]);
  try {
    new WebAssembly.Instance(new WebAssembly.Module(module));
  } catch (error) {
    if (error instanceof WebAssembly.RuntimeError) return (trap = error);
  }
  throw new Error('unreachable did not trap');
}
