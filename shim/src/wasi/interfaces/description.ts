/** Describes a component's own interfaces for the page, with the names that jco gives them. */
import type { FunctionType, ValueType } from '../../abi/component-types.ts';
import type { Linked } from '../../abi/link.ts';
import { perType } from '../../abi/per-type.ts';
import { camelCase } from '../../abi/wit.ts';
import type { FunctionDescription, InterfacesDescription, Place, ScriptType } from './calls.ts';
import { ProgramError } from '../program.ts';

/** An acronym is one word, so `get-URL` is `getUrl`. */
const keyOf = (name: string): string => camelCase(name.toLowerCase());

const NAME = /^(?:(.*)#)?(?:\[(constructor|method|static)\])?([^.]*)\.?(.*)$/;

/** @throws ProgramError if a function has a type that cannot be passed to the page. */
export function describeInterfaces(
  { imports, exports, resources }: Linked['own'],
  isLibrary: boolean,
): InterfacesDescription {
  return {
    isLibrary,
    imports: Array.from(imports, ([name, type]) => describeFunction(name, type)),
    exports: Array.from(exports, ([name, { type }]) => describeFunction(name, type)),
    classes: Array.from(resources, ([name, { id }]) => ({ ...placeOf(name, true), resource: id })),
  };
}

function placeOf(fullName: string, isClass: boolean): Place {
  const [, from = '', , name = ''] = NAME.exec(fullName) ?? [];
  return { from, name, key: keyOf(isClass ? `-${name}` : name) };
}

function describeFunction(fullName: string, type: FunctionType): FunctionDescription {
  const [, , kind = 'function', , member = ''] = NAME.exec(fullName) ?? [];
  try {
    return {
      ...placeOf(fullName, kind !== 'function'),
      // cast: the pattern allows no others.
      kind: kind as FunctionDescription['kind'],
      member: keyOf(member),
      params: type.params.map((param, i) => ({
        name: keyOf(type.names?.[i] ?? ''),
        type: scriptTypeOf(param),
      })),
      result: type.result && scriptTypeOf(type.result),
    };
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    throw new ProgramError(
      `the function ${fullName} has ${error.message}, which cannot be passed to JavaScript; change its type`,
    );
  }
}

const scriptTypeOf: (type: ValueType) => ScriptType = perType((type): ScriptType => {
  switch (type.kind) {
    case 'list':
      return { kind: 'list', element: scriptTypeOf(type.element) };
    case 'record': {
      const fields = type.fields.map(scriptTypeOf);
      if (type.names === undefined) return { kind: 'tuple', fields };
      return { kind: 'record', fields, keys: type.names.map(keyOf) };
    }
    case 'flags':
      return { kind: 'flags', keys: (type.names ?? []).map(keyOf) };
    case 'variant': {
      const cases = type.cases.map((payload) => payload && scriptTypeOf(payload));
      if (type.form === 'result') return { kind: 'result', tags: ['ok', 'err'], cases };
      if (type.form !== 'option')
        return { kind: type.form ?? 'variant', tags: type.names ?? [], cases };
      // `undefined` could mean either option.
      const kind = cases[1]?.kind === 'nullable' ? 'variant' : 'nullable';
      return { kind, tags: ['none', 'some'], cases };
    }
    case 'own':
    case 'borrow': {
      const { resource } = type;
      if (resource.kind === 'guest')
        return { kind: type.kind, resource: resource.id, isProgramResource: true };
      if (resource.id === undefined) throw new ProgramError(`WASI's resource ${resource.name}`);
      return { kind: type.kind, resource: resource.id, isProgramResource: false };
    }
    case 'unsupported':
      throw new ProgramError(type.name);
    case 'stream':
    case 'future':
    case 'error-context':
      throw new ProgramError(`a ${type.kind}`);
    default:
      return type;
  }
});
