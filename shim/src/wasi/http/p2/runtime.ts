/** Runs a handler that uses only WASI 0.2. */
import type { LiftedFunction } from '../../../abi/link.ts';
import { resourceKinds } from '../../../generated/lowers.ts';
import type { Exchange } from '../../../net/http/exchange.ts';
import { ComponentInstance } from '../../command/component-instance.ts';
import type { ComponentProgram } from '../../program.ts';
import type { Runtime, RuntimeHost } from '../runtime.ts';

const parameterKinds = ['incoming-request', 'response-outparam'].map((name) =>
  resourceKinds.indexOf(name),
);

/** An instance of a component that exports `wasi:http/incoming-handler`. */
export class ComponentRuntime implements Runtime {
  readonly #component: ComponentInstance;
  readonly #host: RuntimeHost;
  readonly #handler: LiftedFunction;
  /** Rejects the call that is running, whichever stack has trapped. */
  #fail: (error: unknown) => void = () => undefined;

  constructor(program: ComponentProgram, host: RuntimeHost) {
    this.#host = host;
    // cast: a handler has that function.
    this.#handler = program.run as LiftedFunction;
    this.#component = new ComponentInstance(program, {
      suspensions: host.suspensions,
      lower: (guest, memory) => host.lower(guest, memory),
      instantiated: (instance) => host.instantiated(instance),
      trap: (error) => this.#fail(error),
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
    this.#host.suspensions.end();
    this.#fail(new Error('the handler was stopped'));
    this.clear();
  }

  #run(call: Promise<unknown>): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = (this.#fail = reject);
      call.then(
        () => resolve(),
        (thrown: unknown) =>
          fail(this.#component.guests.reduce((last, { chain }) => chain.originOf(last), thrown)),
      );
    });
  }
}
