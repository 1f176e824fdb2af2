import type { Reader } from './component.ts';
import type { FunctionType, PrimitiveType, ResourceType, ValueType } from './component-types.ts';

/** A component uses what is not followed here. The message names it, as the subject of a clause. */
export class UnsupportedError extends Error {
  override readonly name = 'UnsupportedError';
  readonly remedy: string;

  constructor(feature: string, remedy = 'build it as a plain WASI 0.2 command') {
    super(feature);
    this.remedy = remedy;
  }
}

/** What a type index can stand for. */
export type Type =
  | { readonly kind: 'value'; readonly type: ValueType }
  | { readonly kind: 'resource'; readonly resource: ResourceType }
  | FunctionType
  | InstanceType
  | { readonly kind: 'component'; readonly exports: InstanceType['exports'] };

/** The type of an instance: what its exports are. Those that are no type, function or instance are left out. */
export interface InstanceType {
  readonly kind: 'instance';
  readonly exports: ReadonlyMap<string, InstanceTypeExport>;
}

/** An export of an instance's type. */
export type InstanceTypeExport =
  | { readonly sort: 'type'; readonly type: Type }
  | { readonly sort: 'function'; readonly type: FunctionType }
  | { readonly sort: 'instance'; readonly type: InstanceType };

/** The types that definitions can refer to: those of a component, or of a type within. */
export interface TypeScope {
  readonly outer: TypeScope | undefined;
  readonly types: Type[];
  /** The type that an instance exports, by the instance's index. */
  exportedType(instance: number, name: string): Type;
}

const primitives: readonly PrimitiveType[] = [
  ...(['string', 'char', 'f64', 'f32', 'u64', 's64', 'u32', 's32'] as const),
  ...(['u16', 's16', 'u8', 's8', 'bool'] as const),
];
const FIRST_PRIMITIVE = 0x73;
const ERROR_CONTEXT = 0x64;

const MAX_TYPE_SIZE = 1_000_000;
const MAX_DEPTH = 200;

/** The number of parts of each defined type when it is written out, and how deeply they are nested. */
const extents = new WeakMap<ValueType | FunctionType, { size: number; depth: number }>();

/**
 * Reads the definition of a type.
 *
 * @param defineResource - makes a new resource; called after its definition was read.
 */
export function readType(
  reader: Reader,
  scope: TypeScope,
  defineResource: (destructor: number | undefined) => ResourceType,
): Type {
  const form = reader.byte();
  switch (form) {
    case 0x40:
    case 0x43:
      return withinLimits({ ...readFunctionType(reader, scope), isAsync: form === 0x43 });
    case 0x41:
      return { kind: 'component', exports: readDeclarations(reader, scope) };
    case 0x42:
      return { kind: 'instance', exports: readDeclarations(reader, scope) };
    case 0x3f:
      reader.byte(); // The representation, which is always an i32.
      return {
        kind: 'resource',
        resource: defineResource(reader.byte() === 0x01 ? reader.unsigned() : undefined),
      };
    default:
      return { kind: 'value', type: withinLimits(readValueDefinition(reader, scope, form)) };
  }
}

/** Types share their parts, so a few bytes can describe one that takes for ever to walk. */
function withinLimits<T extends ValueType | FunctionType>(type: T): T {
  let [size, depth] = [1, 1];
  for (const part of partsOf(type)) {
    const extent = part && extents.get(part);
    size += extent?.size ?? 1;
    depth = Math.max(depth, 1 + (extent?.depth ?? 0));
  }
  if (size > MAX_TYPE_SIZE) throw new UnsupportedError('a type of more than a million parts');
  checkDepth(depth, 'types');
  extents.set(type, { size, depth });
  return type;
}

function partsOf(type: ValueType | FunctionType): readonly (ValueType | undefined)[] {
  if (type.kind === 'function') return [...type.params, type.result];
  if (type.kind === 'record') return type.fields;
  if (type.kind === 'variant') return type.cases;
  return 'element' in type ? [type.element] : [];
}

/** @throws UnsupportedError before nesting would overflow the stack */
export function checkDepth(depth: number, what: string): void {
  if (depth > MAX_DEPTH) throw new UnsupportedError(`${what} that are nested ${depth} deep`);
}

function readValueDefinition(reader: Reader, scope: TypeScope, form: number): ValueType {
  const many = <T>(read: () => T): T[] => Array.from({ length: reader.count() }, read);
  const names: string[] = [];
  const named = (): ValueType => (names.push(reader.name()), readValueType(reader, scope));
  const optional = (): ValueType | undefined =>
    reader.byte() === 0x00 ? undefined : readValueType(reader, scope);
  switch (form) {
    case 0x72:
      return { kind: 'record', fields: many(named), names };
    case 0x71:
      return {
        kind: 'variant',
        names,
        cases: many(() => {
          names.push(reader.name());
          const payload = optional();
          reader.byte(); // Formerly which case it refines.
          return payload;
        }),
      };
    case 0x70:
      return { kind: 'list', element: readValueType(reader, scope) };
    case 0x6f:
      return { kind: 'record', fields: many(() => readValueType(reader, scope)) };
    case 0x6e: {
      const count = many(() => names.push(reader.name())).length;
      if (count > 32) return { kind: 'unsupported', name: 'a type of more than 32 flags' };
      return { kind: 'flags', count, names };
    }
    case 0x6d:
      return {
        kind: 'variant',
        form: 'enum',
        names,
        cases: many(() => void names.push(reader.name())),
      };
    case 0x6b:
      return { kind: 'variant', form: 'option', cases: [undefined, readValueType(reader, scope)] };
    case 0x6a:
      return { kind: 'variant', form: 'result', cases: [optional(), optional()] };
    case 0x63: {
      // A map is passed as a list of pairs.
      const fields = [readValueType(reader, scope), readValueType(reader, scope)];
      return { kind: 'list', element: withinLimits({ kind: 'record', fields }) };
    }
    case 0x69:
    case 0x68: {
      const type = typeAt(scope, reader.unsigned());
      if (type.kind !== 'resource')
        throw new RangeError('a handle refers to a type that is not a resource');
      return { kind: form === 0x69 ? 'own' : 'borrow', resource: type.resource };
    }
    case 0x67:
      readValueType(reader, scope);
      reader.unsigned();
      return { kind: 'unsupported', name: 'a list of fixed length' };
    case 0x66:
    case 0x65: {
      const element = optional();
      if (form === 0x66 && element?.kind === 'char')
        throw new RangeError('a stream has char items');
      return { kind: form === 0x66 ? 'stream' : 'future', element };
    }
    default:
      return primitive(form);
  }
}

function primitive(form: number): ValueType {
  const kind = primitives[form - FIRST_PRIMITIVE];
  if (kind !== undefined) return { kind };
  if (form === ERROR_CONTEXT) return { kind: 'error-context' };
  throw new UnsupportedError(`a type of form ${form}`);
}

/** A primitive type, or the index of a defined one: a signed number, of which types are negative. */
function readValueType(reader: Reader, scope: TypeScope): ValueType {
  const first = reader.peek();
  if (first >= 0x40 && first < 0x80) return primitive(reader.byte());
  const type = typeAt(scope, reader.unsigned());
  if (type.kind !== 'value') throw new RangeError('a value has a type that is not a value type');
  return type.type;
}

function readFunctionType(reader: Reader, scope: TypeScope): FunctionType {
  const names: string[] = [];
  const params = Array.from({ length: reader.count() }, () => {
    names.push(reader.name());
    return readValueType(reader, scope);
  });
  return { kind: 'function', params, names, result: readResultType(reader, scope) };
}

/** Reads the type of a function's result; `undefined` where it has none. */
export function readResultType(reader: Reader, scope: TypeScope): ValueType | undefined {
  if (reader.byte() === 0x00) return readValueType(reader, scope);
  if (reader.unsigned() !== 0) throw new UnsupportedError('a function with named results');
  return undefined;
}

/** The declarations in the type of an instance or a component, which have indices of their own. */
function readDeclarations(reader: Reader, outer: TypeScope): Map<string, InstanceTypeExport> {
  let depth = 1;
  for (let next = outer.outer; next !== undefined; next = next.outer) depth++;
  checkDepth(depth, 'types');
  const exports = new Map<string, InstanceTypeExport>();
  const instances: InstanceType[] = [];
  const scope: TypeScope = {
    outer,
    types: [],
    exportedType(instance, name) {
      const found = instances[instance]?.exports.get(name);
      if (found?.sort !== 'type') throw new RangeError(`an instance exports no type ${name}`);
      return found.type;
    },
  };
  for (let count = reader.unsigned(); count > 0; count--) {
    const kind = reader.byte();
    switch (kind) {
      case 0x01:
        scope.types.push(
          readType(reader, scope, () => {
            throw new RangeError('a type defines a resource');
          }),
        );
        break;
      case 0x02:
        readTypeAlias(reader, scope);
        break;
      case 0x03:
      case 0x04: {
        const name = reader.externalName();
        const described = readExternalType(reader, scope, name);
        if (described?.sort === 'type') scope.types.push(described.type);
        if (described?.sort === 'instance') instances.push(described.type);
        if (described !== undefined && kind === 0x04) exports.set(name, described);
        break;
      }
      default:
        throw new UnsupportedError('a core type in an interface');
    }
  }
  return exports;
}

function readTypeAlias(reader: Reader, scope: TypeScope): void {
  const sort = reader.byte();
  if (sort !== 0x03) throw new UnsupportedError(`an alias of sort ${sort} in an interface`);
  if (reader.byte() === 0x02)
    scope.types.push(outerType(scope, reader.unsigned(), reader.unsigned()));
  else scope.types.push(scope.exportedType(reader.unsigned(), reader.name()));
}

/**
 * Reads the type of an import or export.
 *
 * @param name - its name: that of a resource, if it is one and the host provides it.
 * @returns `undefined` for core modules, components and values.
 */
export function readExternalType(
  reader: Reader,
  scope: TypeScope,
  name: string,
): InstanceTypeExport | undefined {
  const sort = reader.byte();
  switch (sort) {
    case 0x00:
      reader.byte();
      reader.unsigned();
      return undefined;
    case 0x01: {
      const type = typeAt(scope, reader.unsigned());
      if (type.kind !== 'function') throw new RangeError(`${name} does not have a function type`);
      return { sort: 'function', type };
    }
    case 0x03:
      if (reader.byte() === 0x00) return { sort: 'type', type: typeAt(scope, reader.unsigned()) };
      return { sort: 'type', type: { kind: 'resource', resource: { kind: 'host', name } } };
    case 0x04:
      reader.unsigned();
      return undefined;
    case 0x05: {
      const type = typeAt(scope, reader.unsigned());
      if (type.kind !== 'instance') throw new RangeError(`${name} does not have an instance type`);
      return { sort: 'instance', type };
    }
    default:
      throw new UnsupportedError(`an import or export of sort ${sort}`);
  }
}

/** The type with an index. */
export function typeAt(scope: TypeScope, index: number): Type {
  const type = scope.types[index];
  if (type === undefined) throw new RangeError(`there is no type ${index}`);
  return type;
}

/** A type of an enclosing component; 0 is the scope itself. */
export function outerType(scope: TypeScope, levels: number, index: number): Type {
  let from: TypeScope | undefined = scope;
  for (let level = 0; level < levels && from !== undefined; level++) from = from.outer;
  if (from === undefined) throw new RangeError('an alias refers to a missing outer scope');
  return typeAt(from, index);
}
