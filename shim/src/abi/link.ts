/**
 * Follows a component, and the components inside, down to core modules: which are instantiated, in
 * which order, and what each of their imports is. Everything is known before anything runs.
 */
import { builtins, type BuiltinName } from './builtin-codes.ts';
import { componentSections, readOutline, type ModuleOutline, type Reader } from './component.ts';
import {
  hasStrings,
  needsAsync,
  unsupportedParts,
  type FunctionType,
  type GuestResource,
  type ResourceType,
  type ValueType,
} from './component-types.ts';
import { refuseMemory64 } from './memory64.ts';
import {
  checkDepth,
  outerType,
  readExternalType,
  readResultType,
  readType,
  typeAt,
  UnsupportedError,
  type InstanceType,
  type InstanceTypeExport,
  type Type,
  type TypeScope,
} from './read-types.ts';
import type { ThreadFunction } from './threads.ts';
import { valueType } from './wasm-encoder.ts';

/** How strings lie in a program's memory. */
export type StringEncoding = 'utf8' | 'utf16' | 'latin1+utf16';

/** What a module is given as an import, or a component takes from a module. */
export type CoreDefinition =
  /** An export of a module's instance. */
  | { readonly kind: 'export'; readonly instance: ModuleInstance; readonly name: string }
  /** A function of the host, by {@link interfaceKey}, `#` and name. */
  | {
      readonly kind: 'host';
      readonly name: string;
      readonly type: FunctionType;
      readonly component: number;
      readonly options: CanonicalOptions;
    }
  /** A function of another component. */
  | {
      readonly kind: 'call';
      readonly callee: LiftedFunction;
      readonly component: number;
      readonly options: CanonicalOptions;
    }
  /** A built-in function for threads. */
  | {
      readonly kind: 'thread';
      readonly name: ThreadFunction;
      readonly component: number;
      /** Has the functions in which new threads start. */
      readonly table: CoreDefinition | undefined;
      readonly isCancellable: boolean;
    }
  | Builtin
  /** Makes a handle of a resource, drops one, or tells what it stands for. */
  | {
      readonly kind: 'new' | 'drop' | 'representation';
      readonly resource: ResourceType;
      readonly component: number;
    };

/** A built-in function of the asynchronous ABI. */
export interface Builtin {
  readonly kind: 'builtin';
  readonly name: BuiltinName;
  readonly component: number;
  readonly options: CanonicalOptions;
  /** The stream's or future's type, or the result's for `task.return`. */
  readonly type: ValueType | undefined;
  readonly isCancellable: boolean;
  /** The slot of `context.get` and `context.set`. */
  readonly slot: number;
}

/** How values go between a component and its module. */
export interface CanonicalOptions {
  readonly memory: CoreDefinition | undefined;
  readonly realloc: CoreDefinition | undefined;
  readonly postReturn: CoreDefinition | undefined;
  /** `undefined` where there are no strings and the default is in force. */
  readonly encoding: StringEncoding | undefined;
  readonly isAsync?: boolean;
  readonly callback?: CoreDefinition | undefined;
}

/** The options of a function that passes only numbers. */
export const noOptions: CanonicalOptions = {
  memory: undefined,
  realloc: undefined,
  postReturn: undefined,
  encoding: undefined,
};

/** A core function as a function of its component. */
export interface LiftedFunction {
  readonly kind: 'lifted';
  readonly core: CoreDefinition;
  readonly type: FunctionType;
  readonly component: number;
  readonly options: CanonicalOptions;
}

/** A module to be instantiated. */
export interface ModuleInstance {
  readonly kind: 'module';
  readonly module: ModuleOutline;
  /** By module name. */
  readonly imports: ReadonlyMap<string, CoreInstance>;
  /** Which component instance it belongs to; each has handles of its own. */
  readonly component: number;
}

/** What a module name stands for: another module's instance, or definitions put together. */
export type CoreInstance = ModuleInstance | ReadonlyMap<string, CoreDefinition>;

/** A component taken apart. */
export interface Linked {
  /** In order of instantiation. */
  readonly instances: readonly ModuleInstance[];
  /** The modules themselves. */
  readonly binaries: ReadonlyMap<ModuleOutline, Uint8Array<ArrayBuffer>>;
  /** How many component instances there are. */
  readonly components: number;
  /** By component instance: the one that instantiates it. */
  readonly parents: readonly (number | undefined)[];
  /** Whether it runs with the asynchronous ABI. */
  readonly isAsync: boolean;
  /** The functions that the component exports, by name, after {@link interfaceKey} and `#` if in one. */
  readonly exports: ReadonlyMap<string, LiftedFunction>;
  /** The function that handles a request, or else `wasi:cli/run`. A library has neither. */
  readonly run: LiftedFunction | undefined;
  readonly isHandler: boolean;
  readonly own: OwnInterfaces;
}

/** What a component imports and exports beside WASI, by name, after the interface and `#` if in one. */
export interface OwnInterfaces {
  readonly imports: ReadonlyMap<string, FunctionType>;
  readonly exports: ReadonlyMap<string, LiftedFunction>;
  /** Those that it defines and exports. */
  readonly resources: ReadonlyMap<string, GuestResource>;
}

/** A function of the host. */
interface HostFunction {
  readonly kind: 'host';
  readonly name: string;
  readonly type: FunctionType;
}

/** A component that has yet to be instantiated. */
interface ComponentDefinition {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly scope: ComponentScope | undefined;
}

/** What a component can import, export and put in an instance. */
type Definition =
  | { readonly sort: 'module'; readonly item: ModuleOutline }
  | { readonly sort: 'function'; readonly item: LiftedFunction | HostFunction }
  | { readonly sort: 'type'; readonly item: Type }
  | { readonly sort: 'component'; readonly item: ComponentDefinition }
  | { readonly sort: 'instance'; readonly item: Instance };
type Instance = ReadonlyMap<string, Definition>;

const MAX_COMPONENTS = 10_000;

const section = {
  coreModule: 1,
  coreInstance: 2,
  component: 4,
  instance: 5,
  alias: 6,
  type: 7,
  canonical: 8,
  start: 9,
  import: 10,
  export: 11,
} as const;
const coreSort = {
  function: 0x00,
  table: 0x01,
  memory: 0x02,
  type: 0x10,
  module: 0x11,
  instance: 0x12,
} as const;
const sorts = [undefined, 'function', undefined, 'type', 'component', 'instance'] as const;

/**
 * Links a component.
 *
 * @throws RangeError when it is malformed, UnsupportedError when it needs what is not followed here.
 */
export function linkComponent(bytes: Uint8Array<ArrayBuffer>): Linked {
  const linker = new Linker();
  const root = new ComponentScope(linker, undefined, undefined);
  root.read(bytes, undefined);
  const exports = new Map<string, LiftedFunction>();
  const own = {
    imports: linker.ownImports,
    exports: new Map<string, LiftedFunction>(),
    resources: new Map<string, GuestResource>(),
  };
  for (const [outer, definition] of root.exports) {
    const isInterface = definition.sort === 'instance';
    for (const [inner, { sort, item }] of isInterface
      ? definition.item
      : [['', definition] as const]) {
      const nameAfter = (from: string): string => (isInterface ? `${from}#${inner}` : outer);
      if (sort === 'function' && item.kind === 'lifted') {
        exports.set(nameAfter(interfaceKey(outer)), item);
        if (isOwnName(outer)) own.exports.set(nameAfter(outer), item);
      } else if (sort === 'type' && item.kind === 'resource' && item.resource.kind === 'guest') {
        if (isOwnName(outer)) own.resources.set(nameAfter(outer), item.resource);
      }
    }
  }
  const { instances, binaries, parents } = linker;
  const handler =
    exports.get(`wasi:http/handler${P3}#handle`) ??
    exports.get('wasi:http/incoming-handler#handle');
  // Rust's programs for 0.3 also export the `run` of 0.2, which only panics.
  const run = handler ?? exports.get(`wasi:cli/run${P3}#run`) ?? exports.get('wasi:cli/run#run');
  // A built-in may be called or not. So it gets the asynchronous run time, where all of them work,
  // unless that cannot run the program: then sync-builtins.ts serves it.
  const needsSync = run === undefined || own.imports.size > 0 || linker.hasKernelThreads;
  const isAsync = linker.isAsync || (linker.builtins.length > 0 && !needsSync);
  const imported = instances.flatMap((instance) =>
    instance.module.imports.map(({ module, name }) => importOf(instance, module, name)),
  );
  refuseMemory64(binaries, [
    ...imported.filter(({ kind }) => isAsync || kind !== 'builtin'),
    ...(run === undefined ? own.exports.values() : [run]),
  ]);
  const [components, isHandler] = [parents.length, handler !== undefined];
  return { instances, binaries, components, parents, isAsync, exports, run, isHandler, own };
}

/** Whether an import or export is between the program and its page, and none of backtab's business. */
export function isOwnName(name: string): boolean {
  return !/^(backtab:|wasi:(cli|clocks|filesystem|http|io|random|sockets)\/)/.test(name);
}

/** What the keys of the interfaces of WASI 0.3 end with. */
export const P3 = '@0.3';

/** An interface's name without its version, but with {@link P3} if it is of WASI 0.3. */
export function interfaceKey(name: string): string {
  return withoutVersion(name) + (/^wasi:.*@0\.3\./.test(name) ? P3 : '');
}

/** An interface's name without its version: which one it is does not matter here. */
export function withoutVersion(name: string): string {
  const at = name.indexOf('@');
  return at === -1 ? name : name.slice(0, at);
}

/** What the instances of one program have in common. */
class Linker {
  readonly instances: ModuleInstance[] = [];
  readonly binaries = new Map<ModuleOutline, Uint8Array<ArrayBuffer>>();
  readonly parents: (number | undefined)[] = [];
  readonly ownImports = new Map<string, FunctionType>();
  readonly builtins: Builtin[] = [];
  /** The instances that have the functions in which threads start. */
  readonly threaded: ModuleInstance[] = [];
  /** Whether a function or an interface is asynchronous. */
  isAsync = false;
  resources = 0;

  /** Whether threads keep their stack pointer in a global, as those of `backtab cc` do. */
  get hasKernelThreads(): boolean {
    return this.threaded.some(
      ({ module, component }) =>
        module.exports.includes('__stack_pointer') &&
        !this.builtins.some((each) => each.component === component && each.name === 'context.get'),
    );
  }
}

/** One instance of a component, as its definitions are read. */
class ComponentScope implements TypeScope {
  readonly outer: ComponentScope | undefined;
  readonly exports = new Map<string, Definition>();
  readonly types: Type[] = [];
  readonly #linker: Linker;
  readonly #component: number;
  readonly #functions: (LiftedFunction | HostFunction)[] = [];
  readonly #modules: ModuleOutline[] = [];
  readonly #components: ComponentDefinition[] = [];
  readonly #instances: Instance[] = [];
  readonly #coreInstances: CoreInstance[] = [];
  /** Functions, tables, memories, globals and tags: each sort counts its own. */
  readonly #core = new Map<number, CoreDefinition[]>();

  constructor(linker: Linker, outer: ComponentScope | undefined, parent: number | undefined) {
    this.#linker = linker;
    this.#component = linker.parents.push(parent) - 1;
    // Each level of nesting can double the number.
    if (this.#component >= MAX_COMPONENTS) {
      throw new UnsupportedError(`more than ${MAX_COMPONENTS} instances of components`);
    }
    let depth = 0;
    for (let next = parent; next !== undefined; next = linker.parents[next]) depth++;
    checkDepth(depth, 'components');
    this.outer = outer;
  }

  /** @param given - the imports; `undefined` when the host provides them */
  read(bytes: Uint8Array<ArrayBuffer>, given: Instance | undefined): void {
    for (const { id, contents } of componentSections(bytes)) {
      if (id === section.coreModule) {
        const binary = contents.rest();
        const module = readOutline(binary);
        if (module?.kind !== 'module') throw new RangeError('a core module has no known version');
        this.#modules.push(module);
        this.#linker.binaries.set(module, binary);
      } else if (id === section.component) {
        this.#components.push({ bytes: contents.rest(), scope: this });
      } else if (id === section.start) {
        throw new UnsupportedError('a start function');
      } else {
        const readItem = this.#itemReader(id, given);
        if (readItem === undefined) continue;
        for (let count = contents.unsigned(); count > 0; count--) readItem(contents);
      }
    }
  }

  exportedType(instance: number, name: string): Type {
    const found = at(this.#instances, instance, 'instance').get(name);
    if (found?.sort !== 'type') throw new RangeError(`an instance exports no type ${name}`);
    return found.item;
  }

  #itemReader(id: number, given: Instance | undefined): ((reader: Reader) => void) | undefined {
    switch (id) {
      case section.coreInstance:
        return (reader) => this.#coreInstances.push(this.#readCoreInstance(reader));
      case section.instance:
        return (reader) => this.#instances.push(this.#readInstance(reader));
      case section.alias:
        return (reader) => this.#readAlias(reader);
      case section.type:
        return (reader) =>
          this.types.push(readType(reader, this, (index) => this.#defineResource(index)));
      case section.canonical:
        return (reader) => this.#readCanonical(reader);
      case section.import:
        return (reader) => this.#readImport(reader, given);
      case section.export:
        return (reader) => this.#readExport(reader, given === undefined);
      default:
        // Core types, which only matter to validation, and custom sections.
        return undefined;
    }
  }

  #readCoreInstance(reader: Reader): CoreInstance {
    if (reader.byte() === 0x00) {
      const module = at(this.#modules, reader.unsigned(), 'core module');
      const imports = new Map<string, CoreInstance>();
      for (let count = reader.unsigned(); count > 0; count--) {
        const name = reader.name();
        reader.byte(); // Only instances can be given.
        imports.set(name, at(this.#coreInstances, reader.unsigned(), 'core instance'));
      }
      const instance: ModuleInstance = {
        ...{ kind: 'module', module, imports },
        component: this.#component,
      };
      for (const wanted of module.imports) importOf(instance, wanted.module, wanted.name);
      this.#linker.instances.push(instance);
      return instance;
    }
    const definitions = new Map<string, CoreDefinition>();
    for (let count = reader.unsigned(); count > 0; count--) {
      const name = reader.name();
      definitions.set(name, this.#coreItem(reader.byte(), reader.unsigned()));
    }
    return definitions;
  }

  #readInstance(reader: Reader): Instance {
    if (reader.byte() === 0x01) {
      const exports = new Map<string, Definition>();
      for (let count = reader.unsigned(); count > 0; count--) {
        exports.set(reader.externalName(), this.#readReference(reader));
      }
      return exports;
    }
    const component = at(this.#components, reader.unsigned(), 'component');
    const given = new Map<string, Definition>();
    for (let count = reader.unsigned(); count > 0; count--) {
      given.set(reader.name(), this.#readReference(reader));
    }
    const scope = new ComponentScope(this.#linker, component.scope, this.#component);
    scope.read(component.bytes, given);
    return scope.exports;
  }

  /** A sort and an index. */
  #readReference(reader: Reader): Definition {
    const sort = reader.byte();
    if (sort === 0x00) {
      if (reader.byte() !== coreSort.module)
        throw new RangeError('a component exports a core item that is not a module');
      return { sort: 'module', item: at(this.#modules, reader.unsigned(), 'core module') };
    }
    const index = reader.unsigned();
    switch (sorts[sort]) {
      case 'function':
        return { sort: 'function', item: at(this.#functions, index, 'function') };
      case 'type':
        return { sort: 'type', item: typeAt(this, index) };
      case 'component':
        return { sort: 'component', item: at(this.#components, index, 'component') };
      case 'instance':
        return { sort: 'instance', item: at(this.#instances, index, 'instance') };
      case undefined:
        throw new UnsupportedError('a value that is not a function');
    }
  }

  #define(definition: Definition): void {
    switch (definition.sort) {
      case 'module':
        this.#modules.push(definition.item);
        break;
      case 'function':
        this.#functions.push(definition.item);
        break;
      case 'type':
        this.types.push(definition.item);
        break;
      case 'component':
        this.#components.push(definition.item);
        break;
      case 'instance':
        this.#instances.push(definition.item);
        break;
    }
  }

  #coreItem(sort: number, index: number): CoreDefinition {
    return at(this.#core.get(sort) ?? [], index, 'core definition');
  }

  /** A function that a component takes from one of its modules. */
  #moduleFunction(index: number): CoreDefinition {
    const definition = this.#coreItem(coreSort.function, index);
    if (definition.kind === 'export') return definition;
    throw new UnsupportedError(
      "a host or component function where a core module's function is expected",
    );
  }

  #defineCore(sort: number, definition: CoreDefinition): void {
    const known = this.#core.get(sort);
    if (known === undefined) this.#core.set(sort, [definition]);
    else known.push(definition);
  }

  #readAlias(reader: Reader): void {
    const sort = reader.byte();
    const core = sort === 0x00 ? reader.byte() : undefined;
    switch (reader.byte()) {
      case 0x00: {
        const instance = at(this.#instances, reader.unsigned(), 'instance');
        const name = reader.name();
        const definition = instance.get(name);
        if (definition === undefined && sorts[sort] === 'instance')
          throw new UnsupportedError('an interface inside an imported interface');
        if (definition === undefined) throw new RangeError(`an instance exports no ${name}`);
        this.#define(definition);
        break;
      }
      case 0x01: {
        const instance = at(this.#coreInstances, reader.unsigned(), 'core instance');
        this.#defineCore(core ?? coreSort.function, exportOf(instance, reader.name()));
        break;
      }
      default: {
        const [levels, index] = [reader.unsigned(), reader.unsigned()];
        if (sorts[sort] === 'type') {
          this.types.push(outerType(this, levels, index));
        } else if (core !== coreSort.type) {
          const scope = this.#enclosing(levels);
          if (core === undefined) this.#components.push(at(scope.#components, index, 'component'));
          else this.#modules.push(at(scope.#modules, index, 'core module'));
        }
      }
    }
  }

  #enclosing(levels: number): ComponentScope {
    if (levels === 0) return this;
    if (this.outer === undefined) throw new RangeError('an alias refers to a missing outer scope');
    return this.outer.#enclosing(levels - 1);
  }

  #defineResource(destructor: number | undefined): GuestResource {
    return {
      kind: 'guest',
      id: this.#linker.resources++,
      component: this.#component,
      destructor: destructor === undefined ? undefined : this.#moduleFunction(destructor),
    };
  }

  /** A function between a component and its modules. */
  #readCanonical(reader: Reader): void {
    const component = this.#component;
    const kind = reader.byte();
    switch (kind) {
      case 0x00: {
        reader.byte();
        const core = this.#coreItem(coreSort.function, reader.unsigned());
        // Only the asynchronous run time can export a function that is not a module's.
        this.#linker.isAsync ||= core.kind !== 'export';
        const readOptions = this.#readOptions(reader);
        const type = typeAt(this, reader.unsigned());
        if (type.kind !== 'function') throw new RangeError('a function has no function type');
        this.#linker.isAsync ||= needsAsync(type);
        this.#functions.push({ kind: 'lifted', core, type, component, options: readOptions(type) });
        break;
      }
      case 0x01: {
        reader.byte();
        const callee = at(this.#functions, reader.unsigned(), 'function');
        const options = this.#readOptions(reader)(callee.type);
        const [unsupported] = callee.kind === 'lifted' ? unsupportedParts(callee.type) : [];
        if (unsupported !== undefined) throw new UnsupportedError(unsupported);
        this.#linker.isAsync ||= needsAsync(callee.type);
        if (callee.kind === 'host' && isOwnName(callee.name))
          this.#linker.ownImports.set(callee.name, callee.type);
        this.#defineCore(
          coreSort.function,
          callee.kind === 'host'
            ? { kind: 'host', name: callee.name, type: callee.type, component, options }
            : { kind: 'call', callee, component, options },
        );
        break;
      }
      case 0x02:
      case 0x03:
      case 0x04: {
        const type = typeAt(this, reader.unsigned());
        if (type.kind !== 'resource')
          throw new RangeError('a handle refers to a type that is not a resource');
        this.#defineCore(coreSort.function, {
          kind: kind === 0x02 ? 'new' : kind === 0x03 ? 'drop' : 'representation',
          resource: type.resource,
          component,
        });
        break;
      }
      case 0x26:
        this.#defineThreadFunction('index');
        break;
      case 0x27: {
        reader.unsigned(); // The type of the functions in which threads start is always the same.
        const table = this.#coreItem(coreSort.table, reader.unsigned());
        if (table.kind === 'export') this.#linker.threaded.push(table.instance);
        this.#defineThreadFunction('new-indirect', table);
        break;
      }
      case 0x28:
        this.#defineThreadFunction('resume-later');
        break;
      case 0x29:
      case 0x0c:
        this.#defineThreadFunction(
          kind === 0x29 ? 'suspend' : 'yield',
          undefined,
          reader.byte() === 1,
        );
        break;
      default: {
        const builtin = this.#readBuiltin(reader, kind);
        this.#linker.builtins.push(builtin);
        this.#defineCore(coreSort.function, builtin);
      }
    }
  }

  #defineThreadFunction(name: ThreadFunction, table?: CoreDefinition, isCancellable = false): void {
    const component = this.#component;
    this.#defineCore(coreSort.function, { kind: 'thread', name, component, table, isCancellable });
  }

  #readBuiltin(reader: Reader, code: number): Builtin {
    const known = builtins.find((builtin) => builtin[0] === code);
    if (known === undefined) {
      throw new UnsupportedError(`the canonical function 0x${code.toString(16)}`);
    }
    const [, name, ...immediates] = known;
    let options = noOptions;
    let type: ValueType | undefined;
    let [isCancellable, slot] = [false, 0];
    for (const immediate of immediates) {
      switch (immediate) {
        case 'type': {
          const found = typeAt(this, reader.unsigned());
          if (found.kind !== 'value' || !name.startsWith(`${found.type.kind}.`)) {
            throw new RangeError(`${name} has the wrong type`);
          }
          ({ type } = found);
          break;
        }
        case 'result':
          type = readResultType(reader, this);
          break;
        case 'options':
          options = this.#readOptions(reader)(
            name === 'task.return'
              ? type
              : type && 'element' in type
                ? type.element
                : { kind: 'string' },
          );
          break;
        case 'async':
          options = { ...options, isAsync: reader.byte() === 1 };
          break;
        case 'cancellable':
          isCancellable = reader.byte() === 1;
          break;
        case 'memory':
          options = { ...options, memory: this.#coreItem(coreSort.memory, reader.unsigned()) };
          break;
        case 'slot':
          if (reader.byte() !== valueType.i32) throw new UnsupportedError('a 64-bit context slot');
          slot = reader.unsigned();
          if (slot > 1) throw new RangeError(`there is no context slot ${slot}`);
          break;
      }
    }
    const [unsupported] = unsupportedParts(type);
    if (unsupported !== undefined) throw new UnsupportedError(unsupported);
    return {
      kind: 'builtin',
      name,
      component: this.#component,
      options,
      type,
      isCancellable,
      slot,
    };
  }

  /** @returns the options for a function of a type, which may be written after them */
  #readOptions(reader: Reader): (type: FunctionType | ValueType | undefined) => CanonicalOptions {
    let isAsync = false;
    let encoding: StringEncoding = 'utf8';
    const given: (CoreDefinition | undefined)[] = [];
    for (let count = reader.unsigned(); count > 0; count--) {
      const option = reader.byte();
      if (option <= 0x02) {
        encoding = (['utf8', 'utf16', 'latin1+utf16'] as const)[option] ?? encoding;
      } else if (option === 0x06) {
        isAsync = true;
      } else if (option <= 0x07) {
        const index = reader.unsigned();
        given[option] =
          option === 0x03 ? this.#coreItem(coreSort.memory, index) : this.#moduleFunction(index);
      } else {
        throw new UnsupportedError(`the canonical option 0x${option.toString(16)}`);
      }
    }
    const [, , , memory, realloc, postReturn, , callback] = given;
    return (type) => {
      if (isAsync && type?.kind === 'function' && type.isAsync !== true) {
        throw new RangeError('the async option is used for a function that is not async');
      }
      return {
        ...{ memory, realloc, postReturn, isAsync, callback },
        encoding: encoding !== 'utf8' || hasStrings(type) ? encoding : undefined,
      };
    };
  }

  #readImport(reader: Reader, given: Instance | undefined): void {
    const name = reader.externalName({ withSuffix: given === undefined });
    const type = readExternalType(reader, this, name);
    const definition = given?.get(name);
    const isOwn = given === undefined && isOwnName(name);
    if (isOwn) this.#numberResources(type);
    if (definition !== undefined) {
      this.#define(definition);
    } else if (isOwn && type?.sort === 'function') {
      this.#functions.push({ kind: 'host', name, type: type.type });
    } else if (type?.sort === 'type') {
      this.types.push(type.type);
    } else if (given === undefined && type?.sort === 'instance') {
      const key = isOwn ? name : interfaceKey(name);
      this.#linker.isAsync ||= key.endsWith(P3);
      this.#instances.push(hostInstance(key, type.type));
    } else {
      throw new UnsupportedError(`the unresolved import ${name}`);
    }
  }

  /** WASI's resources go by their names, which those of the page may have too. */
  #numberResources(imported: InstanceTypeExport | undefined): void {
    for (const part of imported?.sort === 'instance'
      ? imported.type.exports.values()
      : [imported]) {
      if (part?.type.kind !== 'resource' || part.type.resource.kind !== 'host') continue;
      const { resource } = part.type;
      if (resource.definedBy === undefined) resource.id ??= this.#linker.resources++;
    }
  }

  #readExport(reader: Reader, isForHost: boolean): void {
    const name = reader.externalName({ withSuffix: isForHost });
    const definition = this.#readReference(reader);
    if (reader.byte() === 0x01) readExternalType(reader, this, name);
    this.exports.set(name, definition);
    this.#define(definition);
  }
}

/** What the host provides under the name of an interface. */
function hostInstance(interfaceName: string, { exports }: InstanceType): Instance {
  const definitions = new Map<string, Definition>();
  for (const [name, exported] of exports) {
    if (exported.sort === 'type') {
      const { type } = exported;
      if (type.kind === 'resource' && type.resource.kind === 'host') {
        type.resource.definedBy ??= interfaceName;
      }
      definitions.set(name, { sort: 'type', item: type });
    }
    if (exported.sort === 'function') {
      const item: HostFunction = {
        ...{ kind: 'host', name: `${interfaceName}#${name}` },
        type: exported.type,
      };
      definitions.set(name, { sort: 'function', item });
    }
  }
  return definitions;
}

/** What a core instance exports under a name. */
function exportOf(instance: CoreInstance, name: string): CoreDefinition {
  if ('kind' in instance) return { kind: 'export', instance, name };
  const definition = instance.get(name);
  if (definition === undefined) throw new RangeError(`a core instance exports no ${name}`);
  return definition;
}

/** The definition that an instance gets for an import of its module. */
export function importOf(instance: ModuleInstance, module: string, name: string): CoreDefinition {
  const from = instance.imports.get(module);
  if (from === undefined) throw new RangeError(`nothing provides the import ${module} ${name}`);
  return exportOf(from, name);
}

function at<T>(items: readonly T[], index: number, what: string): T {
  const item = items[index];
  if (item === undefined) throw new RangeError(`there is no ${what} ${index}`);
  return item;
}
