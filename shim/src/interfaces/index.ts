/** The calls between a page and a component that has WIT interfaces of its own. */
import type { Value } from '../abi/canonical.ts';
import type {
  CallMessage,
  FunctionDescription,
  InterfacesDescription,
  PostCall,
  ScriptType,
} from '../wasi/interfaces/calls.ts';
import type { Clock } from '../host/clock.ts';
import { messageOf } from '../thrown.ts';
import { fulfil, makeExports } from './exports.ts';
import { findImports, MissingMethod, titleOf, type Import } from './imports.ts';
import { payloadText } from './payload-text.ts';
import { Outgoing, Resources } from './resources.ts';
import { StallWatch, type Watched } from './stall-watch.ts';
import { fromScript, memberOf, Mismatch, toScript } from './values.ts';

/** What this module gets from the rest of the package, which is bundled apart from it. */
export interface Runtime {
  readonly post: PostCall;
  readonly clock: Clock;
  readonly ComponentError: new (payload: unknown, message: string) => Error;
}

/** A call of an export. */
interface Pending extends Watched {
  readonly result: ScriptType | undefined;
  readonly outgoing: Outgoing;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

type ImportCall = Extract<CallMessage, { type: 'call' }>;

/** Calls one node's exports, and serves its imports. */
export class Calls {
  readonly #description: InterfacesDescription;
  readonly #runtime: Runtime;
  readonly #imports: readonly Import[];
  readonly #resources: Resources;
  readonly #pending = new Map<number, Pending>();
  readonly #watch: StallWatch;
  #lastId = 0;
  /** Why the node has ended. */
  #end: string | undefined;
  /** What an import has thrown, which ends the node. */
  #failure: ErrorOptions | undefined;

  /** @throws Error if `imports` lacks a function. */
  constructor(description: InterfacesDescription, imports: unknown, runtime: Runtime) {
    this.#description = description;
    this.#runtime = runtime;
    this.#imports = findImports(description.imports, imports);
    this.#resources = new Resources(description.classes, runtime.post);
    this.#watch = new StallWatch(runtime.clock, this.#pending);
  }

  offerExports(resolve: (exports: object) => void): void {
    const call = (index: number, args: unknown[]): Promise<unknown> => this.#call(index, args);
    fulfil(resolve, makeExports(this.#description, this.#resources, call));
  }

  receive(message: CallMessage): void {
    if (message.type === 'return') this.#settle(message.id, message.value);
    else if (message.type === 'call') void this.#serve(message);
    else if (message.type === 'drop') this.#resources.dropped(message.value);
  }

  /** Rejects all calls, from now on too. */
  end(reason: string): void {
    this.#end = reason;
    this.#watch.end();
    for (const { reject } of this.#pending.values()) reject(new Error(reason, this.#failure));
    this.#pending.clear();
    for (const value of this.#resources.given.keys()) this.#resources.dropped(value);
  }

  #call(index: number, given: unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#end !== undefined) throw new Error(this.#end, this.#failure);
      // cast: the index is from the same description.
      const description = this.#description.exports[index] as FunctionDescription;
      const outgoing = new Outgoing(this.#resources);
      const args = description.params.map(({ type }, i) => {
        try {
          return fromScript(type, given[i], outgoing);
        } catch (error) {
          throw error instanceof Mismatch ? wrongArgument(description, i, error) : error;
        }
      });
      const id = ++this.#lastId;
      this.#runtime.post({ type: 'call', id, index, args }, outgoing.transfer);
      outgoing.commit();
      const [title, since, { result }] = [titleOf(description), this.#watch.ticks, description];
      this.#pending.set(id, { title, since, result, outgoing, resolve, reject });
    });
  }

  #settle(id: number, value: Value | undefined): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    pending.outgoing.endLoans();
    const result = pending.result && toScript(pending.result, value, this.#resources);
    const whole = pending.result?.kind === 'result' ? result : { tag: 'ok', val: result };
    // cast: the form of a result.
    const { tag, val } = whole as { tag: string; val: unknown };
    if (tag === 'ok') {
      fulfil(pending.resolve, val);
      return;
    }
    const text = payloadText(val);
    const message = `${pending.title} has returned an error${text === undefined ? '; see error.payload' : `: ${text}`}`;
    pending.reject(new this.#runtime.ComponentError(val, message));
  }

  async #serve({ id, index, args, parent = 0 }: ImportCall): Promise<void> {
    // cast: the index is from the same description.
    const description = this.#description.imports[index] as FunctionDescription;
    const { params, result: type } = description;
    const outgoing = new Outgoing(this.#resources);
    try {
      let result: unknown;
      try {
        const given = params.map((param, i) => toScript(param.type, args[i], this.#resources));
        result = this.#imports[index]?.(given);
        if (isThenable(result))
          result = await this.#watch.during(titleOf(description), parent, result);
        if (type?.kind === 'result' && !isWholeResult(result, type.cases[0]))
          result = { tag: 'ok', val: result };
      } catch (error) {
        if (type?.kind !== 'result' || error instanceof MissingMethod) throw error;
        result = { tag: 'err', val: payloadOf(error, type.cases[1]) };
      }
      const value = type && fromScript(type, result, outgoing);
      this.#runtime.post({ type: 'return', id, value }, outgoing.transfer);
      outgoing.commit();
      // The node has ended meanwhile, so nothing else disposes of the result's objects.
      if (this.#end !== undefined) this.end(this.#end);
    } catch (error) {
      const title = `the import ${titleOf(description)}${description.from && ` of ${description.from}`}`;
      const problem =
        error instanceof Mismatch
          ? `the result${error.path} of ${title} ${error.problem}`
          : `${title} has thrown: ${messageOf(error)}`;
      this.#failure ??= { cause: error instanceof Mismatch ? new TypeError(problem) : error };
      this.#runtime.post({ type: 'throw', id, problem });
    }
  }
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof memberOf(value, 'then') === 'function';
}

/** An import may also return its `result` with a tag, unless the value of `ok` could have that tag itself. */
function isWholeResult(value: unknown, ok: ScriptType | undefined): boolean {
  const tag = memberOf(value, 'tag');
  if (tag !== 'ok' && tag !== 'err') return false;
  const inner = ok?.kind === 'nullable' ? ok.cases[1] : ok;
  if (inner?.kind === 'record') return !inner.keys.includes('tag');
  return !((inner?.kind === 'variant' || inner?.kind === 'result') && inner.tags.includes(tag));
}

function wrongArgument(
  description: FunctionDescription,
  index: number,
  { path, problem }: Mismatch,
): TypeError {
  const position = description.kind === 'method' ? index : index + 1;
  const name = description.params[index]?.name ?? '';
  const place = position === 0 ? 'the object' : `argument ${position} (${name}${path})`;
  return new TypeError(`${place} of ${titleOf(description)} ${problem}`);
}

/** The `err` for what an import has thrown. An Error without a payload is a mistake, unless the `err` is a string. */
function payloadOf(error: unknown, type: ScriptType | undefined): unknown {
  if (Object.hasOwn(Object(error) as object, 'payload')) return memberOf(error, 'payload');
  const isError = error instanceof Error || typeof memberOf(error, 'stack') === 'string';
  if (!isError) return error;
  if (type?.kind === 'string') return messageOf(error);
  throw error;
}
