/**
 * What the `.wit` files of WASI 0.2 do not say: which functions block, which results are children of
 * a handle, and which `u64` are numbers.
 *
 * How WIT becomes TypeScript in the generated host interfaces:
 *
 * - Names: methods, fields and parameters in camelCase, types in PascalCase (the resource `error`
 *   becomes `IoError`).
 * - `bool` → boolean, `u8`…`u32`, `s32` → number, `u64` → bigint, `string` → string (always valid
 *   Unicode). Byte counts, file offsets and the clocks' nanoseconds, marked `count`, → number: exact
 *   up to `Number.MAX_SAFE_INTEGER`, and every larger parameter arrives as a number above it.
 * - `list<u8>` parameter → a `Uint8Array` view of guest memory, valid only until the host function
 *   returns or first awaits: copy what must live longer. Functions marked `sink` put the bytes of
 *   their result into a `ByteSink` and return the rest; other `list<u8>` results are returned.
 * - `list<T>` → array, `tuple` → array, `option<T>` → `T | undefined`, `enum` → its case's name,
 *   `flags` → bit mask, `variant` → `{ tag, val }`, `record` → object.
 * - A function with a `result<T, E>` returns `T` or throws `new WitError(e)`, with `undefined` where
 *   there is no `E`. Anywhere else a result is a variant of `ok` and `err`. `new Trap(reason)` traps;
 *   anything else that is thrown is a bug of the host and traps with its message.
 * - A resource is an object that implements its interface. The object returned for `own<R>` belongs
 *   to the handle table, which calls its `[Symbol.dispose]()`, if it has one, when the guest drops
 *   the handle or the program ends. Never return the same object for two handles. The table knows
 *   parents and children; dropping a parent first traps. An `own<R>` parameter leaves the table and
 *   belongs to the host function.
 * - Free functions, constructors and static functions are methods of one object per interface, in a
 *   record by interface name without version.
 * - A function that may block returns `T | Promise<T>`: it is called once per guest call, and a
 *   promise suspends the guest until it settles.
 */
import type { Fields, WitFunction, WitInterface, WitPackages, WitType } from '../src/abi/wit.ts';

type Convention = Partial<Pick<WitFunction, 'blocking' | 'readsClock' | 'sink' | 'children'>>;

/**
 * Patterns for `RESOURCE.METHOD` and `INTERFACE.FUNCTION`. A function gets every row that matches it,
 * later rows last. By default it never blocks and returns no children.
 */
const conventions: readonly (readonly [RegExp, Convention])[] = [
  [/\.subscribe$/, { children: 'of-self' }],

  [/^pollable\.ready$/, { blocking: 'yields' }],
  [/^(pollable\.block|poll\.poll)$/, { blocking: 'looks' }],
  [/^(in|out)put-stream\.(?!subscribe)/, { blocking: 'sometimes' }],
  [/^input-stream\.(blocking-)?read$/, { sink: true }],
  [/^output-stream\.check-write$/, { blocking: 'yields' }],
  // They use the permit that check-write has just given.
  [/^output-stream\.write(-zeroes)?$/, { blocking: 'waits' }],

  [/-clock\.now$/, { readsClock: true }],
  [/\.get-(insecure-)?random-bytes$/, { sink: true }],
  [/^exit\./, { blocking: 'always' }],

  [/^(descriptor|directory-entry-stream)\./, { blocking: 'sometimes' }],
  [/^descriptor\.(.*-via-stream|advise|get-flags|get-type|is-same-object)$/, { blocking: 'never' }],
  [/^descriptor\.read$/, { sink: true }],

  // Programs repeat these until they stop failing with `would-block`.
  [
    /\.(finish-(bind|connect)|accept|receive|check-send|resolve-next-address)$/,
    { blocking: 'yields' },
  ],
  [/^tcp-socket\.finish-listen$/, { blocking: 'sometimes' }],
  [/^(tcp-socket\.finish-connect|udp-socket\.stream)$/, { children: 'of-self' }],
  [/^tcp-socket\.accept$/, { children: 'of-first' }],

  [/^(incoming-body\.stream|outgoing-body\.write)$/, { children: 'of-self' }],
  [/^(outgoing-body\.finish|response-outparam\.set)$/, { blocking: 'waits' }],
  [/^future-(trailers|incoming-response)\.get$/, { blocking: 'yields' }],
];

/** Aliases of `u64` that are counts in the interface that defines them. */
const countAliases = new Set(['filesize', 'instant', 'duration']);

/** Whether a plain `u64` of a function is a count. */
function isCount(wit: WitInterface, parameter?: string): boolean {
  return wit.name === 'wasi:io/streams' || parameter === 'len';
}

/** Applies the conventions to the packages of WASI 0.2. */
export function withConventions(packages: WitPackages): WitPackages {
  const unused = new Set(conventions);
  // Named types keep their identity, by which the emitters find their definitions.
  const converted = new Map<WitType, WitType>();

  const convert = (type: WitType, wit: WitInterface, counts: boolean): WitType => {
    const inner = (part: WitType): WitType => convert(part, wit, counts);
    const optional = (part: WitType | undefined): WitType | undefined => part && inner(part);
    switch (type.kind) {
      case 'primitive':
        return counts && type.name === 'u64' ? { kind: 'count' } : type;
      case 'list':
        return { ...type, element: inner(type.element) };
      case 'tuple':
        return { ...type, elements: type.elements.map(inner) };
      case 'option':
        return { ...type, some: inner(type.some) };
      case 'result':
        return { ...type, ok: optional(type.ok), err: optional(type.err) };
      case 'alias':
        if (!countAliases.has(type.name)) {
          return once(type, () => ({ ...type, type: inner(type.type) }));
        }
        // Elsewhere they are settings, which a program must read back exactly.
        if (!wit.types.includes(type)) return type.type;
        return once(type, () => ({ ...type, type: { kind: 'count' } }));
      case 'record':
        return once(type, () => ({ ...type, fields: mapValues(type.fields, inner) }));
      case 'variant':
        return once(type, () => ({ ...type, cases: mapValues(type.cases, optional) }));
      default:
        return type;
    }
  };
  const once = (type: WitType, make: () => WitType): WitType => {
    const result = converted.get(type) ?? make();
    converted.set(type, result);
    return result;
  };

  const convertInterface = (wit: WitInterface): WitInterface => {
    const functions = (owner: string, all: WitInterface['functions']): WitInterface['functions'] =>
      mapValues(all, (fn, name) => {
        const params: Fields = mapValues(fn.params, (type, parameter) =>
          convert(type, wit, isCount(wit, parameter)),
        );
        const qualified = name.startsWith('[static]') ? name.slice(8) : `${owner}.${name}`;
        let result = { ...fn, params, result: fn.result && convert(fn.result, wit, isCount(wit)) };
        for (const row of conventions.filter(([pattern]) => pattern.test(qualified))) {
          unused.delete(row);
          result = { ...result, ...row[1] };
        }
        return result;
      });
    return {
      name: wit.name,
      types: wit.types.map((type) => convert(type, wit, false)),
      resources: mapValues(wit.resources, (methods, name) => functions(name, methods)),
      functions: functions(wit.name.slice(wit.name.indexOf('/') + 1), wit.functions),
    };
  };

  const result = mapValues(packages, (interfaces) => interfaces.map(convertInterface));
  for (const [pattern] of unused) throw new Error(`no function of WASI matches ${pattern.source}`);
  return result;
}

function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}
