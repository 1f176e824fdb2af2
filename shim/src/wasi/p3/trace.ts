/** Shows each call of WASI 0.3 as one line, when it ends. What passes through streams is not shown. */
import type { Callee } from '../../abi/async/task.ts';
import type { Value } from '../../abi/canonical.ts';
import type { FunctionType, ValueType } from '../../abi/component-types.ts';
import type { Trace } from '../trace.ts';
import { formatBytes, formatFlags, formatText } from '../trace-text.ts';

/** The trace of one run. */
export class CallTracer {
  readonly #trace: Trace;
  /** Such as `descriptor#3`. */
  readonly #labels = new WeakMap<object, string>();
  readonly #counts = new Map<string, number>();

  constructor(trace: Trace) {
    this.#trace = trace;
  }

  /** @param name - of a host function, such as `wasi:cli/stdout@0.3#write-via-stream` */
  wrap(name: string, type: FunctionType, callee: Callee): Callee {
    const [, packageName = '', interfaceName = '', isMethod, last = ''] =
      /^wasi:(.*)\/(.*)@.*#(\[method\].*\.)?(.*)$/.exec(name) ?? [];
    const { packages } = this.#trace;
    if (packages.length > 0 && !packages.includes(packageName)) return callee;
    const label = last.startsWith('[')
      ? last.replace('[static]', '').replace('[constructor]', 'new ')
      : `${interfaceName}.${last}`;
    return (caller) => {
      const start = this.#trace.clock.now();
      let call = label;
      const report = (outcome: string): void =>
        this.#trace.write(`${call}${outcome} <${(this.#trace.clock.now() - start).toFixed(3)} ms>`);
      return callee({
        start: () => {
          const values = caller.start();
          const args = this.#formatAll(type.params, values);
          if (isMethod !== undefined) call = `${args.shift() ?? ''}.${last}`;
          call += `(${args.join(', ')})`;
          // A call that ends the program never returns.
          if (interfaceName === 'exit') report('');
          return values;
        },
        resolve: (result) => {
          report(result === undefined ? '' : ` = ${this.#format(type.result, result)}`);
          caller.resolve(result);
        },
        cancelled() {
          report(' cancelled');
          caller.cancelled();
        },
        set requestCancellation(request: () => Promise<void> | undefined) {
          caller.requestCancellation = request;
        },
      });
    };
  }

  // The casts below hold because a value was made by its type.

  #formatAll(types: readonly ValueType[], values: Value): string[] {
    return (values as Value[]).map((value, i) => this.#format(types[i], value));
  }

  #format(type: ValueType | undefined, value: Value): string {
    switch (type?.kind) {
      case 'bool':
        return String(value !== 0);
      case 'u32':
        return String((value as number) >>> 0);
      case 'u64':
        return String(BigInt.asUintN(64, value as bigint));
      case 'string':
        return formatText(value as string);
      case 'flags':
        return formatFlags(type.names ?? [], value as number);
      case 'list':
        if (value instanceof Uint8Array) return formatBytes(value);
        return `[${(value as Value[]).map((item) => this.#format(type.element, item)).join(', ')}]`;
      case 'record': {
        const { names } = type;
        const fields = this.#formatAll(type.fields, value);
        if (names === undefined) return `(${fields.join(', ')})`;
        return `{${fields.map((field, i) => `${names[i] ?? ''}: ${field}`).join(', ')}}`;
      }
      case 'variant': {
        const { index, payload } = value as { index: number; payload: Value | undefined };
        const names = type.names ?? (type.form === 'option' ? ['none', 'some'] : ['ok', 'error']);
        const tag = names[index] ?? '';
        if (payload === undefined) return tag;
        const text = this.#format(type.cases[index], payload);
        return tag === 'ok' || tag === 'some' ? text : `${tag} ${text}`;
      }
      case 'own':
      case 'borrow':
        return this.#label(
          type.resource.kind === 'host' ? type.resource.name : '',
          value as object,
        );
      case 'stream':
      case 'future':
        return this.#label(type.kind, value as object);
      default:
        return (value as number | bigint).toString();
    }
  }

  #label(kind: string, object: object): string {
    let label = this.#labels.get(object);
    if (label === undefined) {
      const count = (this.#counts.get(kind) ?? 0) + 1;
      this.#counts.set(kind, count);
      this.#labels.set(object, (label = `${kind}#${count}`));
    }
    return label;
  }
}
