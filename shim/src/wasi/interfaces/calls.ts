/**
 * What a page and a worker tell each other about a component's own WIT interfaces. Values have the form of
 * the canonical ABI, with a typed array for each list of numbers. Only the page converts them.
 */
import type { Value } from '../../abi/canonical.ts';
import type { PrimitiveType } from '../../abi/component-types.ts';

/** A type, with the names that JavaScript uses. */
export type ScriptType =
  | { readonly kind: PrimitiveType }
  | { readonly kind: 'list'; readonly element: ScriptType }
  | { readonly kind: 'tuple'; readonly fields: readonly ScriptType[] }
  | {
      readonly kind: 'record';
      readonly fields: readonly ScriptType[];
      readonly keys: readonly string[];
    }
  | { readonly kind: 'flags'; readonly keys: readonly string[] }
  | VariantType
  | HandleType;

/** `nullable` is an option that JavaScript has as its value or `undefined`. Other options have tags. */
export interface VariantType {
  readonly kind: 'variant' | 'enum' | 'nullable' | 'result';
  readonly tags: readonly string[];
  readonly cases: readonly (ScriptType | undefined)[];
}

/** Its values are objects with a `value`: the program's representation, or the page's number for its object. */
export interface HandleType {
  readonly kind: 'own' | 'borrow';
  /** The number of the resource type. */
  readonly resource: number;
  readonly isProgramResource: boolean;
}

/** Where an import or export is. */
export interface Place {
  /** The name of the interface, with its version; empty for a member of the world itself. */
  readonly from: string;
  /** The WIT name of the function, or of the resource that it belongs to. */
  readonly name: string;
  /** The same name in JavaScript. */
  readonly key: string;
}

/** A function that is imported or exported. */
export interface FunctionDescription extends Place {
  readonly kind: 'function' | 'constructor' | 'method' | 'static';
  /** The key of a method or static function. */
  readonly member: string;
  readonly params: readonly { readonly name: string; readonly type: ScriptType }[];
  readonly result: ScriptType | undefined;
}

/** A component's own interfaces. Messages name a function by its index. */
export interface InterfacesDescription {
  /** Whether it has no `main` of WASI, and waits for calls. */
  readonly isLibrary: boolean;
  readonly imports: readonly FunctionDescription[];
  readonly exports: readonly FunctionDescription[];
  /** The resources that it exports. */
  readonly classes: readonly (Place & { readonly resource: number })[];
}

/** A message in either direction. */
export type CallMessage =
  | {
      readonly type: 'call';
      readonly id: number;
      readonly index: number;
      readonly args: readonly Value[];
      /** For an import: the call of the page that waits for it, or 0. */
      readonly parent?: number;
    }
  | { readonly type: 'return'; readonly id: number; readonly value: Value | undefined }
  /** An import has failed, which ends the program. */
  | { readonly type: 'throw'; readonly id: number; readonly problem: string }
  /** The sender has dropped a resource of the receiver. */
  | { readonly type: 'drop'; readonly resource: number; readonly value: number };

/** The page answers the worker's description as a call with this id, before the program runs. */
export const LINK_ID = 0;

/** Posts a message, and moves these buffers with it. */
export type PostCall = (message: CallMessage, transfer?: Transferable[]) => void;

/** Smaller buffers are copied faster than they are moved, and many of them take quadratic time. */
const LEAST_MOVED_BYTES = 32 * 1024;

/** Adds a list's buffer, which nothing else may use, to those that are moved if that is faster. */
export function offerBuffer(list: ArrayBufferView<ArrayBuffer>, transfer: Transferable[]): void {
  if (list.byteLength >= LEAST_MOVED_BYTES) transfer.push(list.buffer);
}
