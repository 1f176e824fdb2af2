/** What a program's binary tells about a trap: source positions, and why an indirect call failed. */
import { unlessMalformed } from './component.ts';
import { CoreModule } from './core-module.ts';
import { originOf, ORIGINS_SECTION } from './dwarf/origins.ts';
import { Symbolizer, type SourceFrame } from './dwarf/symbolizer.ts';
import type { WasmFrame } from './wasm-stack.ts';

/** An instance of one of a program's core modules. */
export interface CoreInstance {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly exports: WebAssembly.Exports;
}

/** The global in which sdk/rewrite/function_casts.h keeps the pointer of a call with another type. */
const CALLEE = 'backtab:callee';

interface Located {
  readonly module: CoreModule;
  readonly exports: WebAssembly.Exports;
  symbolizer?: Symbolizer;
}

/** The address that debug information has for an offset in the module. */
function debugAddress(module: CoreModule, offset: number): number | undefined {
  const origins = module.customSection(ORIGINS_SECTION);
  if (origins.length === 0) return offset - module.codeOffset;
  const body = module.bodyAt(offset);
  return body && unlessMalformed(() => originOf(origins, body.position, offset - body.begin));
}

/** The table may have a wrapper, such as a depth check, in a function's place. @returns that function */
export function behindWrapper(index: number, name = ''): number {
  return Number(/^backtab:(?:depth|wrapper)_(\d+)$/.exec(name)?.[1] ?? index);
}

/** Answers `undefined` where the binary tells nothing. */
export class TrapDetails {
  readonly #instances: readonly Located[];

  constructor(instances: readonly CoreInstance[]) {
    this.#instances = instances.map(({ bytes, exports }) => ({
      module: new CoreModule(bytes),
      exports,
    }));
  }

  /** The positions of a frame with debug information: the functions inlined there, then its own. */
  sources(frame: WasmFrame): SourceFrame[] {
    const instance = this.#instanceOf(frame);
    if (instance === undefined || frame.offset === undefined) return [];
    const { module } = instance;
    instance.symbolizer ??= new Symbolizer((name) => module.customSection(`.debug_${name}`));
    const address = debugAddress(module, frame.offset);
    return address === undefined ? [] : instance.symbolizer.locate(address);
  }

  /** The same as lines of a report. */
  sourceLines(frame: WasmFrame): string | undefined {
    const sources = this.sources(frame);
    const lines = sources.map(({ name, file, line, column }, i) => {
      const position = [file, ...(line === 0 ? [] : column === 0 ? [line] : [line, column])];
      const isInlined = i < sources.length - 1;
      const shown = name ?? (isInlined || frame.name === '' ? '?' : frame.name);
      return `    at ${shown} (${position.join(':')}${isInlined ? ', inlined' : ''})`;
    });
    return lines.length === 0 ? undefined : lines.join('\n');
  }

  /**
   * The cause of a trap in an indirect call, with its remedy.
   *
   * @param message - the engine's
   */
  explainCall(frame: WasmFrame, message: string): string | undefined {
    if (!/signature mismatch|null function|call to null|index.* out of bounds/.test(message)) {
      return undefined;
    }
    const instance = this.#instanceOf(frame);
    const type = instance?.module.typeOfIndirectCall(frame.offset ?? 0);
    if (instance === undefined || type === undefined) return undefined;
    const { module, exports } = instance;
    const global = exports[CALLEE];
    if (!(global instanceof WebAssembly.Global)) {
      if (!message.includes('mismatch')) return undefined;
      return `${message}: a pointer was called as ${type}, but its function has another type; correct the cast, or link with backtab cc and without -fno-function-casts`;
    }
    // An invalid pointer can pass the check by chance, which leaves the global as it was.
    if (message.includes('out of bounds')) return 'an invalid function pointer was called';
    const pointer = Number(global.value) >>> 0;
    if (pointer === 0) return 'a null function pointer was called';
    const callee = module.table().get(pointer);
    if (callee === undefined) return undefined;
    const name =
      module.nameOf(behindWrapper(callee, module.nameOf(callee))) ?? `function ${callee}`;
    return `function signature mismatch: ${name} has the type ${module.typeOf(callee)}, but was called through a pointer as ${type}; declare both with the same parameters and result`;
  }

  /** Engines do not say reliably which module a frame is of, but its offset and index do. */
  #instanceOf({ index, offset = 0 }: WasmFrame): Located | undefined {
    return this.#instances.find(({ module }) => module.functionAt(offset) === index);
  }
}
