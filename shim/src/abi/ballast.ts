/**
 * V8 hands a module's optimized code to Chromium's cache only after each megabyte of it. Ballast is an exported
 * function that has no effect and compiles to a megabyte, so calling it makes V8 store all that it has optimized.
 *
 * Chromium takes only the first offer, so the ballast that `bundle` adds is called after the site
 * has loaded.
 */
import { concatenate } from '../concatenate.ts';
import { componentSections, readOutline, unlessMalformed } from './component.ts';
import { EMPTY_BLOCK, i32Const, name, op, section, unsigned, valueType } from './wasm-encoder.ts';

type Bytes = Uint8Array<ArrayBuffer>;

const HEADER_SIZE = 8;
const FUNCTION_TYPE = 0x60;
const FUNCTION_EXPORT = 0x00;

/** f32.convert_i32_s and i32.trunc_f32_s. The range checks make their machine code long: 38 bytes on x86-64. */
const conversions = [0xb2, 0xa8];
const REPETITIONS = 30_000;

/** The parameter is the number of loop iterations, which make the function hot. */
function body(): number[] {
  const code = [
    ...[0, op.loop, EMPTY_BLOCK, op.localGet, 0],
    ...Array.from({ length: REPETITIONS }, () => conversions).flat(),
    ...[...i32Const(1), op.i32Sub, op.localTee, 0, op.brIf, 0, op.end, op.end],
  ];
  return [...unsigned(code.length), ...code];
}

/** Returns undefined for a module that cannot be instantiated with empty functions as its imports. */
function moduleWithBallast(module: Bytes, exportName: string): Bytes | undefined {
  const outline = readOutline(module);
  if (outline?.kind !== 'module' || outline.start !== undefined) return undefined;
  const countOf = (wanted: number): number =>
    [...componentSections(module)].find(({ id }) => id === wanted)?.contents.unsigned() ?? 0;
  const index = outline.imports.length + countOf(section.function);
  const additions = new Map<number, number[]>([
    [section.type, [FUNCTION_TYPE, 1, valueType.i32, 0]],
    [section.function, unsigned(countOf(section.type))],
    [section.export, [...name(exportName), FUNCTION_EXPORT, ...unsigned(index)]],
    [section.code, body()],
  ]);
  const parts = [module.subarray(0, HEADER_SIZE)];
  for (const { id, contents } of componentSections(module)) {
    const added = additions.get(id);
    const count = added ? unsigned(contents.unsigned() + 1) : [];
    parts.push(
      ...encode(id, [new Uint8Array(count), contents.rest(), new Uint8Array(added ?? [])]),
    );
  }
  const result = concatenate(parts);
  // An import that is no function makes the index too large.
  return WebAssembly.validate(result) ? result : undefined;
}

function encode(id: number, contents: readonly Bytes[]): Bytes[] {
  const size = contents.reduce((sum, { length }) => sum + length, 0);
  return [new Uint8Array([id, ...unsigned(size)]), ...contents];
}

/** Adds ballast to the module that ends one of a component's sections, where that is possible. */
export function withBallast(
  component: Bytes,
  { start, end }: { readonly start: number; readonly end: number },
  exportName: string,
): Bytes {
  const module = unlessMalformed(() =>
    moduleWithBallast(component.subarray(start, end), exportName),
  );
  if (module === undefined) return component;
  const parts = [component.subarray(0, HEADER_SIZE)];
  for (const { id, contents } of componentSections(component)) {
    const bytes = contents.rest();
    const from = bytes.byteOffset - component.byteOffset;
    const isHolder = from + bytes.length === end;
    parts.push(...encode(id, isHolder ? [component.subarray(from, start), module] : [bytes]));
  }
  return concatenate(parts);
}
