/** The type of the option `imports`, for a world that jco has declared. */
import type { Parts, Passed } from './remote.ts';

/**
 * Checks the option `imports`, as in `imports: { … } satisfies Imports<ImportObject>`. Functions may be `async`,
 * and receive a `map` as an array of pairs. Write all interfaces with their versions, or all without.
 *
 * @typeParam Declared - The `ImportObject` of `jco types --instantiation`, or an object type with the `typeof` of
 *   each interface's module under the interface's name. To check a single interface, pass its `typeof`.
 */
export type Imports<Declared> = '_util' extends keyof Declared
  ? "a world's module declares only exports; use the ImportObject of jco types --instantiation"
  : | Styled<Declared, 'jco'>
    | Styled<Declared, 'unversioned'>
    | Styled<Declared, 'camel'>
    | Styled<Declared, 'unversioned' | 'camel'>;

/** A choice for each import would make a union whose size is exponential in their number. */
type Style = 'jco' | 'unversioned' | 'camel';

/** The imports in one style of names. WASI, and what has only types, need not be given. */
type Styled<Declared, Names extends Style> = {
  [
    Key in keyof Declared as true extends IsNeeded<Key, Declared[Key]>
      ? Name<Key, Declared[Key], Names>
      : never
  ]: Member<Key, Declared[Key], Names>;
} & {
  [
    Key in keyof Declared as true extends IsNeeded<Key, Declared[Key]>
      ? never
      : Name<Key, Declared[Key], Names>
  ]?: unknown;
};

type Wasi =
  `wasi:${'cli' | 'clocks' | 'filesystem' | 'http' | 'io' | 'random' | 'sockets'}/${string}`;

type Callable = ((...args: never) => unknown) | (new (...args: never) => unknown);

/**
 * `true` is in it if a member has a function, a constructor or a static function. TypeScript gives a module that it
 * takes for CommonJS a `default`, which is the module again.
 */
type IsNeeded<Key, Part> = Key extends Wasi | 'prototype'
  ? never
  : Part extends Callable
    ? true
    : Key extends 'default'
      ? never
      : { [Inner in keyof Part]: IsNeeded<Inner, Part[Inner]> }[keyof Part];

/** jco declares a function of the world itself as a module with only a default export. */
type IsWorldFunction<Key, Part> = Key extends `${string}:${string}`
  ? false
  : [keyof Part, 'default'] extends ['default', keyof Part]
    ? true
    : false;

type Name<Key, Part, Names extends Style> = Key extends `${infer Bare}@${string}`
  ? 'unversioned' extends Names
    ? Bare
    : Key
  : ['camel', IsWorldFunction<Key, Part>] extends [Names, true]
    ? CamelCase<Lowercase<Key & string>>
    : Key;

/** A function, a class, or an interface. */
type Member<Key, Part, Names extends Style> = Part extends (...args: never) => unknown
  ? Passed<Part, never, 'sent'>
  : Part extends new (...args: infer Args) => infer Instance
    ? Constructor<Args, Instance> & Styled<Omit<Part, 'prototype'>, 'jco'>
    : IsWorldFunction<Key, Part> extends true
      ? | Passed<Part[keyof Part], never, 'sent'>
        | ('camel' extends Names ? never : Styled<Part, 'jco'>)
      : Styled<Part, 'jco'>;

type Constructor<Args extends unknown[], Instance> = new (
  ...args: Parts<Args, never, 'received'>
) => Passed<Instance, never, 'sent'>;

type CamelCase<Text extends string> = Text extends `${infer First}-${infer Rest}`
  ? `${First}${Capitalize<CamelCase<Rest>>}`
  : Text;
