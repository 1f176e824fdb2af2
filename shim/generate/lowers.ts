/** Emits the modules of lowers: one for each package, and one that joins them. */
import { camelCase, hostName } from '../src/abi/wit.ts';
import type { WitInterface, WitPackages } from '../src/abi/wit.ts';
import { emitCall, emitDrop } from './calls.ts';
import type { LowerText, Target } from './calls.ts';
import { collectDefinitions, makeTypeText } from './interfaces.ts';
import { HEADER, interfaceName, pascalCase } from './names.ts';
import { ValueCode } from './values.ts';

/**
 * Writes the module of one package's lowers.
 *
 * @returns source text that exports `lower<Package>(guest, memory, world)`.
 */
export function emitLowers(packages: WitPackages, packageName: string): string {
  const usedPackages = new Set([packageName]);
  const typeText = makeTypeText(collectDefinitions(packages), (module, name) => {
    usedPackages.add(module);
    return `${module}.${name}`;
  });
  const values = new ValueCode(resourceKinds(packages), typeText);
  const functions: string[] = [];
  const entries: string[] = [];
  const hosts: string[] = [];
  for (const wit of packages[packageName] ?? []) {
    const add = (coreName: string, text: LowerText): void => {
      functions.push(text.functions);
      entries.push(`    ['${wit.name}#${coreName}', ${text.lower}],`);
    };
    const host = `the${interfaceName(wit.name)}`;
    if (Object.keys(wit.functions).length > 0) {
      hosts.push(`  const ${host} = world['${wit.name}'];`);
    }
    for (const target of targets(wit, host)) add(target.coreName, emitCall(values, target));
    for (const resource of Object.keys(wit.resources)) {
      add(`[resource-drop]${resource}`, emitDrop(values, resource));
    }
  }
  const body = [
    ...(functions.some((text) => text.includes('handles.'))
      ? ['  const handles = guest.handles;']
      : []),
    ...hosts,
    ...values.helpers.values(),
    ...functions,
  ].join('\n\n');
  const imported = (keyword: string, names: readonly string[], module: string): string => {
    const used = names.filter((name) => new RegExp(`\\b${name}\\b`).test(body));
    return used.length === 0
      ? ''
      : `${keyword} { ${used.join(', ')} } from '../abi/${module}.ts';\n`;
  };
  const modules = [...usedPackages].sort();
  return `${HEADER}

${imported('import', ['WitError'], 'errors')}import type { GuestMemory } from '../abi/guest-memory.ts';
${imported('import type', ['GuestSink'], 'guest-sink')}${imported('import', ['DONE', 'WAIT'], 'guest')}import type { Guest } from '../abi/guest.ts';
${imported('import type', ['WaitingCall'], 'guest')}${imported('import', ['caseIndex', 'caseName', 'isSome'], 'lift')}import type { Lower } from '../abi/trampolines.ts';
${modules.map((name) => `import type * as ${name} from './${name}.ts';`).join('\n')}

/** The lowers of wasi:${packageName}, by interface, \`#\` and function. */
export function lower${pascalCase(packageName)}(guest: Guest, memory: GuestMemory, world: ${packageName}.${pascalCase(packageName)}Interfaces): [string, Lower][] {
${body}

  return [
${entries.join('\n')}
  ];
}
`;
}

/**
 * Writes the module that joins all packages' lowers and lists the resource kinds.
 *
 * @param packages - those of the command world.
 * @param all - also those that are loaded on demand, whose handles share the table.
 */
export function emitAllLowers(packages: WitPackages, all: WitPackages): string {
  const names = Object.keys(packages);
  const kinds = resourceKinds(all);
  return `${HEADER}

import type { GuestMemory } from '../abi/guest-memory.ts';
import type { Guest } from '../abi/guest.ts';
import type { Lower } from '../abi/trampolines.ts';
${names.map((name) => `import { lower${pascalCase(name)} } from './lowers-${name}.ts';`).join('\n')}
import type { World } from './world.ts';

/** The WIT name of each resource kind, by its number in the handle table. */
export const resourceKinds: readonly string[] = ${JSON.stringify(kinds)};

/** The names of all interfaces of the command world, without version. */
export const interfaceNames: ReadonlySet<string> = new Set(${JSON.stringify(
    Object.values(packages).flatMap((interfaces) => interfaces.map((wit) => wit.name)),
  )});

/** All lowers for one core module, by interface, \`#\` and function, as in core imports. */
export function lowerAll(guest: Guest, memory: GuestMemory, world: World): Map<string, Lower> {
  return new Map<string, Lower>([
${names.map((name) => `    ...lower${pascalCase(name)}(guest, memory, world),`).join('\n')}
  ]);
}
`;
}

function resourceKinds(packages: WitPackages): string[] {
  return Object.values(packages).flatMap((interfaces) =>
    interfaces.flatMap((wit) => Object.keys(wit.resources)),
  );
}

function targets(wit: WitInterface, host: string): Target[] {
  const methods = Object.entries(wit.resources).flatMap(([resource, functions]) =>
    Object.entries(functions).map(([name, fn]) => ({
      fn,
      coreName: `[method]${resource}.${name}`,
      id: camelCase(`${resource}-${name}`),
      receiver: resource,
      callee: `self.${camelCase(name)}`,
    })),
  );
  const interfaceId = wit.name.slice(wit.name.indexOf('/') + 1);
  const functions = Object.entries(wit.functions).map(([name, fn]) => ({
    fn,
    coreName: name,
    id: camelCase(`${interfaceId}-${hostName(name)}`),
    receiver: undefined,
    callee: `${host}.${hostName(name)}`,
  }));
  return [...methods, ...functions];
}
