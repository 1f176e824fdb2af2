/** The canonical ABI's layout of types in memory and their flattening to core values. */
import { layoutOf, MAX_FLAT_PARAMS } from '../src/abi/canonical.ts';
import type { ValueType } from '../src/abi/component-types.ts';
import type { Fields, WitType } from '../src/abi/wit.ts';
import type { CoreParam } from '../src/abi/trampolines.ts';

/**
 * A type as the shim reads it from a component.
 *
 * @param definedBy - returns the interface that defines a resource
 */
export function toValueType(
  type: WitType,
  definedBy: (resource: string) => string = () => '',
): ValueType {
  const convert = (part: WitType): ValueType => toValueType(part, definedBy);
  const optional = (part: WitType | undefined): ValueType | undefined => part && convert(part);
  switch (type.kind) {
    case 'primitive':
      return { kind: type.name };
    case 'count':
      return { kind: 'u64' };
    case 'alias':
      return convert(type.type);
    case 'list':
      return { kind: 'list', element: convert(type.element) };
    case 'tuple':
      return { kind: 'record', fields: type.elements.map(convert) };
    case 'record':
      return {
        kind: 'record',
        fields: Object.values(type.fields).map(convert),
        names: Object.keys(type.fields),
      };
    case 'variant':
      return {
        kind: 'variant',
        cases: Object.values(type.cases).map(optional),
        names: Object.keys(type.cases),
      };
    case 'enum':
      return {
        kind: 'variant',
        form: 'enum',
        cases: type.cases.map(() => undefined),
        names: type.cases,
      };
    case 'option':
      return { kind: 'variant', form: 'option', cases: [undefined, convert(type.some)] };
    case 'result':
      return { kind: 'variant', form: 'result', cases: [type.ok, type.err].map(optional) };
    case 'flags':
      return { kind: 'flags', count: type.names.length, names: type.names };
    case 'own':
    case 'borrow': {
      const name = type.resource;
      return { kind: type.kind, resource: { kind: 'host', name, definedBy: definedBy(name) } };
    }
    case 'stream':
    case 'future':
      return { kind: type.kind, element: optional(type.element) };
  }
}

/** The size and alignment of a type in memory, in bytes. */
export function layout(type: WitType): { readonly size: number; readonly alignment: number } {
  const { size, alignment } = layoutOf(toValueType(type));
  return { size, alignment };
}

/** A type with cases. */
export type CaseType = Extract<WitType, { kind: 'option' | 'result' | 'variant' }>;

/** The cases of a variant, option or result: names and payloads. */
export function cases(type: CaseType): (readonly [string, WitType | undefined])[] {
  switch (type.kind) {
    case 'option':
      return [
        ['none', undefined],
        ['some', type.some],
      ];
    case 'result':
      return [
        ['ok', type.ok],
        ['err', type.err],
      ];
    case 'variant':
      return Object.entries(type.cases);
  }
}

/** Where the payload lies behind the discriminant. */
export function payloadOffset(type: CaseType): number {
  return layoutOf(toValueType(type)).offsets[0] ?? 0;
}

/** The offset of each field of a record or element of a tuple. */
export function offsets(types: readonly WitType[]): readonly number[] {
  return layoutOf(toValueType({ kind: 'tuple', elements: types })).offsets;
}

/** The core values that a type flattens to. */
export function flatten(type: WitType): CoreParam[] {
  switch (type.kind) {
    case 'primitive':
      if (type.name === 'string') return ['i32', 'i32'];
      return type.name.endsWith('64') ? ['i64'] : ['i32'];
    case 'count':
      return ['count'];
    case 'list':
      return ['i32', 'i32'];
    case 'own':
    case 'borrow':
    case 'stream':
    case 'future':
    case 'enum':
    case 'flags':
      return ['i32'];
    case 'alias':
      return flatten(type.type);
    case 'record':
      return Object.values(type.fields).flatMap(flatten);
    case 'tuple':
      return type.elements.flatMap(flatten);
    case 'option':
    case 'result':
    case 'variant': {
      const joined: CoreParam[] = [];
      for (const [, payload] of cases(type)) {
        for (const [index, core] of (payload === undefined ? [] : flatten(payload)).entries()) {
          joined[index] = (joined[index] ?? core) === core ? core : 'i64';
        }
      }
      return ['i32', ...joined];
    }
  }
}

/** Whether a type flattens to more than one core value: such results go through memory. */
export function flattensToMany(type: WitType): boolean {
  if (type.kind === 'option' || type.kind === 'result' || type.kind === 'variant') {
    return cases(type).some(([, payload]) => payload !== undefined);
  }
  return flatten(type).length > 1;
}

/** The core parameters of a function, with `self` and without a return pointer. */
export function flattenParams(params: Fields, isMethod: boolean): CoreParam[] {
  const flat: CoreParam[] = [
    ...(isMethod ? (['i32'] as const) : []),
    ...Object.values(params).flatMap(flatten),
  ];
  if (flat.length > MAX_FLAT_PARAMS) {
    throw new Error(`${flat.length} core parameters would have to go through memory`);
  }
  return flat;
}
