/**
 * The core functions by which processes call their page (docs/internals/process-reference.md).
 *
 * A process can be swapped out during any system call, and `cabi_realloc` may make some. So a call
 * waits in the kernel, allocates for its result, and only then writes to the process's memory.
 */
import {
  layoutOf,
  liftPassed,
  lower,
  MAX_FLAT_PARAMS,
  storeAt,
  type CoreValue,
  type Side,
  type Value,
} from '../../abi/canonical.ts';
import { coreType } from '../../abi/component-call.ts';
import type { FunctionType, ResourceType, ValueType } from '../../abi/component-types.ts';
import { GuestMemory } from '../../abi/guest-memory.ts';
import type { CoreDefinition, StringEncoding } from '../../abi/link.ts';
import { ModuleBuilder } from '../../abi/module-builder.ts';
import type { Readiness } from '../../abi/readiness.ts';
import { encodeString } from '../../abi/strings.ts';
import { EMPTY_BLOCK, getParams, op, trapIf, unsigned, valueType } from '../../abi/wasm-encoder.ts';
import { ReadinessPollable } from '../io.ts';
import type { InstanceImports } from '../processes/image.ts';
import type { ImportKernel, OwnImport, OwnImports } from '../processes/own-imports.ts';
import { ProcessHandles } from './process-handles.ts';

/** What the processes need of the page. */
export interface ProcessPage {
  /** Returns the function that posts the calls of an import. */
  callerOf(name: string): (args: readonly Value[]) => Promise<Value | undefined>;
  /** Makes a side lift lists of numbers as the page takes them. */
  withTypedArrays(side: Side): Side;
  /** Disposes of one of the page's objects. */
  drop(resource: number, value: number): void;
}

type HostFunction = Extract<CoreDefinition, { kind: 'host' }>;

/** One import of one instance. */
interface Lowered extends Omit<InstanceImports, 'values'> {
  readonly value: WebAssembly.ExportValue;
}

/** A string or a list of a result, and its address once it is allocated. */
interface Block {
  readonly alignment: number;
  readonly size: number;
  address?: number;
}

/** A call of an import. It is ready when the page has answered. */
class Call implements Readiness {
  /** Returns the result, or throws the page's error. */
  result: (() => Value | undefined) | undefined;
  /** In the order in which `storeAt` allocates them. */
  blocks: readonly Block[] = [];
  allocated = 0;
  readonly #watchers = new Set<() => void>();
  readonly #answered: Promise<void>;
  readonly #type: ValueType | undefined;
  #value: Value | undefined;

  constructor(answer: Promise<Value | undefined>, type: ValueType | undefined) {
    this.#type = type;
    this.#answered = answer.then(
      (value) => {
        this.#value = value;
        this.result = () => value;
      },
      (error: unknown) => {
        this.result = () => {
          throw error;
        };
      },
    );
  }

  ready(): boolean {
    return this.result !== undefined;
  }

  watch(callback: () => void): () => void {
    this.#watchers.add(callback);
    void this.#answered.then(() => this.#watchers.delete(callback) && callback());
    return () => this.#watchers.delete(callback);
  }

  /** Drops the objects of a result that no process will take, as soon as it has arrived. */
  async abandon(drop: (object: object, kind: number) => void): Promise<void> {
    await this.#answered;
    if (this.#type === undefined || this.#value === undefined) return;
    for (const [type, value] of partsOf(this.#type, this.#value)) {
      // cast: the value of a resource is an object.
      if (type.kind === 'own') drop(value as object, kindOf(type.resource));
    }
  }
}

/** Serves the imports of all instances of one program. */
export class ProcessImports {
  readonly #kernel: ImportKernel;
  readonly #page: ProcessPage;
  /** By address space. */
  readonly #handles = new Map<number, ProcessHandles>();
  /** The calls whose results are not stored yet, with their threads. */
  readonly #calls = new Map<Call, number>();
  /** All instances share the module of an import. */
  readonly #modules = new Map<OwnImport, WebAssembly.Module>();
  /** An i32 that is not 0 while the running thread is on its way to a trap. */
  readonly #failed = new WebAssembly.Global({ value: 'i32', mutable: true }, 0);

  constructor(kernel: ImportKernel, page: ProcessPage) {
    this.#kernel = kernel;
    this.#page = page;
    kernel.watchAddressSpaces((space, parent) => {
      this.#handles.get(space)?.dropAll();
      this.#handles.delete(space);
      const inherited = this.#handles.get(parent)?.fork();
      if (inherited !== undefined) this.#handles.set(space, inherited);
    });
    // An address space can outlive the caller, as after vfork.
    kernel.watchThreads((thread) => {
      for (const [call, caller] of this.#calls) {
        if (caller !== thread) continue;
        this.#calls.delete(call);
        void call.abandon(this.#drop);
      }
    });
  }

  /** Makes the imports of one instance. */
  forInstance(imports: OwnImports): InstanceImports {
    const values = new Map<string, WebAssembly.ModuleImports>();
    const lowered = imports.map(([module, name, definition]) => {
      const made = this.#lower(definition);
      values.set(module, { ...values.get(module), [name]: made.value });
      return made;
    });
    return {
      values: Object.fromEntries(values),
      attach(exports) {
        for (const each of lowered) each.attach?.(exports);
      },
    };
  }

  #lower(definition: OwnImport): Lowered {
    if (definition.kind === 'host') return this.#lowerFunction(definition);
    const kind = kindOf(definition.resource);
    const drop = this.#trapping((handle: number) => this.#ownHandles().drop(handle, kind));
    return { value: this.#instantiate(definition, { drop }) };
  }

  #lowerFunction(definition: HostFunction): Lowered {
    const { name, type, options } = definition;
    const kernel = this.#kernel;
    const { encoding = 'utf8' } = options;
    const memory = new GuestMemory(encoding);
    const record: ValueType = { kind: 'record', fields: type.params };
    const returnsValue = coreType(type).results.length > 0;
    const side = (): Side => {
      memory.renew();
      return this.#page.withTypedArrays({
        memory,
        handles: this.#ownHandles(),
        component: 0,
        kindOf,
      });
    };
    const post = this.#page.callerOf(name);
    /** The blocks of the result that is being stored. */
    let unused: Iterator<Block, undefined> = [].values();

    const begin = (...args: CoreValue[]): Call => {
      this.#ownHandles().beginCall();
      // cast: a record's value is the list of its fields.
      const values = liftPassed(side(), record, args, MAX_FLAT_PARAMS) as Value[];
      const call = new Call(post(values), type.result);
      this.#calls.set(call, kernel.thread());
      return call;
    };
    const plan = (call: Call): void => {
      const value = call.result?.();
      if (type.result !== undefined && value !== undefined)
        call.blocks = [...blocksOf(type.result, value, encoding)];
    };
    const end = (call: Call, address: number | undefined): CoreValue | undefined => {
      this.#calls.delete(call);
      const value = call.result?.();
      if (type.result === undefined || value === undefined) return undefined;
      if (returnsValue) {
        const flat: CoreValue[] = [];
        lower(side(), type.result, value, flat);
        return flat[0];
      }
      unused = call.blocks.values();
      storeAt(side(), type.result, value, address);
      kernel.noteWrite(address ?? 0, layoutOf(type.result).size);
      for (const block of call.blocks) kernel.noteWrite(block.address ?? 0, block.size);
      return undefined;
    };
    const takeBlock = (_old: number, _oldSize: number, _alignment: number, size: number) => {
      const block = unused.next().value;
      if (block?.size !== size || block.address === undefined)
        throw new Error(`the result of ${name} needs memory that was not allocated`);
      return block.address;
    };

    const table = new WebAssembly.Table({ element: 'anyfunc', initial: 2 });
    const hasI64 = coreType(type).results[0] === 'i64';
    const value = this.#instantiate(definition, {
      table,
      begin: this.#trapping(begin),
      pollable: (call: Call) => kernel.handleOf(new ReadinessPollable(call)),
      plan: this.#trapping(plan),
      nextAlignment: (call: Call) => call.blocks[call.allocated]?.alignment ?? 0,
      nextSize: (call: Call) => call.blocks[call.allocated]?.size,
      allocated: (address: number, call: Call) => {
        const block = call.blocks[call.allocated++];
        if (block !== undefined) block.address = address >>> 0;
      },
      end: this.#trapping(end, hasI64 ? 0n : 0),
    });
    const attach = (exports: WebAssembly.Exports): void => {
      table.set(slot.await, exports['backtab:await-import']);
      if (options.realloc?.kind === 'export')
        table.set(slot.realloc, exports[options.realloc.name]);
      if (exports.memory instanceof WebAssembly.Memory) memory.attach(exports.memory, takeBlock);
    };
    return { value, attach };
  }

  #instantiate(definition: OwnImport, imports: WebAssembly.ModuleImports): WebAssembly.ExportValue {
    const module =
      this.#modules.get(definition) ??
      (definition.kind === 'host' ? encodeCall(definition.name, definition.type) : encodeDrop());
    this.#modules.set(definition, module);
    const { exports } = new WebAssembly.Instance(module, {
      '': { failed: this.#failed, ...imports },
    });
    // cast: both modules export it.
    return exports.call as WebAssembly.ExportValue;
  }

  /** Makes what a step throws a trap of the process. An exception would run its destructors. */
  #trapping<Args extends unknown[]>(
    step: (...args: Args) => unknown,
    placeholder?: CoreValue,
  ): (...args: Args) => unknown {
    return (...args) => {
      try {
        return step(...args);
      } catch (error) {
        this.#kernel.noteTrapCause(error);
        this.#failed.value = 1;
        return placeholder;
      }
    };
  }

  /** The handles of the calling process. */
  #ownHandles(): ProcessHandles {
    const space = this.#kernel.addressSpace();
    let handles = this.#handles.get(space);
    if (handles === undefined) {
      handles = new ProcessHandles(this.#drop);
      this.#handles.set(space, handles);
    }
    return handles;
  }

  readonly #drop = (object: object, kind: number): void =>
    // cast: what the page sends for a resource.
    this.#page.drop(kind, (object as { value: number }).value);
}

const kindOf = (resource: ResourceType): number => resource.id ?? 0;

/** A value and all values within it, except the items of typed arrays. The casts are to the forms that canonical.ts stores. */
function* partsOf(type: ValueType, value: Value): Generator<readonly [ValueType, Value]> {
  yield [type, value];
  if (type.kind === 'list') {
    const items = value as Uint8Array | readonly Value[]; // cast: see above.
    if (ArrayBuffer.isView(items)) return;
    for (const item of items) yield* partsOf(type.element, item);
  } else if (type.kind === 'record') {
    const values = value as readonly Value[]; // cast: see above.
    for (const [i, field] of type.fields.entries()) yield* partsOf(field, values[i] ?? 0);
  } else if (type.kind === 'variant') {
    const { index, payload } = value as { index: number; payload?: Value }; // cast: see above.
    const payloadType = type.cases[index];
    if (payloadType !== undefined) yield* partsOf(payloadType, payload ?? 0);
  }
}

/** What a value has behind pointers. */
function* blocksOf(whole: ValueType, result: Value, encoding: StringEncoding): Generator<Block> {
  for (const [type, value] of partsOf(whole, result)) {
    if (type.kind === 'string') {
      const { bytes, alignment } = encodeString(encoding, value as string); // cast: as in partsOf.
      yield { alignment, size: bytes.length };
    } else if (type.kind === 'list') {
      const { alignment, size } = layoutOf(type.element);
      yield { alignment, size: (value as ArrayLike<unknown>).length * size }; // cast: as in partsOf.
    }
  }
}

/** The program's functions in the table of an import. They exist only after the import. */
const slot = { await: 0, realloc: 1 } as const;

const { i32, externref } = valueType;

/** Traps if the last step has failed, and clears that flag for the other processes. */
const trapIfFailed = [op.globalGet, 0, op.i32Const, 0, op.globalSet, 0, ...trapIf];

function encodeDrop(): WebAssembly.Module {
  const module = new ModuleBuilder();
  module.importGlobals('failed');
  const params = [i32];
  const drop = module.importFunction('drop', { params });
  module.define({
    params,
    code: [op.localGet, 0, op.call, ...drop, ...trapIfFailed],
    exportAs: 'call',
  });
  return module.compile();
}

/** The program's functions are called from WebAssembly, since JavaScript's frames cannot be suspended. */
function encodeCall(name: string, type: FunctionType): WebAssembly.Module {
  const core = coreType(type);
  const params = core.params.map((each) => valueType[each]);
  const results = core.results.map((each) => valueType[each]);
  // The address of a result in memory is the last argument.
  const address =
    params.length > 0 && type.result && results.length === 0 ? [params.length - 1] : [];
  const module = new ModuleBuilder();
  module.importGlobals('failed');
  module.importTables('table');
  const step = (field: string, given: number[], returned: number[] = []): number[] => [
    op.call,
    ...module.importFunction(field, { params: given, results: returned }),
  ];
  const inProgram = (index: number, given: number[], returned: number[] = []): number[] => [
    ...[op.i32Const, index, op.callIndirect],
    ...[...module.type({ params: given, results: returned }), 0],
  ];
  const [call, alignment] = [unsigned(params.length), unsigned(params.length + 1)];
  const getCall = [op.localGet, ...call];
  const code = [
    ...[...getParams(params), ...step('begin', params, [externref]), op.localSet, ...call],
    ...trapIfFailed,
    ...[...getCall, ...step('pollable', [externref], [i32]), ...inProgram(slot.await, [i32])],
    ...[...getCall, ...step('plan', [externref]), ...trapIfFailed],
    ...[op.loop, EMPTY_BLOCK, ...getCall, ...step('nextAlignment', [externref], [i32])],
    ...[op.localTee, ...alignment, op.if, EMPTY_BLOCK],
    ...[op.i32Const, 0, op.i32Const, 0, op.localGet, ...alignment],
    ...[...getCall, ...step('nextSize', [externref], [i32])],
    ...inProgram(slot.realloc, [i32, i32, i32, i32], [i32]),
    ...[...getCall, ...step('allocated', [i32, externref]), op.br, 1, op.end, op.end],
    ...[...getCall, ...address.flatMap((index) => [op.localGet, ...unsigned(index)])],
    ...[...step('end', [externref, ...address.map(() => i32)], results), ...trapIfFailed],
  ];
  module.define({
    params,
    results,
    locals: [externref, i32],
    code,
    exportAs: 'call',
    frameName: name,
  });
  return module.compile();
}
