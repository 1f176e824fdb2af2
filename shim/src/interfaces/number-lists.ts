/** Makes the typed array for a list of numbers from any view, without a JavaScript value for each item. */
import { typedArrays, type TypedArrayClass } from '../abi/typed-arrays.ts';
import { classOf } from '../bytes.ts';

type List = InstanceType<TypedArrayClass>;
type Numbers = ArrayBufferView & ArrayLike<number>;
type Range = readonly [lowest: number | bigint, highest: number | bigint];

/** The lowest and highest value of each integer type. */
export const ranges = {
  u8: [0, 255],
  s8: [-128, 127],
  u16: [0, 65_535],
  s16: [-32_768, 32_767],
  u32: [0, 2 ** 32 - 1],
  s32: [-(2 ** 31), 2 ** 31 - 1],
  u64: [0n, 2n ** 64n - 1n],
  s64: [-(2n ** 63n), 2n ** 63n - 1n],
} as const;

const rangeOf: Readonly<Record<string, Range | undefined>> = ranges;

/** The type of a view's items, by its class. */
const kinds = new Map([
  ...Object.entries(typedArrays).map(([kind, Typed]) => [Typed?.name, kind] as const),
  ...['Uint8ClampedArray', 'DataView', 'ArrayBuffer'].map((name) => [name, 'u8'] as const),
]);

/**
 * Copies a view's items. The caller keeps its own, and a view would bring its whole buffer.
 *
 * @param kind - The type of the list's items, whose class is `Typed`.
 * @returns `undefined` if the value is no view, or if an item does not have that type.
 */
export function copyNumbers(
  kind: string,
  Typed: TypedArrayClass,
  value: unknown,
): List | undefined {
  const own = kinds.get(classOf(value));
  if (own === kind) return new Typed(copyBytes(value));
  if (!ArrayBuffer.isView(value) || !('length' in value) || value.length === 0) return undefined;
  const range = rangeOf[kind];
  if (own !== 'u64' && own !== 's64') {
    // cast: the other typed arrays hold numbers.
    const items = value as Numbers;
    if (kind === 'u64' || kind === 's64') return widen(Typed, items, kind === 's64');
    const list = new Typed(items);
    const isSafe = range === undefined || isWithin(rangeOf[own ?? ''], range);
    return isSafe || isSame(list, items) ? list : undefined;
  }
  if (range === undefined) return undefined;
  const words = new Int32Array(copyBytes(value));
  if (kind !== 'u64' && kind !== 's64')
    return copyNumbers(kind, Typed, narrow(words, own === 's64'));
  // The two 64-bit types share the values whose top bit is clear.
  for (let i = 1; i < words.length; i += 2) if ((words[i] ?? 0) < 0) return undefined;
  return new Typed(words.buffer);
}

function copyBytes(value: unknown): ArrayBuffer {
  const bytes = ArrayBuffer.isView(value)
    ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
    : // cast: its class says so.
      new Uint8Array(value as ArrayBuffer);
  return bytes.slice().buffer;
}

const isWithin = (inner: Range | undefined, [lowest, highest]: Range): boolean =>
  inner !== undefined && inner[0] >= lowest && inner[1] <= highest;

/** A conversion changes each item that is a fraction or out of range. */
function isSame(list: List, items: Numbers): boolean {
  for (let i = 0, { length } = items; i < length; i++) if (list[i] !== items[i]) return false;
  return true;
}

/** Writes numbers as 64-bit integers, by halves, since each bigint would be allocated. */
function widen(Typed: TypedArrayClass, items: Numbers, isSigned: boolean): List | undefined {
  const words = new Int32Array(2 * items.length);
  for (let i = 0, { length } = items; i < length; i++) {
    const item = items[i] ?? 0;
    if (!Number.isSafeInteger(item) || (item < 0 && !isSigned)) return undefined;
    words[2 * i] = item;
    words[2 * i + 1] = Math.floor(item / 2 ** 32);
  }
  return new Typed(words.buffer);
}

/** Reads the halves of 64-bit integers as numbers. Only those far beyond 32 bits are rounded. */
function narrow(words: Int32Array, isSigned: boolean): Float64Array {
  const items = new Float64Array(words.length / 2);
  for (let i = 0; i < items.length; i++) {
    const high = words[2 * i + 1] ?? 0;
    items[i] = (isSigned ? high : high >>> 0) * 2 ** 32 + ((words[2 * i] ?? 0) >>> 0);
  }
  return items;
}
