/** The numbers and the encoding of values in WebAssembly's binary format, as far as the shim writes it. */

/** Value types. */
export const valueType = {
  i32: 0x7f,
  i64: 0x7e,
  f32: 0x7d,
  f64: 0x7c,
  funcref: 0x70,
  externref: 0x6f,
  exnref: 0x69,
} as const;

/** Section numbers. */
export const section = {
  custom: 0,
  type: 1,
  import: 2,
  function: 3,
  table: 4,
  memory: 5,
  global: 6,
  export: 7,
  start: 8,
  element: 9,
  code: 10,
  data: 11,
  tag: 13,
} as const;

/** Opcodes. */
export const op = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  throwRef: 0x0a,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  callRef: 0x14,
  drop: 0x1a,
  tryTable: 0x1f,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  i32Load: 0x28,
  i32Load8U: 0x2d,
  i32Store: 0x36,
  i32Store8: 0x3a,
  i32Const: 0x41,
  i32Eqz: 0x45,
  i32Eq: 0x46,
  i32Ne: 0x47,
  i32LtS: 0x48,
  i32LtU: 0x49,
  f64Ne: 0x62,
  f64Ge: 0x66,
  i32Add: 0x6a,
  i32Sub: 0x6b,
  i32And: 0x71,
  i32Or: 0x72,
  i32Shl: 0x74,
  i32WrapI64: 0xa7,
  f64ConvertI32S: 0xb7,
  f64ConvertI64U: 0xba,
  refNull: 0xd0,
  refIsNull: 0xd1,
  gcPrefix: 0xfb,
  miscPrefix: 0xfc,
} as const;

/** The type of a block without parameters and results. */
export const EMPTY_BLOCK = 0x40;

/** An unsigned number in LEB128. */
export function unsigned(value: number): number[] {
  const encoded: number[] = [];
  let rest = value;
  do {
    const byte = rest & 0x7f;
    rest >>>= 7;
    encoded.push(rest === 0 ? byte : byte | 0x80);
  } while (rest !== 0);
  return encoded;
}

/** A signed 32-bit number in LEB128. */
export function signed(value: number): number[] {
  const encoded: number[] = [];
  let rest = value;
  for (;;) {
    const byte = rest & 0x7f;
    rest >>= 7;
    if ((rest === 0 && (byte & 0x40) === 0) || (rest === -1 && (byte & 0x40) !== 0)) {
      encoded.push(byte);
      return encoded;
    }
    encoded.push(byte | 0x80);
  }
}

/** A vector: its length, then its items. */
export function vector(items: readonly (readonly number[])[]): number[] {
  return unsigned(items.length).concat(...items);
}

const utf8 = new TextEncoder();

/** A name: its length in bytes, then UTF-8. */
export function name(text: string): number[] {
  const encoded = utf8.encode(text);
  return [...unsigned(encoded.length), ...encoded];
}

/** A section: its number, its size, its contents. */
export function encodeSection(id: number, contents: readonly number[]): number[] {
  return [id].concat(unsigned(contents.length), contents);
}

/** The instruction that pushes a number. */
export function i32Const(value: number): number[] {
  return [op.i32Const, ...signed(value)];
}

/** The instructions that push all parameters of a function. */
export function getParams(params: readonly unknown[]): number[] {
  return params.flatMap((_, index) => [op.localGet, ...unsigned(index)]);
}

/** The instructions that take an i32, and trap unless it is 0. */
export const trapIf: readonly number[] = [op.if, EMPTY_BLOCK, op.unreachable, op.end];

/** The instructions that trap if the global with this index is not 0. */
export function trapIfSet(global: number): number[] {
  return [op.globalGet, global, ...trapIf];
}
