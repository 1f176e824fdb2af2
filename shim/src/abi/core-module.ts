/** Looks up the functions of a core module that an engine has accepted. */
import { componentSections, Reader, skipCoreImportType, unlessMalformed } from './component.ts';
import { section } from './wasm-encoder.ts';

const valueTypes = new Map([
  [0x7f, 'i32'],
  [0x7e, 'i64'],
  [0x7d, 'f32'],
  [0x7c, 'f64'],
  [0x7b, 'v128'],
]);
const nothing = new Uint8Array(0);

/** A look-up gives `undefined` where the module has encodings that wasm-ld does not write. */
export class CoreModule {
  /** Where the contents of the code section begin, from which debug information counts. */
  readonly codeOffset: number;
  readonly #bytes: Uint8Array<ArrayBuffer>;
  readonly #sections = new Map<number | string, Uint8Array<ArrayBuffer>>();
  /** The type index of each imported function. */
  readonly #imports: number[] = [];

  constructor(bytes: Uint8Array<ArrayBuffer>) {
    this.#bytes = bytes;
    for (const { id, contents } of componentSections(bytes)) {
      this.#sections.set(id === section.custom ? contents.name() : id, contents.rest());
    }
    this.codeOffset = (this.#sections.get(section.code) ?? bytes).byteOffset - bytes.byteOffset;
    this.#find(section.import, (reader) => {
      reader.name();
      reader.name();
      if (reader.peek() === 0) {
        reader.byte();
        this.#imports.push(reader.unsigned());
      } else {
        skipCoreImportType(reader);
      }
    });
  }

  /** Empty if there is none. */
  customSection(name: string): Uint8Array {
    return this.#sections.get(name) ?? nothing;
  }

  /** The index of the function whose code is at an offset in the module. */
  functionAt(offset: number): number | undefined {
    const body = this.bodyAt(offset);
    return body && this.#imports.length + body.position;
  }

  /** The body at an offset in the module: its position in the code section, and where it begins. */
  bodyAt(offset: number): { position: number; begin: number } | undefined {
    return this.#find(section.code, (reader, i) => {
      const body = reader.take(reader.unsigned());
      const begin = body.byteOffset - this.#bytes.byteOffset;
      return begin <= offset && offset < begin + body.length ? { position: i, begin } : undefined;
    });
  }

  /** Each function's index, and the offsets of its body in the module. */
  bodies(): { index: number; begin: number; end: number }[] {
    const reader = new Reader(this.#sections.get(section.code) ?? nothing, 0);
    return list(reader, () => reader.take(reader.unsigned())).map((body, position) => {
      const begin = body.byteOffset - this.#bytes.byteOffset;
      return { index: this.#imports.length + position, begin, end: begin + body.length };
    });
  }

  /** The index of the function that each function pointer refers to. */
  table(): Map<number, number> {
    const I32_CONST = 0x41;
    const table = new Map<number, number>();
    this.#find(section.element, (reader) => {
      if (reader.unsigned() !== 0 || reader.byte() !== I32_CONST) throw new RangeError('unknown');
      let pointer = reader.unsigned();
      reader.byte();
      list(reader, () => table.set(pointer++, reader.unsigned()));
    });
    return table;
  }

  nameOf(index: number): string | undefined {
    return this.functionNames()?.find(([number]) => number === index)?.[1];
  }

  /** The index of the first function with a name. */
  functionNamed(name: string): number | undefined {
    return this.functionNames()?.find(([, found]) => found === name)?.[0];
  }

  /** A function's locals and code, as a view of the module. */
  bodyOf(index: number | undefined): Uint8Array<ArrayBuffer> | undefined {
    return this.#find(section.code, (reader, i) => {
      const body = reader.take(reader.unsigned());
      return this.#imports.length + i === index ? body : undefined;
    });
  }

  /** The bodies of the functions with a type, which is written as by {@link CoreModule.typeOf}. */
  bodiesOfType(type: string): Uint8Array<ArrayBuffer>[] {
    const all = <T>(id: number, read: (reader: Reader) => T): T[] => {
      const reader = new Reader(this.#sections.get(id) ?? nothing, 0);
      return unlessMalformed(() => list(reader, () => read(reader))) ?? [];
    };
    const indices = all(section.function, (reader) => reader.unsigned());
    const wanted = new Set([...new Set(indices)].filter((index) => this.#type(index) === type));
    const bodies = all(section.code, (reader) => reader.take(reader.unsigned()));
    return bodies.filter((_, position) => wanted.has(indices[position] ?? -1));
  }

  /** The index and the name of each function that has one. */
  functionNames(): (readonly [number, string])[] | undefined {
    const FUNCTION_NAMES = 1;
    return unlessMalformed(() => {
      const reader = new Reader(this.#sections.get('name') ?? nothing, 0);
      while (reader.byte() !== FUNCTION_NAMES) reader.take(reader.unsigned());
      reader.unsigned();
      return list(reader, () => [reader.unsigned(), reader.name()] as const);
    });
  }

  /** The type of a function, such as `(i32, f64) -> i32`. */
  typeOf(index: number): string {
    const defined = (reader: Reader, i: number): number | undefined => {
      const type = reader.unsigned();
      return this.#imports.length + i === index ? type : undefined;
    };
    return this.#type(this.#imports[index] ?? this.#find(section.function, defined)) ?? '?';
  }

  /** The type that the instruction at an offset calls, if it is an indirect call. */
  typeOfIndirectCall(offset: number): string | undefined {
    const [CALL_INDIRECT, RETURN_CALL_INDIRECT] = [0x11, 0x13];
    const opcode = this.#bytes[offset];
    if (opcode !== CALL_INDIRECT && opcode !== RETURN_CALL_INDIRECT) return undefined;
    return this.#type(unlessMalformed(() => new Reader(this.#bytes, offset + 1).unsigned()));
  }

  #type(index: number | undefined): string | undefined {
    const FUNCTION_TYPE = 0x60;
    return this.#find(section.type, (reader, i) => {
      if (reader.byte() !== FUNCTION_TYPE) throw new RangeError('unknown');
      const types = (): string =>
        list(reader, () => valueTypes.get(reader.byte()) ?? 'ref').join(', ');
      const type = `(${types()}) -> ${types() || 'void'}`;
      return i === index ? type : undefined;
    });
  }

  /** Reads the elements of a section until `read` returns something. */
  #find<T>(id: number, read: (reader: Reader, index: number) => T | undefined): T | undefined {
    return unlessMalformed(() => {
      const reader = new Reader(this.#sections.get(id) ?? nothing, 0);
      for (let i = 0, count = reader.unsigned(); i < count; i++) {
        const found = read(reader, i);
        if (found !== undefined) return found;
      }
      return undefined;
    });
  }
}

function list<T>(reader: Reader, read: () => T): T[] {
  const elements: T[] = [];
  for (let count = reader.unsigned(); count > 0; count--) elements.push(read());
  return elements;
}
