/** The component model's types, as far as calls between components need them. */
import type { CoreDefinition } from './link.ts';

/** A type of values. Tuples are records; options, results and enums are variants. */
export type ValueType =
  | { readonly kind: PrimitiveType }
  | { readonly kind: 'list'; readonly element: ValueType }
  /** A tuple has no `names`. */
  | {
      readonly kind: 'record';
      readonly fields: readonly ValueType[];
      readonly names?: readonly string[];
    }
  | {
      readonly kind: 'variant';
      readonly cases: readonly (ValueType | undefined)[];
      readonly names?: readonly string[];
      readonly form?: 'enum' | 'option' | 'result';
    }
  | { readonly kind: 'flags'; readonly count: number; readonly names?: readonly string[] }
  | ChannelType
  | { readonly kind: 'error-context' }
  | { readonly kind: 'own' | 'borrow'; readonly resource: ResourceType }
  /** Known by name only: nothing of WASI has it. */
  | { readonly kind: 'unsupported'; readonly name: string };

/** The type of a stream or a future. Without `element`, only the number of items is passed. */
export interface ChannelType {
  readonly kind: 'stream' | 'future';
  readonly element: ValueType | undefined;
}

/** The types without parts. */
export type PrimitiveType =
  | 'bool'
  | 's8'
  | 'u8'
  | 's16'
  | 'u16'
  | 's32'
  | 'u32'
  | 's64'
  | 'u64'
  | 'f32'
  | 'f64'
  | 'char'
  | 'string';

/** A resource of the host by its name, which is unique in a version of WASI, or one that a component defines. */
export type ResourceType = HostResource | GuestResource;

/** A resource of the host. */
export interface HostResource {
  readonly kind: 'host';
  readonly name: string;
  /** The key of the imported interface that defines it; set when that import is read. */
  definedBy?: string;
  /** Only a resource of the page has one, from the same count as those of components. */
  id?: number;
}

/** A resource that a component defines; each is an object of its own. */
export interface GuestResource {
  readonly kind: 'guest';
  /** Counts the resources of a program. */
  readonly id: number;
  /** Which component instance defines it. */
  readonly component: number;
  /** The core function that gets the representation when an owned handle is dropped. */
  readonly destructor: CoreDefinition | undefined;
}

/** The type of a function. */
export interface FunctionType {
  readonly kind: 'function';
  readonly params: readonly ValueType[];
  /** Those of the parameters. */
  readonly names?: readonly string[];
  readonly result: ValueType | undefined;
  /** Whether it is an `async` function, which may block. */
  readonly isAsync?: boolean;
}

/** The names of what a type has in it that cannot be passed. */
export function unsupportedParts(type: ValueType | FunctionType | undefined): readonly string[] {
  switch (type?.kind) {
    case 'unsupported':
      return [type.name];
    case 'list':
    case 'stream':
    case 'future':
      return unsupportedParts(type.element);
    case 'record':
      return type.fields.flatMap(unsupportedParts);
    case 'variant':
      return type.cases.flatMap(unsupportedParts);
    case 'function':
      return [...type.params, type.result].flatMap(unsupportedParts);
    default:
      return [];
  }
}

/** Whether values of a type have strings in them, whose encoding then matters. */
export function hasStrings(type: ValueType | FunctionType | undefined): boolean {
  switch (type?.kind) {
    case 'string':
      return true;
    case 'list':
      return hasStrings(type.element);
    case 'record':
      return type.fields.some(hasStrings);
    case 'variant':
      return type.cases.some(hasStrings);
    case 'function':
      return hasStrings(type.result) || type.params.some(hasStrings);
    default:
      return false;
  }
}

/** Whether a type has anything that only the asynchronous ABI can pass or call. */
export function needsAsync(type: ValueType | FunctionType | undefined): boolean {
  switch (type?.kind) {
    case 'stream':
    case 'future':
    case 'error-context':
      return true;
    case 'list':
      return needsAsync(type.element);
    case 'record':
      return type.fields.some(needsAsync);
    case 'variant':
      return type.cases.some(needsAsync);
    case 'function':
      return type.isAsync === true || needsAsync(type.result) || type.params.some(needsAsync);
    default:
      return false;
  }
}
