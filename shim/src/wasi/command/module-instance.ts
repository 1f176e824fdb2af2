/** Runs a program that is not a component: a preview 1 command, or core modules that import WASI 0.2. */
import { Guest } from '../../abi/guest.ts';
import { GuestMemory, type Realloc } from '../../abi/guest-memory.ts';
import { HandleTable } from '../../abi/handles.ts';
import { withoutVersion, type StringEncoding } from '../../abi/link.ts';
import { START_EXPORT } from '../../abi/start-function.ts';
import type { Suspensions } from '../../abi/suspensions.ts';
import { makeTrampolines, type Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { lowerAll, resourceKinds } from '../../generated/lowers.ts';
import type { World } from '../../generated/world.ts';
import { BUILD_ADVICE } from '../advice.ts';
import type { ClosedFiles } from '../filesystem/closed-files.ts';
import { explainImport, isPreview1, PROC_EXIT } from '../imports.ts';
import { loadLayer } from '../layers.ts';
import type { Preview1 } from '../p1/index.ts';
import { ProgramError, type ComponentProgram, type Program } from '../program.ts';
import { instantiateAdapted, type CoreImports } from './stored-glue.ts';

const RUN_EXPORT = /^wasi:cli\/run@0\.2\.\d+#run$/;

/** What the modules get from the run that they are part of. */
export interface ModuleHost {
  readonly world: World;
  readonly suspensions: Suspensions;
  readonly closedFiles: ClosedFiles | undefined;
  /** Makes the `proc_exit` of modules that have preview 1's adapter among them. */
  procExit(guest: Guest): Lower;
  /** Takes each instance of a core module before any of its code runs. */
  instantiated(instance: CoreInstance): void;
}

/** One run of such a program. */
export class ModuleInstance {
  readonly guest: Guest;
  readonly #host: ModuleHost;
  #preview1: Preview1 | undefined;

  constructor(host: ModuleHost) {
    this.guest = new Guest(new HandleTable(resourceKinds), host.suspensions);
    this.#host = host;
  }

  /** Closes the descriptors of a preview 1 command. */
  end(): void {
    this.#preview1?.close();
  }

  /** @returns what runs the program */
  async prepare(program: Exclude<Program, ComponentProgram>): Promise<() => Promise<unknown>> {
    const { guest } = this;
    if (program.kind === 'preview1') {
      this.#preview1 = new (await loadLayer(guest.suspensions.host, 'p1')).Preview1(
        this.#host.world,
      );
    }
    const instances =
      program.kind === 'adapted'
        ? await instantiateAdapted(guest.suspensions.host, program, (module, imports) =>
            this.#instantiate(guest, module, imports, 'utf8'),
          )
        : [await this.#instantiate(guest, program.module, {}, program.encoding)];
    if (program.kind !== 'adapted') {
      for (const { exports } of instances)
        this.#host.instantiated({ bytes: program.bytes, exports });
    }
    const isPreview1Command = program.kind === 'preview1';
    const main = instances.flatMap((instance) =>
      Object.entries(instance.exports).filter(([name]) =>
        isPreview1Command ? name === '_start' : RUN_EXPORT.test(name),
      ),
    )[0]?.[1];
    if (typeof main !== 'function')
      throw new ProgramError(`the program does not export wasi:cli/run; ${BUILD_ADVICE}`);
    return async () => {
      for (const { exports } of instances) {
        for (const name of isPreview1Command ? [START_EXPORT] : [START_EXPORT, '_initialize']) {
          const initialize = exports[name];
          if (typeof initialize === 'function') await guest.suspensions.promising(initialize)();
        }
      }
      const result = await guest.suspensions.promising(main)();
      return isPreview1Command ? 0 : result;
    };
  }

  /** Instantiates a core module with the WASI imports replaced by ours. */
  async #instantiate(
    guest: Guest,
    module: WebAssembly.Module,
    others: CoreImports,
    encoding: StringEncoding,
  ): Promise<WebAssembly.Instance> {
    const memory = new GuestMemory(encoding);
    const wanted = this.#wantedLowers(guest, module, memory);
    this.#host.closedFiles?.wrap(wanted, guest);
    const functions = makeTrampolines(wanted, guest);
    const imports: CoreImports = {};
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      const value = functions.get(importKey(from, name)) ?? others[from]?.[name];
      if (value === undefined) throw new ProgramError(explainImport(from, name));
      (imports[from] ??= {})[name] = value;
    }
    const instance = await guest.suspensions.host
      .instantiate(module, imports)
      .catch((error: unknown) => {
        if (!(error instanceof WebAssembly.LinkError)) throw error;
        throw new ProgramError(
          `an import of the program has another type than in WASI (${error.message}); rebuild it with a current toolchain`,
        );
      });
    guest.suspensions.throwIfEnded();
    guest.suspensions.onEnd(() => memory.detachAllocator());
    const { exports } = instance;
    guest.chain.attach(exports);
    const linear = others.env?.memory ?? exports.memory;
    const realloc = exports.cabi_import_realloc ?? exports.cabi_realloc;
    if (linear instanceof WebAssembly.Memory) {
      // The canonical ABI fixes the type of an export of this name.
      const allocate = typeof realloc === 'function' ? (realloc as Realloc) : undefined;
      memory.attach(linear, allocate && guest.suspensions.onHostStack(allocate));
    }
    return instance;
  }

  /** The lowers that a core module imports, by {@link importKey}. */
  #wantedLowers(guest: Guest, module: WebAssembly.Module, memory: GuestMemory): Map<string, Lower> {
    const wanted = new Map<string, Lower>();
    let lowers: Map<string, Lower> | undefined;
    const ofPreview1 = new Map(
      this.#preview1?.lowers(guest, memory) ?? [[PROC_EXIT, this.#host.procExit(guest)]],
    );
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      const key = importKey(from, name);
      if (isPreview1(from)) {
        const lower = ofPreview1.get(key);
        if (lower !== undefined) wanted.set(key, lower);
      } else if (from.startsWith('wasi:')) {
        lowers ??= lowerAll(guest, memory, this.#host.world);
        const lower = lowers.get(key);
        if (lower === undefined) {
          throw new ProgramError(
            `the program imports ${from} ${name}, which WASI 0.2 does not have; rebuild it without that import`,
          );
        }
        wanted.set(key, lower);
      }
    }
    return wanted;
  }
}

/** The key of a core import among the lowers: its version does not matter. */
function importKey(module: string, name: string): string {
  return `${withoutVersion(module)}#${name}`;
}
