/** What is generated for WASI 0.3. Its functions are bound by type at run time, so it has no lowers. */
import { fingerprintOf } from '../src/abi/async/signature.ts';
import type { ValueType } from '../src/abi/component-types.ts';
import { P3 } from '../src/abi/link.ts';
import type { WitFunction, WitPackages, WitType } from '../src/abi/wit.ts';
import { toValueType } from './layout.ts';
import { HEADER } from './names.ts';

/** The functions that are not `async` and still have to wait in a browser. */
const waiting = ['exit', 'exit-with-code', 'listen'];

/** Adapts the model to TypeScript, which has one module and so one name space for each package. */
export function withP3Conventions(packages: WitPackages): WitPackages {
  for (const wit of Object.values(packages).flat()) {
    for (const type of wit.types) {
      const isLookupError = wit.name.endsWith('/ip-name-lookup') && type.kind === 'variant';
      if (isLookupError) Object.assign(type, { name: `lookup-${type.name}` });
    }
    for (const functions of [wit.functions, ...Object.values(wit.resources)]) {
      for (const name of waiting)
        if (name in functions) Object.assign(functions[name] ?? {}, { blocking: 'waits' });
    }
  }
  return packages;
}

/** Writes the table by which the types of a program's imports are checked. */
export function emitFingerprints(packages: WitPackages): string {
  const interfaces = Object.values(packages).flat();
  const definedBy = (resource: string): string =>
    `${interfaces.find((wit) => resource in wit.resources)?.name ?? ''}${P3}`;
  const convert = (type: WitType): ValueType => toValueType(type, definedBy);
  const row = (name: string, fn: WitFunction, ...self: ValueType[]): string => {
    const params = [...self, ...Object.values(fn.params).map(convert)];
    const fingerprint = fingerprintOf({
      kind: 'function',
      params,
      result: fn.result && convert(fn.result),
      isAsync: fn.isAsync,
    });
    return `    '${name}': ${fingerprint},`;
  };
  const tables = interfaces.map(({ name, functions, resources }) => {
    const rows = [
      ...Object.entries(functions).map(([key, fn]) => row(key, fn)),
      ...Object.entries(resources).flatMap(([resource, methods]) =>
        Object.entries(methods).map(([key, fn]) =>
          row(`[method]${resource}.${key}`, fn, convert({ kind: 'borrow', resource })),
        ),
      ),
    ];
    return [`  '${name}${P3}': {`, ...rows, '  },'].join('\n');
  });
  return `${HEADER}

/** The fingerprint of each function's type, by interface and name. */
export const fingerprints: Readonly<Record<string, Readonly<Record<string, number>>>> = {
${tables.join('\n')}
};
`;
}
