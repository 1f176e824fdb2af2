/** Finds the functions that a component imports in the option `imports`. */
import type { FunctionDescription } from '../wasi/interfaces/calls.ts';
import { memberOf } from './values.ts';

/** An import, as the page calls it. */
export type Import = (args: unknown[]) => unknown;

/** A mistake of the page, which must not reach the program as the `err` of a result. */
export class MissingMethod extends TypeError {}

/** How messages name a function. */
export function titleOf({ kind, key, member }: FunctionDescription): string {
  if (kind === 'constructor') return `new ${key}`;
  return kind === 'function' ? key : `${key}.${member}`;
}

const withoutVersion = (name: string): string => name.replace(/@.*/, '');

/** @throws Error that names the imports that are missing. */
export function findImports(wanted: readonly FunctionDescription[], given: unknown): Import[] {
  const thenable = wanted.find(({ kind, member }) => kind === 'method' && member === 'then');
  if (thenable !== undefined) {
    throw new Error(
      `the program imports ${titleOf(thenable)}, whose objects JavaScript would take for promises; rename that method`,
    );
  }
  const found = wanted.map((each) => findImport(each, given));
  const missing = wanted.filter((_, index) => found[index] === undefined);
  const [first] = missing;
  if (first === undefined) return found.filter((each) => each !== undefined);
  const names = missing.map((each) => titleOf(each) + (each.from && ` of ${each.from}`));
  const place = first.from ? `'${withoutVersion(first.from)}': { ${first.key} }` : first.key;
  const witName = first.from || first.name;
  throw new Error(
    `the program imports ${names.join(', ')}, which spawn was not given; pass imports: { ${place} }, ` +
      `or compose the program with a component that exports ${witName}`,
  );
}

/** The function or class itself, and the object that has it. */
function locate({ from, name, key }: FunctionDescription, given: unknown): [unknown, unknown] {
  if (from !== '') {
    const owner = memberOf(given, from) ?? memberOf(given, withoutVersion(from));
    return [memberOf(owner, key), owner];
  }
  // jco takes each import of the world itself for a module with a default export.
  const named = memberOf(given, name);
  return [memberOf(named, 'default') ?? memberOf(given, key) ?? named, given];
}

function findImport(description: FunctionDescription, given: unknown): Import | undefined {
  const { kind, member } = description;
  // The objects need no class, and each may have its methods as fields.
  if (kind === 'method') {
    return ([self, ...args]) => {
      const method = memberOf(self, member);
      if (typeof method !== 'function')
        throw new MissingMethod(`the object has no method ${member}`);
      return Reflect.apply(method, self, args) as unknown;
    };
  }
  const [named, owner] = locate(description, given);
  const [callee, self] = kind === 'static' ? [memberOf(named, member), named] : [named, owner];
  if (typeof callee !== 'function') return undefined;
  if (kind === 'constructor') return (args) => Reflect.construct(callee, args) as unknown;
  return (args) => Reflect.apply(callee, self, args) as unknown;
}
