/** Assembles the small modules that the shim puts between a program and its host. */
import { generatedModule } from './generated-modules.ts';
import { encodeSection, name, op, section, unsigned, valueType, vector } from './wasm-encoder.ts';

/** A function type. */
export interface Signature {
  readonly params: readonly number[];
  readonly results: readonly number[];
}

/** A function of the module. */
export interface Definition extends Partial<Signature> {
  /** The types of its locals, which are numbered after the parameters. */
  readonly locals?: readonly number[];
  /** Its instructions, without the final `end`. */
  readonly code: readonly number[];
  readonly exportAs?: string;
  /** What stack traces call it. */
  readonly frameName?: string;
}

/** The kinds of imports and exports. */
export const externalKind = { function: 0, table: 1, memory: 2, global: 3 } as const;

const preamble = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const [FUNCTION_TYPE, FUNCTION_NAMES] = [0x60, 1];

/**
 * Collects the entries of a module's sections. Functions, tables and globals are each numbered in the
 * order of the calls that add them, so those that are imported must come first.
 */
export class ModuleBuilder {
  readonly #importedFrom: number[];
  readonly #sections = new Map<number, (readonly number[])[]>();
  /** The index of each type, by its encoding. */
  readonly #types = new Map<string, number>();
  readonly #frameNames: number[][] = [];
  #functions = 0;

  /** @param importedFrom - the module name of all imports */
  constructor(importedFrom = '') {
    this.#importedFrom = name(importedFrom);
  }

  /** Adds an encoded entry to a section, and returns its position there. */
  add(id: number, entry: readonly number[]): number {
    const entries = this.#sections.get(id) ?? [];
    this.#sections.set(id, entries);
    return entries.push(entry) - 1;
  }

  /** Returns the encoded index of a function type. */
  type({ params = [], results = [] }: Partial<Signature>): number[] {
    const type = [FUNCTION_TYPE, ...unsigned(params.length), ...params, results.length, ...results];
    const index = this.#types.get(type.join()) ?? this.add(section.type, type);
    this.#types.set(type.join(), index);
    return unsigned(index);
  }

  /** Returns the encoded index of the function. */
  importFunction(field: string, signature: Partial<Signature>): number[] {
    this.#import(field, [externalKind.function, ...this.type(signature)]);
    return unsigned(this.#functions++);
  }

  /** Imports mutable globals of the type i32. */
  importGlobals(...fields: string[]): void {
    for (const field of fields) this.#import(field, [externalKind.global, valueType.i32, 1]);
  }

  /** Imports tables of functions, of any size. */
  importTables(...fields: string[]): void {
    for (const field of fields) this.#import(field, [externalKind.table, valueType.funcref, 0, 0]);
  }

  importMemory(field: string): void {
    this.#import(field, [externalKind.memory, 0, 0]);
  }

  /** Returns the encoded index of the function. */
  define({ locals = [], code, exportAs, frameName, ...signature }: Definition): number[] {
    const index = unsigned(this.#functions++);
    const body = vector(locals.map((type) => [1, type])).concat(code, op.end);
    this.add(section.function, this.type(signature));
    this.add(section.code, unsigned(body.length).concat(body));
    if (exportAs !== undefined) {
      this.add(section.export, [...name(exportAs), externalKind.function, ...index]);
    }
    if (frameName !== undefined) this.#frameNames.push([...index, ...name(frameName)]);
    return index;
  }

  encode(): Uint8Array<ArrayBuffer> {
    const sections = [...this.#sections]
      .sort(([a], [b]) => a - b)
      .map(([id, entries]) => encodeSection(id, vector(entries)));
    const names = name('name').concat(encodeSection(FUNCTION_NAMES, vector(this.#frameNames)));
    return new Uint8Array(preamble.concat(...sections, encodeSection(section.custom, names)));
  }

  compile(): WebAssembly.Module {
    const bytes = this.encode();
    return generatedModule(bytes.join(), () => bytes);
  }

  #import(field: string, description: readonly number[]): void {
    this.add(section.import, [...this.#importedFrom, ...name(field), ...description]);
  }
}
