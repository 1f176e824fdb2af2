/** The canonical ABI for any type: what passes between components, which may be anything. */
import type { ChannelType, ResourceType, ValueType } from './component-types.ts';
import { Trap } from './errors.ts';
import type { GuestMemory } from './guest-memory.ts';
import { perType } from './per-type.ts';
import type { SharedHandleTable } from './shared-handles.ts';
import { sourceOf, type SourcedString } from './strings.ts';
import { typedArrays } from './typed-arrays.ts';

/** A value on its way: its parts are such values again, and resources are the objects behind handles. */
export type Value =
  | number
  | bigint
  | string
  | Uint8Array
  | readonly Value[]
  | VariantValue
  | object;

/** A value of a variant. */
interface VariantValue {
  readonly index: number;
  readonly payload: Value | undefined;
}

/** A core value as JavaScript has it. */
export type CoreValue = number | bigint;
export type CoreType = 'i32' | 'i64' | 'f32' | 'f64';

/** What a resource that a component defines stands for there. */
export class Representation {
  /** A number of that component's own. */
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

/** One side of a call. */
export interface Side {
  readonly memory: GuestMemory;
  readonly handles: SharedHandleTable;
  /** The number of the component instance. */
  readonly component: number;
  /** The number of a resource type in handle tables. */
  kindOf(resource: ResourceType): number;
  /** Present in programs that use the asynchronous ABI. */
  readonly asyncValues?: AsyncValues;
  /** With this, each list of numbers is lifted as a typed array, which it is told of. */
  readonly onTypedArray?: (list: ArrayBufferView<ArrayBuffer>) => void;
  /** With this, each string is lifted as a {@link SourcedString}. */
  readonly keepsEncoding?: boolean;
}

/** The types whose handles only the asynchronous ABI knows. */
export type AsyncValueType = ChannelType | { readonly kind: 'error-context' };

/** Passes streams, futures and error contexts out of a component instance and into it. */
export interface AsyncValues {
  lift(type: AsyncValueType, handle: number): object;
  lower(type: AsyncValueType, value: object): number;
}

/** Parameters that take more core values than this are passed in memory. */
export const MAX_FLAT_PARAMS = 16;

/** The specification's limit. */
const MAX_LIST_BYTES = 2 ** 28 - 1;

/** Lists of lists may all point at the same bytes, so a small memory can describe a huge value. */
const MAX_LIFTED_BYTES = 2 ** 29;

/** Roughly what an item of a JavaScript array takes. */
const ITEM_OVERHEAD = 16;

/** How much the values that are being lifted take so far. */
// oxlint-disable-next-line eslint-js/no-restricted-syntax -- each lift resets it, and none waits
let liftedBytes = 0;

const coreTypes: Readonly<Record<string, CoreType>> = {
  ...{ s64: 'i64', u64: 'i64', f32: 'f32', f64: 'f64' },
};
const sizes: Readonly<Record<string, number>> = {
  ...{ bool: 1, s8: 1, u8: 1, s16: 2, u16: 2, s64: 8, u64: 8, f64: 8 },
};

/** The core values that a type becomes. */
export const flatten = perType(computeFlat);

function computeFlat(type: ValueType): readonly CoreType[] {
  switch (type.kind) {
    case 'string':
    case 'list':
      return ['i32', 'i32'];
    case 'record':
      return type.fields.flatMap(flatten);
    case 'variant': {
      const joined: CoreType[] = [];
      for (const payload of type.cases) {
        for (const [i, core] of (payload === undefined ? [] : flatten(payload)).entries()) {
          joined[i] = join(joined[i] ?? core, core);
        }
      }
      return ['i32', ...joined];
    }
    case 'unsupported':
      throw new RangeError(`${type.name} cannot be passed`);
    default:
      return [coreTypes[type.kind] ?? 'i32'];
  }
}

function join(a: CoreType, b: CoreType): CoreType {
  if (a === b) return a;
  return a.endsWith('32') && b.endsWith('32') ? 'i32' : 'i64';
}

interface Layout {
  readonly size: number;
  readonly alignment: number;
  /** Where the fields of a record are, or the payload of a variant. */
  readonly offsets: readonly number[];
}

/** How a type lies in memory. */
export const layoutOf = perType(computeLayout);

function computeLayout(type: ValueType): Layout {
  switch (type.kind) {
    case 'string':
    case 'list':
      return { size: 8, alignment: 4, offsets: [] };
    case 'record': {
      const offsets: number[] = [];
      let [end, alignment] = [0, 1];
      for (const field of type.fields) {
        const layout = layoutOf(field);
        const start = align(end, layout.alignment);
        offsets.push(start);
        end = start + layout.size;
        alignment = Math.max(alignment, layout.alignment);
      }
      return { size: align(end, alignment), alignment, offsets };
    }
    case 'variant': {
      const payloads = type.cases.flatMap((payload) => (payload ? [layoutOf(payload)] : []));
      const tag = tagSize(type.cases.length);
      const payloadAlignment = Math.max(1, ...payloads.map(({ alignment }) => alignment));
      const start = align(tag, payloadAlignment);
      const alignment = Math.max(tag, payloadAlignment);
      const end = start + Math.max(0, ...payloads.map(({ size }) => size));
      return { size: align(end, alignment), alignment, offsets: [start] };
    }
    case 'flags': {
      const size = type.count <= 8 ? 1 : type.count <= 16 ? 2 : 4;
      return { size, alignment: size, offsets: [] };
    }
    case 'unsupported':
      throw new RangeError(`${type.name} cannot be passed`);
    default: {
      const size = sizes[type.kind] ?? 4;
      return { size, alignment: size, offsets: [] };
    }
  }
}

function tagSize(count: number): 1 | 2 | 4 {
  return count <= 2 ** 8 ? 1 : count <= 2 ** 16 ? 2 : 4;
}

function align(offset: number, alignment: number): number {
  return Math.ceil(offset / alignment) * alignment;
}

/** Reads a value at a pointer that a program has chosen. */
function loadAt(side: Side, type: ValueType, address: CoreValue | undefined): Value {
  return load(side, type, checkedPointer(side, type, address));
}

/** Writes a value at a pointer that a program has chosen. */
export function storeAt(
  side: Side,
  type: ValueType,
  value: Value,
  address: CoreValue | undefined,
): void {
  store(side, type, value, checkedPointer(side, type, address));
}

function checkedPointer(side: Side, type: ValueType, address: CoreValue | undefined): number {
  if (address === undefined) throw new Trap('a call lacks its parameters');
  const pointer = Number(address) >>> 0;
  const { alignment, size } = layoutOf(type);
  side.memory.check(pointer, alignment, size);
  return pointer;
}

/** Reads a value that is passed in at most `maxFlat` core values, or else by a pointer. */
export function liftPassed(
  side: Side,
  type: ValueType,
  flat: readonly CoreValue[],
  maxFlat: number,
): Value {
  liftedBytes = 0;
  if (flatten(type).length > maxFlat) return loadAt(side, type, flat[0]);
  return lift(side, type, flat.values());
}

/** The core arguments of a function that a component exports, given its parameters as a record. */
export function lowerArguments(side: Side, params: ValueType, values: Value): CoreValue[] {
  if (flatten(params).length > MAX_FLAT_PARAMS) {
    const { alignment, size } = layoutOf(params);
    const pointer = side.memory.allocate(alignment, size);
    store(side, params, values, pointer);
    return [pointer];
  }
  const flat: CoreValue[] = [];
  lower(side, params, values, flat);
  return flat;
}

/** Reads a value from memory. */
export function load(side: Side, type: ValueType, at: number): Value {
  const { memory } = side;
  const { view } = memory;
  switch (type.kind) {
    case 's64':
      return view.getBigInt64(at, true);
    case 'u64':
      return view.getBigUint64(at, true);
    case 'f32':
      return view.getFloat32(at, true);
    case 'f64':
      return view.getFloat64(at, true);
    case 'string':
    case 'list':
      return lift(side, type, [view.getInt32(at, true), view.getInt32(at + 4, true)].values());
    case 'record': {
      const { offsets } = layoutOf(type);
      return type.fields.map((field, i) => load(side, field, at + (offsets[i] ?? 0)));
    }
    case 'variant': {
      const index = loadUnsigned(view, at, tagSize(type.cases.length));
      const payload = caseOf(type.cases, index);
      const start = at + (layoutOf(type).offsets[0] ?? 0);
      return { index, payload: payload === undefined ? undefined : load(side, payload, start) };
    }
    default:
      return lift(side, type, [loadUnsigned(view, at, layoutOf(type).size)].values());
  }
}

/** Reads the items of a stream or future, which lie side by side in checked memory. */
export function loadItems(side: Side, element: ValueType, pointer: number, count: number): Value[] {
  const { size } = layoutOf(element);
  liftedBytes = 0;
  charge(side, 0, count);
  return Array.from({ length: count }, (_, i) => load(side, element, pointer + i * size));
}

/** Enforces the limits on a list or string, and on all that is lifted with it. */
function charge({ asyncValues }: Side, bytes: number, items: number): void {
  // Programs for WASI 0.2 are older than the limits.
  if (asyncValues === undefined) return;
  if (bytes > MAX_LIST_BYTES) throw new Trap('a list or string takes 256 MiB or more');
  liftedBytes += bytes + items * ITEM_OVERHEAD;
  if (liftedBytes > MAX_LIFTED_BYTES)
    throw new Trap('the values of one call take more than 512 MiB');
}

function loadUnsigned(view: DataView, at: number, size: number): number {
  if (size === 1) return view.getUint8(at);
  return size === 2 ? view.getUint16(at, true) : view.getUint32(at, true);
}

/** Reads a value from core values. */
export function lift(side: Side, type: ValueType, flat: Iterator<CoreValue>): Value {
  switch (type.kind) {
    case 'bool':
      return word(flat) === 0 ? 0 : 1;
    case 's8':
    case 'u8':
      return word(flat) & 0xff;
    case 's16':
    case 'u16':
      return word(flat) & 0xffff;
    case 's32':
    case 'u32':
      return word(flat);
    case 's64':
    case 'u64':
    case 'f32':
    case 'f64':
      return next(flat);
    case 'char': {
      const character = word(flat) >>> 0;
      if (character > 0x10ffff || (character >= 0xd800 && character < 0xe000)) {
        throw new Trap(`${character} is not a Unicode scalar value`);
      }
      return character;
    }
    case 'flags':
      return type.count === 32 ? word(flat) : word(flat) & (2 ** type.count - 1);
    case 'string': {
      const pointer = word(flat);
      const length = word(flat);
      const text = side.memory.loadString(pointer, length);
      charge(side, text.length, 0);
      return side.keepsEncoding ? { text, ...sourceOf(side.memory.encoding, length >>> 0) } : text;
    }
    case 'list':
      return loadList(side, type.element, word(flat) >>> 0, word(flat) >>> 0);
    case 'record':
      return type.fields.map((field) => lift(side, field, flat));
    case 'variant':
      return liftVariant(side, type, flat);
    case 'own':
      return side.handles.take(word(flat), side.kindOf(type.resource));
    case 'borrow':
      return side.handles.lend(word(flat), side.kindOf(type.resource));
    case 'stream':
    case 'future':
    case 'error-context':
      return asyncValuesOf(side).lift(type, word(flat));
    case 'unsupported':
      throw new RangeError(`${type.name} cannot be passed`);
  }
}

function loadList(side: Side, element: ValueType, pointer: number, length: number): Value {
  const { size, alignment } = layoutOf(element);
  side.memory.check(pointer, alignment, length * size);
  charge(side, length * size, element.kind === 'u8' ? 0 : length);
  // A copy: the other side may change or move its memory before it is stored.
  const Typed = side.onTypedArray && typedArrays[element.kind];
  if (Typed !== undefined) {
    const list = new Typed(side.memory.bytes.slice(pointer, pointer + length * size).buffer);
    side.onTypedArray?.(list);
    return list;
  }
  if (element.kind === 'u8') return side.memory.bytes.slice(pointer, pointer + length);
  const items: Value[] = [];
  for (let i = 0; i < length; i++) items.push(load(side, element, pointer + i * size));
  return items;
}

function liftVariant(
  side: Side,
  type: Extract<ValueType, { kind: 'variant' }>,
  flat: Iterator<CoreValue>,
): Value {
  const index = word(flat) >>> 0;
  const payload = caseOf(type.cases, index);
  // All cases share the same places, of types that hold any of them.
  const shared = flatten(type)
    .slice(1)
    .map((core) => ({ core, value: next(flat) }));
  if (payload === undefined) return { index, payload: undefined };
  const own = flatten(payload).map((core, i) => {
    const place = shared[i];
    if (place === undefined) throw new RangeError('a variant has too few core values');
    return narrow(place.value, place.core, core);
  });
  return { index, payload: lift(side, payload, own.values()) };
}

/** Writes a value to memory. */
export function store(side: Side, type: ValueType, value: Value, at: number): void {
  const { memory } = side;
  switch (type.kind) {
    case 'record': {
      const { offsets } = layoutOf(type);
      const values = value as readonly Value[]; // cast: made by `load` or `lift` of the same type.
      for (const [i, field] of type.fields.entries()) {
        store(side, field, values[i] ?? 0, at + (offsets[i] ?? 0));
      }
      return;
    }
    case 'variant': {
      const { index, payload } = value as VariantValue; // cast: as above.
      const start = at + (layoutOf(type).offsets[0] ?? 0);
      const payloadType = caseOf(type.cases, index);
      if (payloadType !== undefined) store(side, payloadType, payload ?? 0, start);
      storeUnsigned(memory.view, at, tagSize(type.cases.length), index);
      return;
    }
    default: {
      const flat: CoreValue[] = [];
      lower(side, type, value, flat);
      // What follows does not allocate, so the view stays.
      const { view } = memory;
      const [first = 0, second] = flat;
      if (second !== undefined) {
        memory.storeList(at, Number(first), Number(second));
      } else if (type.kind === 'f32') {
        view.setFloat32(at, Number(first), true);
      } else if (type.kind === 'f64') {
        view.setFloat64(at, Number(first), true);
      } else if (typeof first === 'bigint') {
        view.setBigInt64(at, first, true);
      } else {
        storeUnsigned(view, at, layoutOf(type).size, first);
      }
    }
  }
}

function storeUnsigned(view: DataView, at: number, size: number, value: number): void {
  if (size === 1) view.setUint8(at, value);
  else if (size === 2) view.setUint16(at, value, true);
  else view.setUint32(at, value, true);
}

/** Appends the core values of a value to `flat`. */
export function lower(side: Side, type: ValueType, value: Value, flat: CoreValue[]): void {
  switch (type.kind) {
    case 'string': {
      // cast: from `lift`.
      const { pointer, length } = side.memory.allocateString(value as string | SourcedString);
      flat.push(pointer, length);
      return;
    }
    case 'list': {
      const items = value as Uint8Array | readonly Value[]; // cast: from `lift`.
      flat.push(storeItems(side, type.element, items), items.length);
      return;
    }
    case 'record': {
      const values = value as readonly Value[]; // cast: from `lift`.
      for (const [i, field] of type.fields.entries()) lower(side, field, values[i] ?? 0, flat);
      return;
    }
    case 'variant':
      lowerVariant(side, type, value as VariantValue, flat); // cast: from `lift`.
      return;
    case 'own':
      flat.push(side.handles.add(value as object, side.kindOf(type.resource), 0));
      return;
    case 'borrow': {
      const { resource } = type;
      // Who defines a resource wants to know what it stands for, not to hold a handle.
      if (resource.kind === 'guest' && resource.component === side.component) {
        flat.push((value as Representation).value);
      } else {
        flat.push(side.handles.borrow(value as object, side.kindOf(resource)));
      }
      return;
    }
    case 'stream':
    case 'future':
    case 'error-context':
      flat.push(asyncValuesOf(side).lower(type, value as object));
      return;
    case 's8':
      flat.push(((value as number) << 24) >> 24);
      return;
    case 's16':
      flat.push(((value as number) << 16) >> 16);
      return;
    case 'unsupported':
      throw new RangeError(`${type.name} cannot be passed`);
    default:
      flat.push(value as CoreValue); // cast: the rest are numbers.
  }
}

function storeItems(side: Side, element: ValueType, items: Uint8Array | readonly Value[]): number {
  const { size, alignment } = layoutOf(element);
  const pointer = side.memory.allocate(alignment, items.length * size);
  if (ArrayBuffer.isView(items)) {
    side.memory.bytes.set(
      new Uint8Array(items.buffer, items.byteOffset, items.byteLength),
      pointer,
    );
  } else {
    for (const [i, item] of items.entries()) store(side, element, item, pointer + i * size);
  }
  return pointer;
}

function lowerVariant(
  side: Side,
  type: Extract<ValueType, { kind: 'variant' }>,
  { index, payload }: VariantValue,
  flat: CoreValue[],
): void {
  flat.push(index);
  const payloadType = caseOf(type.cases, index);
  const own: CoreValue[] = [];
  if (payloadType !== undefined) lower(side, payloadType, payload ?? 0, own);
  const ownTypes = payloadType === undefined ? [] : flatten(payloadType);
  for (const [i, core] of flatten(type).slice(1).entries()) {
    const [value, from] = [own[i], ownTypes[i]];
    if (value === undefined || from === undefined) flat.push(core === 'i64' ? 0n : 0);
    else flat.push(widen(value, from, core));
  }
}

function asyncValuesOf({ asyncValues }: Side): AsyncValues {
  if (asyncValues === undefined) throw new RangeError('the program is not asynchronous');
  return asyncValues;
}

function caseOf(cases: readonly (ValueType | undefined)[], index: number): ValueType | undefined {
  if (index >= cases.length)
    throw new Trap(`${index} is not a valid case of a variant with ${cases.length} cases`);
  return cases[index];
}

function next(flat: Iterator<CoreValue>): CoreValue {
  const step = flat.next();
  if (step.done === true) throw new RangeError('a call has too few core values');
  return step.value;
}

function word(flat: Iterator<CoreValue>): number {
  return Number(next(flat)) | 0;
}

const scratch = new DataView(new ArrayBuffer(8));

/** Takes a core value out of a place that is shared with others. */
function narrow(value: CoreValue, from: CoreType, to: CoreType): CoreValue {
  if (from === to) return value;
  if (typeof value === 'bigint') scratch.setBigInt64(0, value, true);
  else scratch.setInt32(0, value, true);
  if (to === 'i32') return scratch.getInt32(0, true);
  return to === 'f32' ? scratch.getFloat32(0, true) : scratch.getFloat64(0, true);
}

/** Puts a core value into a place that is shared with others. */
function widen(value: CoreValue, from: CoreType, to: CoreType): CoreValue {
  if (from === to) return value;
  scratch.setBigInt64(0, 0n, true);
  if (from === 'f64') scratch.setFloat64(0, Number(value), true);
  else if (from === 'f32') scratch.setFloat32(0, Number(value), true);
  else scratch.setInt32(0, Number(value), true);
  return to === 'i64' ? scratch.getBigInt64(0, true) : scratch.getInt32(0, true);
}
