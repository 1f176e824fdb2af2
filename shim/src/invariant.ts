/**
 * Assertions of the invariants that durability and ordering rest on. They are always on.
 *
 * Disks and sockets turn exceptions into errnos, retries and resets, so an exception alone would stop
 * nothing. A broken invariant is therefore remembered, and makes every later assertion fail too. Each
 * path that stores or sends passes one first.
 */
import type { Host } from './host/host.ts';
import { perHost } from './host/per-host.ts';

/** A bug in backtab, which no program, peer or stored data may be able to cause. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';

  constructor(invariant: string) {
    super(
      `the invariant "${invariant}" is broken, so nothing more is stored or sent; this is a bug in backtab, please report it`,
    );
  }
}

type Stop = (error: InvariantError) => void;

/** The parts that stop together. */
interface Scope {
  broken: InvariantError | undefined;
  readonly stops: Stop[];
}

const nodeOf = perHost((): Scope => ({ broken: undefined, stops: [] }));

/**
 * Declares that a host belongs to one node, before its disks and its stack are made. An invariant
 * that breaks in one of them then stops them all, and calls `stop` within the assertion.
 */
export function stopOnBrokenInvariant(host: Host, stop: Stop): void {
  nodeOf(host).stops.push(stop);
}

/** The assertions of one disk, store or stack. Those of a page share a host, but each stops alone. */
export class Invariants {
  readonly #scope: Scope;
  readonly #stop: Stop | undefined;

  /** @param stop - ends this part, if one of its own invariants breaks */
  constructor(host: Host, stop?: Stop) {
    const node = nodeOf(host);
    this.#scope = node.stops.length === 0 ? { broken: undefined, stops: [report] } : node;
    this.#stop = stop;
  }

  /** The first broken invariant of this part or its node. */
  get broken(): InvariantError | undefined {
    return this.#scope.broken;
  }

  /**
   * The assertion for event handlers and timers, where an exception would end the whole thread. The
   * caller returns if the result is false.
   *
   * @param invariant - a constant sentence that says what must be true
   */
  holds(condition: boolean, invariant: string): boolean {
    if (!condition) this.#break(invariant);
    return this.#scope.broken === undefined;
  }

  /** As {@link holds}, but throws the {@link InvariantError}. */
  assert(condition: boolean, invariant: string): void {
    if (!condition) this.#break(invariant);
    this.throwIfBroken();
  }

  /** For a path that stores, and has no invariant of its own. */
  throwIfBroken(): void {
    const { broken } = this.#scope;
    if (broken !== undefined) throw broken;
  }

  #break(invariant: string): void {
    const scope = this.#scope;
    if (scope.broken !== undefined) return;
    const error = (scope.broken = new InvariantError(invariant));
    this.#stop?.(error);
    for (const stop of scope.stops) stop(error);
  }
}

/** A page has no exit status, and work in the background has no caller to fail. */
function report(error: InvariantError): void {
  console.error('backtab:', error);
}
