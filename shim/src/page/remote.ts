/** What JavaScript sees of a component's exports. */
import { payloadText } from '../interfaces/payload-text.ts';

/** What a call rejects with if its function returns the `err` of a WIT `result`. Its message shows the payload. */
export class ComponentError extends Error {
  /** Always `ComponentError`. */
  override readonly name = 'ComponentError';
  /** The value of the `err`. */
  readonly payload: unknown;

  /** An import can throw one to return an `err` with this payload. */
  constructor(payload: unknown, message?: string) {
    super(
      typeof payload === 'string'
        ? payload
        : (message ?? payloadText(payload) ?? 'see error.payload'),
    );
    this.payload = payload;
  }
}

/**
 * Turns the types that `jco types` declares for a world into those of `node.exports`: functions, methods and
 * constructors return promises, and the component's resources are disposable. A `map` that you pass is a `Map` or an
 * array of pairs, and one that you receive is an array of pairs.
 *
 * @typeParam World - The type of the declared module, or of a part of it such as a class.
 * @typeParam Own - The instances of the component's classes.
 */
export type Remote<World, Own = Instances<World>> = unknown extends World
  ? Untyped
  : World extends (...args: infer Args) => infer Result
    ? (...args: Parts<Args, Own, 'sent'>) => Promise<Passed<Result, Own, 'received'>>
    : World extends new (...args: infer Args) => infer Instance
      ? (new (...args: Parts<Args, Own, 'sent'>) => Promise<Passed<Instance, Own, 'received'>>) &
          Members<World, Own>
      : Members<World, Own>;

/** The exports of a component whose world has no declarations. */
// oxlint-disable-next-line typescript/no-explicit-any -- only the component knows them
type Untyped = any;

/** `Disposable`, if the project's libraries have it. */
type Disposing = SymbolConstructor extends { readonly dispose: infer Key extends symbol }
  ? Record<Key, () => void>
  : unknown;

/** Whether JavaScript sends a value to the component, or receives it. */
type Direction = 'sent' | 'received';

/** The items of a list, or the members of an object. */
export type Parts<Whole, Own, Way extends Direction> = {
  [Key in keyof Whole]: Passed<Whole[Key], Own, Way>;
};

/** The members of an interface or class. `_util` is a part of jco's own runtime. */
type Members<Owner, Own> = {
  [Key in keyof Owner as Exclude<Key, 'prototype' | '_util' | symbol>]: Remote<Owner[Key], Own>;
};

/** The instances of the classes in a world. jco gives some classes a private constructor. */
type Instances<Part> = Part extends (...args: never) => unknown
  ? never
  : Part extends { prototype: infer Instance }
    ? Instance
    : { [Key in keyof Part]: Instances<Part[Key]> }[keyof Part];

/** `true` is in it if a type is one of these. */
type IsOneOf<Type, Types> = Types extends Type ? ([Type] extends [Types] ? true : never) : never;

/** The values without parts. */
type Plain = string | number | bigint | boolean | ReturnType<() => void> | ArrayBufferView;

/** An argument or a result. */
export type Passed<Type, Own, Way extends Direction> = Type extends Plain
  ? Type | ([Type, Way] extends [Uint8Array, 'sent'] ? Uint8ClampedArray : never)
  : Type extends ReadonlyMap<infer Key, infer Item>
    ? Way extends 'sent'
      ? | ReadonlyMap<Key, Passed<Item, Own, Way>>
        | readonly (readonly [Key, Passed<Item, Own, Way>])[]
      : [Key, Passed<Item, Own, Way>][]
    : Type extends (...args: infer Args) => infer Result
      ? PageFunction<Parts<Args, Own, 'received'>, Passed<Result, Own, Way>, HasObject<Args>>
      : true extends IsOneOf<Type, Own>
        ? Members<Type, Own> & Disposing
        : { [Key in keyof Type]: Passed<Type[Key], Own, Way> };

/** A function that the component calls. It may be `async`, and may return anything if WIT gives it no result. */
type PageFunction<Args extends unknown[], Result, TakesObject> = [Result] extends [
  ReturnType<() => void>,
]
  ? Signature<Args, void, TakesObject> | Signature<Args, Promise<void>, TakesObject>
  : Signature<Args, Result | Promise<Result>, TakesObject>;

/**
 * The page gets its own objects back, so a parameter may name a class with more members than WIT declares.
 * TypeScript allows that only for a method.
 */
type Signature<Args extends unknown[], Result, TakesObject> = true extends TakesObject
  ? { method(...args: Args): Result }['method']
  : (...args: Args) => Result;

/** `true` is in it if a value contains a resource's object, which has methods or no members. */
type HasObject<Type> = Type extends Plain
  ? never
  : Type extends readonly (infer Item)[]
    ? HasObject<Item>
    : Type extends ReadonlyMap<unknown, infer Item>
      ? HasObject<Item>
      : [keyof Type] extends [never]
        ? true
        : HasObject<Type[keyof Type]>;
