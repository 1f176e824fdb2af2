/**
 * The code of one call: the two halves of a lower, around the code of its values. They are text made
 * here rather than closures made at run time, so that each call site sees one shape of arguments
 * and nothing is allocated for a call that does not wait.
 */
import type { CoreResult } from '../src/abi/trampolines.ts';
import type { WitFunction, WitType } from '../src/abi/wit.ts';
import { valueType } from './interfaces.ts';
import { flattenParams, flattensToMany, layout, offsets, payloadOffset } from './layout.ts';
import { pascalCase } from './names.ts';
import { at } from './values.ts';
import type { ValueCode } from './values.ts';

/** A function on its way to text. */
export interface Target {
  readonly fn: WitFunction;
  /** The name as core modules import it, such as `[method]pollable.ready`. */
  readonly coreName: string;
  /** A unique TypeScript name. */
  readonly id: string;
  readonly receiver: string | undefined;
  /** The expression of the function to call, such as `self.ready`. */
  readonly callee: string;
}

/** A lower as text. */
export interface LowerText {
  /** Its functions. */
  readonly functions: string;
  /** The object that trampolines are made of. */
  readonly lower: string;
}

const refresh = 'if (memory.bytes.length === 0) memory.refresh();';

/** Writes the lower of a function. */
export function emitCall(values: ValueCode, target: Target): LowerText {
  return new CallCode(values, target).emit();
}

/** Writes the lower that drops a handle of a resource. */
export function emitDrop(values: ValueCode, resource: string): LowerText {
  const name = `drop${pascalCase(resource)}`;
  return {
    functions: `  function ${name}(handle: number): number {
    try {
      handles.drop(handle, ${values.kind(resource)});
      return DONE;
    } catch (error) {
      return guest.trap(error);
    }
  }`,
    lower: `{ params: ['i32'], result: 'none', begin: ${name}, end: undefined }`,
  };
}

class CallCode {
  readonly #values: ValueCode;
  readonly #target: Target;
  readonly #core: readonly string[];
  /** What the host returns besides what it puts in a sink. */
  readonly #value: WitType | undefined;

  constructor(values: ValueCode, target: Target) {
    values.startFunction();
    this.#values = values;
    this.#target = target;
    const { fn, receiver } = target;
    const core: string[] = flattenParams(fn.params, receiver !== undefined);
    this.#core = usesReturnPointer(fn) ? [...core, 'i32'] : core;
    this.#value = valueType(fn);
  }

  emit(): LowerText {
    const { fn, id } = this.#target;
    const params = JSON.stringify(this.#core);
    const waits = fn.blocking !== 'never' && fn.blocking !== 'yields';
    return {
      functions: waits ? `${this.#begin()}\n\n${this.#end()}` : this.#begin(),
      lower: `{ params: ${params}, result: '${coreResult(fn)}', begin: ${id}, end: ${waits ? `${id}End` : 'undefined'} }`,
    };
  }

  /** The half that calls the host. */
  #begin(): string {
    const { fn, id, receiver, callee } = this.#target;
    const names = this.#names('p');
    const flat = names.slice(receiver === undefined ? 0 : 1);
    const args = Object.values(fn.params).map((type) => this.#values.lift(type, flat));
    const lines: string[] = [];
    if (usesReturnPointer(fn) && fn.result !== undefined) {
      const { alignment, size } = layout(fn.result);
      lines.push(`memory.check(ret, ${alignment}, ${size});`);
    }
    if (receiver !== undefined) {
      const self = this.#values.lift({ kind: 'borrow', resource: receiver }, ['p0']);
      lines.push(`const self = ${self};`);
    }
    if (fn.sink) {
      lines.push('const sink = memory.startSink();');
      args.push('sink');
    }
    const call = `${callee}(${args.join(', ')})`;
    const keptSink = fn.sink ? ', memory.keepSink()' : '';
    switch (fn.blocking) {
      case 'never':
      case 'yields':
        lines.push(`${this.#value === undefined ? '' : 'const value = '}${call};`);
        lines.push(...this.#finish('sink'));
        break;
      case 'waits':
      case 'sometimes':
      case 'looks':
        lines.push(`const value = ${call};`);
        lines.push(`if (value instanceof Promise) return guest.waitFor(value${keptSink});`);
        if (fn.blocking === 'looks') {
          lines.push('if (guest.turnDue()) return guest.waitFor(guest.turn().then(() => value));');
        }
        lines.push(...this.#finish('sink'));
        break;
      case 'always':
        lines.push(`return guest.waitFor(${call}${keptSink});`);
        break;
    }
    const yields = fn.blocking === 'yields' || fn.blocking === 'sometimes';
    const turnDue = fn.readsClock ? 'turnDueAtReading' : yields ? 'turnDue' : undefined;
    const result = coreResult(fn) === 'u64' ? 'bigint' : 'number';
    return `  function ${id}(${this.#typed(names).join(', ')}): ${result} {
${turnDue ? `    if (guest.${turnDue}()) return WAIT;\n` : ''}${this.#guarded(lines)}`;
  }

  /** The half for what the host returned after a wait. */
  #end(): string {
    const { fn, id } = this.#target;
    const value = this.#value === undefined ? 'void' : this.#values.typeText(this.#value);
    const call = `call: WaitingCall<${value}${fn.sink ? ', GuestSink' : ''}>`;
    const lines = [
      `${this.#value === undefined ? '' : 'const value = '}call.result();`,
      ...this.#finish('call.sink'),
    ];
    return `  function ${id}End(${[...this.#typed(this.#names('_p')), call].join(', ')}): number {
${this.#guarded(lines)}`;
  }

  /** The names of the core parameters: numbered, but for the pointer to the result. */
  #names(prefix: string): string[] {
    const last = usesReturnPointer(this.#target.fn) ? this.#core.length - 1 : undefined;
    return this.#core.map((_, index) => (index === last ? 'ret' : `${prefix}${index}`));
  }

  #typed(names: readonly string[]): string[] {
    return names.map(
      (name, index) => `${name}: ${this.#core[index] === 'i64' ? 'bigint' : 'number'}`,
    );
  }

  /** The rest of a half: no exception leaves it. */
  #guarded(lines: readonly string[]): string {
    const { fn } = this.#target;
    return `    ${refresh}
${usesReturnPointer(fn) ? '    ret >>>= 0;\n' : ''}    try {
${lines.map((line) => `      ${line}`).join('\n')}
    } catch (error) {
      return ${this.#fail()};
    }
  }`;
  }

  /** Statements that turn `value`, and what is in the sink, into the core result and return. */
  #finish(sink: string): string[] {
    const { fn, receiver } = this.#target;
    const values = this.#values;
    if (fn.result === undefined) return ['return DONE;'];
    if (!usesReturnPointer(fn)) {
      if (fn.result.kind === 'result') return ['return 0;'];
      const type = resolve(fn.result);
      return [`return ${values.coreValue(type, 'value', parentOf(fn, receiver))};`];
    }
    const lines: string[] = [];
    let offset = 0;
    let ok: WitType | undefined = fn.result;
    if (fn.result.kind === 'result') {
      lines.push('memory.view.setUint8(ret, 0);');
      offset = payloadOffset(fn.result);
      ok = fn.result.ok;
    }
    if (ok !== undefined) {
      if (fn.sink) {
        lines.push(`${sink}.store(${at('ret', offset)});`);
        if (ok.kind === 'tuple' && this.#value !== undefined) {
          const second = offsets(ok.elements)[1] ?? 0;
          lines.push(...values.store(this.#value, 'ret', offset + second, 'value', '0'));
        }
      } else if (fn.children === 'of-first' && ok.kind === 'tuple') {
        const starts = offsets(ok.elements);
        ok.elements.forEach((element, index) => {
          if (element.kind !== 'own') throw new Error('of-first is for tuples of resources');
          const kind = values.kind(element.resource);
          const handle = `handles.add(value[${index}], ${kind}, ${index === 0 ? '0' : 'first'})`;
          const position = at('ret', offset + (starts[index] ?? 0));
          if (index === 0) {
            lines.push(`const first = ${handle};`);
            lines.push(`memory.view.setInt32(${position}, first, true);`);
          } else {
            lines.push(`memory.view.setInt32(${position}, ${handle}, true);`);
          }
        });
      } else {
        lines.push(...values.store(ok, 'ret', offset, 'value', parentOf(fn, receiver)));
      }
    }
    return [...lines, 'return DONE;'];
  }

  /** The expression that handles what the host threw. */
  #fail(): string {
    const { fn } = this.#target;
    if (fn.result?.kind !== 'result') {
      switch (coreResult(fn)) {
        case 'none':
        case 'i32':
          return 'guest.trap(error)';
        case 's32':
        case 'count':
          return '(guest.trap(error), NaN)';
        case 'u64':
          return '(guest.trapByFlag(error), 0n)';
      }
    }
    const err = fn.result.err;
    if (err === undefined) {
      const failed = usesReturnPointer(fn)
        ? '(memory.renew(), memory.view.setUint8(ret, 1), DONE)'
        : '1';
      return `error instanceof WitError ? ${failed} : guest.trap(error)`;
    }
    if (err.kind !== 'enum' && err.kind !== 'variant') {
      throw new Error('errors are enums or variants');
    }
    const offset = payloadOffset(fn.result);
    const fail = this.#values.helper(`fail${pascalCase(err.name)}${offset}`, (name) => {
      const store = this.#values
        .store(err, 'ret', offset, 'payload', '0')
        .map((line) => `      ${line}`);
      return `  function ${name}(error: unknown, ret: number): number {
    if (!(error instanceof WitError)) return guest.trap(error);
    try {
      ${refresh}
      // A host function's WitErrors carry the error type of its result.
      const payload = error.payload as ${this.#values.typeText(err)};
      memory.view.setUint8(ret, 1);
${store.join('\n')}
      return DONE;
    } catch (failure) {
      return guest.trap(failure);
    }
  }`;
    });
    return `${fail}(error, ret)`;
  }
}

/** Whether the result goes through memory: it flattens to more than one core value. */
function usesReturnPointer(fn: WitFunction): boolean {
  return fn.result !== undefined && flattensToMany(fn.result);
}

function coreResult(fn: WitFunction): CoreResult {
  if (fn.result === undefined || usesReturnPointer(fn)) return 'none';
  const type = resolve(fn.result);
  if (type.kind === 'count') return 'count';
  if (type.kind === 'primitive' && type.name === 'u64') return 'u64';
  if (type.kind === 'primitive' && type.name === 's32') return 's32';
  return 'i32';
}

function resolve(type: WitType): WitType {
  return type.kind === 'alias' ? resolve(type.type) : type;
}

function parentOf(fn: WitFunction, receiver: string | undefined): string {
  if (fn.children !== 'of-self') return '0';
  if (receiver === undefined) throw new Error('only methods have children');
  if (fn.blocking !== 'never' && fn.blocking !== 'yields') {
    throw new Error('after a wait the parent may be gone');
  }
  return 'p0';
}
