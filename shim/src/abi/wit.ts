/**
 * A model of WIT types and functions. The generator reads the `.wit` files into it, and the trace of
 * WASI calls formats values by it.
 */

/** A WIT type. Named types carry their WIT name; the generator emits each one once. */
export type WitType =
  | { readonly kind: 'primitive'; readonly name: PrimitiveName }
  /**
   * A `u64` that the host sees as a number: byte counts, file offsets and nanoseconds, on hot paths
   * where a bigint would be allocated per call. Every value up to `Number.MAX_SAFE_INTEGER` is exact
   * in both directions; a larger parameter arrives rounded, but still above `MAX_SAFE_INTEGER`; a
   * result must be an integer from 0 to 2^64 (exclusive).
   */
  | { readonly kind: 'count' }
  | { readonly kind: 'list'; readonly element: WitType }
  | { readonly kind: 'tuple'; readonly elements: readonly WitType[] }
  | { readonly kind: 'option'; readonly some: WitType }
  | { readonly kind: 'result'; readonly ok: WitType | undefined; readonly err: WitType | undefined }
  | { readonly kind: 'alias'; readonly name: string; readonly type: WitType }
  | { readonly kind: 'record'; readonly name: string; readonly fields: Fields }
  | {
      readonly kind: 'variant';
      readonly name: string;
      readonly cases: Readonly<Record<string, WitType | undefined>>;
    }
  | { readonly kind: 'enum'; readonly name: string; readonly cases: readonly string[] }
  | { readonly kind: 'flags'; readonly name: string; readonly names: readonly string[] }
  | { readonly kind: 'own'; readonly resource: string }
  | { readonly kind: 'borrow'; readonly resource: string }
  | { readonly kind: 'stream' | 'future'; readonly element: WitType | undefined };

/** The primitive types that WASI uses. */
export type PrimitiveName = 'bool' | 'u8' | 'u16' | 'u32' | 'u64' | 's32' | 's64' | 'string';

/** Ordered names and types: of a record's fields or a function's parameters, without `self`. */
export type Fields = Readonly<Record<string, WitType>>;

/**
 * How a function behaves towards the event loop.
 *
 * - `never`: returns at once.
 * - `yields`: returns at once, but programs call it in busy loops while they wait for something
 *   to change, so it gives the event loop a turn when the guest has run for too long.
 * - `waits`: the host returns a value or a promise.
 * - `sometimes`: like `waits`, and yields like `yields`. Not for functions that rely on what the call
 *   before has returned: other stacks of the program run while the event loop has its turn.
 * - `looks`: like `sometimes`, but the turn comes after the call, because others may drop meanwhile what
 *   it was given.
 * - `always`: the host always returns a promise.
 */
export type Blocking = 'never' | 'yields' | 'waits' | 'sometimes' | 'looks' | 'always';

/** A function of an interface or a method of a resource. */
export interface WitFunction {
  /** Parameters after `self`. */
  readonly params: Fields;
  /** The result type, `undefined` for none. */
  readonly result: WitType | undefined;
  /** Whether WIT declares it `async`, which only WASI 0.3 does. */
  readonly isAsync: boolean;
  /** How it behaves towards the event loop. */
  readonly blocking: Blocking;
  /** Whether it reads a clock, which a program may do in a loop instead of sleeping. */
  readonly readsClock?: boolean;
  /** Whether the bytes of its result go through a `ByteSink` (its only list<u8>). */
  readonly sink: boolean;
  /**
   * Which handle every resource in the result becomes a child of: none, the method's receiver, or
   * the first resource of the result tuple (for `accept`, whose streams belong to the new socket).
   */
  readonly children: 'none' | 'of-self' | 'of-first';
}

/** An interface such as `wasi:io/streams`. */
export interface WitInterface {
  /** Package and interface without version, such as `wasi:io/streams`. */
  readonly name: string;
  /** Named types that this interface defines, in order of definition. */
  readonly types: readonly WitType[];
  /** Resources by WIT name, each with its methods by WIT name. */
  readonly resources: Readonly<Record<string, Readonly<Record<string, WitFunction>>>>;
  /** Free functions, `[constructor]RESOURCE` and `[static]RESOURCE.NAME`, by WIT name. */
  readonly functions: Readonly<Record<string, WitFunction>>;
}

/** Interfaces by the name of their package, such as `io`. */
export type WitPackages = Readonly<Record<string, readonly WitInterface[]>>;

/** `keep-alive-count` → `keepAliveCount`. */
export function camelCase(witName: string): string {
  return witName.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/**
 * The name of the host's method for a function: `get-stdin` → `getStdin`, `[constructor]fields` →
 * `newFields`, `[static]fields.from-list` → `fieldsFromList`.
 */
export function hostName(witName: string): string {
  return camelCase(
    witName.replace('[constructor]', 'new-').replace('[static]', '').replace('.', '-'),
  );
}
