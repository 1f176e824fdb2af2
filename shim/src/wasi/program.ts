import { readOutline, type ComponentOutline, type ModuleOutline } from '../abi/component.ts';
import { embeddedEncoding } from '../abi/embedded-type.ts';
import {
  isOwnName,
  linkComponent,
  P3,
  type LiftedFunction,
  type ModuleInstance,
  type OwnInterfaces,
  type StringEncoding,
} from '../abi/link.ts';
import { UnsupportedError } from '../abi/read-types.ts';
import { Shims } from '../abi/shims.ts';
import { withExportedStart } from '../abi/start-function.ts';
import { interfaceNames } from '../generated/lowers.ts';
import type { Host } from '../host/host.ts';
import { isHtml } from '../hosting.ts';
import { BUILD_ADVICE, explainModule } from './advice.ts';
import { isPreview1 } from './imports.ts';
import { loadLayer } from './layers.ts';
import {
  embeddedKernel,
  embeddedProgram,
  ENTER_EXPORT,
  PROCESS_INTERFACE,
  type CompiledModule,
} from './processes/image.ts';
import { ownImportsOf, type OwnImports } from './processes/own-imports.ts';
import type { Recycler } from './processes/recycler.ts';

/** The program cannot run in backtab. The message says why. */
export class ProgramError extends Error {
  /** Always `ProgramError`. */
  override readonly name = 'ProgramError';
}

/** The result of `adapt`. You can store it, or post it to another thread. */
export interface AdaptedProgram {
  /** Identifies the value as an adapted program. */
  readonly kind: 'adapted';
  /**
   * Empty, except in programs stored by old releases. There it is the source of an ES module that
   * instantiates the core modules.
   */
  readonly glue: string;
  /** The program, or the core modules by the names that `glue` uses. */
  readonly modules: Readonly<Record<string, Uint8Array<ArrayBuffer>>>;
}

/** The part of an adapted program that is all of it. */
export const COMPONENT = 'component';

/** What a program is. */
export type ProgramShape =
  /** A core module that imports WASI 0.2 itself. */
  | { readonly kind: 'module' }
  | { readonly kind: 'component' }
  /** A core module that starts at `_start`. */
  | { readonly kind: 'preview1' };

/** The program that a kernel for processes starts, with the whole file that has both. */
export interface FirstProcess extends CompiledModule {
  readonly file: Uint8Array<ArrayBuffer>;
  /** The size of that file, if this is known without reading it. */
  readonly fileSize?: number | undefined;
  /** The imports that its page serves. */
  readonly ownImports?: OwnImports;
  /** Set by a worker that runs the program again and again. */
  recycler?: Recycler;
}

/** A component taken apart and compiled. */
export interface ComponentProgram {
  readonly kind: 'component';
  /** What is to be instantiated, in order. */
  readonly instances: readonly ModuleInstance[];
  readonly shims: Shims;
  /** How many component instances there are. */
  readonly components: number;
  /** By component instance: the one that instantiates it. */
  readonly parents: readonly (number | undefined)[];
  /** Whether it uses WASI 0.3 or the asynchronous ABI, and so runs in the layer `p3`. */
  readonly isAsync: boolean;
  /** The functions that it exports; see `Linked.exports`. */
  readonly exports: ReadonlyMap<string, LiftedFunction>;
  /** What the host calls: the function that handles a request, or else `wasi:cli/run`. A library has neither. */
  readonly run: LiftedFunction | undefined;
  /** What it needs from its page, and what the page can call if it is a library. */
  readonly own: OwnInterfaces;
  /** If it has any of those: why it cannot run without a page. */
  readonly needsPage: string | undefined;
  /** Whether it handles HTTP requests. If it is a command as well, its `main` is only a stub. */
  readonly isHandler: boolean;
  /** Whether it imports wasi:http. */
  readonly importsHttp: boolean;
  readonly modules: ReadonlyMap<ModuleOutline, CompiledModule>;
  /** If the component is a kernel for processes: the program that it starts. */
  readonly firstProcess: FirstProcess | undefined;
}

/** A program that can be run, any number of times, each in an instance of its own. */
export type Program =
  | (CompiledModule & { readonly kind: 'module' | 'preview1'; readonly encoding: StringEncoding })
  | ComponentProgram
  | {
      readonly kind: 'adapted';
      /** The address of the glue as an ES module. */
      readonly glue: string;
      readonly modules: ReadonlyMap<string, WebAssembly.Module>;
    };

/** Rewrites each core module of a command before it is compiled. */
type ModuleChange = (bytes: Uint8Array<ArrayBuffer>) => Uint8Array<ArrayBuffer>;

const RUN_EXPORT = /^wasi:cli\/run@0\.2\.\d+#run$/;
const ENTRY_EXPORT = /^wasi:(cli\/run@0\.[23]|http\/(incoming-handler@0\.2|handler@0\.3))\./;
const HTTP_IMPORT = /^wasi:http\/(types|outgoing-handler)@0\.2\./;

/**
 * Looks at a program.
 *
 * @param binary - a component, a core module that carries its component type, or a preview 1
 *   command.
 * @throws ProgramError when it is none of these, or needs what is not here.
 */
export function examineProgram(binary: Uint8Array<ArrayBuffer>): ProgramShape {
  const outline = outlineOf(binary);
  if (outline.kind === 'module') return examineModule(outline, binary);
  for (const name of outline.imports) {
    if (!HTTP_IMPORT.test(name) && !isOwnName(name)) checkImport(name);
  }
  if (!outline.exports.some((name) => ENTRY_EXPORT.test(name) || isOwnName(name))) {
    throw new ProgramError(
      `the component does not export wasi:cli/run, an HTTP handler or functions of its own; ${BUILD_ADVICE}`,
    );
  }
  return { kind: 'component' };
}

/**
 * Compiles a program.
 *
 * @throws ProgramError as {@link examineProgram}.
 */
export async function loadProgram(
  host: Host,
  source: Uint8Array<ArrayBuffer> | AdaptedProgram,
  change?: ModuleChange,
): Promise<Program> {
  if (source instanceof Uint8Array) return await loadBinary(host, source, change);
  const component = source.modules[COMPONENT];
  if (source.glue === '' && component !== undefined) return await loadBinary(host, component);
  const modules = await Promise.all(
    Object.entries(source.modules).map(
      async ([name, bytes]) => [name, await compile(host, bytes)] as const,
    ),
  );
  return {
    kind: 'adapted',
    glue: `data:text/javascript;charset=utf-8,${encodeURIComponent(source.glue)}`,
    modules: new Map(modules),
  };
}

async function loadBinary(
  host: Host,
  binary: Uint8Array<ArrayBuffer>,
  change?: ModuleChange,
): Promise<Program> {
  const { kind } = examineProgram(binary);
  if (kind === 'component') return await loadComponent(host, binary, change);
  // cast: whatever is no component is a core module.
  const [, compiled] = await compileModule(
    host,
    outlineOf(binary) as ModuleOutline,
    failClearly(() => change?.(binary) ?? binary),
  );
  return { kind, ...compiled, encoding: failClearly(() => embeddedEncoding(binary)) };
}

/**
 * As {@link loadProgram}, for a component that has been examined.
 *
 * @param known - A module that need not be compiled again. Its bytes are a view of `binary`.
 */
export async function loadComponent(
  host: Host,
  binary: Uint8Array<ArrayBuffer>,
  change: ModuleChange | undefined,
  known?: CompiledModule,
): Promise<ComponentProgram> {
  const {
    needed,
    shims,
    own: all,
    ...parts
  } = failClearly(() => {
    const linked = linkComponent(binary);
    const passed = new Shims(linked.instances);
    const instances = linked.instances.filter((instance) => !passed.isIdle(instance));
    return { ...linked, shims: passed, needed: instances };
  });
  const { components, parents, isAsync, exports, binaries, run, isHandler } = parts;
  // Nothing calls the other exports of a command.
  const own = run === undefined ? all : { ...all, exports: new Map(), resources: new Map() };
  if (run === undefined && own.exports.size === 0) {
    throw new ProgramError(
      `the component is not a command: it has no function run in wasi:cli/run, and exports no other; ${BUILD_ADVICE}`,
    );
  }
  const needsPage = checkOwnInterfaces(own, isAsync, isHandler);
  const kernel = failClearly(() => embeddedKernel(binary));
  const main = needed.find(({ module }) => module.exports.includes(ENTER_EXPORT));
  const mainBytes = main && binaries.get(main.module);
  if (kernel && mainBytes && run && !isHandler) {
    // The program runs as a process, so only the types of its component matter.
    const [program, [, compiled]] = await Promise.all([
      loadComponent(host, kernel, undefined),
      compileModule(host, main.module, mainBytes, known),
    ]);
    const firstProcess = { ...compiled, file: binary, ownImports: ownImportsOf(main, shims, own) };
    return { ...program, own, needsPage, firstProcess };
  }
  const importsHttp = outlineOf(binary).imports.some(
    (name) => typeof name === 'string' && name.startsWith('wasi:http/'),
  );
  const rewrite = isHandler ? (await loadLayer(host, 'http')).withExportedState : change;
  const outlines = new Set(needed.map(({ module }) => module));
  const first = failClearly(() => embeddedProgram(binary));
  const [, firstProcess, ...modules] = await Promise.all([
    isAsync && loadLayer(host, 'p3').then((p3) => p3.checkImports({ instances: needed, shims })),
    first && compile(host, first).then((module) => ({ module, bytes: first, file: binary })),
    ...Array.from(binaries).flatMap(([outline, bytes]) =>
      outlines.has(outline)
        ? [
            compileModule(
              host,
              outline,
              failClearly(() => rewrite?.(bytes) ?? bytes),
              known,
            ),
          ]
        : [],
    ),
  ]);
  return {
    ...{ kind: 'component', instances: needed, shims, components, run, firstProcess },
    ...{ parents, isAsync, exports, own, needsPage },
    ...{ isHandler, importsHttp },
    modules: new Map(modules),
  };
}

/** @returns why only `spawn` can run the component; undefined if it has no interfaces of its own */
function checkOwnInterfaces(
  { imports, exports }: OwnInterfaces,
  isAsync: boolean,
  isHandler: boolean,
): string | undefined {
  const [first] = [...exports.keys(), ...imports.keys()];
  if (first === undefined) return undefined;
  const name = first.replace(/#.*/, '');
  const has = `the program ${exports.size > 0 ? 'is no command, but exports' : 'imports'} ${name}`;
  const compose = exports.size > 0 ? '' : ', or compose it with a component that exports it';
  if (isAsync || isHandler) {
    throw new ProgramError(
      `${has}, and ${isAsync ? 'a component for WASI 0.3' : 'an HTTP handler'} cannot have interfaces of its own; build it as a ${exports.size > 0 ? 'library' : 'command'} for WASI 0.2${compose}`,
    );
  }
  return `${has}, which only JavaScript can ${exports.size > 0 ? 'call' : 'supply'}; start it with spawn, without the option shared${compose}`;
}

/** @throws ProgramError if a program has interfaces of its own, for the places that have no page for them. */
export function refuseOwnInterfaces(program: Program): void {
  if (program.kind === 'component' && program.needsPage !== undefined)
    throw new ProgramError(program.needsPage);
}

async function compileModule(
  host: Host,
  outline: ModuleOutline,
  original: Uint8Array<ArrayBuffer>,
  known?: CompiledModule,
): Promise<[ModuleOutline, CompiledModule]> {
  const bytes = failClearly(() => withExportedStart(outline, original));
  // A module that has been rewritten has a buffer of its own.
  if (known?.bytes.buffer === bytes.buffer && known.bytes.byteOffset === bytes.byteOffset)
    return [outline, known];
  return [outline, { module: await compile(host, bytes), bytes }];
}

/** Says of a program that is malformed, or needs what is not here, what is wrong with it. */
function failClearly<T>(attempt: () => T): T {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof UnsupportedError) {
      throw new ProgramError(
        `the program uses ${error.message}, which backtab does not support; ${error.remedy}`,
      );
    }
    if (!(error instanceof RangeError)) throw error;
    throw new ProgramError(`the program is not valid WebAssembly: ${error.message}`);
  }
}

function outlineOf(binary: Uint8Array<ArrayBuffer>): ModuleOutline | ComponentOutline {
  const outline = failClearly(() => readOutline(binary));
  if (outline !== undefined) return outline;
  throw new ProgramError(
    isHtml(binary)
      ? 'the program is not a WebAssembly binary but an HTML page; check the URL that it came from'
      : 'the program is not a WebAssembly binary; check the path, or compile it with backtab cc or c++',
  );
}

function examineModule(outline: ModuleOutline, binary: Uint8Array<ArrayBuffer>): ProgramShape {
  const { imports, exports } = outline;
  const usesPreview1 = imports.some(({ module }) => isPreview1(module));
  const hasRun = !usesPreview1 && exports.some((name) => RUN_EXPORT.test(name));
  const isCommand = hasRun || exports.includes('_start');
  const problem = failClearly(() => explainModule(outline, binary, isCommand));
  if (problem !== undefined) throw new ProgramError(problem);
  for (const { module } of imports) {
    if (!isPreview1(module)) checkImport(module);
    if (!module.includes(`${P3}.`)) continue;
    throw new ProgramError(
      `the program is a core module that imports ${module}; make it a component with wasm-tools component new`,
    );
  }
  if (isCommand) return { kind: hasRun ? 'module' : 'preview1' };
  throw new ProgramError(
    usesPreview1
      ? `the program is not a command: it does not export _start; ${BUILD_ADVICE}`
      : `the core module is not a WASI command: it does not export wasi:cli/run; ${BUILD_ADVICE}`,
  );
}

/** Checks that an import is of an interface that backtab provides. */
function checkImport(name: string): void {
  const at = name.indexOf('@');
  const interfaceName = at === -1 ? name : name.slice(0, at);
  const version = at === -1 ? '' : name.slice(at + 1);
  if (interfaceName === PROCESS_INTERFACE && version.startsWith('1.0.')) return;
  // The layer for 0.3 checks each function when the program is loaded.
  if (/^wasi:(cli|clocks|filesystem|http|random|sockets)\/.*@0\.3\./.test(name)) return;
  if (HTTP_IMPORT.test(name)) {
    throw new ProgramError(
      `the program imports ${name}, but is a core module; make a component of it with "jco new" or "wasm-tools component new"`,
    );
  }
  if (!interfaceNames.has(interfaceName) || !version.startsWith('0.2.')) {
    throw new ProgramError(
      `the program imports ${name}, which backtab does not provide; rebuild it without that import, or compose it with a component that exports it`,
    );
  }
}

async function compile(host: Host, bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
  try {
    return await host.compile(bytes);
  } catch (error) {
    if (/\bCSP\b|Content.Security.Policy/i.test(String(error))) {
      throw new ProgramError(
        "the Content-Security-Policy forbids WebAssembly; add 'wasm-unsafe-eval' to its script-src",
      );
    }
    if (!(error instanceof WebAssembly.CompileError)) throw error;
    // Engines report a proposal that they lack in the same way.
    throw new ProgramError(
      `the program is not valid WebAssembly (${error.message}); rebuild it from its sources with this release, and without experimental WebAssembly features`,
    );
  }
}
