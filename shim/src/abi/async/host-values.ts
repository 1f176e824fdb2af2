/**
 * Converts between the values of the canonical ABI and those that host functions work with. The
 * latter are as in the generated bindings of WASI 0.2: a record is an object with camelCase keys, a
 * variant is `{ tag, val }`, an enum is a string, an option is its value or `undefined`, a tuple is an
 * array, and flags are a number.
 */
import type { Value } from '../canonical.ts';
import type { ValueType } from '../component-types.ts';
import { perType } from '../per-type.ts';
import { camelCase } from '../wit.ts';

type Variant = Extract<ValueType, { kind: 'variant' }>;

/** The conversions for one type. */
export interface Conversion {
  readonly toHost: (value: Value) => unknown;
  readonly fromHost: (value: unknown) => Value;
}

// The casts in this file hold because both sides make their values by the same type.

const unchanged: Conversion = { toHost: (value) => value, fromHost: (value) => value as Value };
const conversion = perType(makeConversion);

/** The conversions for a type; `undefined` stands for a missing payload or result. */
export function conversionOf(type: ValueType | undefined): Conversion {
  return type === undefined ? unchanged : conversion(type);
}

function makeConversion(type: ValueType): Conversion {
  const number = (toHost: (value: number) => number): Conversion => ({
    ...unchanged,
    toHost: (value) => toHost(value as number),
  });
  switch (type.kind) {
    case 'bool':
      return { toHost: (value) => value !== 0, fromHost: (value) => (value === true ? 1 : 0) };
    case 's8':
      return number((value) => (value << 24) >> 24);
    case 's16':
      return number((value) => (value << 16) >> 16);
    case 'u32':
    case 'flags':
      return number((value) => value >>> 0);
    case 'u64':
      return { ...unchanged, toHost: (value) => BigInt.asUintN(64, value as bigint) };
    case 'list': {
      if (type.element.kind === 'u8') return unchanged;
      const { toHost, fromHost } = conversionOf(type.element);
      return {
        toHost: (items) => (items as Value[]).map(toHost),
        fromHost: (items) => (items as unknown[]).map(fromHost),
      };
    }
    case 'record':
      return recordConversion(type.fields.map(conversionOf), type.names?.map(camelCase));
    case 'variant':
      return variantConversion(type);
    default:
      return unchanged;
  }
}

function recordConversion(fields: readonly Conversion[], keys: string[] | undefined): Conversion {
  return {
    toHost(record) {
      const values = fields.map(({ toHost }, i) => toHost((record as Value[])[i] ?? 0));
      return keys === undefined
        ? values
        : Object.fromEntries(keys.map((key, i) => [key, values[i]]));
    },
    fromHost: (record) =>
      fields.map(({ fromHost }, i) =>
        fromHost((record as Record<string, unknown>)[keys?.[i] ?? i]),
      ),
  };
}

function variantConversion({ cases, form, names = ['ok', 'err'] }: Variant): Conversion {
  const payloads = cases.map((payload) => payload && conversionOf(payload));
  const make = (index: number, payload: unknown): Value => {
    if (index === -1) throw new Error(`the host returned none of ${names.join(', ')}`);
    return { index, payload: payloads[index]?.fromHost(payload) };
  };
  return {
    toHost(value) {
      const { index, payload } = value as { index: number; payload: Value | undefined };
      const val = payload === undefined ? undefined : payloads[index]?.toHost(payload);
      if (form === 'option') return val;
      if (form === 'enum') return names[index];
      return payload === undefined ? { tag: names[index] } : { tag: names[index], val };
    },
    fromHost(value) {
      if (form === 'option') return make(value === undefined ? 0 : 1, value);
      if (form === 'enum') return make(names.indexOf(value as string), undefined);
      const { tag, val } = value as { tag: string; val?: unknown };
      return make(names.indexOf(tag), val);
    },
  };
}
