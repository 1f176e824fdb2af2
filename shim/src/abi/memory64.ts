/** Finds the functions that pass values through a 64-bit memory, whose pointers the shim cannot follow. */
import { flatten, MAX_FLAT_PARAMS } from './canonical.ts';
import {
  componentSections,
  skipCoreImportType,
  skipLimits,
  type ModuleOutline,
} from './component.ts';
import { unsupportedParts, type FunctionType, type ValueType } from './component-types.ts';
import type { CanonicalOptions, CoreDefinition, LiftedFunction, Linked } from './link.ts';
import { externalKind } from './module-builder.ts';
import { UnsupportedError } from './read-types.ts';
import { section } from './wasm-encoder.ts';

/** In the flags of a memory's limits. */
const HAS_64_BITS = 4;

/**
 * @param uses - what the program imports, and the exports that the host calls
 * @throws UnsupportedError if one of them passes values through a 64-bit memory.
 */
export function refuseMemory64(
  binaries: Linked['binaries'],
  uses: readonly (CoreDefinition | LiftedFunction)[],
): void {
  const known = new Map<ModuleOutline, ReadonlySet<string>>();
  const is64 = ({ memory }: CanonicalOptions): boolean => {
    if (memory?.kind !== 'export') return false;
    const { module } = memory.instance;
    const names = known.get(module) ?? exportedMemories64(binaries.get(module));
    known.set(module, names);
    return names.has(memory.name);
  };
  const passes = (use: CoreDefinition | LiftedFunction): boolean => {
    if (use.kind === 'builtin') return is64(use.options);
    if (use.kind === 'call')
      return passes(use.callee) || (is64(use.options) && needsMemory(use.callee.type));
    return 'options' in use && is64(use.options) && needsMemory(use.type);
  };
  if (uses.some(passes))
    throw new UnsupportedError('a 64-bit memory (wasm64) to pass values', 'build it for wasm32');
}

function needsMemory(type: FunctionType): boolean {
  // Such a function is refused for its type.
  if (unsupportedParts(type).length > 0) return false;
  const { params, result } = type;
  return (
    params.some(hasPointers) ||
    params.flatMap(flatten).length > MAX_FLAT_PARAMS ||
    (result !== undefined && flatten(result).length > 1)
  );
}

function hasPointers(type: ValueType | undefined): boolean {
  if (type?.kind === 'record') return type.fields.some(hasPointers);
  if (type?.kind === 'variant') return type.cases.some(hasPointers);
  return type?.kind === 'string' || type?.kind === 'list';
}

/** The names under which a core module exports 64-bit memories, whether it defines or imports them. */
function exportedMemories64(binary = new Uint8Array(0)): ReadonlySet<string> {
  const flags: number[] = [];
  const names = new Set<string>();
  for (const { id, contents } of componentSections(binary)) {
    if (id !== section.import && id !== section.memory && id !== section.export) continue;
    for (let count = contents.unsigned(); count > 0; count--) {
      if (id === section.export) {
        const [name, kind, index] = [contents.name(), contents.byte(), contents.unsigned()];
        if (kind === externalKind.memory && ((flags[index] ?? 0) & HAS_64_BITS) !== 0)
          names.add(name);
        continue;
      }
      if (id === section.import) {
        contents.name();
        contents.name();
        if (contents.peek() !== externalKind.memory) {
          skipCoreImportType(contents);
          continue;
        }
        contents.byte();
      }
      flags.push(contents.peek());
      skipLimits(contents);
    }
  }
  return names;
}
