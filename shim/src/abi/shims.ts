/**
 * A module's imports need the memory that it is about to export. wit-component breaks that circle by
 * two more modules: a shim, whose functions call through a table, and a fix-up, which fills the table
 * once the memory exists. Host functions find their memory when they are called, so they can be
 * imported without that detour, which would make every call slower.
 */
import { importOf, type CoreDefinition, type ModuleInstance } from './link.ts';

/** A function by its place in the table, and the table. */
const SLOT_NAME = /^\d+$/;
const TABLE = '$imports';

/** What stands behind the functions of the shims among some instances. */
export class Shims {
  readonly #behind = new Map<ModuleInstance, Map<string, CoreDefinition>>();
  readonly #fixups = new Map<ModuleInstance, ModuleInstance>();

  constructor(instances: readonly ModuleInstance[]) {
    for (const instance of instances) {
      const shim = shimFixedBy(instance);
      if (shim === undefined) continue;
      const slots = new Map<string, CoreDefinition>();
      for (const { module, name } of instance.module.imports) {
        if (SLOT_NAME.test(name)) slots.set(name, importOf(instance, module, name));
      }
      this.#behind.set(shim, slots);
      this.#fixups.set(instance, shim);
    }
  }

  /** What a definition is in the end, whether or not it exists already when it is imported. */
  follow(definition: CoreDefinition): CoreDefinition {
    if (definition.kind !== 'export') return definition;
    const target = this.#behind.get(definition.instance)?.get(definition.name);
    if (target?.kind !== 'export') return target ?? definition;
    const passed = new Set<CoreDefinition>();
    let current: CoreDefinition = definition;
    // A slot may lead back to itself.
    while (current.kind === 'export' && !passed.has(current)) {
      passed.add(current);
      current = this.#behind.get(current.instance)?.get(current.name) ?? current;
    }
    return current;
  }

  /** What can be imported in place of a definition. */
  bypass(definition: CoreDefinition): CoreDefinition {
    const target = this.follow(definition);
    // Another module's function may not exist yet: that is what the shim is for.
    return target.kind === 'export' ? definition : target;
  }

  /** Whether nothing is left to do for an instance: it is part of a shim that is bypassed. */
  isIdle(instance: ModuleInstance): boolean {
    const shim = this.#fixups.get(instance) ?? instance;
    const slots = this.#behind.get(shim);
    if (slots === undefined) return false;
    for (const [fixup, fixed] of this.#fixups) {
      if (fixed === shim && fixup.module.start !== undefined) return false;
    }
    return [...slots.values()].every((slot) => this.follow(slot).kind !== 'export');
  }
}

/** The shim whose table an instance fills, if that is what it is for. */
function shimFixedBy(instance: ModuleInstance): ModuleInstance | undefined {
  const { imports, exports } = instance.module;
  const table = imports.find(({ name }) => name === TABLE);
  if (table === undefined || exports.length > 0) return undefined;
  if (!imports.every(({ name }) => SLOT_NAME.test(name) || [TABLE, '_initialize'].includes(name))) {
    return undefined;
  }
  const definition = importOf(instance, table.module, TABLE);
  if (definition.kind !== 'export' || definition.name !== TABLE) return undefined;
  const { module } = definition.instance;
  const isShim =
    module.imports.length === 0 &&
    module.exports.every((name) => name === TABLE || SLOT_NAME.test(name));
  return isShim ? definition.instance : undefined;
}
