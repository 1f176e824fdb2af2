/** Runs a handler that uses WASI 0.3 or the asynchronous ABI, whichever version of wasi:http it exports. */
import type { Store } from '../../../abi/async/store.ts';
import { P3 } from '../../../abi/link.ts';
import type { ErrorCode } from '../../../generated/http.ts';
import type { Exchange } from '../../../net/http/exchange.ts';
import { createInterfaces, createStore, type Interfaces } from '../../p3/index.ts';
import { Pipes } from '../../p3/pipes.ts';
import type { ComponentProgram } from '../../program.ts';
import { respondWithCode } from '../respond.ts';
import type { Runtime, RuntimeHost } from '../runtime.ts';
import { Request, Response } from './messages.ts';

const HANDLE = `wasi:http/handler${P3}#handle`;

type HandlerResult = { tag: 'ok'; val: unknown } | { tag: 'err'; val: ErrorCode };

/** An instance of such a component. */
export class StoreRuntime implements Runtime {
  readonly #store: Store;
  readonly #host: RuntimeHost;
  readonly #isService: boolean;
  readonly #pipes = new Pipes();

  /** @param http - the interfaces of wasi:http 0.3 */
  constructor(program: ComponentProgram, http: Interfaces, host: RuntimeHost) {
    this.#host = host;
    this.#isService = program.exports.has(HANDLE);
    this.#store = createStore(program, {
      suspensions: host.suspensions,
      interfaces: { ...createInterfaces(host.suspensions.host, host.world), ...http },
      pipes: this.#pipes,
      lower: (guest, memory) => host.lower(guest, memory),
      instantiated: (instance) => host.instantiated(instance),
    });
  }

  get trapCause(): unknown {
    return this.#store.trapCause;
  }

  instantiate(): Promise<void> {
    return this.#store.instantiate();
  }

  initialize(): Promise<void> {
    return this.#store.initialize().catch(this.#trapped);
  }

  handle(exchange: Exchange): Promise<void> {
    return this.#call(exchange).catch(this.#trapped);
  }

  /** Pipes end with a trap, but not with {@link end}: those of a handler that has returned run on. */
  readonly #trapped = (error: unknown): never => {
    this.#pipes.abort();
    throw error;
  };

  async #call(exchange: Exchange): Promise<void> {
    const store = this.#store;
    if (this.#isService) {
      // cast: the function's type in WIT.
      const result = (await store.call(HANDLE, Request.of(exchange.request))) as HandlerResult;
      if (result.tag === 'err') respondWithCode(exchange, result.val);
      else if (result.val instanceof Response) result.val.answer(exchange);
      // The task goes on to write the body. One that it has only passed on needs no instance.
      await store.finished();
    } else {
      await store.call('wasi:http/incoming-handler#handle', ...this.#host.accept(exchange));
      await store.finished();
      exchange.release();
    }
  }

  clear(): boolean {
    this.#pipes.forget();
    return this.#store.clear();
  }

  end(): void {
    this.#store.end();
  }
}
