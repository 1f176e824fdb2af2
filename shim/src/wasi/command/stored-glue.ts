/** Runs what `adapt` of the first release returned: core modules, and jco's JavaScript that links them. */
import type { Host } from '../../host/host.ts';
import { ProgramError, type Program } from '../program.ts';

/** The imports of a core module. */
export type CoreImports = Record<string, Record<string, WebAssembly.ImportValue>>;

/** Instantiates a program of an earlier version of `adapt`, by the JavaScript that came with it. */
export async function instantiateAdapted(
  host: Host,
  program: Extract<Program, { kind: 'adapted' }>,
  instantiate: (module: WebAssembly.Module, imports: CoreImports) => Promise<WebAssembly.Instance>,
): Promise<readonly WebAssembly.Instance[]> {
  const instances: WebAssembly.Instance[] = [];
  // The glue is jco's, made for asynchronous instantiation: this is what it exports.
  const glue = (await host.external(import(program.glue)).catch(refused)) as {
    instantiate(
      getCoreModule: (name: string) => WebAssembly.Module,
      imports: unknown,
      instantiateCore: (
        module: WebAssembly.Module,
        imports?: CoreImports,
      ) => Promise<WebAssembly.Instance>,
    ): Promise<unknown>;
  };
  await glue.instantiate(
    (name) => {
      const module = program.modules.get(name);
      if (module === undefined) throw new Error(`the adapted program has no module ${name}`);
      return module;
    },
    unusedImports,
    async (module, imports = {}) => {
      const instance = await instantiate(module, imports);
      instances.push(instance);
      return instance;
    },
  );
  return instances;
}

/**
 * The imports that jco's glue asks for: it takes functions and resource classes out of them, but
 * every core import that would call them is replaced, so that none is ever called.
 */
const unusedImports: unknown = new Proxy(calledThroughGlue, {
  get: (_, property) => (property === 'prototype' ? {} : unusedImports),
});

function refused(error: unknown): never {
  // What cannot be parsed is a SyntaxError; what may not be loaded, in every browser, this.
  if (!(error instanceof TypeError)) throw error;
  throw new ProgramError(
    'the browser refuses to load the JavaScript that came with this adapted program: adapt it ' +
      "again, or allow data: in the script-src of the worker's Content-Security-Policy",
  );
}

function calledThroughGlue(): never {
  throw new Error('a WASI function was called through the glue');
}
