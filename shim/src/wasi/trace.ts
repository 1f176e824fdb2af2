/** Shows each WASI call of a program as one line. */
import type { ByteSink } from '../abi/byte-sink.ts';
import { Trap, WitError } from '../abi/errors.ts';
import {
  camelCase,
  hostName,
  type WitFunction,
  type WitInterface,
  type WitPackages,
  type WitType,
} from '../abi/wit.ts';
import { packages } from '../generated/description.ts';
import type { World } from '../generated/world.ts';
import type { Clock } from '../host/clock.ts';
import { formatBytes, formatFlags, formatText } from './trace-text.ts';

/** What to show, and where. */
export interface Trace {
  /**
   * `syscalls`, and WASI packages such as `filesystem`. When empty, the system calls of a program
   * that has backtab's kernel, and all packages for other programs.
   */
  readonly packages: readonly string[];
  /** Times the calls. */
  readonly clock: Clock;
  /** Takes one line, without its end. */
  write(line: string): void;
}

type HostFunction = (...args: unknown[]) => unknown;

/**
 * Wraps a world so that every call is shown. Resources are wrapped where they are handed out and
 * unwrapped where they come back, so that the host's own objects see only each other; a world that
 * is not traced is not touched at all.
 *
 * @param threadName - of the thread that calls; undefined for the main one
 * @param more - describes the world's interfaces beyond those of a command
 */
export function traceWorld<W extends World>(
  world: W,
  trace: Trace,
  threadName: () => string | undefined = () => undefined,
  more: WitPackages = {},
): W {
  const described = { ...packages, ...more };
  const tracer = new Tracer(trace, threadName, described);
  const traced = new Map<string, unknown>();
  for (const [packageName, interfaces] of Object.entries(described)) {
    for (const description of interfaces) {
      // cast: the generated type of each interface has the functions that its description lists.
      const host = (world as unknown as Record<string, Record<string, HostFunction> | undefined>)[
        description.name
      ];
      if (host !== undefined) {
        traced.set(description.name, tracer.wrapInterface(packageName, description, host));
      }
    }
  }
  // cast: every interface of the world has been wrapped in an object of the same functions.
  return Object.fromEntries(traced) as unknown as W;
}

interface Resource {
  readonly packageName: string;
  readonly methods: Readonly<Record<string, WitFunction>>;
}

interface Wrapped {
  readonly target: object;
  /** Such as `descriptor#3`. */
  readonly label: string;
}

class Tracer {
  readonly #trace: Trace;
  readonly #threadName: () => string | undefined;
  readonly #resources = new Map<string, Resource>();
  readonly #wrapped = new WeakMap<object, Wrapped>();
  readonly #counts = new Map<string, number>();

  constructor(trace: Trace, threadName: () => string | undefined, described: WitPackages) {
    this.#trace = trace;
    this.#threadName = threadName;
    for (const [packageName, interfaces] of Object.entries(described)) {
      for (const { resources } of interfaces) {
        for (const [name, methods] of Object.entries(resources)) {
          this.#resources.set(name, { packageName, methods });
        }
      }
    }
  }

  wrapInterface(
    packageName: string,
    description: WitInterface,
    host: Record<string, HostFunction>,
  ): object {
    const short = description.name.slice(description.name.indexOf('/') + 1);
    const functions = Object.entries(description.functions).flatMap(([name, type]) => {
      const key = hostName(name);
      const call = host[key]?.bind(host);
      if (call === undefined) return [];
      return [[key, this.#traced(packageName, `${short}.${name}`, type, call)] as const];
    });
    return Object.fromEntries(functions);
  }

  #traced(packageName: string, label: string, type: WitFunction, call: HostFunction): HostFunction {
    const shown = this.#trace.packages.length === 0 || this.#trace.packages.includes(packageName);
    const params = Object.values(type.params);
    const { ok, err } = resultTypes(type.result);
    return (...args) => {
      const plain = args.map((arg) => this.#unwrap(arg));
      // cast: the last parameter of a function that the description marks so.
      const sink = type.sink ? (plain.at(-1) as ByteSink) : undefined;
      let data: Uint8Array | undefined;
      if (sink !== undefined) {
        plain[plain.length - 1] = {
          memorySize: sink.memorySize,
          // Not the guest's memory: that may have moved when a call that waited is shown.
          allocate: (length: number) => (data = new Uint8Array(length)),
        } satisfies ByteSink;
      }
      // Before the call: bytes in guest memory may have changed after it.
      const given = shown ? params.map((param, i) => this.#format(param, args[i])).join(', ') : '';
      // A call that waits is shown while another thread runs.
      const thread = shown ? this.#threadName() : undefined;
      const caller = thread === undefined ? '' : `[${thread}] `;
      const start = this.#trace.clock.now();
      const report = (outcome: string): void => {
        if (!shown) return;
        const time = (this.#trace.clock.now() - start).toFixed(3);
        this.#trace.write(`${caller}${label}(${given})${outcome} <${time} ms>`);
      };
      const succeeded = (value: unknown): unknown => {
        const result = ok === undefined ? value : this.#wrap(ok, value);
        const parts: string[] = [];
        if (data !== undefined) {
          sink?.allocate(data.length).set(data);
          parts.push(formatBytes(data));
        } else if (type.sink) parts.push('""');
        if (value !== undefined) {
          // A function with a sink returns what is left of its tuple, which is a bool.
          parts.push(type.sink || ok === undefined ? plainText(value) : this.#format(ok, result));
        }
        report(parts.length === 0 ? '' : ` = ${parts.join(', ')}`);
        return result;
      };
      const failed = (error: unknown): never => {
        if (error instanceof WitError) report(` = error ${this.#format(err, error.payload)}`);
        else if (error instanceof Trap) report(` traps: ${error.reason}`);
        throw error;
      };
      // A call that ends the program never returns, so it is shown when it is made.
      if (label.startsWith('exit.')) report('');
      let value: unknown;
      try {
        value = call(...plain);
      } catch (error) {
        return failed(error);
      }
      return value instanceof Promise ? thenPromptly(value, succeeded, failed) : succeeded(value);
    };
  }

  /** Replaces the resources in a result by wrapped ones. */
  #wrap(type: WitType, value: unknown): unknown {
    if (value === undefined || value === null) return value;
    switch (type.kind) {
      case 'own':
        return this.#wrapResource(type.resource, value);
      case 'alias':
        return this.#wrap(type.type, value);
      case 'option':
        return this.#wrap(type.some, value);
      case 'list':
        return Array.isArray(value) ? value.map((item) => this.#wrap(type.element, item)) : value;
      case 'tuple':
        return Array.isArray(value)
          ? value.map((item: unknown, i) => {
              const element = type.elements[i];
              return element === undefined ? item : this.#wrap(element, item);
            })
          : value;
      case 'result': {
        // cast: a result inside other types is an object of this form.
        const { tag, val } = value as { readonly tag: 'ok' | 'err'; readonly val?: unknown };
        const payload = type[tag];
        return payload === undefined ? value : { tag, val: this.#wrap(payload, val) };
      }
      default:
        // No record or variant of WASI 0.2 that a host returns holds a handle.
        return value;
    }
  }

  #wrapResource(name: string, value: unknown): unknown {
    const resource = this.#resources.get(name);
    if (typeof value !== 'object' || value === null || resource === undefined) return value;
    const number = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, number);
    const label = `${name}#${number}`;
    // cast: the object implements the resource's generated interface.
    const host = value as Record<string | symbol, HostFunction | undefined>;
    const wrapper: Record<string | symbol, HostFunction> = {};
    for (const [method, type] of Object.entries(resource.methods)) {
      const key = camelCase(method);
      const call = host[key]?.bind(host);
      if (call === undefined) continue;
      wrapper[key] = this.#traced(resource.packageName, `${label}.${method}`, type, call);
    }
    wrapper[Symbol.dispose] = () => host[Symbol.dispose]?.();
    this.#wrapped.set(wrapper, { target: value, label });
    return wrapper;
  }

  #unwrap(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => this.#unwrap(item));
    if ('tag' in value && 'val' in value) return { tag: value.tag, val: this.#unwrap(value.val) };
    return this.#wrapped.get(value)?.target ?? value;
  }

  #format(type: WitType | undefined, value: unknown): string {
    if (type === undefined || value === undefined) return value === undefined ? 'none' : '…';
    switch (type.kind) {
      case 'alias':
        return this.#format(type.type, value);
      case 'option':
        return this.#format(type.some, value);
      case 'own':
      case 'borrow':
        return typeof value === 'object' && value !== null
          ? (this.#wrapped.get(value)?.label ?? type.resource)
          : type.resource;
      case 'flags':
        return formatFlags(type.names, Number(value));
      case 'list':
        if (value instanceof Uint8Array) return formatBytes(value);
        return this.#formatAll(Array.isArray(value) ? value : [], () => type.element, '[]');
      case 'tuple':
        return this.#formatAll(Array.isArray(value) ? value : [], (i) => type.elements[i], '()');
      case 'record': {
        const fields = Object.entries(type.fields).map(([name, field]) => {
          // cast: a record is an object with the described fields.
          const member = (value as Record<string, unknown>)[camelCase(name)];
          return `${name}: ${this.#format(field, member)}`;
        });
        return `{${fields.join(', ')}}`;
      }
      case 'variant': {
        // cast: a variant is an object of this form.
        const { tag, val } = value as { readonly tag: string; readonly val?: unknown };
        const payload = type.cases[tag];
        return payload === undefined ? tag : `${tag} ${this.#format(payload, val)}`;
      }
      case 'result': {
        // cast: a result inside other types is an object of this form.
        const { tag, val } = value as { readonly tag: 'ok' | 'err'; readonly val?: unknown };
        return val === undefined ? tag : `${tag} ${this.#format(type[tag], val)}`;
      }
      case 'stream':
      case 'future':
        return type.kind;
      case 'enum':
      case 'count':
        return plainText(value);
      case 'primitive':
        return type.name === 'string' ? formatText(plainText(value)) : plainText(value);
    }
  }

  #formatAll(
    values: readonly unknown[],
    typeOf: (index: number) => WitType | undefined,
    [open = '', close = '']: string,
  ): string {
    return open + values.map((item, i) => this.#format(typeOf(i), item)).join(', ') + close;
  }
}

/**
 * Like `promise.then`, but the result's own callbacks run no microtask later than the promise's. The
 * order of microtasks is the schedule of threads.
 */
function thenPromptly(
  promise: Promise<unknown>,
  succeeded: (value: unknown) => unknown,
  failed: (error: unknown) => never,
): Promise<unknown> {
  let results: [] | [unknown] = [];
  const mapped = promise.then((value) => (results = [succeeded(value)])[0], failed);
  const later = mapped.then.bind(mapped);
  mapped.catch(() => undefined);
  const then = (resolve?: (value: unknown) => unknown, reject?: (error: unknown) => unknown) =>
    promise.then(
      () => (resolve && results.length > 0 ? resolve(results[0]) : later(resolve, reject)),
      reject,
    );
  return Object.assign(mapped, { then });
}

/** What a function returns and what it throws. */
function resultTypes(type: WitType | undefined): {
  readonly ok: WitType | undefined;
  readonly err: WitType | undefined;
} {
  return type?.kind === 'result' ? type : { ok: type, err: undefined };
}

/** A primitive as text; hosts return nothing else where the types are primitive. */
function plainText(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return value;
    case 'number':
    case 'bigint':
    case 'boolean':
      return value.toString();
    default:
      return '?';
  }
}
