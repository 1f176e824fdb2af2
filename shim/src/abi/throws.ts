/** Where C++ exceptions were thrown. sdk/runtime/terminate.cc is the other end. */
import { generatedModule } from './generated-modules.ts';
import { ModuleBuilder } from './module-builder.ts';
import { getParams, op, valueType } from './wasm-encoder.ts';
import { OWN_FRAME } from './wasm-stack.ts';

/** How many throws are kept for one address. All but the first throw of an object are rethrows. */
const THROWS_PER_OBJECT = 16;

/** How many addresses are kept. A library runs for long, and its heap keeps finding new ones. */
const MOST_ADDRESSES = 1024;

const RETHROW = /__cxa_rethrow/;

/** The stacks of the latest throws of the objects at one address, the oldest first. */
type History = readonly Error[];

/** The throws of one life of a node. */
export class Throws {
  /** Of the exception with which `std::terminate` was called. */
  #fatal: History = [];
  #last: History = [];
  readonly #mayCapture: () => boolean;

  /** @param mayCapture - asked at each throw. Its place stays unknown if the answer is no. */
  constructor(mayCapture = () => true) {
    this.#mayCapture = mayCapture;
  }

  attach({ 'backtab:throws': slot, __indirect_function_table: table }: WebAssembly.Exports): void {
    if (typeof slot !== 'function' || !(table instanceof WebAssembly.Table)) return;
    const histories = new Map<number, History>();
    const inFlight = new Map<number, History>();
    const note = (depth: number, object: number): void => {
      const history = histories.get(object) ?? [];
      if (depth > 0) {
        this.#last = this.#mayCapture() ? [...history, new Error()].slice(-THROWS_PER_OBJECT) : [];
        if (histories.size === MOST_ADDRESSES && !histories.has(object)) histories.clear();
        histories.set(object, this.#last);
        inFlight.set(depth, this.#last);
      } else {
        // An exception that leaves a `noexcept` function is never caught, so its object is unknown.
        this.#fatal = inFlight.get(-depth) ?? history;
      }
    };
    const adapter = generatedModule('throws', encodeAdapter);
    const { exports } = new WebAssembly.Instance(adapter, { '': { note } });
    // cast: the export returns an index in the table.
    table.set((slot as () => number)(), exports.note);
  }

  /** An error with the stack at which the fatal exception, or the last one, was first thrown. */
  originOf(which: 'fatal' | 'last'): Error | undefined {
    const history = which === 'fatal' ? this.#fatal : this.#last;
    return history.findLast(({ stack = '' }) => !RETHROW.test(stack)) ?? history[0];
  }
}

/** A table takes no function of JavaScript. */
function encodeAdapter(): Uint8Array<ArrayBuffer> {
  const params = [valueType.f32, valueType.i32];
  const module = new ModuleBuilder();
  const code = [...getParams(params), op.call, ...module.importFunction('note', { params })];
  module.define({ params, code, exportAs: 'note', frameName: OWN_FRAME });
  return module.encode();
}
