/** Converts between the values of the canonical ABI and those of JavaScript, in jco's conventions. */
import { classOf } from '../bytes.ts';
import type { Value } from '../abi/canonical.ts';
import { typedArrays } from '../abi/typed-arrays.ts';
import {
  offerBuffer,
  type HandleType,
  type ScriptType,
  type VariantType,
} from '../wasi/interfaces/calls.ts';
import { copyNumbers, ranges } from './number-lists.ts';

/** A value that does not have its type. */
export class Mismatch {
  /** The way to it from the outermost value, such as `.items[2]`. */
  path = '';
  /** Continues a sentence about the value. */
  readonly problem: string;

  constructor(wanted: string, found: unknown) {
    this.problem = `must be ${wanted}, not ${describe(found)}`;
  }
}

/** Takes the resources and buffers of the values for one message. */
export interface Sender {
  /** @throws Mismatch */
  handleOf(type: HandleType, object: unknown): Value;
  readonly transfer: Transferable[];
}

/** Gives the resources of a message their objects. */
export interface Receiver {
  objectOf(type: HandleType, handle: number): unknown;
}

function describe(value: unknown): string {
  if (typeof value === 'string')
    return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `an array of ${value.length}`;
  return classOf(value) === 'Object' ? 'an object' : `an instance of ${classOf(value)}`;
}

/** Reads a property that the user has given. A WIT name such as `to-string` must not find Object's. */
export function memberOf(owner: unknown, key: string): unknown {
  const member: unknown = Reflect.get(Object(owner), key);
  return member === Reflect.get(Object.prototype, key) ? undefined : member;
}

/** The casts in this function hold, because the worker has made the value by the same type. */
export function toScript(type: ScriptType, value: Value | undefined, from: Receiver): unknown {
  switch (type.kind) {
    case 'bool':
      return value !== 0;
    case 's8':
      return ((value as number) << 24) >> 24;
    case 's16':
      return ((value as number) << 16) >> 16;
    case 'u32':
      return (value as number) >>> 0;
    case 'u64':
      return BigInt.asUintN(64, value as bigint);
    case 'char':
      return String.fromCodePoint(value as number);
    case 'flags':
      return Object.fromEntries(
        type.keys.map((key, i) => [key, (((value as number) >> i) & 1) === 1]),
      );
    case 'list': {
      const Typed = typedArrays[type.element.kind];
      // A message's array may be of another realm.
      if (Typed) return new Typed((value as Uint8Array<ArrayBuffer>).buffer);
      return Array.from(value as Value[], (item) => toScript(type.element, item, from));
    }
    case 'tuple':
      return Array.from(type.fields, (field, i) => toScript(field, (value as Value[])[i], from));
    case 'record':
      return Object.fromEntries(
        type.fields.map((field, i) => [type.keys[i], toScript(field, (value as Value[])[i], from)]),
      );
    case 'variant':
    case 'enum':
    case 'nullable':
    case 'result': {
      const { index, payload } = value as { index: number; payload: Value | undefined };
      const [tag, inner] = [type.tags[index], type.cases[index]];
      if (type.kind === 'enum') return tag;
      const val = inner && toScript(inner, payload, from);
      if (type.kind === 'nullable') return val;
      return inner || type.kind === 'result' ? { tag, val } : { tag };
    }
    case 'own':
    case 'borrow':
      return from.objectOf(type, (value as { value: number }).value);
    default:
      return value;
  }
}

/** @throws Mismatch */
export function fromScript(type: ScriptType, value: unknown, to: Sender): Value {
  switch (type.kind) {
    case 'bool':
      if (typeof value !== 'boolean') throw new Mismatch('a boolean', value);
      return Number(value);
    case 'f32':
    case 'f64':
      if (typeof value !== 'number') throw new Mismatch('a number', value);
      return value;
    case 'string':
      if (typeof value !== 'string') throw new Mismatch('a string', value);
      return value;
    case 'char':
      if (typeof value !== 'string' || !/^\P{Cs}$/u.test(value))
        throw new Mismatch('one Unicode character', value);
      return value.codePointAt(0) ?? 0;
    case 'flags':
      return flagsOf(type.keys, value);
    case 'list':
      return listOf(type.element, value, to);
    case 'tuple':
      if (!Array.isArray(value) || value.length !== type.fields.length)
        throw new Mismatch(`an array of ${type.fields.length}`, value);
      return type.fields.map((field, i) => partOf(field, value[i], i, to));
    case 'record':
      requireObject(value);
      return type.fields.map((field, i) => {
        const key = type.keys[i] ?? '';
        return partOf(field, memberOf(value, key), key, to);
      });
    case 'variant':
    case 'enum':
    case 'nullable':
    case 'result':
      return variantOf(type, value, to);
    case 'own':
    case 'borrow':
      return to.handleOf(type, value);
    default:
      return integerOf(type.kind, value);
  }
}

function below(key: string | number, error: unknown): unknown {
  if (error instanceof Mismatch)
    error.path = (typeof key === 'number' ? `[${key}]` : `.${key}`) + error.path;
  return error;
}

function partOf(type: ScriptType, value: unknown, key: string | number, to: Sender): Value {
  try {
    return fromScript(type, value, to);
  } catch (error) {
    throw below(key, error);
  }
}

/** A promise would pass for a record whose fields are all optional. */
function requireObject(value: unknown): asserts value is object {
  const isOther = Array.isArray(value) || classOf(value) === 'Promise';
  if (typeof value !== 'object' || value === null || isOther)
    throw new Mismatch('an object', value);
}

function integerOf(kind: keyof typeof ranges, value: unknown): number | bigint {
  const [lowest, highest] = ranges[kind];
  const isWhole = typeof value === 'bigint' || Number.isSafeInteger(value);
  // cast: it is a number or a bigint then, and the two compare with each other.
  const whole = value as number | bigint;
  if (!isWhole || whole < lowest || whole > highest) {
    const noun = typeof lowest === 'bigint' ? 'a bigint' : 'an integer';
    throw new Mismatch(`${noun} from ${lowest} to ${highest} (${kind})`, value);
  }
  return typeof lowest === 'bigint' ? BigInt(whole) : Number(whole) | 0;
}

function flagsOf(keys: readonly string[], value: unknown): number {
  requireObject(value);
  // A misspelled flag would silently be off.
  const unknown = Object.keys(value).find((key) => !keys.includes(key));
  if (unknown !== undefined) throw new Mismatch(`flags among ${keys.join(', ')}`, unknown);
  return keys.reduce((bits, key, i) => {
    const flag = memberOf(value, key) ?? false;
    if (typeof flag !== 'boolean') throw below(key, new Mismatch('a boolean', flag));
    return flag ? bits | (1 << i) : bits;
  }, 0);
}

function listOf(element: ScriptType, value: unknown, to: Sender): Value {
  const Typed = typedArrays[element.kind];
  const copy = Typed && copyNumbers(element.kind, Typed, value);
  if (copy !== undefined) {
    offerBuffer(copy, to.transfer);
    return copy;
  }
  if (!Array.isArray(value) && !(ArrayBuffer.isView(value) && 'length' in value)) {
    if (isPair(element) && isMap(value)) return listOf(element, [...value], to);
    const other = isPair(element) ? 'Map' : Typed?.name;
    throw new Mismatch(other === undefined ? 'an array' : `an array or a ${other}`, value);
  }
  // cast: it is an array or a typed array.
  const items = value as ArrayLike<unknown>;
  if (Typed === undefined) return Array.from(items, (item, i) => partOf(element, item, i, to));
  const list = new Typed(items.length);
  for (let i = 0; i < items.length; i++) list[i] = partOf(element, items[i], i, to);
  offerBuffer(list, to.transfer);
  return list;
}

/** A `map` is a list of pairs in the canonical ABI. */
const isPair = (type: ScriptType): boolean => type.kind === 'tuple' && type.fields.length === 2;

/** Also a Map of another realm. */
const isMap = (value: unknown): value is ReadonlyMap<unknown, unknown> =>
  value instanceof Map || (classOf(value) === 'Map' && Symbol.iterator in Object(value));

function variantOf({ kind, tags, cases }: VariantType, value: unknown, to: Sender): Value {
  if (kind === 'nullable') {
    const inner = value === undefined || value === null ? undefined : cases[1];
    return { index: inner ? 1 : 0, payload: inner && fromScript(inner, value, to) };
  }
  if (kind !== 'enum') requireObject(value);
  const tag = kind === 'enum' ? value : memberOf(value, 'tag');
  const index = tags.findIndex((each) => each === tag);
  if (index === -1) {
    const mismatch = new Mismatch(`one of ${tags.map((each) => `"${each}"`).join(', ')}`, tag);
    throw kind === 'enum' ? mismatch : below('tag', mismatch);
  }
  const inner = cases[index];
  return { index, payload: inner && partOf(inner, memberOf(value, 'val'), 'val', to) };
}
