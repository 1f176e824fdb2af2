/** One instance of a handler: what it does with a request, and what becomes of it afterwards. */
import { Trap } from '../../abi/errors.ts';
import type { Guest } from '../../abi/guest.ts';
import { Suspensions } from '../../abi/suspensions.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { reportTrap } from '../../abi/trap-report.ts';
import { lowerAll } from '../../generated/lowers.ts';
import type { Host } from '../../host/host.ts';
import type { Exchange } from '../../net/http/exchange.ts';
import { completeWorld, type WorldParts } from '../command/world.ts';
import { PROC_EXIT } from '../imports.ts';
import type { ProgramTracer } from '../trace/index.ts';
import type { HttpExtension } from './extension.ts';
import type { HandlerInstance } from './instance-pool.ts';
import type { Snapshots } from './reset/snapshot.ts';
import { respondWithError } from './respond.ts';
import type { Runtime, RuntimeFactory } from './runtime.ts';

/** What all instances of a handler have in common. */
export interface Service {
  readonly host: Host;
  readonly parts: WorldParts;
  readonly http: HttpExtension;
  readonly createRuntime: RuntimeFactory;
  /** Undefined if the instances cannot be reset. */
  readonly snapshots: Snapshots | undefined;
  /** How many requests an instance handles before it is reset or replaced. */
  readonly requestsPerInstance: number;
  /** The instances that have not ended, including those that are being created. */
  readonly instances: Set<HandlerInstance>;
  readonly createTracer: (() => ProgramTracer) | undefined;
  /** Takes a message about a request. */
  readonly report: (exchange: Exchange, message: string) => void;
}

/** An instance of a handler of either version. */
export class Handler implements HandlerInstance {
  readonly #service: Service;
  readonly #runtime: Runtime;
  readonly #tracer: ProgramTracer | undefined;
  readonly #cores: CoreInstance[] = [];
  #restore: (() => boolean) | undefined;
  /** How many requests the instance has had since it was fresh. */
  #requests = 0;
  #exitStatus: number | undefined;
  #hasEnded = false;

  private constructor(service: Service) {
    const { parts, http } = service;
    const world = completeWorld(parts, (status) => this.#exit(status));
    const tracer = service.createTracer?.();
    const extended = { ...world, ...http.interfaces };
    const shown = tracer?.wrap(extended, () => undefined, http.packages) ?? extended;
    this.#service = service;
    this.#tracer = tracer;
    this.#runtime = service.createRuntime({
      suspensions: new Suspensions(service.host, tracer?.isReporting),
      world,
      lower: (guest, memory) =>
        new Map([
          ...lowerAll(guest, memory, shown),
          ...http.lower(guest, memory, shown),
          [PROC_EXIT, this.#procExit(guest)],
        ]),
      instantiated: (instance) => {
        this.#cores.push(instance);
        tracer?.attach(instance.exports);
        service.host.debugger?.attach(instance);
      },
      accept: (exchange) => shown['backtab:http/server'].accept(exchange),
    });
  }

  /** Instantiates the handler. Its constructors run with its first request. */
  static async create(service: Service): Promise<Handler> {
    const handler = new Handler(service);
    service.instances.add(handler);
    try {
      await handler.#runtime.instantiate();
    } catch (error) {
      handler.end();
      throw error;
    }
    handler.#restore = service.snapshots?.take(handler.#cores.map(({ exports }) => exports));
    return handler;
  }

  async handle(exchange: Exchange): Promise<void> {
    const runtime = this.#runtime;
    try {
      if (this.#requests++ === 0) await runtime.initialize();
      await runtime.handle(exchange);
      this.#answerFor(exchange, 'returned without a response');
    } catch (error) {
      await this.#explain(exchange, error);
      exchange.release();
    }
  }

  recycle(): boolean {
    if (this.#hasEnded) return false;
    if (this.#requests < this.#service.requestsPerInstance) return true;
    this.#requests = 0;
    return this.#runtime.clear() && this.#restore?.() === true;
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#service.instances.delete(this);
    this.#runtime.end();
    this.#tracer?.end();
  }

  async #explain(exchange: Exchange, error: unknown): Promise<void> {
    const wasStopped = this.#hasEnded;
    const cause = this.#runtime.trapCause;
    this.end();
    if (wasStopped) {
      respondWithError(exchange, 'was stopped');
    } else if (this.#exitStatus !== undefined) {
      this.#answerFor(exchange, `exited with status ${this.#exitStatus} without a response`);
    } else {
      respondWithError(exchange, 'trapped');
      const { message, stack } = await reportTrap(
        this.#service.host,
        { error, cause, thread: undefined },
        this.#cores,
      );
      this.#service.report(exchange, `the handler trapped: ${message}\n${stack}`.trimEnd());
    }
  }

  #answerFor(exchange: Exchange, what: string): void {
    if (exchange.isAnswered) return;
    respondWithError(exchange, what);
    this.#service.report(exchange, `the handler ${what}`);
  }

  /** Ends the instance by a trap, which runs no destructors and leaves no stack behind. */
  #exit(status: number): never {
    this.#exitStatus = status;
    throw new Trap('the handler has exited');
  }

  #procExit(guest: Guest): Lower {
    const begin = (status: number): number => {
      this.#exitStatus = status & 0xff;
      return guest.trap(new Trap('the handler has exited'));
    };
    return { params: ['i32'], result: 'none', begin, end: undefined };
  }
}
