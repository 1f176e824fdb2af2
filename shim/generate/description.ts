/** Emits the model of some packages as a module, for code that needs WIT types at run time. */
import type { WitPackages } from '../src/abi/wit.ts';
import { HEADER } from './names.ts';

/**
 * Writes a module that exports `packages`. Equal types and functions are written once, because the
 * worker contains this module.
 */
export function emitDescription(packages: WitPackages): string {
  const constants = new Map<string, string>();
  const declarations: string[] = [];
  const emit = (value: unknown): string => {
    if (value === undefined) return 'undefined';
    if (typeof value !== 'object' || value === null) return JSON.stringify(value);
    if (Array.isArray(value)) return `[${value.map(emit).join(', ')}]`;
    const members = Object.entries(value).map(([key, member]) => `'${key}': ${emit(member)}`);
    const text = `{ ${members.join(', ')} }`;
    const type = 'kind' in value ? 'WitType' : 'blocking' in value ? 'WitFunction' : undefined;
    if (type === undefined) return text;
    const name = constants.get(text) ?? `wit${constants.size}`;
    if (!constants.has(text)) declarations.push(`const ${name}: ${type} = ${text};`);
    constants.set(text, name);
    return name;
  };
  const root = emit(packages);
  return `${HEADER}

import type { WitFunction, WitPackages, WitType } from '../abi/wit.ts';

${declarations.join('\n')}

/** The interfaces, by package. */
export const packages: WitPackages = ${root};
`;
}
