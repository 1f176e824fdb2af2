/**
 * Reads the outline of a WebAssembly binary: enough to tell what it is, what it imports and exports.
 */

import { readLeb128 } from './leb128.ts';
import { section } from './wasm-encoder.ts';

/** An import of a core module. */
export interface CoreImport {
  readonly module: string;
  readonly name: string;
}

/** A core module's outward appearance. */
export interface ModuleOutline {
  readonly kind: 'module';
  readonly imports: readonly CoreImport[];
  readonly exports: readonly string[];
  /** The index of the function that runs when the module is instantiated. */
  readonly start: number | undefined;
}

/** A component's outward appearance. */
export interface ComponentOutline {
  readonly kind: 'component';
  /** The names of the imports, with versions. */
  readonly imports: readonly string[];
  /** The names of the exports, with versions. */
  readonly exports: readonly string[];
}

const names = new TextDecoder('utf-8', { ignoreBOM: true });

const MAGIC = 0x6d736100;
const MODULE_VERSION = 1;
const COMPONENT_VERSION = 0x0001000d;

/** The kind of an attribute of a name. */
const VERSION_SUFFIX = 1;

const componentSection = { import: 10, export: 11 } as const;

/**
 * Reads a binary's outline.
 *
 * @returns `undefined` when the bytes are no WebAssembly of a version known here.
 * @throws RangeError when the binary is malformed.
 */
export function readOutline(
  binary: Uint8Array<ArrayBuffer>,
): ModuleOutline | ComponentOutline | undefined {
  if (binary.length < 8) return undefined;
  const header = new DataView(binary.buffer, binary.byteOffset, 8);
  if (header.getUint32(0, true) !== MAGIC) return undefined;
  const version = header.getUint32(4, true);
  if (version === MODULE_VERSION) return readModule(binary);
  return version === COMPONENT_VERSION ? readComponent(binary) : undefined;
}

function readModule(binary: Uint8Array<ArrayBuffer>): ModuleOutline {
  const imports: CoreImport[] = [];
  const exports: string[] = [];
  let start: number | undefined;
  for (const { id, contents } of componentSections(binary)) {
    if (id === section.import) {
      for (let count = contents.unsigned(); count > 0; count--) {
        imports.push({ module: contents.name(), name: contents.name() });
        skipCoreImportType(contents);
      }
    } else if (id === section.export) {
      for (let count = contents.unsigned(); count > 0; count--) {
        exports.push(contents.name());
        contents.byte();
        contents.unsigned();
      }
    } else if (id === section.start) {
      start = contents.unsigned();
    }
  }
  return { kind: 'module', imports, exports, start };
}

function readComponent(binary: Uint8Array<ArrayBuffer>): ComponentOutline {
  const imports: string[] = [];
  const exports: string[] = [];
  for (const { id, contents } of componentSections(binary)) {
    switch (id) {
      case componentSection.import:
        for (let count = contents.unsigned(); count > 0; count--) {
          imports.push(contents.externalName({ withSuffix: true }));
          skipExternalType(contents);
        }
        break;
      case componentSection.export:
        for (let count = contents.unsigned(); count > 0; count--) {
          exports.push(contents.externalName({ withSuffix: true }));
          if (contents.byte() === 0x00) contents.byte(); // a core sort takes two bytes
          contents.unsigned();
          if (contents.byte() === 0x01) skipExternalType(contents);
        }
        break;
    }
  }
  return { kind: 'component', imports, exports };
}

/** The sections of a binary, in order. */
export function* componentSections(
  binary: Uint8Array<ArrayBuffer>,
): Generator<{ readonly id: number; readonly contents: Reader }> {
  const reader = new Reader(binary, 8);
  while (!reader.atEnd()) {
    const id = reader.byte();
    yield { id, contents: new Reader(reader.take(reader.unsigned()), 0) };
  }
}

/** Skips the type of a core import. */
export function skipCoreImportType(reader: Reader): void {
  const kind = reader.byte();
  switch (kind) {
    case 0x00: // A function: the index of its type.
      reader.unsigned();
      return;
    case 0x01: // A table: its reference type, perhaps of two parts, and limits.
      if ([0x63, 0x64].includes(reader.byte())) reader.unsigned();
      skipLimits(reader);
      return;
    case 0x02: // A memory.
      skipLimits(reader);
      return;
    case 0x03: // A global: its type and whether it is mutable.
      if ([0x63, 0x64].includes(reader.byte())) reader.unsigned();
      reader.byte();
      return;
    case 0x04: // A tag: an attribute and the index of its type.
      reader.byte();
      reader.unsigned();
      return;
    default:
      throw new RangeError(`core imports of kind ${kind} are unknown`);
  }
}

/** Skips the limits of a table or memory, whose numbers may have 64 bits. */
export function skipLimits(reader: Reader): void {
  const flags = reader.byte();
  // The minimum, and perhaps the maximum and the page size.
  for (let count = 1 + (flags & 1) + ((flags >> 3) & 1); count > 0;) {
    if (reader.byte() < 0x80) count--;
  }
}

/** The type of an import or export (`externdesc`); type definitions are elsewhere, here are only indices. */
function skipExternalType(reader: Reader): void {
  const sort = reader.byte();
  switch (sort) {
    case 0x00: // A core module: the sort takes two bytes.
      reader.byte();
      reader.unsigned();
      return;
    case 0x01: // A function,
    case 0x04: // a component
    case 0x05: // or an instance of the type with this index.
      reader.unsigned();
      return;
    case 0x03: // A type: equal to another, or a new resource.
      if (reader.byte() === 0x00) reader.unsigned();
      return;
    default:
      throw new RangeError(`imports of sort ${sort} are unknown`);
  }
}

/** Reads the values that binaries are made of. */
export class Reader {
  readonly #bytes: Uint8Array<ArrayBuffer>;
  #offset: number;

  constructor(bytes: Uint8Array<ArrayBuffer>, offset: number) {
    this.#bytes = bytes;
    this.#offset = offset;
  }

  atEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  byte(): number {
    const byte = this.#bytes[this.#offset++];
    if (byte === undefined) throw new RangeError('the binary is truncated');
    return byte;
  }

  /** The next byte, which stays where it is. */
  peek(): number {
    const byte = this.#bytes[this.#offset];
    if (byte === undefined) throw new RangeError('the binary is truncated');
    return byte;
  }

  unsigned(): number {
    return readLeb128(this, 5);
  }

  /** The length of a vector. Each element has at least one byte. */
  count(): number {
    const count = this.unsigned();
    if (count > this.#bytes.length - this.#offset) throw new RangeError('the binary is truncated');
    return count;
  }

  take(length: number): Uint8Array<ArrayBuffer> {
    const start = this.#offset;
    this.#offset += length;
    if (this.#offset > this.#bytes.length) throw new RangeError('the binary is truncated');
    return this.#bytes.subarray(start, this.#offset);
  }

  rest(): Uint8Array<ArrayBuffer> {
    return this.take(this.#bytes.length - this.#offset);
  }

  name(): string {
    return names.decode(this.take(this.unsigned()));
  }

  /**
   * The name of a component's import or export. A labeled one goes by its label, as in jco, so the
   * attributes `implements` and `external-id` do not matter.
   *
   * @param withSuffix - completes a version such as `0.2`. Only the host sees the rest of it: inside a
   *   component, names match without.
   */
  externalName({ withSuffix = false } = {}): string {
    const form = this.byte();
    if (form > 2) throw new RangeError(`names of form ${form} are unknown`);
    let name = this.name();
    for (let count = form === 2 ? this.count() : 0; count > 0; count--) {
      const kind = this.byte();
      if (kind > 2) throw new RangeError(`attributes of kind ${kind} are unknown`);
      const value = this.name();
      // After a label, it completes the version of the interface that the label implements.
      if (kind === VERSION_SUFFIX && withSuffix && name.includes('@')) name += value;
    }
    return name;
  }
}

/** The result of `read`, or undefined if it finds its input malformed, which is a RangeError. */
export function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
