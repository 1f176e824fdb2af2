/** What JavaScript sees of a component's exports. */

/** What a call rejects with if its function returns the `err` of a WIT `result`. */
export class ComponentError extends Error {
  /** Always `ComponentError`. */
  override readonly name = 'ComponentError';
  /** The value of the `err`. */
  readonly payload: unknown;

  /** An import can throw one to return an `err` with this payload. */
  constructor(payload: unknown, message?: string) {
    super(typeof payload === 'string' ? payload : (message ?? 'see error.payload'));
    this.payload = payload;
  }
}

/**
 * Turns the types that `jco types` declares for a world into those of `node.exports`: functions, methods and
 * constructors return promises, and the component's resources are disposable.
 *
 * @typeParam World - The type of the declared module, or of a part of it such as a class.
 * @typeParam Own - The instances of the component's classes.
 */
export type Remote<World, Own = Instances<World>> = unknown extends World
  ? Untyped
  : World extends (...args: infer Args) => infer Result
    ? (...args: Arguments<Args, Own>) => Promise<Passed<Result, Own>>
    : World extends new (...args: infer Args) => infer Instance
      ? (new (...args: Arguments<Args, Own>) => Promise<Passed<Instance, Own>>) &
          Members<World, Own>
      : Members<World, Own>;

/** The exports of a component whose world has no declarations. */
// oxlint-disable-next-line typescript/no-explicit-any -- only the component knows them
type Untyped = any;

/** `Disposable`, if the project's libraries have it. */
type Disposing = SymbolConstructor extends { readonly dispose: infer Key extends symbol }
  ? Record<Key, () => void>
  : unknown;

/** A list of parameters. */
type Arguments<Args extends unknown[], Own> = { [Index in keyof Args]: Passed<Args[Index], Own> };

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

/** An argument or a result. The page's own objects may have `async` methods. */
type Passed<Type, Own> = Type extends
  | string
  | number
  | bigint
  | boolean
  | ReturnType<() => void>
  | ArrayBufferView
  ? Type
  : Type extends (...args: infer Args) => infer Result
    ? (...args: Args) => Result | Promise<Result>
    : true extends IsOneOf<Type, Own>
      ? Members<Type, Own> & Disposing
      : { [Key in keyof Type]: Passed<Type[Key], Own> };
